package io.synod.simulator.internal.check;

import io.synod.simulator.SimulationFailure;
import java.util.HashMap;
import java.util.Map;

/**
 * Checks that one incarnation of a node accepts a session's commands only from the stream on which
 * it last admitted the client. Commands on an earlier stream may come from the session's previous
 * owner. The node would log them with the new owner's epoch, which would defeat the fencing.
 */
public final class IngressStreamCheck {
  private record Admission(int stream, long time) {}

  private final Map<Long, Admission> admissions = new HashMap<>();
  private final Map<Integer, Long> connectTimes = new HashMap<>();
  private long time;

  /** The node reads a Connect message, which may move a session to its stream. */
  public void onConnect(final int stream) {
    connectTimes.put(stream, ++time);
  }

  /** The node tells the client on a stream that it is admitted. */
  public void onAdmitted(final long session, final int stream) {
    admissions.put(session, new Admission(stream, ++time));
  }

  /** The node has accepted commands from a stream. */
  public void onAccepted(final int node, final long session, final int stream) {
    final Admission last = admissions.get(session);
    if (last != null
        && last.stream != stream
        && connectTimes.getOrDefault(stream, 0L) < last.time) {
      throw new SimulationFailure(
          "commands are accepted from a client's previous stream: node="
              + node
              + " session="
              + session);
    }
  }
}
