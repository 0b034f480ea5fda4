package io.synod.simulator.internal.history;

import java.util.List;

/**
 * The reason why a history is not linearizable or does not match its log.
 *
 * @param operations the operations that show the violation. For a search, they are the smallest
 *     prefix that is not linearizable.
 * @param text names the operations, the instances, and the expected and actual results.
 */
public record Violation(Rule rule, List<Operation> operations, String text) {
  public enum Rule {
    /** The log's commands are not in ascending order of instance and position. */
    LOG_OUT_OF_ORDER,
    /** The log holds a command that no client sent. */
    NEVER_SENT,
    /** A command in the log differs from the bytes that the client sent. */
    OTHER_COMMAND,
    /** A command appears in the log more than once. */
    APPLIED_TWICE,
    /** A completed operation is not in the log. */
    LOST,
    /** A completed operation is not in the log at the instance that its reply named. */
    OTHER_INSTANCE,
    /** A reply differs from the one that the state machine gives at that position in the log. */
    OTHER_REPLY,
    /** An operation is ordered before one that had returned when it was invoked. */
    REAL_TIME_ORDER,
    /** No order of the operations explains the replies. */
    NOT_LINEARIZABLE
  }

  /** Copies the operations, none of which may be null. */
  public Violation {
    operations = List.copyOf(operations);
  }

  @Override
  public String toString() {
    return rule + ": " + text;
  }
}
