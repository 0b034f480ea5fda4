package io.synod.acceptance.conformance;

import java.io.IOException;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Predicate;

/** The cases for nodes whose state machine is slow or hangs. */
final class SlowNodeCases {
  /** A little more than the default of {@code callback.timeout.ms}. */
  private static final int CALLBACK_MS = 5500;

  private static final int KEEP_ALIVE_MS = 50;

  /** Well above the second after which a query may be the reason why its node is lost. */
  private static final int SUSPECT_MS = 2000;

  private SlowNodeCases() {}

  static void addTo(final Map<String, CaseRun.Script> cases) {
    cases.put(
        "slow-callback",
        repeated(
            SlowNodeCases::staysConnected,
            "A client must stay with a node that sends KeepAliveAcks."));
    cases.put("queries-default-deadline", SlowNodeCases::defaultDeadline);
    cases.put("queries-resent-once", SlowNodeCases::resentOnce);
    cases.put("queries-hang-their-node", trial -> hangsItsNode(trial, true));
    cases.put("queries-hang-a-replaced-leader", trial -> hangsItsNode(trial, false));
    cases.put("queries-without-a-leader", SlowNodeCases::withoutLeader);
    cases.put("queries-behind-other-replies", SlowNodeCases::behindOtherReplies);
    cases.put("queries-sent-away", SlowNodeCases::sentAway);
  }

  /** A pause of the suite makes a correct client reconnect, so the client gets three chances. */
  private static CaseRun.Script repeated(
      final Predicate<ScriptedCluster> isKept, final String rule) {
    return trial -> {
      for (int chance = 1; !isKept.test(new ScriptedCluster(trial, 1)); chance++) {
        trial.require(chance < 3, rule);
      }
    };
  }

  /** One callback delays the admission, and another one blocks the client's writes. */
  private static boolean staysConnected(final ScriptedCluster cluster) {
    cluster.rejection =
        connection -> {
          cluster.rejection = later -> null;
          stall(cluster, CALLBACK_MS, () -> {});
          return null;
        };
    cluster.reply = sequence -> Frame.replies(0, sequence, "");
    final TestedClient client = cluster.connect("pushes");
    client.await("connected");
    final String payload = "x".repeat(cluster.maxCommandLength);
    stall(cluster, CALLBACK_MS, () -> client.command(0, payload));
    client.expectReply(client.command(0, "last"), "");
    cluster.trial.require(client.stream.isEmpty(), "No push was lost.");
    return cluster.admissions == 1;
  }

  /** The caller holds the case's monitor, so the node reads nothing meanwhile. */
  private static void stall(
      final ScriptedCluster cluster, final int durationMs, final Runnable afterKeepAlive) {
    for (int ms = 0; ms < durationMs; ms += KEEP_ALIVE_MS) {
      cluster
          .open(ScriptedConnection::isMember)
          .forEach(each -> each.send(Frame.session(18, "", 0L)));
      afterKeepAlive.run();
      LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(KEEP_ALIVE_MS));
    }
  }

  private static void defaultDeadline(final CaseRun trial) throws IOException {
    final ScriptedCluster cluster = new ScriptedCluster(trial, 1);
    cluster.hold(true);
    final TestedClient client = cluster.connect();
    client.expectFailure(client.query(0, "stale", "late"), "timeout");
    cluster.hold(false);
    client.expectReply(client.query(0, "stale", "next"), "3next");
  }

  private static void resentOnce(final CaseRun trial) throws IOException {
    final ScriptedCluster cluster = new ScriptedCluster(trial, 1);
    SessionCases.replace(cluster, Frame.REPLIES, List.of(SessionCases.lastBytes("")));
    final TestedClient client = cluster.connect();
    client.expectReply(client.query(0, "stale", "harmless"), "3harmless");
    SessionCases.replace(
        cluster, Frame.REPLIES, Collections.nCopies(2, SessionCases.lastBytes("")));
    client.expectFailure(client.query(0, "stale", "fatal"), "timeout");
    client.roundTrip();
  }

  /** Node 1 never answers the query, and node 2 would. */
  private static void hangsItsNode(final CaseRun trial, final boolean crashes) throws IOException {
    final ScriptedCluster cluster = new ScriptedCluster(trial, 2);
    final TestedClient client = cluster.connect();
    final int query = withhold(cluster, client);
    stall(cluster, SUSPECT_MS, () -> {});
    if (crashes) {
      cluster.crash(cluster.node(1));
    }
    cluster.elect(2, 1);
    client.expectFailure(query, "timeout");
    client.roundTrip();
  }

  /** Neither an announced change of leader nor the time without one counts against a query. */
  private static void withoutLeader(final CaseRun trial) throws IOException {
    final ScriptedCluster cluster = new ScriptedCluster(trial, 2);
    final TestedClient client = cluster.connect();
    final int query = withhold(cluster, client);
    stall(cluster, SUSPECT_MS, () -> {});
    cluster.elect(0);
    stall(cluster, SUSPECT_MS, () -> {});
    SessionCases.replace(cluster, Frame.REPLIES, List.of(SessionCases.lastBytes("")));
    cluster.elect(2);
    client.expectReply(query, "1q");
  }

  /** A node that still replies to other requests does not hang in the query. */
  private static void behindOtherReplies(final CaseRun trial) throws IOException {
    final ScriptedCluster cluster = new ScriptedCluster(trial, 2);
    final TestedClient client = cluster.connect();
    final int query = withhold(cluster, client);
    stall(cluster, SUSPECT_MS, () -> {});
    client.roundTrip();
    cluster.crash(cluster.node(1));
    cluster.elect(2);
    client.expectReply(query, "1q");
  }

  /** Sends a query that node 1 receives but never answers, and returns its id. */
  private static int withhold(final ScriptedCluster cluster, final TestedClient client) {
    client.roundTrip();
    cluster.output =
        (connection, frame) -> {
          if (connection.node.id != 1 || !frame.isOfQueries()) {
            connection.write(frame.encode());
          }
        };
    final int query = client.query(0, "linearizable", "q");
    cluster.trial.await("The query must be sent.", () -> !cluster.queries.isEmpty());
    return query;
  }

  private static void sentAway(final CaseRun trial) throws IOException {
    final ScriptedCluster cluster = new ScriptedCluster(trial, 2);
    final String rejected = Frame.rejected(1, 0, "a snapshot").encode();
    SessionCases.replace(
        cluster, Frame.REPLIES, Collections.nCopies(4, SessionCases.lastBytes(rejected)));
    final TestedClient client = cluster.connect("read-only");
    client.expectReply(client.query(0, "stale", "q"), "3q");
  }
}
