package io.synod.server.internal.latency;

/**
 * A commit that took longer than nine in ten of its predecessors.
 *
 * @param number the position in the order in which the node recorded its slow commits, from 1.
 * @param startUs when its first command was polled, in microseconds since the Unix epoch.
 * @param sentNs the time from the start until the Accept was sent.
 * @param quorumNs the time from the start until the quorum was complete.
 * @param durationNs the time from the start until the replies were sent.
 */
public record SlowCommit(long number, long startUs, long sentNs, long quorumNs, long durationNs) {}
