package io.synod.server.internal.statemachine;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.synod.paxos.Configuration;
import io.synod.paxos.Member;
import io.synod.paxos.Quorums;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Node 1 leads. The nodes exchange probes by method calls. */
class ClusterClockTest {
  private static final long MS = 1_000_000;
  private static final long SECOND = 1_000 * MS;
  private static final long YEAR = TimeUnit.DAYS.toNanos(365);
  private static final long EPOCH_NS = 55 * YEAR;
  private static final long SKEW_NS = 500 * MS;

  private final List<Node> nodes = new ArrayList<>();
  private long nowNs;
  private long appliedNs;

  private final class Node {
    final List<String> log = new ArrayList<>();
    final PeerClocks peers;
    final ClusterClock clock;
    long errorNs;
    long monotonicErrorNs;
    boolean isUp = true;

    Node(final Configuration configuration, final int id) {
      peers =
          new PeerClocks(
              configuration,
              id,
              () -> trueNs() + errorNs,
              () -> nowNs - id * YEAR + monotonicErrorNs,
              (to, isReply, originNs, wallNs) -> {
                if (node(to).isUp) {
                  node(to).peers.onClockProbe(id, isReply, originNs, wallNs);
                }
                return true;
              });
      clock = new ClusterClock(peers, SKEW_NS, () -> appliedNs, log::add);
    }
  }

  @Test
  void shouldNotFollowTheClocksOfAConfigurationThatIsOnlyClaimed() {
    start(3);
    node(2).errorNs = YEAR;
    pass(2 * SECOND);
    node(1).clock.reconfigure(Configuration.servers(2));
    node(1).clock.isConfirmed(false);
    pass(2 * SECOND);

    assertEquals(trueNs(), appliedNs);
  }

  @Test
  void shouldFollowTheClocksOfANewConfigurationFromItsFirstValue() {
    start(3);
    node(2).errorNs = -YEAR;
    node(3).errorNs = -YEAR;
    pass(2 * SECOND);
    node(1).clock.reconfigure(Configuration.servers(1));

    assertEquals(trueNs(), node(1).clock.nanoTime());
  }

  @Test
  void shouldUseTheLeadersClockIfItIsWithinTheSkew() {
    start(3);
    node(1).errorNs = SKEW_NS - MS;
    pass(2 * SECOND);

    assertEquals(trueNs() + SKEW_NS - MS, appliedNs);
    nodes.forEach(node -> assertEquals(List.of(), node.log));
  }

  @ParameterizedTest
  @CsvSource({"3,1,1", "3,1,-1", "3,2,1", "3,2,-1", "4,1,1", "4,1,-1", "5,1,190", "5,1,-60"})
  void shouldIgnoreAndReportOneWrongClock(final int size, final int wrong, final int years) {
    start(size);
    node(wrong).errorNs = years * YEAR;
    pass(2 * SECOND);

    assertEquals(trueNs(), appliedNs);
    for (final Node node : nodes) {
      assertWarning(
          node, "clock of node " + wrong + " is .* ms " + (years > 0 ? "ahead" : "behind"));
    }

    node(wrong).errorNs = 0;
    pass(2 * SECOND);
    assertEquals(trueNs(), appliedNs);
    nodes.forEach(node -> assertEquals(List.of(), node.clock.warnings()));
  }

  @ParameterizedTest
  @CsvSource({"2,1,1", "2,1,-1", "2,2,1", "2,2,-1", "3,1,1", "3,1,-1", "3,2,1", "3,2,-1"})
  void shouldKeepTimeIfOneOfTwoRunningClocksSteps(final int size, final int wrong, final int sign) {
    start(size);
    node(size).isUp = size == 2;
    pass(SECOND);
    node(wrong).errorNs = sign * YEAR;
    pass(5 * SECOND);

    assertEquals(trueNs(), appliedNs);
    assertWarning(node(1), "clock of node 2 differs by .* too few nodes");
  }

  @ParameterizedTest
  @CsvSource({"2,1,1", "2,1,-50", "2,2,1", "2,2,-50", "3,1,1", "3,1,-50", "3,1,0", "1,1,0"})
  void shouldCatchUpAfterALongOutage(final int size, final int wrong, final int years) {
    appliedNs = trueNs() - 2 * YEAR;
    start(size);
    node(wrong).errorNs = years * YEAR;
    pass(10 * MS);

    assertEquals(trueNs(), appliedNs);
  }

  @Test
  void shouldKnowNoTimeUntilAMajorityHasAnswered() {
    start(3);
    node(2).isUp = false;
    node(3).isUp = false;
    pass(5 * SECOND);
    assertEquals(ClusterClock.UNKNOWN, node(1).clock.nanoTime());
    assertFalse(node(1).peers.reachesQuorum());

    node(2).isUp = true;
    pass(50 * MS);
    assertEquals(trueNs(), appliedNs);
    assertTrue(node(1).peers.reachesQuorum());
  }

