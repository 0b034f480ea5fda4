package io.synod.simulator.internal.run;

import io.synod.simulator.internal.history.AppliedCommand;
import io.synod.simulator.internal.history.AppliedEvent;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.function.Function;
import java.util.function.LongFunction;

/** Describes the last calls that the state machines received, for a failure report. */
final class LastCalls {
  private LastCalls() {}

  /**
   * Merges commands and events, and returns one line for each of the last {@code max}.
   *
   * @param principals returns a session's principal, which is empty or null if it has none.
   */
  static List<String> tail(
      final List<AppliedCommand> commands,
      final List<AppliedEvent> events,
      final LongFunction<String> principals,
      final Function<byte[], String> formatter,
      final int max) {
    final Deque<String> lines = new ArrayDeque<>();
    int command = commands.size() - 1;
    int event = events.size() - 1;
    while (lines.size() < max && (command >= 0 || event >= 0)) {
      if (event < 0 || (command >= 0 && events.get(event).isBefore(commands.get(command)))) {
        lines.addFirst(describe(commands.get(command--), principals, formatter));
      } else {
        lines.addFirst(describe(events.get(event--), principals));
      }
    }
    return List.copyOf(lines);
  }

  private static String describe(
      final AppliedCommand command,
      final LongFunction<String> principals,
      final Function<byte[], String> formatter) {
    return "instance "
        + command.instance()
        + (command.position() == 0 ? "" : " (" + (command.position() + 1) + ")")
        + ": "
        + formatter.apply(command.command())
        + ", from "
        + session(command.session(), principals);
  }

  private static String describe(final AppliedEvent event, final LongFunction<String> principals) {
    final String text =
        switch (event.kind()) {
          case TIMER -> "timer " + event.id() + " fired";
          case OPENED -> session(event.id(), principals) + " opened";
          case CLOSED -> session(event.id(), principals) + " closed";
          case EXPIRED -> session(event.id(), principals) + " expired";
          case TERMINATED -> session(event.id(), principals) + " closed by the state machine";
          case MESSAGE -> "the leader's message " + event.message();
          case ACTIVATED -> "version " + event.id() + " activated";
        };
    return "instance " + event.instance() + ": " + text;
  }

  private static String session(final long id, final LongFunction<String> principals) {
    final String principal = principals.apply(id);
    return "session "
        + id
        + (principal == null || principal.isEmpty() ? "" : " (" + principal + ")");
  }
}
