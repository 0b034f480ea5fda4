package io.synod.acceptance.conformance;

import static io.synod.acceptance.conformance.Frame.pack;
import static io.synod.acceptance.conformance.Frame.variable;

import java.io.IOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.function.Consumer;
import java.util.function.Function;

/** The cases for a session with scripted nodes. */
final class SessionCases {
  static final List<String> CONSISTENCIES = List.of("linearizable", "lease", "stale");

  private SessionCases() {}

  static void addTo(final Map<String, CaseRun.Script> cases) {
    cases.put("commands-pipelined", SessionCases::pipelined);
    cases.put("commands-split", trial -> split(new ScriptedCluster(trial, 1)));
    cases.put("commands-over-resets", trial -> resets(new ScriptedCluster(trial, 3)));
    cases.put("commands-too-long", SessionCases::tooLong);
    cases.put("replies-out-of-order", SessionCases::outOfOrder);
    cases.put("replies-of-every-kind", SessionCases::replyKinds);
    cases.put("deadline-not-sent", SessionCases::notSent);
    cases.put("deadline-unknown", SessionCases::unknown);
    cases.put("queries", SessionCases::queries);
    cases.put("queries-read-only", SessionCases::readOnly);
    cases.put("queries-lowest-instance", SessionCases::lowestInstance);
    cases.put("pushes", SessionCases::pushes);
    cases.put("frames-of-a-later-release", SessionCases::laterRelease);
    cases.put("frames-longest", trial -> longest(new ScriptedCluster(trial, 1)));
    cases.put("frames-corrupt", SessionCases::corrupt);
    cases.put("rejected-for-now", SessionCases::rejectedForNow);
    cases.put("rejected-too-long", trial -> ended(trial, each -> Frame.rejected(2, 0, "long")));
    cases.put("rejected-session-ended", trial -> ended(trial, each -> Frame.rejected(3, 0, "end")));
    cases.put("rejected-malformed", trial -> rejectedForGood(trial, 6));
    cases.put("rejected-not-authenticated", trial -> rejectedForGood(trial, 7));
    cases.put("fenced-before-admission", SessionCases::fencedEarly);
    cases.put(
        "fenced-after-admission",
        trial -> ended(trial, each -> Frame.rejected(5, 1L << 60, "fenced")));
    cases.put("session-of-a-late-answer", SessionCases::lateAnswer);
    cases.put("session-rolled-back", trial -> ended(trial, SessionCases::rolledBack));
    cases.put("session-close", SessionCases::close);
    cases.put("session-detach", SessionCases::detach);
    cases.put("session-resume", trial -> resume(trial, 3, 6));
    cases.put("session-resume-from", trial -> resume(trial, 5000, 4));
  }

  private static void pipelined(final CaseRun trial) throws IOException {
    final ScriptedCluster cluster = new ScriptedCluster(trial, 1);
    cluster.window = 32;
    cluster.delayMs = 3;
    cluster.hold(true);
    final TestedClient client = cluster.connect("window=64");
    final List<Integer> ids = new ArrayList<>(List.of(client.command(0, "")));
    for (int i = 0; i < 20; i++) {
      ids.add(client.command(0, i + "x".repeat(2040 + i)));
    }
    ids.addAll(client.commands(500));
    cluster.awaitArrival(32);
    trial.pause(100);
    cluster.hold(false);
    expectOnce(cluster, client, ids);
  }

  static void split(final ScriptedCluster cluster) {
    cluster.split = cluster.certificate == null ? 1 : 9;
    cluster.clientName = "ann";
    final TestedClient client = cluster.connect("name=ann");
    expectOnce(cluster, client, client.commands(12));
  }

