package io.synod.simulator.internal.report;

import io.synod.simulator.SimulationFailure;
import io.synod.simulator.internal.plan.Fault;
import io.synod.simulator.internal.plan.SimulationPlan;
import io.synod.simulator.internal.run.SimulationRun;
import java.time.Duration;
import java.util.Comparator;
import java.util.EnumSet;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiFunction;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.ToIntFunction;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Shrinks a failing run until it is small enough to read: fewer faults, fewer rounds, less load, a
 * smaller cluster and fewer events before the violation.
 *
 * <p>Every reduction also changes the run's random choices. Each smaller plan is therefore tried
 * with a growing number of seeds, and is kept if one of them violates the same rule.
 */
public final class Shrinker {
  private static final int FIRST_ATTEMPTS = 16;
  private static final int MAX_ATTEMPTS = 1 << 14;

  /**
   * A simpler plan may take this many times as many events, because simplicity matters more than
   * length.
   */
  private static final int LENGTH_MULTIPLIER = 2;

  /** The search gives up at this multiple of the number of attempts that last succeeded. */
  private static final int ATTEMPTS_MULTIPLIER = 16;

  private static final int SMALL = 4;
  private static final long SEED_STEP = 31;

  /** A plan that violates a rule after the given number of events. */
  private record Failing(SimulationPlan plan, String rule, long events) {}

  private final Function<SimulationPlan, SimulationRun> runs;
  private final boolean isParallel;
  private final long budgetNs;
  private final Consumer<String> progress;
  private BooleanSupplier stops = () -> false;
  private long endNs;
  private String rule;
  private Failing smallest;

  /**
   * Creates a shrinker.
   *
   * @param runs creates the run of a plan.
   * @param isParallel true if several runs may execute concurrently.
   * @param budget the approximate time limit.
   * @param progress receives a description of each successful step.
   */
  public Shrinker(
      final Function<SimulationPlan, SimulationRun> runs,
      final boolean isParallel,
      final Duration budget,
      final Consumer<String> progress) {
    this.runs = runs;
    this.isParallel = isParallel;
    budgetNs = budget.toNanos();
    this.progress = progress;
  }

  /** Sets a condition that ends the search early. It is checked before each run. */
  public Shrinker stopWhen(final BooleanSupplier condition) {
    stops = condition;
    return this;
  }

  /**
   * Returns a smaller plan that violates the same rule, or empty if the given plan does not fail.
   */
  public Optional<SimulationPlan> shrink(final SimulationPlan plan) {
    endNs = System.nanoTime() + budgetNs;
    rule = null;
    final Failing drawn = attempt(plan);
    if (drawn == null) {
      return Optional.empty();
    }
    rule = drawn.rule();
    keep(drawn, "the original run");
    findShorter(FIRST_ATTEMPTS);
    int enough = MAX_ATTEMPTS;
    for (int attempts = FIRST_ATTEMPTS; attempts <= enough && !isOver(); attempts *= 4) {
      Failing before = null;
      while (!smallest.equals(before) && !isOver()) {
        if (before != null) {
          enough = Math.min(MAX_ATTEMPTS, attempts * ATTEMPTS_MULTIPLIER);
        }
        before = smallest;
        dropFaults(attempts);
        shrinkParameter("rounds", SimulationPlan::rounds, SimulationPlan::withRounds, attempts);
        reduceLoad(attempts);
        shrinkParameter("servers", Shrinker::members, SimulationPlan::withServers, attempts);
      }
      findShorter(attempts);
    }
    return Optional.of(smallest.plan());
  }

  /** Tries to remove all faults, then each half, and so on down to single faults. */
  private void dropFaults(final int attempts) {
    for (int part = smallest.plan().faults().size(); part > 0; part /= 2) {
      final List<Fault> faults = List.copyOf(smallest.plan().faults());
      for (int from = 0; from < faults.size(); from += part) {
        final List<Fault> dropped = faults.subList(from, Math.min(from + part, faults.size()));
        final Set<Fault> fewer = EnumSet.noneOf(Fault.class);
        fewer.addAll(smallest.plan().faults());
        fewer.removeAll(dropped);
        accept(smallest.plan().withFaults(fewer), "without " + dropped, attempts);
      }
    }
  }