  @Test
  void shouldNotFollowItsOwnFastClocksWhileOneNodeIsDown() {
    start(3);
    node(3).isUp = false;
    node(1).errorNs = YEAR;

    for (int i = 0; i < 600; i++) {
      node(1).monotonicErrorNs += 10 * MS;
      pass(100 * MS);
    }

    assertEquals(0, (double) (appliedNs - trueNs()), (double) SKEW_NS);
  }

  @Test
  void shouldNotFollowAWallClockThatDriftsAheadWhileOneNodeIsDown() {
    start(3);
    node(3).isUp = false;

    for (int i = 0; i < 600; i++) {
      node(1).errorNs += 10 * MS;
      pass(100 * MS);
    }

    assertEquals(trueNs(), appliedNs);
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void shouldIgnoreAJumpOfBothItsClocks(final boolean areAllUp) {
    start(3);
    node(3).isUp = areAllUp;
    pass(SECOND);

    node(1).errorNs = YEAR;
    node(1).monotonicErrorNs = YEAR;

    assertEquals(ClusterClock.UNKNOWN, node(1).clock.nanoTime());
    pass(MS);
    assertEquals(trueNs(), appliedNs);
  }

  @Test
  void shouldNotLeapToAFarClockIfTheLogIsALittleAhead() {
    appliedNs = trueNs() + 10 * SECOND;
    start(3);
    node(3).isUp = false;
    node(1).errorNs = YEAR;

    pass(30 * SECOND);

    assertEquals(trueNs(), appliedNs);
  }

  @Test
  void shouldKeepItsPaceIfItNeedsNoOtherNodeToCommit() {
    final List<Member> members = Configuration.servers(1, 2, 3).members();
    start(new Configuration(1, members, new Quorums(3, 3, 1)));
    pass(SECOND);
    node(2).isUp = false;
    node(3).isUp = false;
    pass(5 * SECOND);
    node(1).errorNs = YEAR;
    node(1).monotonicErrorNs = YEAR;
    pass(SECOND);

    assertEquals(0, (double) (appliedNs - trueNs()), (double) SKEW_NS);
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 2, 3})
  void shouldFollowAllClocksAheadAndSlowDownWhenTheyStepBack(final int size) {
    start(size);
    pass(SECOND);
    nodes.forEach(node -> node.errorNs = 10 * SECOND);
    pass(2 * SECOND);
    assertEquals(trueNs() + 10 * SECOND, appliedNs);
    assertEquals(List.of("the wall clock stepped by 10000 ms"), node(1).log);

    nodes.forEach(node -> node.errorNs = 0);
    pass(2 * SECOND);
    final long beforeNs = appliedNs;
    pass(2 * SECOND);
    assertEquals(beforeNs + SECOND, appliedNs);
    assertWarning(node(1), "cluster time is .* half speed");

    pass(20 * SECOND);
    assertEquals(trueNs(), appliedNs);
    assertEquals(List.of(), node(1).clock.warnings());
  }

  @Test
  void shouldNotBlameAClockForADelayedOrReplayedReply() {
    start(3);
    pass(SECOND);
    node(3).isUp = false;
    for (int i = 0; i < 500; i++) {
      final long delayNs = (i % 2 == 0 ? 3 : 100) * SKEW_NS;
      node(1).peers.onClockProbe(3, true, nowNs - YEAR - delayNs, trueNs() - delayNs);
      pass(10 * MS);
    }

    assertEquals(trueNs(), appliedNs);
    assertEquals(List.of(), node(1).log);
  }

  private void start(final int size) {
    start(Configuration.servers(IntStream.rangeClosed(1, size).toArray()));
  }

  private void start(final Configuration configuration) {
    for (int id = 1; id <= configuration.members().size(); id++) {
      nodes.add(new Node(configuration, id));
    }
  }

  private void pass(final long durationNs) {
    final long endNs = nowNs + durationNs;
    while (nowNs < endNs) {
      nowNs += MS;
      nodes.stream().filter(node -> node.isUp).forEach(node -> node.clock.doWork());
      appliedNs = Math.max(appliedNs, node(1).clock.nanoTime());
    }
  }

  private long trueNs() {
    return EPOCH_NS + nowNs;
  }

  private Node node(final int id) {
    return nodes.get(id - 1);
  }

  private static void assertWarning(final Node node, final String pattern) {
    final List<String> warnings = node.clock.warnings();
    assertEquals(1, warnings.size(), warnings::toString);
    assertTrue(warnings.get(0).matches(".*" + pattern + ".*"), warnings::toString);
    assertTrue(node.log.contains(warnings.get(0)), node.log::toString);
  }
}
