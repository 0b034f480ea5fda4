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
    assertTrue(on(Fault.KILL_NODE, 1, 2).leavesQuorum(Topology.FIVE));
    assertFalse(on(Fault.KILL_NODE, 1, 2, 3).leavesQuorum(Topology.FIVE));
  }

  @Test
  void shouldCountWitnessesButNotObservers() {
    assertTrue(on(Fault.PAUSE_NODE, 1).leavesQuorum(Topology.WITNESS));
    assertFalse(on(Fault.PAUSE_NODE, 1, 2).leavesQuorum(Topology.OBSERVER));
  }

  @Test
  void shouldNeedTheLargerOfTwoFlexibleQuorums() {
    assertTrue(on(Fault.FULL_DISK, 1).leavesQuorum(Topology.FLEXIBLE));
    assertFalse(on(Fault.FULL_DISK, 1, 2).leavesQuorum(Topology.FLEXIBLE));
  }

  @Test
  void shouldNeedBothDirectionsOfALink() {
    final Link[] ring = {new Link(1, 2), new Link(2, 3), new Link(3, 1)};
    assertFalse(on(Fault.ONE_WAY_PARTITION, ring).leavesQuorum(Topology.THREE));
    assertTrue(on(Fault.ONE_WAY_PARTITION, ring[0], ring[1]).leavesQuorum(Topology.THREE));
    assertTrue(on(Fault.PACKET_LOSS, ring).leavesQuorum(Topology.THREE));
  }

  @Test
  void shouldNeedAServerThatReachesTheQuorumItself() {
    final Link[] betweenServersAndToOneWitness = {
      new Link(1, 2), new Link(1, 3), new Link(2, 3), new Link(1, 5), new Link(2, 5), new Link(3, 5)
    };
    assertFalse(on(Fault.PARTITION, betweenServersAndToOneWitness).leavesQuorum(Topology.MIXED));
    assertTrue(on(Fault.PARTITION, betweenServersAndToOneWitness).leavesQuorum(Topology.FIVE));
  }

  @Test
  void shouldNotExcuseWrongClocks() {
    assertTrue(on(Fault.CLOCK_STEP, 1, 2, 3).leavesQuorum(Topology.THREE));
  }

  @Test
  void shouldExcuseHungDisksButNotSlowOnes() {
    assertFalse(on(Fault.HUNG_DISK, 1, 2).leavesQuorum(Topology.THREE));
    assertTrue(on(Fault.SLOW_DISK, 1, 2, 3).leavesQuorum(Topology.THREE));
  }

  @Test
  void shouldExtendTheGapOnlyForSlowDisks() {
    final Duration limit = Duration.ofSeconds(3);
    for (final Fault fault : Fault.values()) {
      final Disruption phase = new Disruption(fault, List.of(1), List.of(), 200, Duration.ZERO, "");
      assertEquals(fault == Fault.SLOW_DISK ? limit.plusSeconds(2) : limit, phase.maxGap(limit));
    }
  }

  private static Disruption on(final Fault fault, final Integer... hosts) {
    return new Disruption(fault, List.of(hosts), List.of(), 0, Duration.ZERO, "");
  }

  private static Disruption on(final Fault fault, final Link... links) {
    return new Disruption(fault, List.of(), List.of(links), 0, Duration.ZERO, "");
  }
}
