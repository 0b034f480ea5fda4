package io.synod.bench.jmh;

import io.synod.api.ReadConsistency;
import io.synod.bench.process.LoopbackCluster;
import io.synod.client.SynodClient;
import io.synod.examples.echo.EchoMachine;
import io.synod.server.internal.config.NodeConfig;
import io.synod.server.internal.node.host.InProcessCluster;
import io.synod.server.internal.node.host.InProcessCluster.Mode;
import io.synod.server.internal.runtime.metrics.Metric;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Three complete nodes and a client that all run on the caller's thread. They use UDP, journals on
 * disk, sessions and the echo service.
 */
final class InvokedCluster implements AutoCloseable {
  static final int NODES = 3;
  private static final int MTU = LoopbackCluster.MTU;
  private static final int LOWEST_PORT = 10_000;
  private static final int COMMAND_LENGTH = 64;
  private static final long TIMEOUT_MS = 60_000;

  /** A round trip that needs this many duty cycles is waiting for a timer or for the disk. */
  private static final int WAITING_CYCLES = 32;

  /** The clocks are real, so a pause of the host may disturb one in this many round trips. */
  private static final int DISTURBED_ONE_IN = 10;

  private final UnsafeBuffer command = new UnsafeBuffer(new byte[COMMAND_LENGTH]);
  private final InProcessCluster cluster;
  private final Map<String, Long> initialCounts = new HashMap<>();
  private SynodClient client;
  private long replied;
  private long answered;
  private long commands;
  private long queries;
  private long roundTrips;
  private long waits;
  private long cycles;
  private long deadlineNs;

  /**
   * Starts the nodes and the client, and waits for a leader.
   *
   * @param settings overrides for every node.
   */
  InvokedCluster(final Map<String, String> settings) {
    final Path parent = Path.of(System.getProperty("java.io.tmpdir"));
    cluster =
        InProcessCluster.temporary(Mode.CALLER_THREAD, parent, "bench", LOWEST_PORT, NODES, NODES);
    try {
      for (int id = 1; id <= NODES; id++) {
        final NodeConfig.Builder builder = NodeConfig.builder();
        builder.set("bootstrap", "true").set("http.port", "off").set("mtu", Integer.toString(MTU));
        // These benchmarks measure the engine, and an fsync would hide its cost.
        builder.set("durability", "replicated");
        cluster.settings(id).forEach(builder::set);
        settings.forEach(builder::set);
        cluster.launch(id, builder.build(), new EchoMachine());
      }
      cluster.awaitLeader();
      client =
          cluster.connect(
              cluster
                  .clientContext(1, 2, 3)
                  .leaderTimeoutMs(TIMEOUT_MS)
                  .replyListener((sequence, instance, buffer, offset, length) -> replied = sequence)
                  .queryListener((number, instance, buffer, offset, length) -> answered = number));
      cluster.await("a connection", client::isConnected);
      for (int id = 1; id <= NODES; id++) {
        cluster
            .runner(id)
            .metrics()
            .forEach((key, value) -> initialCounts.merge(key, value, Long::sum));
      }
      CostProfiler.watch(this::costs);
    } catch (final RuntimeException e) {
      close();
      throw e;
    }
  }

  /**
   * Sends {@code count} commands of 64 bytes without waiting between them, and polls until all
   * replies have arrived. Returns the sequence number of the last command.
   */
  long commands(final int count) {
    beginRoundTrip();
    commands += count;
    long last = 0;
    for (int i = 0; i < count; i++) {
      last = client.offer(command, 0, COMMAND_LENGTH);
      while (last < 0) {
        doWork();
        last = client.offer(command, 0, COMMAND_LENGTH);
      }
    }
    while (replied < last) {
      doWork();
    }
    return last;
  }

  /** Sends a query of 64 bytes, polls until its result arrives, and returns its number. */
  long query(final ReadConsistency kind) {
    beginRoundTrip();
    queries++;
    long number = client.offerQuery(command, 0, COMMAND_LENGTH, kind);
    while (number < 0) {
      doWork();
      number = client.offerQuery(command, 0, COMMAND_LENGTH, kind);
    }
    while (answered < number) {
      doWork();
    }
    return number;
  }

  /** Checks that every request was served once, by one leader, and without the help of a timer. */
  void check() {
    cluster.await(
        "the nodes to count all requests",
        () ->
            count(Metric.COMMANDS_APPLIED) >= NODES * commands
                && count(Metric.QUERIES_ANSWERED) >= queries);
    WorkCheck.exactly(NODES * commands, count(Metric.COMMANDS_APPLIED), "applied commands");
    WorkCheck.exactly(0, count(Metric.ELECTIONS), "elections");
    checkNearly(queries, Metric.QUERIES_ANSWERED);
    checkNearly(0, Metric.ACCEPTS_RESENT);
    checkNearly(0, Metric.CATCH_UP_REQUESTS);
    WorkCheck.atMost(roundTrips / DISTURBED_ONE_IN, waits, "round trips that waited");
  }

  /** Checks a counter that a disturbed round trip may change. */
  void checkNearly(final long expected, final Metric metric) {
    final long slack = roundTrips / DISTURBED_ONE_IN;
    WorkCheck.atLeast(expected - slack, count(metric), metric.key());
    WorkCheck.atMost(expected + slack, count(metric), metric.key());
  }

  /** Returns by how much a counter has grown on all nodes since the client connected. */
  long count(final Metric metric) {
    return total(metric) - initialCounts.get(metric.key());
  }

  long queries() {
    return queries;
  }

  /** Stops the client and the nodes, and deletes their data. */
  @Override
  public void close() {
    if (client != null) {
      // JMH reads the costs after the teardown, so keep the final values.
      final Map<String, Long> last = costs();
      CostProfiler.watch(() -> last);
    }
    cluster.close();
  }

  private void beginRoundTrip() {
    roundTrips++;
    cycles = 0;
  }

  private void doWork() {
    cluster.doWork();
    if (++cycles == WAITING_CYCLES) {
      waits++;
      deadlineNs = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(TIMEOUT_MS);
    } else if (cycles > WAITING_CYCLES && System.nanoTime() - deadlineNs > 0) {
      throw new IllegalStateException("a request was not answered" + cluster.describe());
    }
  }

  private Map<String, Long> costs() {
    return Map.of(
        "accepts", total(Metric.BATCHES_PROPOSED) + total(Metric.ACCEPTS_RESENT),
        "bytes.sent", total(Metric.PEER_SENT_BYTES),
        "bytes.journaled", total(Metric.JOURNAL_WRITTEN_BYTES));
  }

  /** Sums a metric over all nodes, so that it does not matter which one is the leader. */
  private long total(final Metric metric) {
    long total = 0;
    for (int id = 1; id <= NODES; id++) {
      total += cluster.metric(id, metric);
    }
    return total;
  }
}
