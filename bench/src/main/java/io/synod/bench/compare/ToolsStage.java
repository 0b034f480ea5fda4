package io.synod.bench.compare;

import io.synod.bench.flow.OrderFlow;
import io.synod.bench.load.Await;
import io.synod.bench.load.Connection;
import io.synod.bench.load.SynodConnection;
import io.synod.bench.process.LoopbackCluster;
import io.synod.bench.run.Market;
import io.synod.cli.ChildProcess;
import io.synod.cli.JvmFlags;
import io.synod.cli.Synod;
import io.synod.examples.exchange.ExchangeApplication;
import io.synod.examples.exchange.engine.ExchangeMachine;
import io.synod.net.tls.Identity.Role;
import io.synod.server.internal.runtime.metrics.Metric;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

/** Sends orders to the exchange, and times what reads their log and their events. */
final class ToolsStage extends TrialStage {
  private static final String RETAINED = "4GiB";

  /** The FIX gateway gets one order for this many commands of the log. */
  private static final int COMMANDS_PER_FIX_ORDER = 10;

  private final long commands;
  private final String size;
  private LoopbackCluster cluster;
  private int leader;
  private String operator;

  ToolsStage(final Trial trial, final long commands) {
    super(trial);
    this.commands = commands;
    size = ", %,d commands".formatted(commands);
  }

  @Override
  Map<String, String> prepare() {
    return Map.of(
        LocalNodes.APPLICATION,
        new ExchangeApplication().name(),
        "history.max.bytes",
        RETAINED,
        "feed.max.bytes",
        RETAINED);
  }

  @Override
  void measure() throws IOException, InterruptedException {
    leader = system.pollForLeader();
    system.connection().close();
    cluster = system.cluster();
    operator = "--identity=" + cluster.identity(Role.OPERATOR, "admin");
    final double commitsUs;
    try (SynodConnection trader = new SynodConnection(cluster.client(ExchangeMachine.OPERATOR))) {
      final OrderFlow flow = SystemUnderTest.flow(workload.orders());
      new Market(flow).define(trader.client(), Map.of(ExchangeMachine.OPERATOR, flow.limits()));
      commitsUs = timeLoad(trader, flow, commands);
    }
    timeLightTool("members", "wait", operator, "--timeout=" + JOB_TIMEOUT_S + "s");
    timeStarts();
    timeFeed(commitsUs);
    timeLogTools(commitsUs);
    final String follower = cluster.endpoint(leader % LoopbackCluster.NODES + 1).toString();
    final double snapshotUs = timeTool("snapshot", "take", follower, operator);
    // The gateway's orders come in between, so that the backup cannot reuse that snapshot.
    timeGateway();
    final double backupUs = timeTool("backup", file("backup").toString(), operator);
    addTimes("`backup` / `snapshot take`" + size, backupUs, snapshotUs);
  }

  private void timeStarts() throws IOException, InterruptedException {
    final double jvmUs = time(List.of(ChildProcess.java(), "-version"));
    addTimes("`--version` / `java -version`", timeLightTool("--version"), jvmUs);
    addTimes("`status` / `java -version`", timeLightTool("status", operator), jvmUs);
  }

  private double timeLightTool(final String... arguments) throws IOException, InterruptedException {
    return time(JvmFlags.ofLightTool(), Synod.class, arguments);
  }

  private void timeFeed(final double commitsUs) throws IOException, InterruptedException {
    final long events = cluster.metric(leader, Metric.EVENTS_PUBLISHED);
    final Path reader = cluster.identity(Role.OPERATOR, "admin");
    final double bareUs =
        time(
            JvmFlags.ofTool(),
            BareSubscriber.class,
            reader.toString(),
            cluster.addresses(),
            Long.toString(events));
    addTimes("a bare subscriber / the commits" + size, bareUs, commitsUs);

    final String limit = "--limit=" + events;
    final String baseline = " / a bare subscriber, %,d events".formatted(events);
    addTimes("`feed`" + baseline, timeTool("feed", operator, "--from=1", limit), bareUs);
    addTimes(
        "`feed --json`" + baseline,
        timeTool("feed", operator, "--from=1", limit, "--json"),
        bareUs);
    final Optional<KafkaCopy> kafka = CheckoutPrograms.kafka();
    if (kafka.isPresent()) {
      addTimes(
          "the Kafka connector" + baseline,
          kafka.get().timeUs(cluster, file("kafka"), reader, events),
          bareUs);
    }
  }

  private void timeLogTools(final double commitsUs) throws IOException, InterruptedException {
    final String data = cluster.dataDirectory(leader).toString();
    final double replayUs = timeTool("journal", "replay", data, "--from-beginning");
    addTimes("`journal replay` / the commits" + size, replayUs, commitsUs);
    addTimes(
        "`journal print` / `journal replay`" + size,
        timeTool("journal", "print", data, "--from-beginning"),
        replayUs);
    addTimes(
        "`journal dump` / `journal replay`" + size, timeTool("journal", "dump", data), replayUs);
    final double verifyUs = timeTool("journal", "verify", data);
    addTimes("`journal verify` / `journal replay`" + size, verifyUs, replayUs);
    addTimes("`archive run` / `journal verify`" + size, timeArchiver(), verifyUs);
    addTimes(
        "`restore` from that archive / `journal replay`" + size,
        timeTool(
            "restore",
            cluster.settingsFile(leader).toString(),
            "--from=" + file("archive"),
            "--from-beginning",
            "--application=" + new ExchangeApplication().name(),
            "--set=cluster.id=" + (LoopbackCluster.CLUSTER_ID + 1),
            "--set=data.dir=" + file("restored")),
        replayUs);
  }

  /** Returns the microseconds until a new archiver has caught up. */
  private double timeArchiver() throws InterruptedException {
    final long last = cluster.metric(leader, Metric.APPLIED_INSTANCE);
    final String identity = "--identity=" + cluster.identity(Role.ARCHIVER, "archiver");
    final long startNs = System.nanoTime();
    try (ChildProcess archiver =
        ChildProcess.start(
            "the archiver",
            file("archiver.log"),
            JvmFlags.ofTool(),
            List.of("archive", "run", identity, "--to=" + file("archive")))) {
      Await.until(
          "the archiver",
          JOB_TIMEOUT_S,
          () -> {
            archiver.checkAlive();
            LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(10));
            return cluster.metric(leader, Metric.ARCHIVE_INSTANCE) >= last;
          });
      return usSince(startNs);
    }
  }

  private void timeGateway() throws IOException, InterruptedException {
    final long count = Math.max(1, commands / COMMANDS_PER_FIX_ORDER);
    final FixOrders orders = new FixOrders(cluster);
    final double nativeUs;
    try (Connection trader = new SynodConnection(cluster.client(FixOrders.NATIVE_ACCOUNT))) {
      nativeUs = timeLoad(trader, orders.nativeOrders(), count);
    }
    addTimes(
        "the FIX gateway / `SynodClient`, %,d orders".formatted(count),
        orders.timeUs(file("gateway"), count),
        nativeUs);
  }
}