  /** Resets connections in the middle of frames of every kind, and changes the leader. */
  static void resets(final ScriptedCluster cluster) {
    final int[] resets = {0};
    cluster.output =
        (connection, frame) -> {
          final String bytes = frame.encode();
          if (cluster.trial.random.nextInt(6) == 0 && resets[0]-- > 0) {
            connection.write(bytes.substring(0, cluster.trial.random.nextInt(bytes.length())));
            connection.wire.reset();
          }
          connection.write(bytes);
        };
    final TestedClient client = cluster.connect("window=8");
    final List<Integer> ids = new ArrayList<>();
    for (int round = 1; round <= 5; round++) {
      resets[0] = 3;
      ids.addAll(client.commands(60));
      cluster.awaitArrival(ids.size() - 40);
      cluster.elect(1 + (round % 3));
    }
    expectOnce(cluster, client, ids);
  }

  /** Requires that the cluster has applied exactly these commands, in this order. */
  static void expectOnce(
      final ScriptedCluster cluster, final TestedClient client, final List<Integer> ids) {
    client.expectEchoes(ids);
    for (int i = 0; i <= ids.size(); i++) {
      final String payload = cluster.commands.get(i + 1L);
      cluster.trial.require(
          i == ids.size() ? payload == null : client.payload(ids.get(i)).equals(payload),
          "Each command must get one sequence, in the order of the input.");
    }
  }

  private static void tooLong(final CaseRun trial) throws IOException {
    final ScriptedCluster cluster = new ScriptedCluster(trial, 1);
    cluster.maxCommandLength = 100;
    final TestedClient client = cluster.connect();
    final int early = client.command(0, "x".repeat(101));
    final int fitting = client.command(0, "x".repeat(100));
    client.expectFailure(early, "not-sent");
    client.expectFailure(client.command(0, "x".repeat(102)), "not-sent");
    expectOnce(cluster, client, List.of(fitting, client.command(0, "last")));
  }

  private static void outOfOrder(final CaseRun trial) throws IOException {
    final ScriptedCluster cluster = new ScriptedCluster(trial, 1);
    cluster.reply = sequence -> Frame.replies(0, sequence, "=" + cluster.commands.get(sequence));
    cluster.output =
        (connection, frame) -> {
          if (frame.template() == Frame.REPLIES) {
            final long sequence = frame.lastNumber();
            connection.write(Frame.replies(0, sequence - 1, "stale").encode());
            connection.write(Frame.replies(0, sequence + 1, "early", "early").encode());
            connection.write(Frame.replies(1, sequence, "of no query").encode() + frame.encode());
          }
          connection.write(frame.encode());
        };
    final TestedClient client = cluster.connect("window=4");
    expectOnce(cluster, client, client.commands(20));
  }

  private static void replyKinds(final CaseRun trial) throws IOException {
    final ScriptedCluster cluster = new ScriptedCluster(trial, 1);
    final List<Frame> replies =
        List.of(
            Frame.replies(3, 1, "not allowed"),
            Frame.replies(4, 2, ""),
            Frame.replies(5, 3, pack(4096)),
            Frame.replies(6, 4, "a.Bug"),
            Frame.replies(6, 5, ""),
            Frame.replies(0, 6, ""));
    cluster.reply = sequence -> replies.get((int) sequence - 1);
    final TestedClient client = cluster.connect();
    client.commands(6);
    trial.require(
        client.expectFailure(1, "rejected").contains("not allowed"),
        "A rejection must have the node's reason.");
    client.expectFailure(2, "evicted");
    client.expectFailure(3, "too-long");
    trial.require(
        client.expectFailure(4, "threw").contains("a.Bug"), "A failure must name the exception.");
    client.expectFailure(5, "threw");
    trial.require(client.expectReply(6, "") == 106, "A reply must have its instance.");
  }

