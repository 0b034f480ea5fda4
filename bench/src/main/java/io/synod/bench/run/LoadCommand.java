package io.synod.bench.run;

import io.synod.bench.load.CommandSupplier;
import io.synod.bench.report.HostInfo;
import io.synod.bench.report.LatencyReport;
import io.synod.bench.report.PercentilePlot;
import io.synod.cli.Arguments;
import io.synod.cli.ClusterOptions;
import io.synod.cli.FileProblem;
import io.synod.cli.IdentityOption;
import io.synod.cli.Termination;
import io.synod.cli.UserException;
import io.synod.client.ClientContext;
import io.synod.client.SynodClient;
import io.synod.net.tls.TlsContext;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/**
 * Runs {@code synod load}, which sends the demo's order flow, or echo commands, to a running
 * cluster and measures the latency.
 */
@Command(
    name = "load",
    description = {
      "Sends an order flow to a running cluster and shows its latency.",
      "It lists its instruments and defines the client's account, if the client is the exchange's operator. Without TLS, every client is. It cancels the account's orders in these instruments, and discards the account's reports."
    })
public final class LoadCommand implements Callable<Integer> {
  private static final Duration CALL_TIMEOUT = Duration.ofSeconds(10);
  private static final int MAX_READS = 1 << 16;

  @Spec private CommandSpec spec;

  @Mixin private ClusterOptions.Positional cluster;
  @Mixin private IdentityOption identity;

  @Mixin private LoadOptions options;

  @Option(
      names = "--cluster",
      paramLabel = "ID",
      description = "The cluster's id (default: that of CONFIG or --identity, or else 1).")
  private Long clusterId;

  @Option(
      names = "--ramp",
      description =
          "Find the maximum throughput, then measure latency at rising shares of it. Runs up to eleven loads of --duration each.")
  private boolean isRamp;

  @Option(
      names = "--reads",
      paramLabel = "N",
      defaultValue = "0",
      description =
          "Also keep N linearizable reads in flight on a separate session: best prices, or echo queries with --payload (default: none).")
  private int reads;

  @Option(
      names = "--plot",
      paramLabel = "FILE",
      description =
          "Plot the latencies to a .png or .svg file; with --ramp, plot them against the load.")
  private Path plot;

  @Override
  public Integer call() throws Exception {
    Arguments.check(
        spec,
        !isRamp || !options.isPaced(),
        "--ramp chooses the rates itself: omit --window and --rate");
    Arguments.check(spec, !isRamp || reads == 0, "--ramp cannot be combined with --reads");
    Arguments.checkRange(spec, "--reads", reads, 0, MAX_READS);
    if (!isRamp) {
      options.pacing();
    }
    if (plot != null) {
      Arguments.check(
          spec,
          plot.toString().endsWith(".png") || plot.toString().endsWith(".svg"),
          "--plot=" + plot + " must end in .png or .svg");
      FileProblem.checkWritable("--plot", plot);
    }
    Arguments.check(
        spec,
        cluster.isGiven(),
        "specify the cluster with --nodes, --identity or CONFIG: a load changes the state, so it"
            + " never defaults to the installed node");
    try {
      client().conclude();
    } catch (final IllegalArgumentException e) {
      throw new UserException(e.getMessage(), e);
    }
    final CommandSupplier source = options.source();
    return Termination.guard(() -> run(source));
  }

  private ClientContext client() {
    return cluster.client(clusterId, identity);
  }

  private int run(final CommandSupplier source) throws InterruptedException, IOException {
    final PrintWriter out = spec.commandLine().getOut();
    final String description = isRamp ? options.describe("rising loads") : options.describe();
    try (FlowRun run =
        new FlowRun(
            options, isRamp ? Ramp.WINDOW : options.pacing().window(), this::client, null, out)) {

      out.println("node " + run.awaitLeader(() -> {}) + " leads; " + description);
      if (options.hasBooks()) {
        final Path party = identity.directory(cluster.config());
        final String account = party == null ? "" : TlsContext.of(party).own().name();
        run.define(Map.of(account, options.flow().limits()));
        run.clearAccounts();
      } else {
        checkEcho(run.connection().client());
      }
      if (isRamp) {
        ramp(run, source, out);
      } else {
        measure(run, source, out);
      }
      if (plot != null) {
        out.println("plot          " + plot);
      }
      out.flush();
    }
    return 0;
  }

  /** The exchange would reject every echo command, and timing rejections is useless. */
  private void checkEcho(final SynodClient client) {
    final DirectBuffer sent = new UnsafeBuffer(new byte[options.payload()]);
    if (!sent.equals(client.call(sent, 0, sent.capacity(), CALL_TIMEOUT))) {
      throw new UserException(
          "--payload needs nodes that echo commands: start them with --application=echo");
    }
  }

  private void measure(final FlowRun run, final CommandSupplier source, final PrintWriter out)
      throws InterruptedException, IOException {
    final ReadLoad readLoad = reads == 0 ? null : readLoad();
    final LatencyReport report;
    try (readLoad) {
      report = run.run(source, "load", readLoad == null ? FaultHook.NONE : readLoad);
    }
    final Map<String, Object> results =
        run.summarize(
            report,
            LatencyReport.table(
                readLoad == null ? List.of(report) : List.of(report, readLoad.report())));
    if (readLoad != null) {
      results.put("reads", readLoad.report().toJson());
    }
    if (plot != null) {
      PercentilePlot.write(
          plot,
          "Commit latency seen by the client",
          options.describe(),
          Map.of(report.name(), report.latencies()));
    }
    options.writeJson(results, out);
    if (report.perSecond() == 0 && report.latencies().getTotalCount() > 0) {
      out.println("no command was answered during the measurement: see synod status");
    }
  }

  private ReadLoad readLoad() {
    return new ReadLoad(
        client(),
        options.hasBooks() ? ReadLoad.bestPrices(options.flow().instruments()) : options.echo(),
        reads);
  }

  private void ramp(final FlowRun run, final CommandSupplier source, final PrintWriter out)
      throws InterruptedException, IOException {
    final Ramp ramp = new Ramp(run, out);
    ramp.run(source);
    if (plot != null) {
      ramp.plot(plot);
    }

    final Map<String, Object> results = options.flowToJson();
    run.reportEndedDays(results);
    results.put("kneePerSecond", ramp.knee());
    results.put("saturated", ramp.saturated().toJson());
    results.put("missedPercents", ramp.missed());
    results.put("loads", ramp.reports().stream().map(LatencyReport::toJson).toList());
    results.put("machine", HostInfo.describe());
    options.writeJson(results, out);
  }
}
