package io.synod.paxos;

/** Sends the state hashes that the {@link DivergenceDetector} compares. A message may be lost. */
public interface StateHashSender {
  /**
   * Sends the hash of this node's state after the given instance. Returns false if the transport is
   * back-pressured.
   *
   * @param hashVersion identifies the hash function.
   */
  boolean stateHash(int to, long instance, long hash, int hashVersion);

  /**
   * Asks a learner to hash its state after the given instance, unless it has passed that instance.
   * Returns false if the transport is back-pressured.
   */
  boolean stateHashRequest(int to, long instance);
}
