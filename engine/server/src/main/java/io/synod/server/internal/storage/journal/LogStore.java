package io.synod.server.internal.storage.journal;

import io.synod.paxos.VoteStore;

/** A vote store together with its maintenance. Only the node's thread may use it. */
public interface LogStore extends VoteStore, LogSpace {

  /**
   * Starts an fsync of the appended records if the durability level requires one. Does not wait.
   *
   * @return the amount of work done.
   */
  int doWork();

  /** Returns true if the store may lack votes although it no longer reports their loss. */
  default boolean isUnsafelyRecovered() {
    return false;
  }

  /** Records that the cluster has dealt with the loss that {@link #isUnsafelyRecovered} reports. */
  default void onLossSettled() {}

  /** Does periodic maintenance. Called about once a millisecond. */
  void doSlowWork(long nowNs);
}
