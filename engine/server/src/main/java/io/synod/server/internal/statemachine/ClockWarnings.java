package io.synod.server.internal.statemachine;

import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/** Reports wall clocks that differ from the majority's by more than the maximum skew. */
final class ClockWarnings {

  private enum Problem {
    NONE,
    AHEAD,
    BEHIND,
    UNDECIDED,
    LOG_AHEAD
  }

  private final PeerClocks clocks;
  private final long maxSkewNs;
  private final Consumer<String> logger;

  /** The arrays have a slot for each member, and this last one for the time in the log. */
  private int logSlot;

  private Problem[] observed;
  private Problem[] reported;
  private long[] observedSinceNs;
  private String[] messages;
  private long ownOffsetNs = ClusterClock.UNKNOWN;
  private volatile List<String> current = List.of();

  ClockWarnings(final PeerClocks clocks, final long maxSkewNs, final Consumer<String> logger) {
    this.clocks = clocks;
    this.maxSkewNs = maxSkewNs;
    this.logger = logger;
    reset();
  }

  /** Forgets all problems, because the members have changed. */
  void reset() {
    current = List.of();
    logSlot = clocks.nodes().size();
    observed = new Problem[logSlot + 1];
    Arrays.fill(observed, Problem.NONE);
    reported = observed.clone();
    observedSinceNs = new long[logSlot + 1];
    messages = new String[logSlot + 1];
  }

  List<String> current() {
    return current;
  }

  void update(final long nowNs, final long logOffsetNs) {
    reportStep();
    if (!clocks.hasMajority()) {
      return;
    }
    for (int i = 0; i < logSlot; i++) {
      observe(i, problemOf(i), clocks.minOffsetNs(i), nowNs);
    }
    final boolean isLogAhead = logOffsetNs > clocks.latestNs() + maxSkewNs;
    observe(logSlot, isLogAhead ? Problem.LOG_AHEAD : Problem.NONE, logOffsetNs, nowNs);
  }

  /** In a cluster of one node, this is the only sign of a wrong clock. */
  private void reportStep() {
    final long minNs = clocks.minOffsetNs(clocks.ownIndex());
    final long maxNs = clocks.maxOffsetNs(clocks.ownIndex());
    if (maxNs - minNs > maxSkewNs / 2) {
      // The thread was paused while it read the clocks.
      return;
    }
    if (ownOffsetNs != ClusterClock.UNKNOWN && Math.abs(minNs - ownOffsetNs) > maxSkewNs) {
      logger.accept("the wall clock stepped by " + millis(minNs - ownOffsetNs));
    }
    ownOffsetNs = minNs;
  }

  private Problem problemOf(final int index) {
    if (!clocks.isSampled(index)) {
      return Problem.NONE;
    }
    final Problem own = againstMajority(clocks.ownIndex());
    final Problem problem = againstMajority(index);
    if (problem != Problem.NONE || own != Problem.NONE) {
      return problem;
    }
    final boolean differs =
        clocks.minOffsetNs(index) > clocks.maxOffsetNs(clocks.ownIndex()) + maxSkewNs
            || clocks.maxOffsetNs(index) < clocks.minOffsetNs(clocks.ownIndex()) - maxSkewNs;
    return differs && clocks.latestNs() - clocks.earliestNs() > maxSkewNs
        ? Problem.UNDECIDED
        : Problem.NONE;
  }

  private Problem againstMajority(final int index) {
    if (clocks.minOffsetNs(index) > clocks.latestNs() + maxSkewNs) {
      return Problem.AHEAD;
    }
    return clocks.maxOffsetNs(index) < clocks.earliestNs() - maxSkewNs
        ? Problem.BEHIND
        : Problem.NONE;
  }

  private void observe(
      final int slot, final Problem problem, final long offsetNs, final long nowNs) {
    if (problem != observed[slot]) {
      observed[slot] = problem;
      observedSinceNs[slot] = nowNs;
    }
    if (problem == reported[slot]
        || nowNs - observedSinceNs[slot] < ServiceTimeouts.CLOCK_WARNING_DELAY_NS) {
      return;
    }
    reported[slot] = problem;
    final String message = describe(slot, problem, offsetNs);
    messages[slot] = problem == Problem.NONE ? null : message;
    current = Arrays.stream(messages).filter(Objects::nonNull).toList();
    if (problem != Problem.NONE || slot == logSlot || clocks.isSampled(slot)) {
      logger.accept(message);
    }
  }

  private String describe(final int slot, final Problem problem, final long offsetNs) {
    final String subject = slot == logSlot ? "cluster time" : "the clock of node " + id(slot);
    final String limit = " (max.clock.skew.ms=" + TimeUnit.NANOSECONDS.toMillis(maxSkewNs) + ")";
    final String remedy = limit + " and is not used for cluster time; check NTP on that host";
    return switch (problem) {
      case NONE -> subject + " is within the allowed skew again";
      case AHEAD ->
          subject
              + " is "
              + millis(offsetNs - clocks.latestNs())
              + " ahead of the majority"
              + remedy;
      case BEHIND ->
          subject
              + " is "
              + millis(clocks.earliestNs() - offsetNs)
              + " behind the majority"
              + remedy;
      case UNDECIDED ->
          subject
              + " differs by "
              + millis(offsetNs - clocks.minOffsetNs(clocks.ownIndex()))
              + " from the clock of node "
              + id(clocks.ownIndex())
              + limit
              + ", and too few nodes answer to tell which is wrong; check NTP on both hosts";
      case LOG_AHEAD ->
          subject
              + " is "
              + millis(offsetNs - clocks.latestNs())
              + " ahead of the majority of the clocks"
              + limit
              + " and passes at half speed until they catch up; check NTP on all hosts";
    };
  }

  private int id(final int index) {
    return clocks.nodes().get(index).id();
  }

  private static String millis(final long durationNs) {
    return TimeUnit.NANOSECONDS.toMillis(durationNs) + " ms";
  }
}