  private static void notSent(final CaseRun trial) throws IOException {
    final ScriptedCluster cluster = new ScriptedCluster(trial, 1);
    cluster.elect(0);
    final TestedClient client = cluster.connect("window=2");
    final List<Integer> ids = client.commands(1);
    final int leaderless = client.command(100, "without a leader");
    ids.addAll(client.commands(1));
    client.expectFailure(leaderless, "not-sent");
    client.expectFailure(client.query(100, "linearizable", "q"), "timeout");
    cluster.hold(true);
    cluster.elect(1);
    cluster.awaitArrival(2);
    final int blocked = client.command(100, "beyond the window");
    ids.addAll(client.commands(1));
    client.expectFailure(blocked, "not-sent");
    cluster.hold(false);
    expectOnce(cluster, client, ids);
  }

  private static void unknown(final CaseRun trial) throws IOException {
    final ScriptedCluster cluster = new ScriptedCluster(trial, 2);
    final TestedClient client = cluster.connect();
    client.roundTrip();
    // Node 1 no longer applies commands, so the client must send the expired one to node 2.
    cluster.ballot++;
    for (int i = 1; !cluster.commands.containsKey(2L); i++) {
      trial.require(i < 20, "A command with a deadline must be sent.");
      client.expectFailure(client.command(200 * i, "late " + i), "unknown|not-sent");
    }
    cluster.hold(true);
    client.expectFailure(client.query(100, "linearizable", "q"), "timeout");
    cluster.hold(false);
    cluster.elect(2);
    client.roundTrip();
  }

  private static void queries(final CaseRun trial) throws IOException {
    final ScriptedCluster cluster = new ScriptedCluster(trial, 2);
    cluster.output =
        (connection, frame) ->
            connection.write(frame.encode().repeat(frame.template() == Frame.REPLIES ? 2 : 1));
    cluster.hold(true);
    final TestedClient client = cluster.connect();
    for (int i = 0; i < 30; i++) {
      client.query(0, CONSISTENCIES.get(i / 4 % 3), "q" + i);
    }
    trial.await("Queries must be pipelined.", () -> cluster.queries.size() >= 30);
    cluster.elect(2);
    cluster.hold(false);
    for (int i = 0; i < 30; i++) {
      client.expectReply(i + 1, (1 + (i / 4 % 3)) + "q" + i);
    }
    client.expectFailure(client.query(0, "lease", "bad"), "rejected");
    client.roundTrip();
  }

  private static void readOnly(final CaseRun trial) throws IOException {
    final ScriptedCluster cluster = new ScriptedCluster(trial, 2);
    cluster.elect(0);
    final TestedClient client = cluster.connect("read-only");
    trial.require(client.await("connected").equals("- 0"), "A read-only client has no token.");
    client.expectReply(client.query(0, "stale", "a"), "3a");
    cluster.elect(0);
    client.expectReply(client.query(0, "lease", ""), "2");
    client.expectFailure(client.command(200, "write"), "not-sent");
    cluster.crash(cluster.await("The client must stay connected.", each -> each.isAdmitted).node);
    client.expectReply(client.query(0, "linearizable", "c"), "1c");
  }

  /** The results of a scripted node have instances just above 100. */
  private static void lowestInstance(final CaseRun trial) throws IOException {
    final ScriptedCluster cluster = new ScriptedCluster(trial, 1);
    final TestedClient client = cluster.connect("read-only");
    for (final String kind :
        List.of("stale:101", "stale:7", "linearizable", "stale:5000000000", "stale")) {
      client.query(0, kind, "q");
    }
    client.expectReply(1, "1q@101");
    client.expectReply(2, "1q@7");
    client.expectReply(3, "1q");
    client.expectFailure(4, "rejected");
    client.expectReply(5, "3q");
  }

