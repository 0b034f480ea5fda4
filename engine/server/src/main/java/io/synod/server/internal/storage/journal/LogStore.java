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

  /** Does periodic maintenance. Called about once a millisecond. */
  void doSlowWork(long nowNs);
}
