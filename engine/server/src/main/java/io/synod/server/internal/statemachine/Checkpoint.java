package io.synod.server.internal.statemachine;

/** The hashes and the counts of a replica at one checkpoint. {@link Checkpoints} reuses it. */
public final class Checkpoint {
  long instance;
  long logBytes;
  long clusterTimeNs;
  long systemHash;
  long machineHash;
  long commands;
  long published;

  Checkpoint() {}

  /** Returns the instance of the checkpoint, or 0 if there has been none. */
  public long instance() {
    return instance;
  }

  public long systemHash() {
    return systemHash;
  }

  public long machineHash() {
    return machineHash;
  }
}