  private static void pushes(final CaseRun trial) throws IOException {
    final ScriptedCluster cluster = new ScriptedCluster(trial, 2);
    cluster.sessionTimeoutMs = 1000;
    final TestedClient client = cluster.connect("pushes");
    client.roundTrip();
    trial.require(cluster.acceptsPushes, "Connect must say that the client accepts pushes.");
    for (final long number : new long[] {1, 2, 5, 6}) {
      cluster.pushedThrough = number;
      cluster
          .open(each -> each.isAdmitted)
          .forEach(each -> each.send(Frame.session(17, variable("p" + number), number, 9L)));
    }
    cluster.pushedThrough = 8;
    client.awaitStream(8);
    for (long number = 1; number <= 8; number++) {
      final String push = client.stream.get(number);
      final boolean isLost = List.of(3L, 4L, 7L, 8L).contains(number);
      trial.require(
          push == null
              ? isLost || cluster.admissions > 1
              : push.equals(TestedClient.hex("p" + number)),
          "Push " + number + " must be delivered if it has arrived, and otherwise be missed.");
    }
    cluster.elect(2);
    cluster.pushedThrough = 11;
    client.awaitStream(11);

    // The next leader has counted fewer pushes, and its next one is the client's twelfth.
    final long admissions = cluster.admissions;
    cluster.elect(1);
    cluster.pushedThrough = 3;
    trial.await("The client must connect to a new leader.", () -> cluster.admissions > admissions);
    cluster.pushedThrough = 4;
    client.awaitStream(12);
  }

  /** Makes the nodes send longer messages, and messages that no client knows. */
  static void upgrade(final ScriptedCluster cluster) {
    cluster.output =
        (connection, frame) -> {
          connection.write(new Frame(frame.schema(), 999, 9, "block", "rest").encode());
          connection.write(frame.extended().encode());
        };
  }

  private static void laterRelease(final CaseRun trial) throws IOException {
    final ScriptedCluster cluster = new ScriptedCluster(trial, 1);
    upgrade(cluster);
    cluster.clientName = "Az09._@-".repeat(8);
    final TestedClient client = cluster.connect("pushes", "name=" + cluster.clientName);
    expectOnce(cluster, client, client.commands(5));
    cluster
        .await("The client must stay connected.", each -> each.isAdmitted)
        .send(Frame.session(17, variable("p"), ++cluster.pushedThrough, 9L));
    client.awaitStream(1);
    trial.require(
        "70".equals(client.stream.get(1L)) || cluster.admissions > 1,
        "A longer Push must be delivered.");
  }

  static void longest(final ScriptedCluster cluster) {
    final String reply = "0123456789abcdefg".repeat(62_000).substring(0, Frame.MAX_LENGTH - 36);
    cluster.reply = sequence -> Frame.replies(0, sequence, reply);
    final TestedClient client = cluster.connect();
    final String command = "c".repeat(cluster.maxCommandLength);
    List.of(client.command(0, "a"), client.command(0, command))
        .forEach(id -> client.expectReply(id, reply));
    cluster.trial.require(
        command.equals(cluster.commands.get(2L)), "A command of 64 KiB must arrive intact.");
  }

  /** Returns frames that are malformed in any schema, and others with this template and block. */
  static List<String> corruptFrames(final int schema, final int template, final String block) {
    final String header = pack((short) block.length(), (short) template, (short) schema, (short) 0);
    return List.of(
        pack(-1, header),
        pack(Integer.MIN_VALUE, header),
        pack(Integer.MAX_VALUE, header),
        pack(Frame.MAX_LENGTH + 1, header),
        pack(0),
        variable("\1\0\17"),
        variable(header),
        variable(pack((short) -1, header.substring(2), block)),
        variable(pack((short) 0, header.substring(2))),
        variable(pack(header, block, -1, "bad")),
        variable(pack(header, block, 4, "bad")));
  }

