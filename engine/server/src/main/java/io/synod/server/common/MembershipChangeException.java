package io.synod.server.common;

/**
 * A change of the membership, a version or an agreed setting did not settle. The message names the
 * cause and the remedy, and {@link #reason} tells whether to try again.
 */
public final class MembershipChangeException extends RuntimeException {
  private static final long serialVersionUID = 1L;

  /** Why a change did not settle. */
  public enum Reason {
    /** This node does not lead. Send the same change to the leader. */
    NOT_LEADER,
    /** The change does not fit the current configuration, so repeating it will not help. */
    INVALID,
    /** A member is down, lags or does not support the change. The same change can succeed later. */
    NOT_READY,
    /**
     * The change was proposed and may still take effect. To find out, send the same change again,
     * to whichever node leads then. Only success resolves the doubt: a repetition that fails for
     * another reason says nothing about the earlier attempt.
     */
    OUTCOME_UNKNOWN
  }

  private final Reason reason;
  private final int leaderId;

  /** Creates an exception without a stack trace, which would only show the node's duty cycle. */
  public MembershipChangeException(final Reason reason, final int leaderId, final String message) {
    super(message, null, true, false);
    this.reason = reason;
    this.leaderId = leaderId;
  }

  /** Returns why the change did not settle. */
  public Reason reason() {
    return reason;
  }

  /**
   * For {@link Reason#NOT_LEADER}, returns the leader's id if it is known. Otherwise returns -1.
   */
  public int leaderId() {
    return leaderId;
  }
}
