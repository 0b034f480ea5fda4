package io.synod.acceptance.chaos;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.synod.acceptance.chaos.Disruption.Link;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

class DisruptionTest {
  @Test
  void shouldNeedAMajorityOfAcceptors() {
    assertTrue(on(ChaosFault.KILL_NODE, 1, 2).leavesQuorum(Topology.FIVE));
    assertFalse(on(ChaosFault.KILL_NODE, 1, 2, 3).leavesQuorum(Topology.FIVE));
  }

  @Test
  void shouldCountWitnessesButNotObservers() {
    assertTrue(on(ChaosFault.PAUSE_NODE, 1).leavesQuorum(Topology.WITNESS));
    assertFalse(on(ChaosFault.PAUSE_NODE, 1, 2).leavesQuorum(Topology.OBSERVER));
  }

  @Test
  void shouldNeedTheLargerOfTwoFlexibleQuorums() {
    assertTrue(on(ChaosFault.FULL_DISK, 1).leavesQuorum(Topology.FLEXIBLE));
    assertFalse(on(ChaosFault.FULL_DISK, 1, 2).leavesQuorum(Topology.FLEXIBLE));
  }

  @Test
  void shouldNeedBothDirectionsOfALink() {
    final Link[] ring = {new Link(1, 2), new Link(2, 3), new Link(3, 1)};
    assertFalse(on(ChaosFault.ONE_WAY_PARTITION, ring).leavesQuorum(Topology.THREE));
    assertTrue(on(ChaosFault.ONE_WAY_PARTITION, ring[0], ring[1]).leavesQuorum(Topology.THREE));
    assertTrue(on(ChaosFault.PACKET_LOSS, ring).leavesQuorum(Topology.THREE));
  }

  @Test
  void shouldNeedAServerThatReachesTheQuorumItself() {
    final Link[] betweenServersAndToOneWitness = {
      new Link(1, 2), new Link(1, 3), new Link(2, 3), new Link(1, 5), new Link(2, 5), new Link(3, 5)
    };
    assertFalse(
        on(ChaosFault.PARTITION, betweenServersAndToOneWitness).leavesQuorum(Topology.MIXED));
    assertTrue(on(ChaosFault.PARTITION, betweenServersAndToOneWitness).leavesQuorum(Topology.FIVE));
  }

  @Test
  void shouldNotExcuseWrongClocks() {
    assertTrue(on(ChaosFault.CLOCK_STEP, 1, 2, 3).leavesQuorum(Topology.THREE));
  }

  @Test
  void shouldExcuseHungDisksButNotSlowOnes() {
    assertFalse(on(ChaosFault.HUNG_DISK, 1, 2).leavesQuorum(Topology.THREE));
    assertTrue(on(ChaosFault.SLOW_DISK, 1, 2, 3).leavesQuorum(Topology.THREE));
  }

  @Test
  void shouldExtendTheGapOnlyForSlowDisks() {
    final Duration limit = Duration.ofSeconds(3);
    for (final ChaosFault fault : ChaosFault.values()) {
      final Disruption phase = new Disruption(fault, List.of(1), List.of(), 200, Duration.ZERO, "");
      assertEquals(
          fault == ChaosFault.SLOW_DISK ? limit.plusSeconds(2) : limit, phase.maxGap(limit));
    }
  }

  private static Disruption on(final ChaosFault fault, final Integer... hosts) {
    return new Disruption(fault, List.of(hosts), List.of(), 0, Duration.ZERO, "");
  }

  private static Disruption on(final ChaosFault fault, final Link... links) {
    return new Disruption(fault, List.of(), List.of(links), 0, Duration.ZERO, "");
  }
}
