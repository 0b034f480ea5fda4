package io.synod.bench.compare;

import io.synod.api.ReadConsistency;
import io.synod.bench.load.Await;
import io.synod.bench.load.Connection;
import io.synod.bench.load.LoadRun;
import io.synod.bench.load.Pacing;
import io.synod.bench.load.RoundRobinConnection;
import io.synod.bench.load.SynodConnection;
import io.synod.bench.process.LoopbackCluster;
import io.synod.cli.UserException;
import io.synod.server.internal.runtime.metrics.Metric;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.agrona.CloseHelper;

/**
 * Measures the throughput and the latency of reads at each consistency level, from the leader and
 * from all nodes, first alone and then beside commands.
 */
final class ReadsTrial extends SituationTrial {
  /** Three levels, two sets of nodes, two loads, and each with and without commands. */
  static final int LOADS = 24;

  /** The title of the table without commands. */
  static final String ALONE = "Reads alone";

  private static final int WINDOW = 256;
  private static final long IDLE_POLL_MS = 100;
  private static final String LEASE_MS = "200";

  /** A reading of the loads that run beside the measured one. */
  private record Counts(long timeNs, long reads, long commands) {}

  private final Pacing writes;

  ReadsTrial(final Trial trial) {
    super(trial);
    writes = Pacing.open(workload.ratePerSecond());
  }

  @Override
  Map<String, String> prepare() {
    return Map.of("lease.ms", LEASE_MS);
  }

  @Override
  int window() {
    return window(writes);
  }

  /** The client needs only the leader, but the readers need every node. */
  @Override
  void awaitLaunch(final Nodes nodes) throws InterruptedException {
    final LoopbackCluster cluster = ((LocalNodes) nodes).cluster();
    Await.until(
        "all nodes to be ready",
        LoopbackCluster.NODES * TIMEOUT_S,
        () -> {
          nodes.checkAlive();
          return LoopbackCluster.IDS.stream().allMatch(cluster::isReady);
        });
  }

  @Override
  void measure() throws InterruptedException {
    system.pollForLeader();
    try (IdlePoller poller = new IdlePoller(system.connection(), 1, IDLE_POLL_MS)) {
      measureTable(ALONE, null);
      poller.checkFailure();
    }
    try (LoadRun writer =
        LoadRun.start(system.connection(), trial.source(), writes, trial.tuning().otherIdle())) {
      writer.awaitFirstReply();
      measureTable("Reads beside %,d commands/s".formatted(writes.ratePerSecond()), writer);
      writer.finish("");
    }
  }

  /** Measures every row of a table. The writer is null if no commands are sent. */
  private void measureTable(final String table, final LoadRun writer) throws InterruptedException {
    for (final ReadConsistency kind : ReadConsistency.values()) {
      measureRow(table, kind, List.of(awaitLeader()), writer);
      measureRow(table, kind, LoopbackCluster.IDS, writer);
    }
  }

  static String row(final ReadConsistency kind, final int nodes) {
    return kind + " from " + (nodes == 1 ? "the leader" : nodes + " nodes");
  }

  /** Another thread polls the connection. */
  private int awaitLeader() throws InterruptedException {
    final int[] leader = new int[1];
    Await.until(
        "a leader",
        TIMEOUT_S,
        () -> {
          leader[0] = system.connection().leaderId();
          return leader[0] != Connection.NO_LEADER;
        });
    return leader[0];
  }

  private void measureRow(
      final String table, final ReadConsistency kind, final List<Integer> ids, final LoadRun writer)
      throws InterruptedException {
    final String row = row(kind, ids.size());
    progress(table + ": " + row);
    final long answered = system.sum(Metric.QUERIES_ANSWERED);
    final long leased = system.sum(Metric.LEASE_QUERIES_ANSWERED);
    final List<SynodConnection> readers = new ArrayList<>();
    try {
      ids.forEach(id -> readers.add(connect(id)));
      final List<Connection> queries = readers.stream().map(each -> each.queries(kind)).toList();
      final Measurement.Result<Counts> busy =
          measureBusy(queries, writer == null ? () -> 0 : writer.generator()::replied);
      final Measurement.Result<Counts> single =
          measureLoad(new RoundRobinConnection(queries, 1), Trial.SINGLE, () -> null);
      checkNodes(ids, readers);

      final double seconds = (busy.after().timeNs - busy.before().timeNs) / 1e9;
      final Sample sample =
          outcome
              .sample(table, row)
              .count(
                  "reads/s",
                  busy.report().perSecond() + (busy.after().reads - busy.before().reads) / seconds)
              .time("one read, p50", single.report().percentileUs(50))
              .time("one read, p99", single.report().percentileUs(99))
              .ratio(
                  "share under a lease",
                  (double) (system.sum(Metric.LEASE_QUERIES_ANSWERED) - leased),
                  (double) (system.sum(Metric.QUERIES_ANSWERED) - answered))
              .pauses(busy.pauses().plus(single.pauses()));
      if (writer != null) {
        sample.count("commands/s", (busy.after().commands - busy.before().commands) / seconds);
      }
    } finally {
      CloseHelper.quietCloseAll(readers);
    }
  }

  private SynodConnection connect(final int id) {
    return new SynodConnection(
        system
            .cluster()
            .client(Deployment.CLIENT)
            .ingressEndpoints(system.cluster().endpoint(id).toString())
            .readOnly(true));
  }

  /**
   * Measures the first reader, and counts the replies of the others. Each has a thread, because one
   * thread could not keep three nodes busy.
   */
  private Measurement.Result<Counts> measureBusy(
      final List<Connection> readers, final LongSupplier commands) throws InterruptedException {
    final Pacing pacing = Pacing.closed(WINDOW);
    final List<LoadRun> others = new ArrayList<>();
    try {
      for (final Connection reader : readers.subList(1, readers.size())) {
        others.add(LoadRun.start(reader, trial.source(), pacing, trial.tuning().otherIdle()));
      }
      for (final LoadRun other : others) {
        other.awaitFirstReply();
      }
      final Measurement.Result<Counts> result =
          measureLoad(
              readers.get(0),
              pacing,
              () ->
                  new Counts(
                      System.nanoTime(),
                      others.stream().mapToLong(each -> each.generator().replied()).sum(),
                      commands.getAsLong()));
      for (final LoadRun other : others) {
        other.finish("");
      }
      return result;
    } finally {
      CloseHelper.quietCloseAll(others);
    }
  }

  private Measurement.Result<Counts> measureLoad(
      final Connection connection, final Pacing pacing, final Supplier<Counts> meter)
      throws InterruptedException {
    return measure(
        connection, trial.source(), pacing, workload.warmUpMs(), workload.measuredMs(), meter);
  }

  /**
   * A read-only client leaves a node that falls silent or saves a snapshot, and does not return.
   */
  private static void checkNodes(final List<Integer> ids, final List<SynodConnection> readers) {
    for (int i = 0; i < ids.size(); i++) {
      if (readers.get(i).leaderId() != ids.get(i)) {
        throw new UserException(
            "the reader of node %d has left it: measure on an idle host, or at a lower --rate"
                .formatted(ids.get(i)));
      }
    }
  }
}
