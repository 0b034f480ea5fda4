package io.synod.api;

import org.agrona.DirectBuffer;

/** The node that hosts a state machine, as its {@link Lifecycle} sees it. */
public interface LocalNode {
  /** Returns the setting {@code node.id}. */
  int nodeId();

  /**
   * Returns the ballot of the leadership that {@link Lifecycle#onRoleChange} has last reported, or
   * 0 if it has reported none. No two leaderships of a cluster have the same ballot.
   */
  long ballot();

  /**
   * Returns the length in bytes of the longest message that {@link #append} takes now. It is {@code
   * max.command.length}, but at least 256.
   */
  int maxMessageLength();

  /**
   * Sets a warning that {@code synod status} shows after the node's name, until the next call or
   * the end of the process. Any callback may call this.
   *
   * @param text the warning, or an empty string for none.
   */
  default void warn(final String text) {}

  /**
   * Reports that the state machine has given other answers here than on the leader. This serves a
   * state machine {@linkplain Declaration#withEqualOutput without equal output} that compares its
   * answers itself. Any callback that applies the log may call this.
   *
   * <p>A dissenting node keeps voting, but it is not ready, saves no snapshot and does not lead. If
   * a majority of the servers report the same value, they may lead and the other nodes may not. The
   * new leader must then {@link #append} that value, so that the nodes that share it withdraw it,
   * and all others dissent. Loading a snapshot withdraws a dissent too.
   *
   * @param difference a value that is equal on nodes that differ in the same way, or 0 to withdraw.
   */
  default void dissent(final long difference) {}

  /**
   * Appends a message to the log, if this node is the leader. Every node then passes it to {@link
   * StateMachine#onLeaderMessage}.
   *
   * <p>While the node stays the leader, its messages are applied once and in order. Those that are
   * in flight when it is deposed may be lost, or be applied after later ones of another leader. If
   * that matters, give each a number and the {@link #ballot()}.
   *
   * @param buffer the message, which is copied before the call returns.
   * @param length the message's length in bytes, at most {@link #maxMessageLength()}.
   * @return false if this node does not lead or is back-pressured. Try again in a later cycle.
   * @throws IllegalArgumentException if the message is too long.
   * @throws IllegalStateException if the caller is not {@link Lifecycle#doWork}.
   */
  boolean append(DirectBuffer buffer, int offset, int length);
}
