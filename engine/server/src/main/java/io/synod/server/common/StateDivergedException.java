package io.synod.server.common;

/**
 * The failure with which a node stops if its state hash differs from one that the log records or
 * from that of the other nodes, or if the nodes disagree and there is no majority. The message
 * names the instances, the hashes, the likely causes and the next step.
 */
public final class StateDivergedException extends IllegalStateException {
  private static final long serialVersionUID = 1L;

  /** Creates an exception whose message names the instance and the differing hashes. */
  public StateDivergedException(final String message) {
    super(message);
  }
}
