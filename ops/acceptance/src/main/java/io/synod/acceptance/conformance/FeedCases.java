package io.synod.acceptance.conformance;

import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.LongPredicate;

/** The cases for the event feed of scripted nodes. */
final class FeedCases {
  private FeedCases() {}

  static void addTo(final Map<String, CaseRun.Script> cases) {
    cases.put("feed-split", FeedCases::split);
    cases.put("feed-from-now", FeedCases::fromNow);
    cases.put("feed-duplicates", FeedCases::duplicates);
    cases.put("feed-gaps", FeedCases::gaps);
    cases.put("feed-restarting-node", FeedCases::restarting);
    cases.put("feed-slow-handshake", FeedCases::slowHandshake);
    cases.put("feed-lost-events", FeedCases::lost);
    cases.put("feed-failover", FeedCases::failover);
    cases.put("feed-partitioned-node", FeedCases::partitioned);
    cases.put("feed-new-history", FeedCases::newHistory);
    cases.put("feed-lost-history", FeedCases::lostHistory);
    cases.put("feed-saved-position", FeedCases::savedPosition);
    cases.put("feed-earlier-release", FeedCases::earlierRelease);
    cases.put("feed-corrupt", FeedCases::corrupt);
    cases.put("feed-longest", FeedCases::longest);
    cases.put(
        "feed-denied",
        trial -> refused(trial, nodes -> nodes.output = (each, frame) -> refusal(1).accept(each)));
    cases.put(
        "feed-not-offered",
        trial -> refused(trial, nodes -> nodes.refuse(1, 8, ScriptedCluster.ID)));
  }

  private static void split(final CaseRun trial) throws IOException {
    final ScriptedCluster cluster = new ScriptedCluster(trial, 1).withTls();
    SessionCases.upgrade(cluster);
    cluster.split = 40;
    cluster.clientName = "ann";
    cluster.publish(30);
    final TestedClient client = cluster.subscribe("5 name=ann");
    cluster.await(
        "A subscriber that follows must send keep-alives.",
        each -> each.isFollowing && each.keepAlives > 0);
    cluster.publish(10);
    expect(cluster, client, 5, number -> false);
  }

  private static void fromNow(final CaseRun trial) throws IOException {
    final ScriptedCluster cluster = new ScriptedCluster(trial, 2);
    cluster.publish(10);
    final TestedClient client = cluster.subscribe("0");
    trial.await(
        "A subscriber from 0 must get new events.",
        () -> {
          cluster.publish(1);
          return client.next > 0;
        });
    trial.require(!client.stream.containsKey(10L), "A subscriber from 0 must get no old event.");
  }

  private static void duplicates(final CaseRun trial) throws IOException {
    final ScriptedCluster cluster = new ScriptedCluster(trial, 1);
    final String old = Frame.feed(Frame.EVENT, Frame.variable("old"), 1L, 1L).encode();
    cluster.output =
        (connection, frame) ->
            connection.write(
                frame.encode() + (frame.template() == Frame.EVENT ? old + frame.encode() : ""));
    cluster.publish(30);
    final TestedClient client = cluster.subscribe("2");
    follower(cluster);
    cluster.publish(30);
    expect(cluster, client, 2, number -> false);
  }

  /** Only one node has each event, and node 3 can be reached only through the others. */
  private static void gaps(final CaseRun trial) throws IOException {
    final ScriptedCluster cluster = new ScriptedCluster(trial, 3);
    cluster.nodes.forEach(node -> node.lacksEvent = number -> number / 25 % 3 != node.id - 1);
    cluster.node(3).address = cluster.closedAddress();
    cluster.publish(80);
    final TestedClient client =
        trial.start("subscribe " + cluster.directory(cluster.node(1).address) + " 1");
    client.awaitStream(80);
    cluster.publish(60);
    expect(cluster, client, 1, number -> false);
  }

  /** The only node that has some events is down for less than the time that makes them lost. */
  private static void restarting(final CaseRun trial) throws IOException {
    final ScriptedCluster cluster = new ScriptedCluster(trial, 2);
    cluster.node(1).lacksEvent = number -> number > 3 && number < 8;
    cluster.crash(cluster.node(2));
    cluster.publish(10);
    final TestedClient client = cluster.subscribe("1");
    client.awaitStream(3);
    trial.pause(3_000);
    cluster.node(2).isDown = false;
    expect(cluster, client, 1, number -> false);
  }

  private static void slowHandshake(final CaseRun trial) throws IOException {
    final ScriptedCluster cluster = new ScriptedCluster(trial, 1);
    cluster.delayMs = 1_500;
    cluster.publish(3);
    expect(cluster, cluster.subscribe("1"), 1, number -> false);
  }

  private static void lost(final CaseRun trial) throws IOException {
    final ScriptedCluster cluster = new ScriptedCluster(trial, 3);
    cluster.nodes.forEach(
        node -> node.lacksEvent = number -> number < 4 || (number > 9 && number < 16 - node.id));
    cluster.publish(20);
    expect(cluster, cluster.subscribe("1"), 1, cluster.node(3).lacksEvent);
  }

  private static void failover(final CaseRun trial) throws IOException {
    final ScriptedCluster cluster = new ScriptedCluster(trial, 3);
    final TestedClient client = cluster.subscribe("1");
    final List<Consumer<ScriptedConnection>> faults =
        List.of(refusal(2), each -> each.wire.mute(), each -> cluster.crash(each.node));
    for (final Consumer<ScriptedConnection> fault : faults) {
      final ScriptedConnection connection = follower(cluster);
      cluster.publish(5);
      fault.accept(connection);
      cluster.publish(5);
      expect(cluster, client, 1, number -> false);
    }
  }

