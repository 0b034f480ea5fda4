package io.synod.simulator.internal.check;

import io.synod.simulator.SimulationFailure;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Checks pushed messages. The messages of each session must be numbered without gaps, a number must
 * identify the same message on every node and across snapshots, and a client must receive exactly
 * that message.
 */
public final class PushCheck {
  private record Push(long instance, byte[] message) {}

  private final Map<Long, List<Push>> bySession = new HashMap<>();

  /** Called whenever a node applies a push to a session. */
  public void onPushed(
      final int node,
      final long session,
      final long number,
      final long instance,
      final byte[] message) {
    final List<Push> known = bySession.computeIfAbsent(session, each -> new ArrayList<>());
    if (number == known.size() + 1) {
      known.add(new Push(instance, message));
    }
    require(session, number, message, "node=" + node);
    final Push first = known.get((int) number - 1);
    if (first.instance != instance) {
      throw new SimulationFailure(
          "two pushed messages have the same number: node="
              + node
              + " instance="
              + instance
              + " number="
              + number);
    }
  }

  /** Called when a client receives a pushed message. */
  public void onReceived(
      final int client, final long session, final long number, final byte[] message) {
    require(session, number, message, "client=" + client);
  }

  private void require(
      final long session, final long number, final byte[] message, final String where) {
    final List<Push> known = bySession.getOrDefault(session, List.of());
    if (number < 1
        || number > known.size()
        || !Arrays.equals(known.get((int) number - 1).message, message)) {
      throw new SimulationFailure(
          "a pushed message does not match its number: "
              + where
              + " session="
              + session
              + " number="
              + number);
    }
  }
}
