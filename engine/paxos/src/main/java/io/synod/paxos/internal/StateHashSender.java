package io.synod.paxos.internal;

/** Sends the state hashes that the {@link DivergenceDetector} compares. A message may be lost. */
@FunctionalInterface
public interface StateHashSender {
  /**
   * Sends the hash of this node's state after the given instance. Returns false if the transport is
   * back-pressured.
   *
   * @param hashVersion identifies the hash function.
   */
  boolean stateHash(int to, long instance, long hash, int hashVersion);
}
