package io.synod.paxos;

/**
 * Thrown if an operation would violate a Paxos invariant. The cause is a bug in Synod or storage
 * that lost synced data. The node must stop before it sends another message.
 */
public final class SafetyViolationException extends RuntimeException {
  private static final long serialVersionUID = 1L;

  /** Creates an exception whose message names the invariant and the values involved. */
  public SafetyViolationException(final String message) {
    super(message);
  }
}
