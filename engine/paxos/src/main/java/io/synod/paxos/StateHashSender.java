package io.synod.paxos;

/** Sends the state hashes that the {@link DivergenceDetector} compares. A message may be lost. */
public interface StateHashSender {
  /**
   * Sends the hashes of this node's state after the given instance. Returns false if the transport
   * is back-pressured.
   *
   * @param instance a checkpoint, or 0 to tell a replay that this node is live but lags behind it.
   * @param systemHash the engine's hash, which covers all of the state machine's output.
   * @param machineHash the state machine's own hash.
   * @param hashVersion identifies the function of {@code machineHash}.
   */
  boolean stateHash(
      int to,
      long instance,
      long systemHash,
      long machineHash,
      int hashVersion,
      StateOrigin origin);

  /** Asks the leader for a checkpoint, unless its log has one after the given instance. */
  boolean requestCheckpoint(int to, long after);
}
