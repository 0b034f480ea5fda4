package io.synod.paxos;

/**
 * Observes the stages that an instance passes through, so that commit latency can be broken down.
 * The replica's thread calls it on the hot path. An implementation should do little more than read
 * a clock, and must not change the replica.
 */
public interface ReplicaTracer {
  /** Ignores all events. */
  ReplicaTracer IGNORED = new ReplicaTracer() {};

  /** Called before the leader proposes a new value. The store may still refuse it. */
  default void onProposing(final long instance) {}

  /**
   * Called after the leader has appended its own vote and before it sends the Accept, also for
   * re-proposals and no-ops.
   */
  default void onWritten(final long instance) {}

  /** Called after the leader has broadcast an Accept, also for re-proposals and no-ops. */
  default void onSent(final long instance) {}

  /**
   * Called when the leader receives a cumulative acknowledgement. {@code through} may be above the
   * leader's tail.
   */
  default void onAccepted(final long through) {}

  /** Called when the leader finds that all instances up to {@code through} are chosen. */
  default void onQuorum(final long through) {}

  /** Called when a follower has voted. It may be called more than once for an instance. */
  default void onVoted(final long instance) {}

  /**
   * Called when this node's votes up to {@code through} are durable enough to count. It is called
   * repeatedly with the same instance, on leaders and followers.
   */
  default void onDurable(final long through) {}

  /** Called when a follower has acknowledged its votes up to {@code through}. */
  default void onAnswered(final long through) {}
}
