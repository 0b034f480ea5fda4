package io.synod.paxos;

/**
 * Receives the messages that {@link StateHashSender} sends. The caller has validated their fields.
 */
@FunctionalInterface
public interface StateHashHandler {
  /** Ignores state hashes. */
  StateHashHandler NONE = (from, instance, systemHash, machineHash, hashVersion) -> {};

  /** Handles {@link StateHashSender#stateHash}. The instance and the version are at least 1. */
  void onStateHash(int from, long instance, long systemHash, long machineHash, int hashVersion);
}
