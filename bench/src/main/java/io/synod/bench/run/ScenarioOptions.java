package io.synod.bench.run;

import io.synod.bench.report.HostInfo;
import io.synod.bench.report.Report;
import io.synod.cli.internal.Arguments;
import io.synod.cli.internal.Termination;
import io.synod.cli.internal.process.LoopbackCluster;
import java.nio.file.Path;
import java.util.Map;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** The options that all scenarios share, and the code that runs a scenario with them. */
public final class ScenarioOptions {
  public static final int MIN_PORT = 1024;

  /** Leaves space for the seven nodes of the largest cluster. */
  public static final int MAX_PORT = 0xFFFF - 7 * LoopbackCluster.PORT_STRIDE;

  @Spec(Spec.Target.MIXEE)
  private CommandSpec spec;

  @Option(names = "--quick", description = "Run a short version. Its results are not reliable.")
  private boolean quick;

  @Option(
      names = "--port",
      paramLabel = "N",
      defaultValue = "9000",
      description = "First port (default: ${DEFAULT-VALUE}).")
  private int port;

  @Option(
      names = "--out",
      paramLabel = "DIR",
      description =
          "Directory for NAME.html, NAME.md, NAME.json and the plots (default: synod-NAME in the"
              + " temporary directory).")
  private Path output;

  public boolean isQuick() {
    return quick;
  }

  public int port() {
    Arguments.checkRange(spec, "--port", port, MIN_PORT, MAX_PORT);
    return port;
  }

  /** Runs a scenario, saves its report, and returns the JSON results. */
  public Map<String, Object> run(final String name, final String title, final Scenario scenario)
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
          scenario.run(report);
          report.save();
          return report.results();
        });
  }
}
