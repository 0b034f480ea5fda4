package io.synod.cli.status;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.synod.net.protocol.Endpoint;
import io.synod.server.internal.runtime.metrics.Metric;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class StatusCommandTest {
  @Test
  void shouldNameRecoveringNodesAndTheRemedy() {
    final String led = print(node(1, 1, 0), node(2, 0, 1), node(3, 0, 0));
    assertTrue(led.contains("lost votes: node 2"), led);
    assertTrue(led.contains("the leader brings them up to date"), led);

    final String stuck = print(node(1, 0, 1), node(2, 0, 1), node(3, 0, 0));
    assertTrue(stuck.contains("lost votes: nodes 1, 2"), stuck);
    assertTrue(stuck.contains("synod unsafe-recover --help"), stuck);
  }

  @Test
  void shouldShowTheWorstViewOfTheArchive() {
    final StringWriter out = new StringWriter();
    StatusCommand.printArchive(List.of(node(1, 1, 0)), new PrintWriter(out, true));
    assertEquals("", out.toString());

    StatusCommand.printArchive(
        List.of(archived(0), node(1, 1, 0), archived(90)), new PrintWriter(out, true));
    assertEquals(
        "archive: through instance 7, lags by 90 instances and 90.0 s, unacknowledged gaps: 1",
        out.toString().strip());
  }

  @Test
  void shouldShowTheWeakestDurability() {
    assertEquals("durability: durable", durability("durable", "durable"));
    assertTrue(durability("durable", "replicated").startsWith("durability: replicated, so a"));
  }

  private static String durability(final String... levels) {
    final StringWriter out = new StringWriter();
    StatusCommand.printDurability(
        Stream.of(levels).map(level -> withSettings(Map.of("durability", level))).toList(),
        new PrintWriter(out, true));
    return out.toString().strip();
  }

  @Test
  void shouldNotMentionRecoveryIfAllNodesVote() {
    assertEquals("", print(node(1, 1, 0), node(2, 0, 0)));
  }

  @Test
  void shouldShowTheRolesOfNodesThatAreNotServers() {
    final Map<Integer, String> kinds = Map.of(2, "witness", 3, "observer", 4, "proposer");
    final StringWriter out = new StringWriter();
    StatusCommand.print(
        IntStream.of(1, 2, 3, 4, 12)
            .mapToObj(id -> member(id, kinds.getOrDefault(id, "server")))
            .toList(),
        new PrintWriter(out, true));
    final List<String> lines = out.toString().lines().toList();
    assertTrue(lines.get(1).matches("127.0.0.1:1001 +1 +follower of 4 +- +9 +8 .*"), lines.get(1));
    assertTrue(lines.get(2).matches("127.0.0.1:1002 +2 +witness +- +9 +- .*"), lines.get(2));
    assertTrue(lines.get(3).matches("127.0.0.1:1003 +3 +observer +- +9 +8 .*"), lines.get(3));
    assertTrue(lines.get(4).matches("127.0.0.1:1004 +4 +proposer, leader +- +9 +8 .*"));
    assertTrue(lines.get(5).matches("127.0.0.1:1012 +12 +follower of 4 .*"), lines.get(5));
  }

  private static NodeStatus member(final int id, final String kind) {
    return new NodeStatus(
        Endpoint.parse("127.0.0.1:" + (1000 + id)),
        "",
        kind,
        Map.of("node.id", Integer.toString(id)),
        Map.of(
            Metric.IS_LEADER.key(),
            id == 4 ? 1L : 0L,
            Metric.LEADER_ID.key(),
            4L,
            Metric.CHOSEN_INSTANCE.key(),
            9L,
            Metric.APPLIED_INSTANCE.key(),
            8L),
        List.of(),
        "",
        false,
        NodeStatus.Answer.RECEIVED);
  }

  @Test
  void shouldShowADivergenceUntilAllNodesHaveAgreedAgain() {
    assertTrue(table(compared(1, 50, 60), compared(2, 0, 40)).contains("diverged at instance 50"));
    assertFalse(table(compared(1, 50, 60), compared(2, 0, 60)).contains("diverged"));
  }

  private static NodeStatus compared(final int id, final long differed, final long agreed) {
    final Map<String, Long> metrics =
        Map.of(
            Metric.STATE_HASHES.key(),
            1L,
            Metric.PEER_DIVERGED_INSTANCE.key(),
            differed,
            Metric.STATE_AGREED_INSTANCE.key(),
            agreed);
    return new NodeStatus(
        Endpoint.parse("127.0.0.1:" + (1000 + id)),
        "",
        "server",
        Map.of(),
        metrics,
        List.of(),
        "",
        false,
        NodeStatus.Answer.RECEIVED);
  }

  @Test
  void shouldSayHowFarBackTheStateCanBeRebuilt() {
    assertEquals(
        "history of node 1 (3 MiB): the state can be rebuilt from the beginning", history(0));
    assertTrue(history(7).endsWith("from the snapshot of instance 7, 1970-01-01T00:01:00Z"));
    assertTrue(history(-1).contains("cannot be rebuilt"));
  }

  private static String history(final long start) {
    final Map<String, Long> metrics =
        Map.of(
            Metric.HISTORY_SIZE_BYTES.key(),
            3L << 20,
            Metric.HISTORY_START_INSTANCE.key(),
            start,
            Metric.HISTORY_START_TIME_NANOSECONDS.key(),
            60_000_000_001L);
    final NodeStatus node =
        new NodeStatus(
            Endpoint.parse("127.0.0.1:1000"),
            "",
            "server",
            Map.of("node.id", "1"),
            metrics,
            List.of(),
            "",
            false,
            NodeStatus.Answer.RECEIVED);
    final StringWriter out = new StringWriter();
    StatusCommand.printHistory(List.of(node), new PrintWriter(out, true));
    return out.toString().strip();
  }

  private static String table(final NodeStatus... nodes) {
    final StringWriter out = new StringWriter();
    StatusCommand.print(List.of(nodes), new PrintWriter(out, true));
    return out.toString();
  }

  private static String print(final NodeStatus... nodes) {
    final StringWriter out = new StringWriter();
    StatusCommand.printRecovering(List.of(nodes), new PrintWriter(out, true));
    return out.toString();
  }

  private static NodeStatus node(final int id, final long leads, final long isRecoveringVotes) {
    return new NodeStatus(
        Endpoint.parse("127.0.0.1:" + (1000 + id)),
        "",
        "server",
        Map.of("node.id", Integer.toString(id)),
        Map.of(
            Metric.IS_LEADER.key(),
            leads,
            Metric.LEADER_ID.key(),
            leads == 1 ? id : -1L,
            Metric.IS_RECOVERING_VOTES.key(),
            isRecoveringVotes),
        List.of(),
        "",
        false,
        NodeStatus.Answer.RECEIVED);
  }

  private static NodeStatus withSettings(final Map<String, String> settings) {
    return new NodeStatus(
        Endpoint.parse("127.0.0.1:1000"),
        "",
        "server",
        settings,
        Map.of(),
        List.of(),
        "",
        false,
        NodeStatus.Answer.RECEIVED);
  }

  private static NodeStatus archived(final long lag) {
    return new NodeStatus(
        Endpoint.parse("127.0.0.1:1000"),
        "",
        "server",
        Map.of(),
        Map.of(
            Metric.ARCHIVE_INSTANCE.key(),
            7L,
            Metric.ARCHIVE_LAG_INSTANCES.key(),
            lag,
            Metric.ARCHIVE_LAG_NANOSECONDS.key(),
            lag * 1_000_000_000,
            Metric.ARCHIVE_GAPS.key(),
            1L),
        List.of(),
        "",
        false,
        NodeStatus.Answer.RECEIVED);
  }
}
