package io.synod.server.internal.latency;

import io.synod.paxos.ReplicaTracer;

/**
 * Receives a call at each point of a commit that is timed. It adds the points of the duty cycle to
 * those of the protocol in {@link ReplicaTracer}.
 */
public interface CommitTracer extends ReplicaTracer {
  /** A tracer that does nothing. */
  CommitTracer UNTIMED = new CommitTracer() {};

  /**
   * Called before the messages of peers and clients are polled.
   *
   * @param startNs the start of this duty cycle, which is taken as the time at which it polls its
   *     messages.
   * @param isBatchEmpty whether no command is waiting to be proposed.
   */
  default void onPoll(final long startNs, final boolean isBatchEmpty) {}

  /** Called before commands are batched, with the period in which they have reached this host. */
  default void onArrived(final long fromNs, final long toNs) {}

  /** Called after some of those commands have joined the batch that is proposed next. */
  default void onBatched(final int commands) {}

  /** Called before the chosen value of an instance is applied. */
  default void onApplying(final long instance) {}

  /** Called before replies are passed to the transport. */
  default void onReplying() {}

  /**
   * Called after the value has been applied and all its replies have been passed to the transport.
   */
  default void onApplied() {}

  /** Called when this node becomes the leader or a follower. Incomplete timings are discarded. */
  default void onRole(final boolean isLeader) {}
}
