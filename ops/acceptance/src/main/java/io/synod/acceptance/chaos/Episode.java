package io.synod.acceptance.chaos;

import java.util.Arrays;

/**
 * One fault or step of a scenario, from its injection to the cluster's recovery. Times are from the
 * monotonic clock.
 *
 * @param quorumNs when a quorum was connected again; the start if the fault left one connected.
 * @param endNs when all nodes and clients had recovered, or the round was aborted.
 */
record Episode(String name, long quorumNs, long endNs) {
  /** The longest time without a commit while a quorum was connected. */
  long longestGapNs(final long[] commitTimesNs) {
    final long[] timesNs =
        Arrays.stream(commitTimesNs).filter(t -> t > quorumNs && t < endNs).sorted().toArray();
    long longestNs = 0;
    long previousNs = quorumNs;
    for (final long timeNs : timesNs) {
      longestNs = Math.max(longestNs, timeNs - previousNs);
      previousNs = timeNs;
    }
    return Math.max(longestNs, endNs - previousNs);
  }
}
