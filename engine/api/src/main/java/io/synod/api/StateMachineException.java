package io.synod.api;

/**
 * The failure with which a node stops if its state machine throws something {@linkplain
 * Declaration#stoppingOn fatal}. The cause is the original exception. The test kit's harness
 * reports every exception in this way.
 */
public final class StateMachineException extends RuntimeException {
  private static final long serialVersionUID = 1L;

  /**
   * Wraps an exception.
   *
   * @param call a description of the call that failed, including its position in the log.
   */
  public StateMachineException(final String call, final Throwable cause) {
    super("the state machine threw " + cause + " at " + call, cause);
  }
}
