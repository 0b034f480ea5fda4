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

  private static final String SUSPECT_RULE =
      "A query that has waited for a second must time out if its node is lost.";

  private SlowNodeCases() {}

  static void addTo(final Map<String, CaseRun.Script> cases) {
    cases.put(
        "slow-callback",
        repeated(
            1,
            SlowNodeCases::staysConnected,
            "A client must stay with a node that sends KeepAliveAcks."));
    cases.put("queries-default-deadline", SlowNodeCases::defaultDeadline);
    cases.put(
        "queries-resent-once",
        repeated(
            1,
            SlowNodeCases::resendsOnce,
            "A query must be resent once, and only once, if its node is lost."));
    cases.put(
        "queries-hang-their-node", repeated(2, cluster -> givesUp(cluster, true), SUSPECT_RULE));
    cases.put(
        "queries-hang-a-replaced-leader",
        repeated(2, cluster -> givesUp(cluster, false), SUSPECT_RULE));
    cases.put(
        "queries-without-a-leader",
        repeated(
            2,
            SlowNodeCases::resendsWithoutLeader,
            "Neither Leader nor the time without a leader may count against a query."));
    cases.put(
        "queries-behind-other-replies",
        repeated(
            2,
            SlowNodeCases::resendsAfterOtherReply,
            "A reply to another request must start a query's wait again."));
    cases.put("queries-sent-away", SlowNodeCases::sentAway);
  }

  /** A pause of the suite makes a correct client reconnect, so the client gets three chances. */
  private static CaseRun.Script repeated(
      final int size, final Predicate<ScriptedCluster> isKept, final String rule) {
    return trial -> {
      for (int chance = 1; !isKept.test(new ScriptedCluster(trial, size)); chance++) {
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

  private static boolean resendsOnce(final ScriptedCluster cluster) {
    SessionCases.replace(cluster, Frame.REPLIES, List.of(SessionCases.lastBytes("")));
    final TestedClient client = cluster.connect();
    if (!isAnswered(client, client.query(0, "stale", "harmless"))) {
      return false;
    }
    SessionCases.replace(
        cluster, Frame.REPLIES, Collections.nCopies(2, SessionCases.lastBytes("")));
    return !isAnswered(client, client.query(0, "stale", "fatal"));
  }

  /** Node 1 never answers the query, and node 2 would. */
  private static boolean givesUp(final ScriptedCluster cluster, final boolean crashes) {
    final TestedClient client = cluster.connect();
    final int query = withhold(cluster, client);
    if (crashes) {
      cluster.crash(cluster.node(1));
    }
    cluster.elect(2, 1);
    client.roundTrip();
    return !isAnswered(client, query);
  }

  private static boolean resendsWithoutLeader(final ScriptedCluster cluster) {
    final TestedClient client = cluster.connect();
    final int query = withhold(cluster, client);
    cluster.elect(0);
    stall(cluster, SUSPECT_MS, () -> {});
    SessionCases.replace(cluster, Frame.REPLIES, List.of(SessionCases.lastBytes("")));
    cluster.elect(2);
    return isAnswered(client, query);
  }

  private static boolean resendsAfterOtherReply(final ScriptedCluster cluster) {
    final TestedClient client = cluster.connect();
    final int query = withhold(cluster, client);
    client.roundTrip();
    cluster.crash(cluster.node(1));
    cluster.elect(2);
    return isAnswered(client, query);
  }

  /** Returns false if the query times out, and fails the case for any other failure. */
  private static boolean isAnswered(final TestedClient client, final int query) {
    if (client.outcome(query)[0].equals("reply")) {
      return true;
    }
    client.expectFailure(query, "timeout");
    return false;
  }

  /** Lets a query wait at node 1, which stays audible but never answers it. Returns its id. */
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
    stall(cluster, SUSPECT_MS, () -> {});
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