  private static void partitioned(final CaseRun trial) throws IOException {
    final ScriptedCluster cluster = new ScriptedCluster(trial, 2);
    final TestedClient client = cluster.subscribe("1");
    follower(cluster).node.lastEvent = 3;
    cluster.publish(10);
    expect(cluster, client, 1, number -> false);
  }

  private static void newHistory(final CaseRun trial) throws IOException {
    final ScriptedCluster cluster = new ScriptedCluster(trial, 2);
    cluster.publish(5);
    final TestedClient client = cluster.subscribe("1");
    client.awaitStream(5);
    recover(cluster, 5);
    cluster.publish(5);
    expect(cluster, client, 1, number -> false);
    // A subscriber that still stated its first history would now be refused.
    cluster.crash(follower(cluster).node);
    cluster.publish(5);
    expect(cluster, client, 1, number -> false);
  }

  private static void lostHistory(final CaseRun trial) throws IOException {
    final ScriptedCluster cluster = new ScriptedCluster(trial, 2);
    cluster.publish(5);
    final TestedClient client = cluster.subscribe("1");
    client.awaitStream(5);
    recover(cluster, 4);
    cluster.publish(5);
    expectUnsafe(cluster, client, 4, 5);
  }

  private static void savedPosition(final CaseRun trial) throws IOException {
    final ScriptedCluster cluster = new ScriptedCluster(trial, 2);
    recover(cluster, 4);
    cluster.publish(10);
    expect(cluster, cluster.subscribe("5 history=" + ScriptedCluster.HISTORY), 5, number -> false);
    expectUnsafe(cluster, cluster.subscribe("6 history=" + ScriptedCluster.HISTORY), 4, 0);
  }

  private static void earlierRelease(final CaseRun trial) throws IOException {
    final ScriptedCluster cluster = new ScriptedCluster(trial, 1);
    cluster.node(1).isOld = true;
    cluster.publish(10);
    expect(cluster, cluster.subscribe("3"), 3, number -> false);
    expect(cluster, cluster.subscribe("5 history=" + ScriptedCluster.HISTORY), 5, number -> false);
    expectUnsafe(cluster, cluster.subscribe("5 history=7"), 0, 0);
  }

  private static void recover(final ScriptedCluster cluster, final long lastSafe) {
    for (final ScriptedCluster.Node node : cluster.nodes) {
      node.feedHistory++;
      node.lastSafeEvent = lastSafe;
    }
  }

  private static void expectUnsafe(
      final ScriptedCluster cluster,
      final TestedClient client,
      final long lastSafe,
      final int events) {
    cluster.trial.require(
        client.await("unsafe").equals(lastSafe + " " + cluster.node(1).feedHistory),
        "The subscriber must report the last safe event and the node's history.");
    client.await("error");
    cluster.trial.require(
        client.stream.size() == events, "No event of another history may be delivered.");
  }

  private static void corrupt(final CaseRun trial) throws IOException {
    final ScriptedCluster cluster = new ScriptedCluster(trial, 2);
    final List<String> frames =
        SessionCases.corruptFrames(Frame.FEED, Frame.EVENT, Frame.pack(1L, 1L));
    SessionCases.replace(
        cluster, Frame.EVENT, frames.stream().map(SessionCases::lastBytes).toList());
    cluster.publish(3);
    expect(cluster, cluster.subscribe("1"), 1, number -> false);
  }

  private static void longest(final CaseRun trial) throws IOException {
    final ScriptedCluster cluster = new ScriptedCluster(trial, 1);
    final String payload = "0123456789abcdef".repeat(1 << 16);
    final Frame event = Frame.feed(Frame.EVENT, Frame.variable(payload), 1L, 5L);
    cluster.output =
        (connection, frame) ->
            connection.write((frame.template() == Frame.EVENT ? event : frame).encode());
    cluster.publish(1);
    final TestedClient client = cluster.subscribe("1");
    client.awaitStream(1);
    trial.require(
        ("5 " + TestedClient.hex(payload)).equals(client.stream.get(1L)),
        "An event of 1 MiB must be delivered intact.");
  }

  private static void refused(final CaseRun trial, final Consumer<ScriptedCluster> fault)
      throws IOException {
    final ScriptedCluster cluster = new ScriptedCluster(trial, 2);
    fault.accept(cluster);
    cluster.subscribe("1").await("error");
  }

  private static Consumer<ScriptedConnection> refusal(final int code) {
    return SessionCases.lastBytes(Frame.feed(4, Frame.variable("refused"), (byte) code).encode());
  }

  private static ScriptedConnection follower(final ScriptedCluster cluster) {
    return cluster.await("A subscriber must follow a node.", each -> each.isFollowing);
  }

  private static void expect(
      final ScriptedCluster cluster,
      final TestedClient client,
      final long from,
      final LongPredicate isLost) {
    client.awaitStream(cluster.lastEvent);
    cluster.trial.require(
        client.stream.size() == cluster.lastEvent - from + 1,
        "The first event must be number " + from + ".");
    for (long number = from; number <= cluster.lastEvent; number++) {
      final String event =
          (number << 33) + " " + TestedClient.hex(ScriptedConnection.event(number));
      cluster.trial.require(
          isLost.test(number)
              ? client.stream.get(number) == null
              : event.equals(client.stream.get(number)),
          "Event "
              + number
              + " must be delivered with its time and payload, unless no node has it.");
    }
  }
}
