package io.synod.paxos;

/** Receives chosen values and role changes from a {@link Replica}, on the replica's thread. */
public interface ReplicaListener {
  /**
   * Delivers a chosen value. Each instance is delivered once, in order and without gaps.
   *
   * @param ballot the ballot of the local record.
   * @param value the value, valid only during the call. A value of length 0 is a no-op. See also
   *     {@link ConfigurationCodec#isChange}.
   */
  void onChosen(long instance, long ballot, ValueView value);

  /**
   * Returns false if further chosen values must wait for a later duty cycle, because applying has
   * taken too long.
   *
   * @param delivered the number of values that this cycle has delivered.
   */
  default boolean hasTimeAfter(final int delivered) {
    return true;
  }

  /**
   * Called when this node has finished leader recovery in the given ballot and takes new values.
   */
  void onLeading(long ballot);

  /**
   * Called when this node steps down or follows a new leader. Values that it proposed and has not
   * seen chosen may or may not be chosen later.
   *
   * @param leader the leader's id, or {@link Replica#NO_LEADER} if none is known.
   * @param ballot the leader's ballot, or the promised ballot if no leader is known.
   */
  void onFollowing(int leader, long ballot);

  /**
   * Called when a node requests a value that has been compacted. The listener must offer that node
   * a snapshot. This is never called if the log is never truncated.
   */
  default void onSnapshotNeeded(final int node) {}

  /**
   * Called when {@link ReplicaStatus#configuration} or {@link ReplicaStatus#latestConfiguration}
   * has changed. This may happen during a call to a message handler, and during {@link
   * Replica#start}.
   */
  default void onReconfigured() {}

  /** Called when this node starts phase 1 in the given ballot. */
  default void onCampaign(final long ballot, final TransitionCause cause) {}

  /**
   * Called when this node gives up a ballot of its own. If it was the leader, {@link #onFollowing}
   * follows.
   *
   * @param wasLeader false if it gives up before {@link #onLeading}.
   */
  default void onStepDown(
      final long ballot, final boolean wasLeader, final TransitionCause cause) {}
}
