package io.synod.acceptance.chaos;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;

/** The table that ends a campaign. */
final class Summary {
  private record Injection(RoundResult round, long gapMs) {}

  private Summary() {}

  /** One row for each selected fault or step, then the totals. */
  static List<String> lines(final List<String> faults, final List<RoundResult> rounds) {
    final List<String> lines = new ArrayList<>();
    lines.add(row("fault", "count", "topologies", "longest gap", "in"));
    faults.forEach(fault -> lines.add(faultRow(fault, rounds)));
    lines.add("");
    lines.add(
        String.format(
            Locale.ROOT,
            "rounds: %d, faults: %d, changes: %d, kills: %d, commands checked: %,d,"
                + " reads checked: %,d",
            rounds.size(),
            rounds.stream().mapToInt(round -> round.gaps().size()).sum(),
            rounds.stream().mapToInt(RoundResult::changes).sum(),
            rounds.stream().mapToInt(RoundResult::kills).sum(),
            rounds.stream().mapToLong(RoundResult::commands).sum(),
            rounds.stream().mapToLong(RoundResult::reads).sum()));
    return lines;
  }

  private static String faultRow(final String fault, final List<RoundResult> rounds) {
    final List<Injection> injections = new ArrayList<>();
    for (final RoundResult round : rounds) {
      round.gaps().stream()
          .filter(gap -> gap.name().equals(fault))
          .forEach(gap -> injections.add(new Injection(round, gap.millis())));
    }
    return injections.stream()
        .max(Comparator.comparingLong(Injection::gapMs))
        .map(
            worst ->
                row(
                    fault,
                    injections.size(),
                    injections.stream().map(each -> each.round.topology()).distinct().count(),
                    String.format(Locale.ROOT, "%,d ms", worst.gapMs),
                    worst.round.topology() + ", seed " + worst.round.seed()))
        .orElse(row(fault, 0, 0, "-", ""));
  }

  private static String row(final Object... cells) {
    return String.format(Locale.ROOT, "%-18s %5s %11s %12s  %s", cells).stripTrailing();
  }
}
