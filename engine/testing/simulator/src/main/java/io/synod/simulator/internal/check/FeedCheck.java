package io.synod.simulator.internal.check;

import io.synod.simulator.SimulationFailure;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.Consumer;

/**
 * Checks the event feed. Events must be numbered without gaps, and a number must identify the same
 * event on every node, across snapshots and restarts.
 */
public final class FeedCheck {
  private record Event(long clusterTimeNs, byte[] bytes) {}

  private final List<Event> events = new ArrayList<>();
  private Consumer<byte[]> observer = event -> {};

  /** Adds an observer that sees each event when the first node publishes it. */
  public void observe(final Consumer<byte[]> next) {
    observer = observer.andThen(next);
  }

  /** Called whenever a node publishes an event, including during a replay. */
  public void onPublished(
      final int node, final long number, final long clusterTimeNs, final byte[] bytes) {
    if (number == events.size() + 1) {
      events.add(new Event(clusterTimeNs, bytes));
      observer.accept(bytes);
    }
    final Event known = number < 1 || number > events.size() ? null : events.get((int) number - 1);
    if (known == null
        || known.clusterTimeNs != clusterTimeNs
        || !Arrays.equals(known.bytes, bytes)) {
      throw new SimulationFailure(
          "an event's number is reused or leaves a gap: node="
              + node
              + " number="
              + number
              + " events="
              + events.size());
    }
  }
}
