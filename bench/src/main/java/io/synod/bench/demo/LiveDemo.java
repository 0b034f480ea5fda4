package io.synod.bench.demo;

import io.synod.bench.load.CommandSupplier;
import io.synod.bench.load.Idle;
import io.synod.bench.load.LoadRun;
import io.synod.bench.process.LoopbackCluster;
import io.synod.bench.run.FlowRun;
import io.synod.bench.run.LoadOptions;
import io.synod.cli.Termination;
import io.synod.net.tls.Identity.Role;
import io.synod.pki.TemporaryAuthority;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/**
 * Runs {@code synod demo --console}: three ordinary nodes under a steady order flow, until the
 * process is stopped. The order book and the button that kills the leader are served by this
 * process, so the nodes contain no code of the demo. The gateway of {@code --fix} also runs in this
 * process.
 */
final class LiveDemo {
  private static final long POLL_MS = 10;

  /** Regular snapshots keep the journal small, however long the demo runs. */
  private static final String SNAPSHOT_INTERVAL_MS = "60000";

  private static final String FEED_BYTES = "64MiB";

  /** This many commands put orders on both sides of the busiest book. */
  private static final int OPENING_COMMANDS = 200;

  private static final long OPENING_TIMEOUT_S = 300;

  private final LoadOptions options;
  private final boolean hasFix;
  private final List<String> nodeOptions;
  private final PrintWriter out;

  /** Creates a demo whose nodes get additional settings of the form {@code name=value}. */
  LiveDemo(
      final LoadOptions options,
      final List<String> settings,
      final boolean hasFix,
      final PrintWriter out) {
    nodeOptions = new ArrayList<>(options.nodeOptions());
    settings.forEach(setting -> nodeOptions.add("--set=" + setting));
    this.options = options;
    this.hasFix = hasFix;
    this.out = out;
  }

  /** Returns after a signal has stopped the demo. */
  void run(final CommandSupplier source, final Path directory, final int port)
      throws IOException, InterruptedException {
    final String token = DemoAccounts.newSecret();
    final Map<String, String> settings = new HashMap<>();
    settings.put(
        "admin.token.file", TemporaryAuthority.write(directory, "admin-token", token).toString());
    settings.put("snapshot.interval.ms", SNAPSHOT_INTERVAL_MS);
    // Three nodes share a disk that was not provided for them.
    settings.put("history.max.bytes", "512MiB");
    if (hasFix) {
      settings.put("feed.max.bytes", FEED_BYTES);
    }
    final int consolePort = port + LoopbackCluster.NODES * LoopbackCluster.PORT_STRIDE;
    out.println(
        "Starting three node processes on loopback, with TLS; data and logs in " + directory);
    try (DemoServer server = new DemoServer(consolePort, token);
        LoopbackCluster cluster =
            LoopbackCluster.processesWithTls(directory, port, settings, nodeOptions);
        FlowRun flow = DemoAccounts.connect(cluster, options, out)) {
      out.println(
          "Node " + flow.awaitLeader(cluster::checkAlive) + " leads; " + options.describe());
      DemoAccounts.prepare(
          cluster,
          flow,
          options.flow().limits(),
          hasFix ? Map.of(DemoAccounts.TRADER, DemoGateway.LIMITS) : Map.of());
      final long symbol = options.flow().instruments().get(0).symbol();
      // The load comes first, because its sessions could expire while the gateway starts.
      try (LoadRun load = flow.start(source, Idle.BACK_OFF);
          BookView book = new BookView(cluster.client(DemoAccounts.TAKER), symbol);
          DemoGateway gateway =
              hasFix ? new DemoGateway(cluster, directory, consolePort + 1) : null) {
        final Failover failover =
            new Failover(cluster, flow.connection(), load.generator(), out::println);
        server.forward(cluster.admin(), cluster.adminApis());
        server.start(
            () -> Map.of("book", book.view(), "failover", failover.view()), failover::request);
        if (gateway != null) {
          load.await(
              "the opening orders",
              OPENING_TIMEOUT_S,
              () -> load.generator().replied() >= OPENING_COMMANDS);
          gateway.describe(options.flow().instruments(), out);
          gateway.describeCommands(symbol, out);
        }
        out.printf(
            "%nFor other commands, such as synod status: --identity=%s%n",
            cluster.identity(Role.OPERATOR, "admin"));
        out.printf("%nConsole: %s%n%nPress Ctrl-C to stop.%n", server.address());
        out.flush();
        while (!Termination.isInProgress()) {
          load.checkFailure();
          book.poll();
          failover.poll();
          flow.reportEndedDays(new HashMap<>());
          TimeUnit.MILLISECONDS.sleep(POLL_MS);
        }
      }
    }
  }
}
