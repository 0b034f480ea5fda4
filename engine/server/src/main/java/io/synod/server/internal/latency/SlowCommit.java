package io.synod.server.internal.latency;

/**
 * Some commands of one commit, which took longer than nine in ten of their predecessors.
 *
 * @param number the position in the order in which the node recorded its slow commits, from 1.
 * @param startUs when the commands arrived, in microseconds since the Unix epoch.
 * @param sentNs the time from the start until the Accept was sent.
 * @param quorumNs the time from the start until the quorum was complete.
 * @param durationNs the time from the start until the replies were sent.
 * @param commands the number of commands, at least 1.
 */
public record SlowCommit(
    long number, long startUs, long sentNs, long quorumNs, long durationNs, long commands) {
  /** A node of an earlier release reports no number of commands. */
  public SlowCommit {
    commands = Math.max(1, commands);
  }
}
