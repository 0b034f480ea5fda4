package io.synod.bench.compare;

import io.synod.bench.load.Pacing;
import io.synod.bench.report.Spread;
import io.synod.cli.Choice;
import io.synod.cli.UserException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.DoubleSummaryStatistics;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The results of all trials of a comparison. */
final class Results {
  private final List<LoadResult> all = new ArrayList<>();
  private final List<Outcome> situations = new ArrayList<>();
  private final List<String> failures = new ArrayList<>();
  private final List<String> fatalFailures = new ArrayList<>();
  private final Map<String, String> settings = new LinkedHashMap<>();
  private int completeFailures;

  void add(final Trial trial, final Outcome outcome) {
    if (!outcome.samples.isEmpty()) {
      situations.add(outcome);
    }
    if (outcome.failure != null) {
      fail(trial, outcome.failure);
      completeFailures += outcome.isComplete ? 1 : 0;
    }
    all.addAll(outcome.loads);
    settings.putIfAbsent(
        trial.system()
            + (trial.situation() == Situation.STEADY ? "" : ", " + Choice.word(trial.situation()))
            + (trial.setup().isDurable() ? ", DURABLE" : "")
            + (trial.system() == SystemUnderTest.AERON_CLUSTER
                ? ", idle " + Choice.word(trial.tuning().idle())
                : ""),
        outcome.settings);
    // The report lists them once, so the JSON results need not repeat them.
    outcome.settings = null;
  }

  void fail(final Trial trial, final String reason) {
    failures.add(trial.describe() + ": " + reason);
    if (trial.situation() == Situation.LARGE_STATE && trial.system().isSynod()) {
      fatalFailures.add(failures.get(failures.size() - 1));
    }
  }

  /**
   * Throws a {@link UserException} unless Synod has completed every large state without an
   * unplanned election.
   */
  void checkLargeStates() {
    if (!fatalFailures.isEmpty()) {
      throw new UserException(
          "Synod must run a large state without a failure or an unplanned election: "
              + String.join("; ", fatalFailures));
    }
  }

  List<LoadResult> all() {
    return all;
  }

  /** Returns the outcomes of all situations but the steady one. */
  List<Outcome> situations() {
    return situations;
  }

  /** Returns a section for each situation on each network, in the order of their first trials. */
  List<SituationSection> sections() {
    return situations.stream()
        .collect(
            Collectors.groupingBy(
                each -> List.of(each.situation, each.network),
                LinkedHashMap::new,
                Collectors.toList()))
        .values()
        .stream()
        .map(SituationSection::new)
        .toList();
  }

  /** Returns true if every trial has run to its end. */
  boolean isComplete() {
    return failures.size() == completeFailures;
  }

  List<String> failures() {
    return failures;
  }

  /** Returns the full settings of each system by its name. */
  Map<String, String> settings() {
    return settings;
  }

  boolean hasSeveralRates() {
    return all.stream().map(LoadResult::load).filter(Pacing::isOpen).distinct().count() > 1;
  }

  List<Setup> setups() {
    return all.stream().map(LoadResult::setup).distinct().toList();
  }

  List<Pacing> loads(final Setup setup) {
    return all.stream()
        .filter(each -> each.setup().equals(setup))
        .map(LoadResult::load)
        .distinct()
        .sorted(Comparator.comparingLong(Pacing::ratePerSecond))
        .toList();
  }

  List<SystemUnderTest> systems(final Setup setup, final Pacing load) {
    return Stream.of(SystemUnderTest.values())
        .filter(system -> !of(system, setup, load).isEmpty())
        .toList();
  }

  /** Returns one result for each round that succeeded. */
  List<LoadResult> of(final SystemUnderTest system, final Setup setup, final Pacing load) {
    return all.stream()
        .filter(
            each ->
                each.system() == system && each.setup().equals(setup) && each.load().equals(load))
        .toList();
  }

  /** Returns true if a system has kept up with a load in most of its rounds. */
  boolean hasKeptUp(final SystemUnderTest system, final Setup setup, final Pacing load) {
    return 2 * of(system, setup, load).stream().filter(LoadResult::hasKeptUp).count()
        > rounds(system, setup);
  }

  /** Returns the number of rounds in which a system has run any load. */
  long rounds(final SystemUnderTest system, final Setup setup) {
    return all.stream()
        .filter(each -> each.system() == system && each.setup().equals(setup))
        .map(LoadResult::round)
        .distinct()
        .count();
  }

  Spread spread(
      final Statistic statistic,
      final SystemUnderTest system,
      final Setup setup,
      final Pacing load) {
    return Spread.of(of(system, setup, load).stream().mapToDouble(statistic::of));
  }

  /**
   * Returns the ratio of two systems' medians, with the range of the ratios within single rounds.
   * The result is empty if no round measured both.
   */
  Optional<Spread> ratio(
      final Statistic statistic,
      final SystemUnderTest system,
      final SystemUnderTest reference,
      final Setup setup,
      final Pacing load) {
    return ratio(statistic, of(system, setup, load), statistic, of(reference, setup, load));
  }

  /** Returns the same kind of ratio for any two statistics of any two series of rounds. */
  static Optional<Spread> ratio(
      final Statistic statistic,
      final List<LoadResult> measured,
      final Statistic referenceStatistic,
      final List<LoadResult> reference) {
    final Map<Integer, Double> references = new HashMap<>();
    reference.forEach(each -> references.put(each.round(), referenceStatistic.of(each)));
    final DoubleSummaryStatistics ratios =
        measured.stream()
            .filter(each -> references.containsKey(each.round()))
            .mapToDouble(each -> statistic.of(each) / references.get(each.round()))
            .summaryStatistics();
    if (ratios.getCount() == 0) {
      return Optional.empty();
    }
    final double ofMedians =
        Spread.of(measured.stream().mapToDouble(statistic::of)).median()
            / Spread.median(references.values());
    return Optional.of(new Spread(ratios.getMin(), ofMedians, ratios.getMax()));
  }
}