  private void reduceLoad(final int attempts) {
    shrinkParameter(
        "clients",
        SimulationPlan::clients,
        (plan, count) -> plan.withLoad(count, plan.clientWindow(), plan.commandsPerClient()),
        attempts);
    shrinkParameter(
        "commands",
        SimulationPlan::commandsPerClient,
        (plan, count) -> plan.withLoad(plan.clients(), plan.clientWindow(), count),
        attempts);
    shrinkParameter(
        "open",
        SimulationPlan::clientWindow,
        (plan, count) -> plan.withLoad(plan.clients(), count, plan.commandsPerClient()),
        attempts);
  }

  /** Tries the values 1, 2, 3, 4, 8, 16 and so on for one parameter. */
  private void shrinkParameter(
      final String name,
      final ToIntFunction<SimulationPlan> number,
      final BiFunction<SimulationPlan, Integer, SimulationPlan> with,
      final int attempts) {
    final int max = number.applyAsInt(smallest.plan());
    for (int count = 1; count < max; count += count < SMALL ? 1 : count) {
      if (accept(with.apply(smallest.plan(), count), name + "=" + count, attempts)) {
        return;
      }
    }
  }

  private static int members(final SimulationPlan plan) {
    return plan.configuration().members().size();
  }

  /** Keeps a smaller plan if it violates the rule with one of several seeds. */
  private boolean accept(final SimulationPlan smaller, final String step, final int attempts) {
    final Optional<Failing> found =
        attempts(smaller.withLength(LENGTH_MULTIPLIER * smallest.events()), attempts).findFirst();
    found.ifPresent(failing -> keep(failing, step));
    return found.isPresent();
  }

  /** Searches for the seed that violates the rule soonest. */
  private void findShorter(final int attempts) {
    attempts(smallest.plan().withLength(smallest.events() - 1), attempts)
        .min(Comparator.comparingLong(Failing::events))
        .ifPresent(failing -> keep(failing, "another run seed"));
  }

  private Stream<Failing> attempts(final SimulationPlan plan, final int count) {
    final IntStream numbers = IntStream.range(0, count);
    return (isParallel ? numbers.parallel() : numbers)
        .mapToObj(i -> i == 0 ? plan : plan.withSeed(plan.seed() * SEED_STEP + i))
        .map(each -> isOver() ? null : attempt(each))
        .filter(Objects::nonNull);
  }

  private void keep(final Failing failing, final String step) {
    smallest = truncate(failing);
    progress.accept(String.format(Locale.ROOT, "%,d events: %s", smallest.events(), step));
  }

  /**
   * Truncates a run at the first event that shows the violation. An invariant violation ends the
   * run by itself, but the client history is checked only at the end, which may be much later.
   */
  private Failing truncate(final Failing failing) {
    final Failing whole = attempt(failing.plan().withLength(SimulationPlan.UNLIMITED));
    if (whole != null && whole.events() == failing.events()) {
      final Failing before = attempt(failing.plan().withLength(failing.events() - 1));
      if (before == null) {
        return whole;
      }
    }
    Failing shortest = failing;
    long harmless = 0;
    long harmful = failing.events();
    while (harmful - harmless > 1) {
      final long middle = harmless + (harmful - harmless) / 2;
      final Failing cut = attempt(failing.plan().withLength(middle));
      if (cut == null) {
        harmless = middle;
      } else {
        harmful = middle;
        shortest = cut;
      }
    }
    return shortest;
  }

  /** Runs a plan, and returns null if it does not violate the target rule. */
  private Failing attempt(final SimulationPlan plan) {
    final SimulationRun run = runs.apply(plan);
    try {
      run.run();
      return null;
    } catch (final SimulationFailure ex) {
      return rule == null || rule.equals(ex.rule())
          ? new Failing(plan, ex.rule(), run.cluster().events())
          : null;
    }
  }

  /**
   * Returns true if the search timed out or was stopped, in which case more time may give a smaller
   * run.
   */
  public boolean isOver() {
    return System.nanoTime() - endNs >= 0 || stops.getAsBoolean();
  }
}
