package io.synod.server.internal.runtime;

/**
 * Receives the messages that an operator should see. Any thread may call it, and no call blocks. A
 * message is a sentence that follows the node's name, such as "has no quorum".
 */
public interface ErrorLogger {
  /** Reports a problem that the node survives. The message names the cause and the remedy. */
  void onWarning(String message);

  /** Reports an operation that failed. The cause may be null. */
  void onError(String message, Throwable cause);

  /**
   * Reports a change of the node's state. Unlike warnings, similar events are never suppressed.
   *
   * <p>Another thread formats the message later, because code that runs for the first time takes
   * milliseconds, which the node's thread must not spend during a failover.
   *
   * @param format the message, with {@code {}} for each argument.
   * @param arguments immutable values.
   */
  default void onEvent(
      final NodeEvent.Level level,
      final NodeEvent.Kind kind,
      final String format,
      final Object... arguments) {}

  /** Calls {@link #onEvent} at level INFO. */
  default void onInfo(final NodeEvent.Kind kind, final String format, final Object... arguments) {
    onEvent(NodeEvent.Level.INFO, kind, format, arguments);
  }
}