  /** Sends each corrupt frame in place of a reply. The connection ends afterwards. */
  private static void corrupt(final CaseRun trial) throws IOException {
    final ScriptedCluster cluster = new ScriptedCluster(trial, 1);
    final List<String> frames = new ArrayList<>(corruptFrames(Frame.SESSION, 17, pack(1L, 1L)));
    for (final int length : new int[] {-1, -12, 5, Integer.MAX_VALUE}) {
      frames.add(Frame.session(Frame.REPLIES, pack(1L, length, "bad\0"), 1L, 1, 0).encode());
    }
    frames.add(Frame.session(Frame.REPLIES, "", 1L, Integer.MAX_VALUE, 0).encode());
    frames.add(Frame.session(Frame.REPLIES, pack(1L), 1L, -1, 0).encode());
    frames.add(Frame.session(Frame.CLUSTER, pack(9999, "1="), 10_000, 9, (short) 1).encode());
    frames.add(Frame.session(19, pack(-2, "bad"), 0L, (byte) 1).encode());
    frames.add(Frame.session(Frame.CONNECTED, "", 1L).encode());
    replace(cluster, Frame.REPLIES, frames.stream().map(SessionCases::lastBytes).toList());
    final TestedClient client = cluster.connect("pushes");
    expectOnce(cluster, client, client.commands(2));
    trial.require(client.stream.isEmpty(), "A malformed Push must not be delivered.");
  }

  static Consumer<ScriptedConnection> lastBytes(final String bytes) {
    return connection -> {
      connection.write(bytes);
      connection.wire.end();
    };
  }

  /** Runs the faults in place of the next frames with this template, one on each connection. */
  static void replace(
      final ScriptedCluster cluster,
      final int template,
      final List<Consumer<ScriptedConnection>> faults) {
    final Queue<Consumer<ScriptedConnection>> queue = new ArrayDeque<>(faults);
    cluster.output =
        (connection, frame) -> {
          if (frame.template() == template && connection.wire.isOpen() && !queue.isEmpty()) {
            queue.remove().accept(connection);
          } else {
            connection.write(frame.encode());
          }
        };
  }

  private static void rejectedForNow(final CaseRun trial) throws IOException {
    final ScriptedCluster cluster = new ScriptedCluster(trial, 1);
    final Queue<Integer> reasons = new ArrayDeque<>(List.of(1, 4, 200));
    cluster.rejection =
        each -> reasons.isEmpty() ? null : Frame.rejected(reasons.remove(), 0, "wait");
    replace(cluster, Frame.REPLIES, List.of(lastBytes(Frame.rejected(1, 0, "wait").encode())));
    final TestedClient client = cluster.connect();
    expectOnce(cluster, client, client.commands(3));
  }

  private static void rejectedForGood(final CaseRun trial, final int reason) throws IOException {
    final ScriptedCluster cluster = new ScriptedCluster(trial, 1);
    final Frame rejected = Frame.rejected(reason, 0, "the remedy");
    cluster.output = (connection, frame) -> lastBytes(rejected.encode()).accept(connection);
    cluster.connect().expectCause("the remedy");
  }

  private static void ended(final CaseRun trial, final Function<ScriptedConnection, Frame> end)
      throws IOException {
    final ScriptedCluster cluster = new ScriptedCluster(trial, 1);
    final TestedClient client = cluster.connect();
    client.roundTrip();
    cluster.hold(true);
    final int inFlight = client.command(0, "in flight");
    cluster.awaitArrival(2);
    cluster.rejection = end;
    cluster.elect(1);
    client.await("error");
    client.expectFailure(inFlight, "unknown");
    client.expectFailure(client.command(0, "after the end"), "not-sent");
    trial.pause(200);
  }

  /** A node answers for two other sessions of the client, and reports that each has ended. */
  private static void lateAnswer(final CaseRun trial) throws IOException {
    final ScriptedCluster cluster = new ScriptedCluster(trial, 1);
    final TestedClient client = cluster.connect();
    final List<Integer> ids = client.commands(1);
    cluster.awaitArrival(1);
    cluster.hold(true);
    ids.addAll(client.commands(1));
    cluster.awaitArrival(2);
    replace(
        cluster,
        Frame.CONNECTED,
        List.of(
            admitAndEnd(ScriptedCluster.SESSION_ID - 1),
            admitAndEnd(ScriptedCluster.SESSION_ID + 1)));
    cluster.elect(1);
    cluster.hold(false);
    expectOnce(cluster, client, ids);
  }

