package io.synod.server.internal.replica.rsm;

import io.synod.paxos.Configuration;

/** The hashes and the counts of a replica at one checkpoint. {@link Checkpoints} reuses it. */
public final class Checkpoint {
  long instance;
  long logBytes;
  long clusterTimeNs;
  long systemHash;
  long machineHash;
  long commands;
  long published;
  Configuration configuration;

  Checkpoint() {}

  /** Returns the instance of the checkpoint, or 0 if there has been none. */
  public long instance() {
    return instance;
  }

  /** Returns the configuration that was applied at the checkpoint. */
  public Configuration configuration() {
    return configuration;
  }

  public long systemHash() {
    return systemHash;
  }

  public long machineHash() {
    return machineHash;
  }
}
