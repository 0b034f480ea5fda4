package io.synod.paxos;

/**
 * Why a replica has started an election, or has given up its leadership or its campaign. The cause
 * is only reported to the {@link ReplicaListener}, and has no effect on the protocol.
 */
public enum TransitionCause {
  /** The node heard no leader for an election timeout or found it crashed, and won the pre-vote. */
  TIMEOUT,
  /** The leader has resigned in favour of a successor. */
  TRANSFER,
  /** A configuration change has ended the ballot. */
  CONFIGURATION,
  /** {@link Replica#campaign} was called. */
  REQUEST,
  /** Another node leads or campaigns in a higher ballot. */
  HIGHER_BALLOT,
  /** Too few acceptors have answered for an election timeout. */
  NO_QUORUM,
  /** The leader could not obtain or store the values that it needs for an election timeout. */
  NO_PROGRESS,
  /** {@link Replica#stepDown} was called, because another node's snapshot replaces the log. */
  SNAPSHOT,
  /** The node was {@linkplain Replica#isBarredFromLeading barred from leading}. */
  BARRED
}
