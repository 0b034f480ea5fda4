package io.synod.cli.status;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.synod.cli.status.NodeStatus.Answer;
import io.synod.net.protocol.Endpoint;
import io.synod.server.common.Membership;
import io.synod.server.internal.replica.membership.ClusterHealth;
import io.synod.server.internal.runtime.metrics.Metric;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class VerdictTest {
  @Test
  void shouldCountWaitingMembersAndGiveTheirReasonOnce() {
    final String waiting = "the node is not ready: it has no data";
    check(
        4,
        "unavailable: no leader, and 2 of 3 members are running; 127.0.0.1:1001, 127.0.0.1:1003: "
            + waiting
            + "; 127.0.0.1:1002 is down",
        silent(1, waiting, Answer.WAITING),
        silent(2, "down", Answer.DOWN),
        silent(3, waiting, Answer.WAITING));
  }

  @Test
  void shouldBeHealthyIfAllMembersAreReady() {
    check(
        0,
        "healthy: node 2 leads, and 2 of 2 members are ready",
        node(1, 2, ""),
        node(2, 2, ""),
        node(3, -1, "was removed", "removed"));
  }

  @Test
  void shouldBeDegradedIfAMemberIsDownOrNotReady() {
    check(
        3,
        "degraded: node 2 leads, and 1 of 3 members are ready; node 1 is catching up;"
            + " 127.0.0.1:1003 is down",
        node(1, 2, "is catching up"),
        node(2, 2, ""),
        silent(3, "down", Answer.DOWN));
    check(
        3,
        "degraded: node 2 leads, and 1 of 2 members are ready; 127.0.0.1:1002: timed out",
        node(1, 2, ""),
        silent(2, "timed out", Answer.TIMED_OUT));
  }

  @Test
  void shouldBeUnavailableWithoutALeader() {
    check(
        4,
        "unavailable: no leader, and 1 of 2 members are running; 127.0.0.1:1002 is down",
        node(1, -1, "has no quorum"),
        silent(2, "down", Answer.DOWN));
    check(
        4,
        "unavailable: no leader, and 2 of 2 members are running",
        node(1, 2, ""),
        node(2, -1, ""));
    check(
        4,
        "unavailable: no leader, and 0 of 1 members are running; 127.0.0.1:1001 is down",
        silent(1, "down", Answer.DOWN));
  }

  @Test
  void shouldNotBelieveTheLastMetricsOfABlockedNode() {
    for (final int leader : List.of(1, 2)) {
      check(
          4,
          "unavailable: no leader, and 1 of 2 members are running; 127.0.0.1:1002 is down",
          node(1, leader, "is blocked", "server", true),
          silent(2, "down", Answer.DOWN));
    }
  }

  @Test
  void shouldNotMistakeAWrongTokenForAnOutage() {
    check(
        1,
        "unknown: 127.0.0.1:1002: wrong token",
        silent(1, "down", Answer.DOWN),
        silent(2, "wrong token", Answer.REFUSED));
  }

  @Test
  void shouldBeDegradedIfReadyFollowersHaveNoContact() {
    final List<Membership.Member> members =
        IntStream.rangeClosed(1, 3)
            .mapToObj(id -> new Membership.Member(id, Membership.Role.SERVER, "h:" + id))
            .toList();
    final List<NodeStatus> nodes = List.of(node(1, 1, ""), node(2, 1, ""), node(3, 1, ""));
    final ClusterHealth health =
        new ClusterHealth(
                new Membership(1, 1, members, 2, 2, 1, 1, Map.of(), List.of(), Map.of()),
                NodeStatus.conditions(nodes))
            .with(Map.of(3, new ClusterHealth.Condition("", Set.of(2))));

    assertEquals(
        "degraded: node 1 leads, and 3 of 3 members are ready; nodes 2 and 3 have no contact; the cluster cannot lose another voter",
        Verdict.of(nodes, Optional.of(health)).toString());
  }

  private static void check(final int exitCode, final String line, final NodeStatus... nodes) {
    final Verdict verdict = Verdict.of(List.of(nodes), Optional.empty());
    assertEquals(line, verdict.toString());
    assertEquals(exitCode, verdict.state().exitCode);
  }

  private static NodeStatus node(final int id, final long leader, final String reason) {
    return node(id, leader, reason, "server");
  }

  private static NodeStatus node(
      final int id, final long leader, final String reason, final String kind) {
    return node(id, leader, reason, kind, false);
  }

  private static NodeStatus node(
      final int id,
      final long leader,
      final String reason,
      final String kind,
      final boolean isStale) {
    return new NodeStatus(
        endpoint(id),
        "",
        kind,
        Map.of("node.id", Integer.toString(id)),
        Map.of(Metric.LEADER_ID.key(), leader, Metric.IS_LEADER.key(), id == leader ? 1L : 0L),
        List.of(),
        reason,
        isStale,
        Answer.RECEIVED);
  }

  private static NodeStatus silent(final int id, final String problem, final Answer answer) {
    return new NodeStatus(
        endpoint(id), problem, "", Map.of(), Map.of(), List.of(), "", false, answer);
  }

  private static Endpoint endpoint(final int id) {
    return Endpoint.parse("127.0.0.1:" + (1000 + id));
  }
}
