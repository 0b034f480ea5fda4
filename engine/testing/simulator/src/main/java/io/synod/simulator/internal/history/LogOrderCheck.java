package io.synod.simulator.internal.history;

import io.synod.api.StateMachine;
import io.synod.simulator.internal.history.Violation.Rule;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.IntFunction;
import java.util.function.Supplier;

/**
 * A linearizability checker that uses the replicated log as the order of the operations. It replays
 * the log on a fresh state machine and checks that every reply matches, that every completed
 * command is in the log exactly once, and that the log respects real-time order. It needs no
 * search, so it always reaches a verdict, even for long histories.
 */
public final class LogOrderCheck {
  private static final int NONE = -1;

  private final Supplier<? extends StateMachine> stateMachines;
  private final IntFunction<String> principals;
  private final int firstVersion;

  /**
   * Creates a check for anonymous clients.
   *
   * @param stateMachines supplies a state machine in its initial state.
   */
  public LogOrderCheck(final Supplier<? extends StateMachine> stateMachines) {
    this(stateMachines, client -> "", 1);
  }

  /**
   * Creates a check for authenticated clients.
   *
   * @param principals returns the principal of a client by its number. Queries need it, because
   *     they have no session in the log.
   * @param firstVersion the application version at which the cluster starts.
   */
  public LogOrderCheck(
      final Supplier<? extends StateMachine> stateMachines,
      final IntFunction<String> principals,
      final int firstVersion) {
    this.firstVersion = firstVersion;
    this.stateMachines = stateMachines;
    this.principals = principals;
  }

  /**
   * Returns the first violation, or empty if the log explains the history.
   *
   * @param log all commands applied since the initial state, in order.
   */
  public Optional<Violation> check(final History history, final List<AppliedCommand> log) {
    return check(history, log, List.of());
  }

  /**
   * Returns the first violation, or empty if the log and the events explain the history.
   *
   * @param log all commands applied since the initial state, in order.
   * @param events the timer expiries and session events, in order.
   */
  public Optional<Violation> check(
      final History history, final List<AppliedCommand> log, final List<AppliedEvent> events) {
    return Optional.ofNullable(new Run(history, log, events).violation());
  }

  private final class Run {
    private final List<Operation> operations;
    private final History history;
    private final List<AppliedCommand> log;
    private final List<AppliedEvent> events;
    private int deliveredEvents;

    /** The index of each operation in the log. */
    private final int[] places;

    /**
     * The rank of each operation among all commands (odd) and the states between them (even), or
     * {@link #NONE} if it has no rank.
     */
    private final int[] order;

    private final List<Operation> queries;
    private int answered;

    /** The expected reply of each operation that received a different one. */
    private final byte[][] expectedReplies;

    Run(final History history, final List<AppliedCommand> log, final List<AppliedEvent> events) {
      this.events = events;
      this.history = history;
      this.log = log;
      operations = history.operations();
      places = new int[operations.size()];
      expectedReplies = new byte[operations.size()][];
      order = new int[operations.size()];
      queries =
          operations.stream()
              .filter(operation -> operation.isQuery() && operation.isCompleted())
              .sorted(Comparator.comparingLong(Operation::instance))
              .toList();
      Arrays.fill(places, NONE);
      Arrays.fill(order, NONE);
    }

    Violation violation() {
      Violation violation = replay();
      if (violation == null) {
        violation = checkReplies();
      }
      return violation == null ? checkRealTimeOrder() : violation;
    }

    private Violation replay() {
      final StateMachine machine = stateMachines.get();
      final Replay replay = new Replay(firstVersion);
      for (int at = 0; at < log.size(); at++) {
        final Violation violation = place(at);
        if (violation != null) {
          return violation;
        }
        final AppliedCommand applied = log.get(at);
        deliverEventsBefore(applied, at, machine, replay);
        answerBelow(applied.instance(), at, machine, replay);
        final byte[] reply = replay.apply(machine, applied);
        final int number = history.find(applied.session(), applied.sequence());
        final Operation operation = operations.get(number);
        if (operation.isCompleted() && !Arrays.equals(operation.reply(), reply)) {
          expectedReplies[number] = reply;
        }
      }
      deliverEventsBefore(null, log.size(), machine, replay);
      answerBelow(Long.MAX_VALUE, log.size(), machine, replay);
      return null;
    }

