package io.synod.simulator.internal.history;

import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * The invocations and responses of all clients, which are the input of the linearizability
 * checkers. The order in which events are recorded defines real-time order; the timestamps do not.
 * This class is not thread-safe.
 */
public final class History {
  /** The identity of a command in the log. */
  private record Sent(long session, long sequence) {}

  private final List<Operation> operations = new ArrayList<>();
  private final Map<Sent, Integer> sent = new HashMap<>();
  private long events;
  private long lastTimeNs = Long.MIN_VALUE;

  /**
   * Records the invocation of a command, whose bytes are copied, and returns the operation's
   * number.
   *
   * @param timeNs the current time, which must not be before that of an earlier event.
   * @throws IllegalArgumentException if time goes backwards, or the session has already sent this
   *     sequence.
   */
  public int invoke(
      final int client,
      final long session,
      final long sequence,
      final long timeNs,
      final byte[] command) {
    final int number = operations.size();
    advance(timeNs);
    name(number, session, sequence);
    operations.add(
        new Operation(
            number,
            client,
            session,
            sequence,
            timeNs,
            events++,
            command.clone(),
            Operation.UNKNOWN,
            Operation.UNKNOWN,
            0,
            null));
    return number;
  }

  /**
   * Records the invocation of a query, whose bytes are copied, and returns the operation's number.
   *
   * @param timeNs the current time, which must not be before that of an earlier event.
   * @param isLinearizable true if the result must reflect every operation that has already
   *     returned.
   */
  public int query(
      final int client, final long timeNs, final boolean isLinearizable, final byte[] query) {
    return invoke(
        client,
        isLinearizable ? Operation.QUERY : Operation.LOCAL_QUERY,
        operations.size(),
        timeNs,
        query);
  }

  /**
   * Records that a command will never be applied, so the log must not contain it. The session may
   * reuse its sequence for another command.
   */
  public void forget(final long session, final long sequence) {
    sent.remove(new Sent(session, sequence));
  }

  /**
   * Records the reply to an operation. The bytes are copied.
   *
   * @param timeNs the current time, which must not be before that of an earlier event.
   * @param instance the instance that the reply names, or 0 if the history has no log.
   * @throws IllegalArgumentException if time goes backwards.
   * @throws IllegalStateException if the operation has already completed.
   */
  public void complete(
      final int number, final long timeNs, final long instance, final byte[] reply) {
    final Operation operation = operation(number);
    if (operation.isCompleted()) {
      throw new IllegalStateException("the operation has already completed: " + operation);
    }
    advance(timeNs);
    operations.set(number, operation.completed(timeNs, events++, instance, reply.clone()));
  }

  /** Returns the current state of the operation with this number. */
  public Operation operation(final int number) {
    return operations.get(number);
  }

  /** Returns a view of all operations in invocation order. */
  public List<Operation> operations() {
    return Collections.unmodifiableList(operations);
  }

  /**
   * Returns the operations that a linearization must explain with the workload's model. A command
   * at which the simulator threw is left out, because it has not reached the workload.
   */
  public List<Operation> modelledOperations() {
    return operations.stream()
        .filter(each -> each.isOrdered() && !Operation.isFailure(each.reply()))
        .toList();
  }

  /** Returns the number of operations invoked. */
  public int size() {
    return operations.size();
  }

  /** Returns the number of the operation with this session and sequence, or -1 if there is none. */
  int find(final long session, final long sequence) {
    return sent.getOrDefault(new Sent(session, sequence), -1);
  }

  private void name(final int number, final long session, final long sequence) {
    final Integer before = sent.putIfAbsent(new Sent(session, sequence), number);
    if (before != null && before != number) {
      throw new IllegalArgumentException(
          "two operations have the same sequence: session="
              + session
              + " sequence="
              + sequence
              + " operations="
              + before
              + ","
              + number);
    }
  }

  private void advance(final long timeNs) {
    if (timeNs < lastTimeNs) {
      throw new IllegalArgumentException(
          "time goes backwards: timeNs=" + timeNs + " lastTimeNs=" + lastTimeNs);
    }
    lastTimeNs = timeNs;
  }
}
