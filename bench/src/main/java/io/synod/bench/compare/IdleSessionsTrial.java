package io.synod.bench.compare;

import io.synod.bench.load.Await;
import io.synod.bench.load.Pacing;
import io.synod.bench.run.Measurement;
import io.synod.cli.internal.process.ChildProcess;
import io.synod.client.SynodClient;
import io.synod.server.internal.metrics.Metric;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.agrona.CloseHelper;

/**
 * Measures one busy client alone and beside many idle sessions. These run in further processes,
 * because each session has a descriptor for every node.
 */
final class IdleSessionsTrial extends SituationTrial {
  private static final int WINDOW = 256;
  private static final int SESSIONS_PER_PROCESS = 5_000;
  private static final int MAX_CONNECTING = 16;
  private static final long SETTLE_MS = 5_000;

  /** Every poll is a system call for each connection, on cores that the nodes need. */
  private static final long POLL_MS = 250;

  IdleSessionsTrial(final Trial trial) {
    super(trial);
  }

  @Override
  Map<String, String> prepare() {
    return Map.of(
        "session.limit",
        Integer.toString(workload.idleSessions() + WINDOW),
        "session.timeout.ms",
        "60s");
  }

  @Override
  int window() {
    return WINDOW;
  }

  @Override
  void measure(final Path directory) throws InterruptedException {
    final double alone = measureBusy("alone", workload.warmUpMs());
    final int count = workload.idleSessions();
    final List<ChildProcess> holders = new ArrayList<>();
    try {
      for (int started = 0; started < count; started += SESSIONS_PER_PROCESS) {
        holders.add(
            TrialCommand.holdSessions(directory, Math.min(SESSIONS_PER_PROCESS, count - started)));
      }
      // Each session needs three handshakes.
      Await.until(
          count + " idle sessions",
          3 * TIMEOUT_S + count / 10,
          () -> {
            holders.forEach(ChildProcess::checkAlive);
            IdlePoller.pollAll(system.connection(), 1);
            return system.cluster().metric(1, Metric.SESSIONS) > count;
          });
      final double beside =
          measureBusy(
              "beside %,d idle sessions".formatted(count),
              Math.min(SETTLE_MS, workload.warmUpMs()));
      holders.forEach(ChildProcess::checkAlive);
      outcome
          .sample("Effect of the idle sessions", "")
          .ratio("share of the throughput", beside, alone)
          .count("expired sessions", (double) system.cluster().metric(1, Metric.SESSIONS_EXPIRED));
    } finally {
      CloseHelper.quietCloseAll(holders);
    }
  }

  /** Opens sessions a few at a time, and keeps them alive until this process is stopped. */
  static void hold(final Deployment deployment, final Path directory, final int count)
      throws InterruptedException {
    final List<SynodClient> clients = new ArrayList<>();
    final List<SynodClient> connecting = new ArrayList<>();
    long polledNs = System.nanoTime();
    while (true) {
      while (clients.size() < count && connecting.size() < MAX_CONNECTING) {
        final SynodClient client =
            SynodClient.connect(
                deployment
                    .client(directory)
                    .maxCommandLength(64)
                    .maxInFlightCommands(1)
                    .maxInFlightBytes(256));
        clients.add(client);
        connecting.add(client);
      }
      connecting.forEach(SynodClient::poll);
      connecting.removeIf(SynodClient::isConnected);
      if (System.nanoTime() - polledNs >= TimeUnit.MILLISECONDS.toNanos(POLL_MS)) {
        clients.forEach(SynodClient::poll);
        polledNs = System.nanoTime();
      }
      TimeUnit.MILLISECONDS.sleep(connecting.isEmpty() && clients.size() == count ? POLL_MS : 1);
    }
  }

  private double measureBusy(final String row, final long warmUpMs) throws InterruptedException {
    final Measurement.Result<Integer> result =
        measure(
            system.connection(),
            trial.source(),
            Pacing.closed(WINDOW),
            warmUpMs,
            workload.measuredMs(),
            () -> 0);
    outcome
        .sample("The busy client", row)
        .count("commands/s", result.report().perSecond())
        .time("p99", result.report().percentileUs(99))
        .pauses(result.pauses());
    return result.report().perSecond();
  }
}