    /** Delivers the events that precede a command, or all remaining events if it is null. */
    private void deliverEventsBefore(
        final AppliedCommand command,
        final int at,
        final StateMachine machine,
        final Replay replay) {
      while (deliveredEvents < events.size()
          && (command == null || events.get(deliveredEvents).isBefore(command))) {
        answerBelow(events.get(deliveredEvents).instance(), at, machine, replay);
        replay.hear(machine, events.get(deliveredEvents++));
      }
    }

    /**
     * Replays the queries that saw the state after the previous command and before the next one.
     */
    private void answerBelow(
        final long instance, final int at, final StateMachine machine, final Replay replay) {
      while (answered < queries.size() && queries.get(answered).instance() < instance) {
        final Operation query = queries.get(answered++);
        final byte[] reply =
            replay.ask(
                machine, principals.apply(query.client()), query.instance(), query.command());
        if (!Arrays.equals(query.reply(), reply)) {
          expectedReplies[query.number()] = reply;
        }
        order[query.number()] = query.isOrdered() ? 2 * at : NONE;
      }
    }

    /** Matches a command in the log to its operation, and checks that it may appear there. */
    private Violation place(final int at) {
      final AppliedCommand applied = log.get(at);
      if (at > 0 && !applied.isAfter(log.get(at - 1))) {
        return new Violation(
            Rule.LOG_OUT_OF_ORDER, List.of(), applied + " comes after " + log.get(at - 1));
      }
      final int number = history.find(applied.session(), applied.sequence());
      if (number == NONE) {
        return new Violation(
            Rule.NEVER_SENT, List.of(), "no client sent the command at " + applied);
      }
      final Operation operation = operations.get(number);
      if (!Arrays.equals(operation.command(), applied.command())) {
        return violation(Rule.OTHER_COMMAND, operation, "the log has " + applied);
      }
      if (places[number] != NONE) {
        return violation(
            Rule.APPLIED_TWICE,
            operation,
            "first at " + log.get(places[number]) + ", again at " + applied);
      }
      places[number] = at;
      order[number] = 2 * at + 1;
      return null;
    }

    private Violation checkReplies() {
      for (final Operation operation : operations) {
        final int number = operation.number();
        if (!operation.isCompleted()) {
          continue;
        }
        final Violation misplaced = operation.isQuery() ? null : checkPlace(operation);
        if (misplaced != null) {
          return misplaced;
        }
        if (expectedReplies[number] != null) {
          return violation(
              Rule.OTHER_REPLY,
              operation,
              "expected reply="
                  + Operation.show(expectedReplies[number])
                  + " at instance="
                  + operation.instance()
                  + ", found reply="
                  + Operation.show(operation.reply()));
        }
      }
      return null;
    }

    private Violation checkPlace(final Operation operation) {
      if (places[operation.number()] == NONE) {
        return violation(Rule.LOST, operation, "it completed, but it is not in the log");
      }
      final AppliedCommand applied = log.get(places[operation.number()]);
      return applied.instance() == operation.instance()
          ? null
          : violation(
              Rule.OTHER_INSTANCE,
              operation,
              "the reply named instance="
                  + operation.instance()
                  + ", but the log has it at "
                  + applied);
    }

    /**
     * Checks in one pass over invocations and responses that each operation is ordered after every
     * operation that had returned when it was invoked.
     */
    private Violation checkRealTimeOrder() {
      final List<Operation> returns =
          operations.stream()
              .filter(Operation::isCompleted)
              .sorted((a, b) -> Long.compare(a.returnedAt(), b.returnedAt()))
              .toList();
      Operation highest = null;
      int next = 0;
      for (final Operation called : operations) {
        while (next < returns.size() && returns.get(next).returnedAt() < called.invokedAt()) {
          final Operation returned = returns.get(next++);
          if (highest == null || order[returned.number()] > order[highest.number()]) {
            highest = returned;
          }
        }
        final int at = order[called.number()];
        if (highest != null && at != NONE && at < order[highest.number()]) {
          return new Violation(
              Rule.REAL_TIME_ORDER,
              List.of(highest, called),
              called
                  + " is ordered at "
                  + describe(at)
                  + ", before "
                  + describe(order[highest.number()])
                  + ", although it was invoked after the return of "
                  + highest);
        }
      }
      return null;
    }

    private String describe(final int place) {
      if (place % 2 == 1) {
        return log.get(place / 2).toString();
      }
      return "the state after " + (place == 0 ? "nothing" : log.get(place / 2 - 1));
    }

    private static Violation violation(
        final Rule rule, final Operation operation, final String text) {
      return new Violation(rule, List.of(operation), operation + ": " + text);
    }
  }
}
