package io.synod.acceptance.chaos;

import static io.synod.cli.Table.left;
import static io.synod.cli.Table.right;

import io.synod.cli.Table;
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
    final Table table =
        new Table(
            left("fault", 17),
            right("count", 5),
            right("topologies", 10),
            right("longest gap", 11),
            left("in", 0));
    faults.forEach(fault -> addRow(table, fault, rounds));
    final List<String> lines = new ArrayList<>(table.toString().lines().toList());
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

  private static void addRow(
      final Table table, final String fault, final List<RoundResult> rounds) {
    final List<Injection> injections = new ArrayList<>();
    for (final RoundResult round : rounds) {
      round.gaps().stream()
          .filter(gap -> gap.name().equals(fault))
          .forEach(gap -> injections.add(new Injection(round, gap.millis())));
    }
    injections.stream()
        .max(Comparator.comparingLong(Injection::gapMs))
        .ifPresentOrElse(
            worst ->
                table.row(
                    fault,
                    injections.size(),
                    injections.stream().map(each -> each.round.topology()).distinct().count(),
                    String.format(Locale.ROOT, "%,d ms", worst.gapMs),
                    worst.round.topology() + ", seed " + worst.round.seed()),
            () -> table.row(fault, 0, 0, "-"));
  }
}
