package io.synod.bench.compare;

import io.synod.bench.orders.StartTimes;
import io.synod.bench.process.LoopbackCluster;
import io.synod.cli.AdminClient;
import io.synod.cli.Synod;
import io.synod.cli.UserException;
import io.synod.net.tls.Identity.Role;
import io.synod.server.internal.runtime.metrics.Metric;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.io.Writer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;

/** The large state on Synod, which also replaces a node whose disk is lost. */
final class SynodLargeStateTrial extends LargeStateTrial {
  /** One configuration adds the new node and another promotes it. Each begins with an election. */
  private static final int ELECTIONS_OF_A_REPLACEMENT = 2;

  private static final int MAX_ATTEMPTS = 10;
  private static final int KEPT_SNAPSHOTS = 2;

  private long electionsOfKilledNodes;

  /** The process whose member has a new id. */
  private int replaced;

  SynodLargeStateTrial(final Trial trial) {
    super(trial);
  }

  @Override
  void snapshot(final int follower) throws InterruptedException, IOException {
    final LoopbackCluster cluster = system.cluster();
    final PrintWriter silent = new PrintWriter(Writer.nullWriter());
    retry(
        "the snapshot",
        () -> cluster.admin().takeSnapshot(cluster.endpoint(follower).adminApi(), silent));
    final long chosen = cluster.metric(leader(), Metric.CHOSEN_INSTANCE);
    await(
        "node " + follower + " to catch up",
        () -> cluster.metric(follower, Metric.APPLIED_INSTANCE) >= chosen);
  }

  @Override
  long elections() {
    return electionsOfKilledNodes + system.sum(Metric.ELECTIONS);
  }

  @Override
  void kill(final int id) {
    electionsOfKilledNodes += system.cluster().metric(id, Metric.ELECTIONS);
    super.kill(id);
  }

  @Override
  int leader() throws IOException, InterruptedException {
    final int member = super.leader();
    return member > LoopbackCluster.NODES ? replaced : member;
  }

  /** Leaves out the new node, which would need other arguments for a restart. */
  @Override
  List<Integer> followers() throws IOException, InterruptedException {
    return super.followers().stream().filter(id -> id != replaced).toList();
  }

  /**
   * As in an old cluster, the new node must fetch a snapshot, so no node may have the whole log.
   * Only followers take snapshots on request. They therefore compact their logs, and the first
   * leader is replaced after it has become a follower.
   */
  @Override
  void measureReplacement() throws IOException, InterruptedException {
    final List<Integer> survivors = followers();
    replaced = leader();
    for (final int id : survivors) {
      do {
        period(SNAPSHOT, 0, () -> snapshot(id));
      } while (system.cluster().metric(id, Metric.SNAPSHOTS_RETAINED) < KEPT_SNAPSHOTS);
    }
    period(
        "transfer of leadership",
        1,
        () -> retry("the transfer", () -> transferTo(survivors.get(0))));
    period("replacement", ELECTIONS_OF_A_REPLACEMENT, this::replace);
  }

  private void transferTo(final int successor) throws IOException, InterruptedException {
    final int leader = leader();
    if (leader != successor) {
      system
          .cluster()
          .admin()
          .transferLeadership(system.cluster().endpoint(leader).adminApi(), successor);
    }
  }

  /** A node abandons a snapshot or refuses a transfer if a peer is silent for a moment. */
  private static void retry(final String what, final Event request) throws InterruptedException {
    for (int attempt = 1; ; attempt++) {
      try {
        request.run();
        return;
      } catch (final IOException e) {
        final String problem = what + " failed: " + AdminClient.describe(e);
        if (attempt == MAX_ATTEMPTS) {
          throw new UserException(problem, e);
        }
        progress("  " + problem);
        TimeUnit.SECONDS.sleep(1);
      }
    }
  }

  private void replace() throws IOException, InterruptedException {
    final LoopbackCluster cluster = system.cluster();
    kill(replaced);
    // Deleting the files would keep the disk busy, which all nodes share.
    final Path data = cluster.dataDirectory(replaced);
    Files.move(data, data.resolveSibling("lost"));
    final long startNs = System.nanoTime();
    cluster.start(replaced, "--supervised", "--set=bootstrap=false");
    final List<String> command =
        List.of(
            "members",
            "replace",
            Integer.toString(replaced),
            "--timeout=" + timeoutS + "s",
            trial.system() == SystemUnderTest.SYNOD_TLS
                ? "--identity=" + cluster.identity(Role.OPERATOR, "admin")
                : "--nodes=" + cluster.endpoint(leader()));
    final StringWriter output = new StringWriter();
    final PrintWriter out = new PrintWriter(output);
    if (Synod.run(out, out, command.toArray(String[]::new)) != 0) {
      throw new UserException("the replacement failed: " + output.toString().strip());
    }
    final StartTimes times = awaitStartFromSnapshot(replaced);
    outcome
        .sample("A new member, from the start of its JVM", size)
        .time("caught up", (times.caughtUpNs() - startNs) / 1e3)
        .time(
            "joining and fetching the snapshot",
            (times.firstCommandNs() - times.loadNs() - startNs) / 1e3)
        .time("loadSnapshot", times.loadNs() / 1e3)
        .time("fetching and applying the log", (times.caughtUpNs() - times.firstCommandNs()) / 1e3);
  }
}
