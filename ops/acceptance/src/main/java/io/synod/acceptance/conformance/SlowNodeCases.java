package io.synod.acceptance.conformance;

import java.io.IOException;
import java.util.Collections;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Predicate;

/** The cases for nodes whose state machine is slow or hangs. */
final class SlowNodeCases {
  /** A little more than the default of {@code callback.timeout.ms}. */
  private static final int CALLBACK_MS = 5500;

  private static final int KEEP_ALIVE_MS = 50;

  private SlowNodeCases() {}

  static void addTo(final Map<String, CaseRun.Script> cases) {
    cases.put(
        "slow-callback",
        repeated(
            SlowNodeCases::staysConnected,
            "A client must stay with a node that sends KeepAliveAcks."));
    cases.put("queries-default-deadline", SlowNodeCases::defaultDeadline);
    cases.put("queries-three-attempts", SlowNodeCases::threeAttempts);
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
          stall(cluster, () -> {});
          return null;
        };
    cluster.reply = sequence -> Frame.replies(0, sequence, "");
    final TestedClient client = cluster.connect("pushes");
    client.await("connected");
    final String payload = "x".repeat(cluster.maxCommandLength);
    stall(cluster, () -> client.command(0, payload));
    client.expectReply(client.command(0, "last"), "");
    cluster.trial.require(client.stream.isEmpty(), "No push was lost.");
    return cluster.admissions == 1;
  }

  /** The caller holds the case's monitor, so the node reads nothing meanwhile. */
  private static void stall(final ScriptedCluster cluster, final Runnable afterKeepAlive) {
    for (int ms = 0; ms < CALLBACK_MS; ms += KEEP_ALIVE_MS) {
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

  private static void threeAttempts(final CaseRun trial) throws IOException {
    final ScriptedCluster cluster = new ScriptedCluster(trial, 1);
    SessionCases.replace(
        cluster, Frame.REPLIES, Collections.nCopies(3, SessionCases.lastBytes("")));
    final TestedClient client = cluster.connect();
    client.expectFailure(client.query(0, "stale", "fatal"), "timeout");
    client.roundTrip();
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
