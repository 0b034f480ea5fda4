package io.synod.simulator;

/**
 * Checks the replies and the published events of one run of a {@link Simulation}. It sees each of
 * them exactly once, in the order in which the state machine produced them, however many nodes
 * apply or replay the log, and whether or not a client receives it.
 */
public interface OutputInvariant {
  /**
   * Returns true if the reply to a command is valid.
   *
   * @param principal the principal of the command's session.
   * @param reply empty if the state machine did not reply.
   */
  default boolean onReply(final String principal, final byte[] command, final byte[] reply) {
    return true;
  }

  /** Returns true if a published event is valid. */
  default boolean onEvent(final byte[] event) {
    return true;
  }
}
