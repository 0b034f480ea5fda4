package io.synod.acceptance.conformance;

import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.LongSupplier;
import java.util.stream.Collectors;
import java.util.stream.LongStream;

/**
 * The cases for an application that takes its messages more slowly than they arrive. They require
 * that the client does its other work before the backlog has been delivered.
 */
final class SlowConsumerCases {
  private static final String SLOW = "slow=20";
  private static final int BACKLOG = 500;

  private SlowConsumerCases() {}

  static void addTo(final Map<String, CaseRun.Script> cases) {
    cases.put("slow-consumer-of-pushes", SlowConsumerCases::pushes);
    cases.put("slow-consumer-of-replies", SlowConsumerCases::replies);
    cases.put("slow-consumer-of-timeouts", SlowConsumerCases::timeouts);
    cases.put("slow-consumer-of-events", SlowConsumerCases::events);
    cases.put("slow-consumer-evicted", SlowConsumerCases::evicted);
  }

  private static void pushes(final CaseRun trial) throws IOException {
    final ScriptedCluster cluster = cluster(trial);
    final TestedClient client = cluster.connect("pushes", SLOW);
    push(cluster, client);
    cluster.hold(true);
    client.expectFailure(client.command(100, "late"), "unknown|not-sent");
    trial.require(delivered(client) < BACKLOG, "A deadline must not wait for a backlog.");
    expectKeepAlives(cluster, () -> delivered(client));
    client.awaitStream(BACKLOG);
    trial.require(
        delivered(client) == BACKLOG || cluster.admissions > 1,
        "No push may be lost while the connection lasts.");
  }

  private static void replies(final CaseRun trial) throws IOException {
    final ScriptedCluster cluster = cluster(trial);
    cluster.hold(true);
    final TestedClient client = cluster.connect(SLOW);
    final List<Integer> ids = client.commands(BACKLOG);
    cluster.awaitArrival(BACKLOG);
    final String[] echoes = ids.stream().map(id -> "=" + client.payload(id)).toArray(String[]::new);
    admitted(cluster).send(Frame.replies(0, 1, echoes));
    cluster.repliedThrough = BACKLOG;
    cluster.hold(false);
    expectKeepAlives(cluster, client::outcomeCount);
    client.expectEchoes(ids);
  }

  private static void timeouts(final CaseRun trial) throws IOException {
    final ScriptedCluster cluster = cluster(trial);
    cluster.hold(true);
    final TestedClient client = cluster.connect(SLOW);
    for (int i = 0; i < BACKLOG; i++) {
      client.query(0, "stale", "late");
    }
    expectKeepAlives(cluster, client::outcomeCount);
    trial.await("Every query must time out.", () -> client.outcomeCount() == BACKLOG);
  }

  private static void events(final CaseRun trial) throws IOException {
    final ScriptedCluster cluster = cluster(trial);
    final TestedClient client = cluster.subscribe("1 " + SLOW);
    cluster.await("A subscriber must follow a node.", each -> each.isFollowing);
    cluster.publish(BACKLOG);
    expectKeepAlives(cluster, () -> delivered(client));
    client.awaitStream(BACKLOG);
    trial.require(delivered(client) == BACKLOG, "A slow subscriber must lose no event.");
  }

  private static void evicted(final CaseRun trial) throws IOException {
    final ScriptedCluster cluster = cluster(trial);
    final TestedClient client = cluster.connect("pushes", SLOW);
    push(cluster, client);
    final int admissions = cluster.admissions;
    cluster.open(each -> true).forEach(each -> each.wire.reset());
    trial.await("The client must connect again.", () -> cluster.admissions > admissions);
    trial.require(delivered(client) < BACKLOG, "A new connection must not wait for a backlog.");
    client.roundTrip();
    client.awaitStream(BACKLOG);
  }

  private static ScriptedCluster cluster(final CaseRun trial) throws IOException {
    final ScriptedCluster cluster = new ScriptedCluster(trial, 1);
    cluster.sessionTimeoutMs = 2000;
    return cluster;
  }

  private static ScriptedConnection admitted(final ScriptedCluster cluster) {
    return cluster.await("The client must be admitted.", each -> each.isAdmitted);
  }

  /** Sends the whole backlog at once, and waits until the application has begun with it. */
  private static void push(final ScriptedCluster cluster, final TestedClient client) {
    client.roundTrip();
    admitted(cluster)
        .write(
            LongStream.rangeClosed(1, BACKLOG)
                .mapToObj(number -> Frame.session(17, Frame.variable("p"), number, number).encode())
                .collect(Collectors.joining()));
    cluster.pushedThrough = BACKLOG;
    client.awaitStream(1);
  }

  private static void expectKeepAlives(
      final ScriptedCluster cluster, final LongSupplier delivered) {
    final String rule = "A keep-alive must not wait for a backlog.";
    final LongSupplier keepAlives =
        () -> cluster.connections.stream().mapToInt(each -> each.keepAlives).sum();
    cluster.trial.await(
        "The backlog must be delivered.",
        () -> delivered.getAsLong() >= BACKLOG / 10 || cluster.admissions > 1);
    final long before = keepAlives.getAsLong();
    cluster.trial.await(rule, () -> keepAlives.getAsLong() >= before + 3);
    cluster.trial.require(delivered.getAsLong() < BACKLOG, rule);
  }

  private static long delivered(final TestedClient client) {
    return client.stream.values().stream().filter(Objects::nonNull).count();
  }
}
