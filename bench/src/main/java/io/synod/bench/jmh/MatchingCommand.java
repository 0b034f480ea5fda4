package io.synod.bench.jmh;

import io.synod.bench.report.Report;
import io.synod.bench.report.ReportOptions;
import io.synod.bench.report.Spread;
import io.synod.bench.report.Table;
import io.synod.bench.run.WorkDirectory;
import io.synod.cli.internal.Choice;
import io.synod.cli.internal.JvmFlags;
import io.synod.cli.internal.UserException;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.Callable;
import java.util.stream.IntStream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/**
 * Compares the exchange's matching with that of exchange-core on each {@link OrderMix}. The two
 * need different versions of Agrona, so every measurement is a JMH run with its own class path.
 */
@Command(
    name = "matching",
    description = "Compares the exchange's matching, with risk checks, with exchange-core.")
public final class MatchingCommand implements Callable<Integer> {
  private static final String COLLECTOR = "-XX:+UseParallelGC -Xms1g -Xmx1g";

  /** A row of the result, and its measurement in each round. */
  private record Row(
      String title, String classPath, String options, List<JmhResults.Result> rounds) {
    double ns(final int round) {
      return rounds.get(round).time().mean();
    }
  }

  @Mixin private ReportOptions options;

  @Override
  public Integer call() throws Exception {
    return options.run("matching", "The exchange's matching against exchange-core", this::run);
  }

  private void run(final Report report) throws IOException, InterruptedException {
    final String theirs = exchangeCoreClassPath();
    final String ours = System.getProperty("java.class.path");
    for (final OrderMix.Shares shares : OrderMix.Shares.values()) {
      final String mix = "MatchingBenchmark.exchange -p mix=" + shares;
      final String file = " -p file=commands";
      final List<Row> rows =
          List.of(
              row("exchange-core, risk and matching", theirs, "riskAndMatching" + file),
              row("exchange-core, order book alone", theirs, "orderBook" + file),
              row("Synod", ours, mix + " -jvmArgsAppend " + JvmFlags.UNCHECKED),
              row("Synod, with bounds checks", ours, mix));
      final OrderMix recorded = new OrderMix(shares);
      try (WorkDirectory directory = new WorkDirectory()) {
        recorded.write(directory.path().resolve("commands"));
        for (int round = 1; round <= (options.isQuick() ? 1 : 3); round++) {
          for (final Row row : rows) {
            row.rounds.add(measure(row, directory.path()));
            report.progress(
                "round %d  %-34s %5.0f ns".formatted(round, row.title, row.ns(round - 1)));
          }
        }
      }
      report.text(
          "Mix %s: both engines made the same %,d trades in %,d commands."
              .formatted(Choice.word(shares), recorded.tradeCount(), recorded.commandCount()));
      summarize(report, Choice.word(shares), rows);
    }
  }

  private static Row row(final String title, final String classPath, final String options) {
    return new Row(title, classPath, options, new ArrayList<>());
  }

  private static void summarize(final Report report, final String mix, final List<Row> rows) {
    final Table table =
        new Table("", "ns per command", "ratio to the first row", "bytes per command");
    for (final Row row : rows) {
      final int rounds = row.rounds.size();
      final Spread ns = Spread.of(IntStream.range(0, rounds).mapToDouble(row::ns));
      final Spread ratio =
          Spread.of(IntStream.range(0, rounds).mapToDouble(i -> row.ns(i) / rows.get(0).ns(i)));
      final Spread bytes = Spread.of(row.rounds.stream().mapToDouble(r -> r.allocated().lowest()));
      table.row(
          row.title,
          ns.format(value -> String.format(Locale.ROOT, "%.0f", value)),
          ratio.format(value -> String.format(Locale.ROOT, "%.2f", value)),
          String.format(Locale.ROOT, "%.1f", bytes.median()));
      report.result(mix + ", " + row.title + ", ns", ns.median());
    }
    report.table(table);
  }

  /** JMH's fork inherits the flags and the working directory. */
  private JmhResults.Result measure(final Row row, final Path directory)
      throws IOException, InterruptedException {
    final List<String> command = new ArrayList<>();
    command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
    command.addAll(JvmFlags.current());
    command.addAll(List.of(COLLECTOR.split(" ", -1)));
    command.addAll(List.of("-Djava.io.tmpdir=" + directory, "-cp", row.classPath));
    final String length =
        options.isQuick() ? "-wi 1 -w 50ms -i 2 -r 50ms" : "-wi 5 -w 400ms -i 3 -r 400ms";
    final String jmh = "org.openjdk.jmh.Main -f 1 -foe true -prof gc -rf json -rff result.json ";
    command.addAll(List.of((jmh + length + " " + row.options).split(" ", -1)));
    final Path log = directory.resolve("jmh.log");
    final Process process =
        new ProcessBuilder(command)
            .directory(directory.toFile())
            .redirectErrorStream(true)
            .redirectOutput(log.toFile())
            .start();
    try {
      if (process.waitFor() != 0) {
        throw new UserException(row.title + " failed:\n" + Files.readString(log));
      }
    } finally {
      process.descendants().forEach(ProcessHandle::destroy);
      process.destroy();
    }
    return JmhResults.read(directory.resolve("result.json")).values().iterator().next();
  }

  private static String exchangeCoreClassPath() throws IOException {
    if (!JmhCommand.isAvailable()) {
      throw new UserException(JmhCommand.MISSING);
    }
    final Path module =
        Path.of(System.getProperty("synod.project", ""), "bench", "exchange-core").toAbsolutePath();
    final Path file = module.resolve("target/class-path");
    if (!Files.exists(file)) {
      throw new UserException(
          "exchange-core is not built: run mvn -f " + module.resolve("pom.xml") + " compile");
    }
    return module.resolve("target/classes") + File.pathSeparator + Files.readString(file).strip();
  }
}