  private static Consumer<ScriptedConnection> admitAndEnd(final long sessionId) {
    final String end = Frame.rejected(3, 0, "end").encode();
    return connection ->
        lastBytes(connection.connected(sessionId, 16).encode() + end).accept(connection);
  }

  private static Frame rolledBack(final ScriptedConnection connection) {
    connection.cluster.appliedThrough = 0;
    connection.cluster.confirmedThrough = 0;
    return connection.connected(ScriptedCluster.SESSION_ID, 16);
  }

  private static void fencedEarly(final CaseRun trial) throws IOException {
    final ScriptedCluster cluster = new ScriptedCluster(trial, 1);
    cluster.fencedEpoch = 1L << 61;
    final TestedClient client = cluster.connect();
    expectOnce(cluster, client, client.commands(2));
    trial.require(
        cluster.epoch - cluster.fencedEpoch <= (1L << 32),
        "The new epoch must exceed latestEpoch by at most 2^32.");
  }

  private static void close(final CaseRun trial) throws IOException {
    // A client that is just replacing its connection cannot send Disconnect.
    for (int attempt = 1; attempt <= 3; attempt++) {
      final ScriptedCluster cluster = new ScriptedCluster(trial, 1);
      if (end(cluster, cluster.connect(), "close")) {
        return;
      }
    }
    trial.require(false, "Closing a client must send Disconnect.");
  }

  private static void detach(final CaseRun trial) throws IOException {
    final ScriptedCluster cluster = new ScriptedCluster(trial, 1);
    final TestedClient client = cluster.connect();
    trial.require(!end(cluster, client, "detach"), "Detaching must not send Disconnect.");
    expectToken(cluster, client, 0, 1);
    final ScriptedCluster other = new ScriptedCluster(trial, 1);
    trial.require(
        !end(other, other.connect(), null), "The end of the input must not send Disconnect.");
    trial.require(!other.identity.equals(cluster.identity), "clientId and nonce must be random.");
  }

  /** Ends an admitted client, and returns true if it has ended its session. */
  private static boolean end(
      final ScriptedCluster cluster, final TestedClient client, final String line) {
    client.roundTrip();
    client.end(line);
    cluster.trial.await(
        "An adapter's connections must end with it.",
        () -> cluster.open(each -> true).count() == 0);
    return cluster.isDisconnected;
  }

  private static void resume(final CaseRun trial, final int generation, final int from)
      throws IOException {
    final ScriptedCluster cluster = new ScriptedCluster(trial, 1);
    cluster.identity = "fedcba98765432100000000000000001";
    cluster.appliedThrough = 5;
    cluster.repliedThrough = 5;
    cluster.confirmedThrough = 2;
    cluster.commands.put(1L, "of the previous client");
    final TestedClient client =
        cluster.connect(
            "resume=" + cluster.token(generation), from == 6 ? "" : "resume-from=" + from);
    client.expectEchoes(client.commands(4));
    trial.require(
        client.payload(1).equals(cluster.commands.get((long) from)),
        "The first command must have sequence " + from + ".");
    end(cluster, client, "detach");
    expectToken(cluster, client, generation + 1, from);
  }

  private static void expectToken(
      final ScriptedCluster cluster,
      final TestedClient client,
      final int generation,
      final int next) {
    final String token = cluster.token(generation);
    cluster.trial.require(
        client.await("connected").equals(token + " " + next)
            && client.await("detached").equals(token),
        "The token must be " + token + ", and the first sequence " + next + ".");
    final long clockMs = (cluster.epoch - ((long) Math.min(generation, 2046) << 52)) / 1000;
    cluster.trial.require(
        Math.abs(clockMs - System.currentTimeMillis()) < 86_400_000,
        "The epoch must consist of the generation and the microseconds since 1970.");
  }
}
