package io.synod.paxos;

/**
 * Receives the messages that {@link StateHashSender} sends. The caller has validated their fields.
 */
@FunctionalInterface
public interface StateHashHandler {
  /** Ignores state hashes. */
  StateHashHandler NONE =
      (from, instance, systemHash, machineHash, hashVersion, snapshot, build, isFromReplay) -> {};

  /**
   * Handles {@link StateHashSender#stateHash}. The instance and the version are at least 1. The
   * last three parameters are the sender's {@link StateOrigin}.
   */
  void onStateHash(
      int from,
      long instance,
      long systemHash,
      long machineHash,
      int hashVersion,
      long snapshot,
      int build,
      boolean isFromReplay);

  /** Handles {@link StateHashSender#requestCheckpoint}. By default the request is ignored. */
  default void onRequestCheckpoint(final int from, final long after) {}
}
