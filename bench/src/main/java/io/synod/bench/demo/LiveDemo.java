package io.synod.bench.demo;

import io.synod.bench.cluster.LoopbackCluster;
import io.synod.bench.load.CommandSource;
import io.synod.bench.load.Idle;
import io.synod.bench.load.LoadRun;
import io.synod.bench.run.FlowRun;
import io.synod.bench.run.LoadOptions;
import io.synod.cli.internal.Termination;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.SecureRandom;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/**
 * Runs {@code synod demo --console}: three ordinary nodes under a steady order flow, until the
 * process is stopped. The order book and the button that kills the leader are served by this
 * process, so the nodes contain no code of the demo.
 */
final class LiveDemo {
  private static final long POLL_MS = 10;
  private static final int TOKEN_BYTES = 32;

  /** Regular snapshots keep the journal small, however long the demo runs. */
  private static final String SNAPSHOT_INTERVAL_MS = "60000";

  private final LoadOptions options;
  private final List<String> nodeOptions;
  private final PrintWriter out;

  /** Creates a demo whose nodes get additional settings of the form {@code name=value}. */
  LiveDemo(final LoadOptions options, final List<String> settings, final PrintWriter out) {
    this.nodeOptions = settings.stream().map(setting -> "--set=" + setting).toList();
    this.options = options;
    this.out = out;
  }

  /** Returns after a signal has stopped the demo. */
  void run(final CommandSource source, final Path directory, final int port)
      throws IOException, InterruptedException {
    final Path tokenFile = directory.resolve("admin-token");
    final Map<String, String> settings =
        Map.of(
            "admin.token.file", tokenFile.toString(), "snapshot.interval.ms", SNAPSHOT_INTERVAL_MS);
    final int consolePort = port + LoopbackCluster.NODES * LoopbackCluster.PORT_STRIDE;
    out.println("Starting three node processes on loopback; data and logs in " + directory);
    try (DemoServer server = new DemoServer(consolePort, token(tokenFile));
        LoopbackCluster cluster =
            LoopbackCluster.processes(directory, port, settings, nodeOptions);
        FlowRun flow = new FlowRun(options, options.pacing().window(), cluster::client, out)) {
      out.println(
          "Node " + flow.awaitLeader(cluster::checkAlive) + " leads; " + options.describe());
      try (BookView book = new BookView(cluster.client());
          LoadRun load = flow.start(source, Idle.BACK_OFF)) {
        final Failover failover =
            new Failover(cluster, flow.connection(), load.generator(), out::println);
        final List<String> nodes =
            cluster.endpoints().stream().map(node -> "http://" + node + "/").toList();
        server.start(
            () -> Map.of("nodes", nodes, "book", book.view(), "failover", failover.view()),
            failover::request);
        out.printf("%nConsole: %s%n%nPress Ctrl-C to stop.%n", server.address());
        out.flush();
        while (!Termination.isInProgress()) {
          load.checkFailure();
          book.poll();
          failover.poll();
          TimeUnit.MILLISECONDS.sleep(POLL_MS);
        }
      }
    }
  }

  /** Returns the admin token of an earlier run in this directory, or creates one. */
  private static String token(final Path file) throws IOException {
    if (!Files.exists(file)) {
      final byte[] random = new byte[TOKEN_BYTES];
      new SecureRandom().nextBytes(random);
      Files.createFile(
          file, PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-------")));
      Files.writeString(file, HexFormat.of().formatHex(random) + "\n");
    }
    return Files.readString(file).strip();
  }
}
