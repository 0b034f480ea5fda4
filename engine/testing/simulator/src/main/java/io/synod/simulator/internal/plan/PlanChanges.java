package io.synod.simulator.internal.plan;

import java.util.EnumSet;
import java.util.HashSet;
import java.util.Set;
import java.util.StringJoiner;
import java.util.stream.Collectors;

/**
 * Formats and parses the differences between a shrunk plan and the plan that its seed draws, such
 * as {@code run-seed=7,rounds=1,faults=LOSS+CRASH}. The seed and this text reproduce the shrunk run
 * exactly.
 */
public final class PlanChanges {
  private static final String RUN_SEED = "run-seed";
  private static final String ROUNDS = "rounds";
  private static final String CLIENTS = "clients";
  private static final String WINDOW = "window";
  private static final String COMMANDS = "commands";
  private static final String SERVERS = "servers";
  private static final String FAULTS = "faults";
  private static final String LENGTH = "length";
  private static final String NO_FAULTS = "none";

  private PlanChanges() {}

  /**
   * Returns the differences in the format of {@link #apply}, or an empty string if the plans are
   * equal.
   */
  public static String between(final SimulationPlan drawn, final SimulationPlan smaller) {
    final StringJoiner text = new StringJoiner(",");
    add(text, RUN_SEED, drawn.seed(), smaller.seed());
    add(text, ROUNDS, drawn.rounds(), smaller.rounds());
    add(text, CLIENTS, drawn.clients(), smaller.clients());
    add(text, WINDOW, drawn.clientWindow(), smaller.clientWindow());
    add(text, COMMANDS, drawn.commandsPerClient(), smaller.commandsPerClient());
    if (!drawn.configuration().equals(smaller.configuration())) {
      text.add(SERVERS + "=" + smaller.configuration().members().size());
    }
    if (!drawn.faults().equals(smaller.faults())) {
      text.add(FAULTS + "=" + format(smaller.faults()));
    }
    add(text, LENGTH, drawn.length(), smaller.length());
    return text.toString();
  }

  /**
   * Returns the plan with the changes applied.
   *
   * @param changes text in the format of {@link #between}.
   * @throws IllegalArgumentException if a change is unknown or exceeds the original plan. The
   *     message names it.
   */
  public static SimulationPlan apply(final SimulationPlan drawn, final String changes) {
    SimulationPlan plan = drawn;
    final Set<String> names = new HashSet<>();
    for (final String each : changes.split(",", -1)) {
      final String change = each.strip();
      final int at = change.indexOf('=');
      if (at < 0) {
        throw new IllegalArgumentException(
            "'" + change + "' is not a valid change: write name=value, such as rounds=1");
      }
      final String name = change.substring(0, at);
      if (!names.add(name)) {
        throw new IllegalArgumentException("'" + name + "' is given twice");
      }
      plan = apply(plan, drawn, name, change.substring(at + 1));
    }
    return plan;
  }

  private static SimulationPlan apply(
      final SimulationPlan plan,
      final SimulationPlan drawn,
      final String name,
      final String value) {
    return switch (name) {
      case RUN_SEED -> plan.withSeed(number(name, value, Long.MIN_VALUE, Long.MAX_VALUE));
      case ROUNDS -> plan.withRounds((int) number(name, value, 1, drawn.rounds()));
      case CLIENTS ->
          plan.withLoad(
              (int) number(name, value, 1, drawn.clients()),
              plan.clientWindow(),
              plan.commandsPerClient());
      case WINDOW ->
          plan.withLoad(
              plan.clients(),
              (int) number(name, value, 1, drawn.clientWindow()),
              plan.commandsPerClient());
      case COMMANDS ->
          plan.withLoad(
              plan.clients(),
              plan.clientWindow(),
              (int) number(name, value, 1, drawn.commandsPerClient()));
      case SERVERS ->
          plan.withServers((int) number(name, value, 1, drawn.configuration().members().size()));
      case FAULTS -> plan.withFaults(faults(value, drawn.faults()));
      case LENGTH -> plan.withLength(number(name, value, 1, drawn.length()));
      default ->
          throw new IllegalArgumentException(
              "'"
                  + name
                  + "' cannot be changed; use one of "
                  + String.join(
                      ", ", RUN_SEED, ROUNDS, CLIENTS, WINDOW, COMMANDS, SERVERS, FAULTS, LENGTH));
    };
  }

  private static void add(
      final StringJoiner text, final String name, final long drawn, final long smaller) {
    if (drawn != smaller) {
      text.add(name + "=" + smaller);
    }
  }

  private static long number(
      final String name, final String value, final long min, final long max) {
    try {
      final long number = Long.parseLong(value);
      if (number >= min && number <= max) {
        return number;
      }
    } catch (final NumberFormatException ex) {
      // Reported below, like a number that is out of range.
    }
    throw new IllegalArgumentException(
        name + "=" + value + " is not a number from " + min + " to " + max);
  }

  private static String format(final Set<Fault> faults) {
    return faults.isEmpty()
        ? NO_FAULTS
        : faults.stream().map(Fault::name).collect(Collectors.joining("+"));
  }

  private static Set<Fault> faults(final String value, final Set<Fault> drawn) {
    final Set<Fault> faults = EnumSet.noneOf(Fault.class);
    if (!value.equalsIgnoreCase(NO_FAULTS)) {
      for (final String name : value.split("\\+", -1)) {
        faults.add(
            drawn.stream()
                .filter(fault -> fault.name().equalsIgnoreCase(name))
                .findAny()
                .orElseThrow(
                    () ->
                        new IllegalArgumentException(
                            "the seed does not include the fault '"
                                + name
                                + "'; choose from "
                                + format(drawn)
                                + ", or none")));
      }
    }
    return faults;
  }
}
