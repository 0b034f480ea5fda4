package io.synod.bench.report;

import io.synod.cli.Arguments;
import io.synod.cli.Termination;
import java.io.IOException;
import java.nio.file.Path;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** The options of a benchmark that writes a {@link Report}. */
public final class ReportOptions {
  /** Measures something, and stops everything that it has started. */
  @FunctionalInterface
  public interface Benchmark {
    void run(Report report) throws IOException, InterruptedException;
  }

  @Spec(Spec.Target.MIXEE)
  private CommandSpec spec;

  @Option(names = "--quick", description = "Run a short version. Its results are not reliable.")
  private boolean quick;

  @Option(
      names = "--out",
      paramLabel = "DIR",
      description =
          "Directory for the report as HTML, Markdown and JSON, and its plots (default: below the temporary directory).")
  private Path output;

  public boolean isQuick() {
    return quick;
  }

  /** Runs a benchmark, and saves its report in files with a base name. */
  public int run(final String name, final String title, final Benchmark benchmark)
      throws Exception {
    final Path directory =
        output == null ? Path.of(System.getProperty("java.io.tmpdir"), "synod-" + name) : output;
    Arguments.createDirectory("--out", directory);
    final Report report = new Report(name, title, directory, spec.commandLine().getOut());
    report.progress(HostInfo.summary());
    if (quick) {
      report.condition("options", "--quick: the results are not reliable");
      report.text("This is a short run (--quick), so its results are not reliable.");
    }
    return Termination.guard(
        () -> {
          benchmark.run(report);
          report.save();
          return 0;
        });
  }
}
