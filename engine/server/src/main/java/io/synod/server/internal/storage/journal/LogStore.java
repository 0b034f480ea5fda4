package io.synod.server.internal.storage.journal;

import io.synod.paxos.VoteStore;

/** A vote store together with its maintenance. Only the node's thread may use it. */
public interface LogStore extends VoteStore {
  /** The deletion of records that {@link #truncate} has released. */
  interface Deletion {
    /** Whether nothing was released. */
    boolean isEmpty();

    /** Deletes the records. May run on any thread, and again after a failure. */
    void run();
  }

  /**
   * Starts an fsync of the appended records if the durability level requires one. Does not wait.
   *
   * @return the amount of work done.
   */
  int doWork();

  /** Does periodic maintenance. Called about once a millisecond. */
  void doSlowWork(long nowNs);

  /** Why the store will soon refuse votes, or an empty string if it has enough space. */
  String outOfSpaceReason();

  /** An upper bound of the store's size in bytes. */
  long maxBytes();

  /**
   * Releases the records up to an instance.
   *
   * @param through a chosen instance that a durable, verified snapshot covers.
   * @return the deletion of the released files, which may run on another thread.
   */
  Deletion truncate(long through);
}
