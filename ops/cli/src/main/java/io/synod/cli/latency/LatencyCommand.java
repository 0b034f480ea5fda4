package io.synod.cli.latency;

import io.synod.cli.AdminClient;
import io.synod.cli.AdminOptions;
import io.synod.cli.ClusterOptions;
import io.synod.cli.DurationConverter;
import io.synod.cli.Json;
import io.synod.cli.Terminal;
import io.synod.cli.Termination;
import io.synod.cli.UserException;
import io.synod.cli.status.ClusterFinder;
import io.synod.net.protocol.Endpoint;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** {@code synod latency}: shows the latency of each stage of a running cluster's commits. */
@Command(
    name = "latency",
    subcommands = CompareRunsCommand.class,
    description = {
      "Shows the latency of each stage of a running cluster's commits, and the events that"
          + " delayed them. Ctrl-C stops early and still writes the results.",
      "Use latency compare to compare two recorded runs."
    })
public final class LatencyCommand implements Callable<Integer> {
  /** The exit code if no node answers at the end. */
  private static final int ALL_DOWN = 1;

  private static final int MAX_INTERVALS = 100_000;

  /** Clears the whole screen, because a table may be longer than the screen. */
  private static final String CLEAR = "\u001b[H\u001b[J";

  @Spec private CommandSpec spec;

  @Mixin private ClusterOptions.Positional cluster;
  @Mixin private AdminOptions admin;

  @Option(
      names = "--duration",
      paramLabel = "TIME",
      defaultValue = "10s",
      converter = DurationConverter.class,
      description = "How long to record, such as 500ms, 15s or 2m (default: ${DEFAULT-VALUE}).")
  private Duration duration;

  @Option(
      names = "--interval",
      paramLabel = "TIME",
      defaultValue = "1s",
      converter = DurationConverter.class,
      description = "The sampling interval, also in plots and logs (default: ${DEFAULT-VALUE}).")
  private Duration interval;

  @Option(names = "--json", description = "Print the results as JSON at the end.")
  private boolean json;

  @Option(
      names = "--plot",
      paramLabel = "FILE",
      description =
          "Write FILE-percentiles, FILE-votes and FILE-time as PNG and SVG, or in the"
              + " format of FILE's extension. Needs synod-bench on the class path.")
  private Path plot;

  @Option(
      names = "--hlog",
      paramLabel = "DIR",
      description = "Write HdrHistogram interval logs, one per node and cluster.hlog for all.")
  private Path hlog;

  @Override
  public Integer call() throws Exception {
    if (duration.dividedBy(interval) > MAX_INTERVALS) {
      throw new ParameterException(
          spec.commandLine(),
          "--duration is more than " + MAX_INTERVALS + " times --interval: use a longer interval");
    }
    final List<Endpoint> seeds = cluster.adminEndpoints();
    final AdminClient client = admin.client(cluster.config());
    final List<LatencyPoller> pollers =
        ClusterFinder.adminApis(client, seeds).stream()
            .map(node -> new LatencyPoller(client, node))
            .toList();
    final LatencyPlots plots = plot == null ? null : new LatencyPlots(plot);
    return Termination.guard(() -> measure(pollers, plots));
  }

  private int measure(final List<LatencyPoller> pollers, final LatencyPlots plots)
      throws Exception {
    read(pollers);
    checkAnswers(pollers);
    // Class loading slows the first poll, so the second one is the baseline.
    final long startMs = System.currentTimeMillis();
    read(pollers);
    final LatencyRun run = new LatencyRun(startMs);
    final PrintWriter out = spec.commandLine().getOut();
    try (IntervalFiles logs = hlog == null ? null : new IntervalFiles(hlog, startMs)) {
      follow(pollers, run, logs);
    }
    out.print(json ? Json.text(StageResults.of(run)) : StageTable.of(run));
    final List<Path> files = new ArrayList<>(plots == null ? List.of() : plots.write(run));
    if (hlog != null) {
      files.add(hlog);
    }
    if (!json) {
      files.forEach(file -> out.println("written  " + file));
      printProblems(pollers, out);
    }
    out.flush();
    return pollers.stream().anyMatch(poller -> poller.problem().isEmpty()) ? 0 : ALL_DOWN;
  }

  /** Polls until the duration has passed or the user interrupts. */
  private void follow(
      final List<LatencyPoller> pollers, final LatencyRun run, final IntervalFiles logs) {
    final PrintWriter out = spec.commandLine().getOut();
    final boolean isLive = !json && Terminal.columns() > 0;
    final long startNs = System.nanoTime();
    final int polls = (int) Math.max(1, duration.dividedBy(interval));
    try {
      for (int i = 1; i <= polls; i++) {
        final long restNs = startNs + i * interval.toNanos() - System.nanoTime();
        TimeUnit.NANOSECONDS.sleep(Math.max(0, restNs));
        final List<NodeInterval> intervals = read(pollers);
        run.add(intervals, System.currentTimeMillis());
        if (logs != null && !intervals.isEmpty()) {
          logs.add(intervals);
        }
        if (isLive) {
          out.print(CLEAR + (i < polls ? StageTable.of(run) : ""));
          out.flush();
        }
      }
    } catch (final InterruptedException e) {
      // After Ctrl-C, the results so far are still reported.
      out.print(isLive ? CLEAR : "");
    }
  }

  private static List<NodeInterval> read(final List<LatencyPoller> pollers)
      throws InterruptedException {
    final List<NodeInterval> intervals = new ArrayList<>();
    for (final LatencyPoller poller : pollers) {
      final Optional<NodeInterval> interval = poller.read();
      interval.ifPresent(intervals::add);
    }
    return intervals;
  }

  private static void checkAnswers(final List<LatencyPoller> pollers) throws IOException {
    if (pollers.stream().noneMatch(poller -> poller.problem().isEmpty())) {
      throw new UserException(
          "no node reports latencies: "
              + pollers.stream()
                  .map(poller -> poller.endpoint() + " " + poller.problem())
                  .collect(Collectors.joining("; ")));
    }
  }

  private static void printProblems(final List<LatencyPoller> pollers, final PrintWriter out) {
    pollers.stream()
        .filter(poller -> !poller.problem().isEmpty())
        .forEach(poller -> out.println(poller.endpoint() + " " + poller.problem()));
  }
}
