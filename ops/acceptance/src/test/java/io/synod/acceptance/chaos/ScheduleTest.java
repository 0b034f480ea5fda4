package io.synod.acceptance.chaos;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.synod.acceptance.chaos.Disruption.Link;
import io.synod.api.Durability;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

class ScheduleTest {
  private static final Set<ChaosFault> ALL = EnumSet.allOf(ChaosFault.class);
  private static final Set<ChaosFault> OF_ALL_NODES =
      EnumSet.of(
          ChaosFault.KILL_ALL,
          ChaosFault.PAUSE_ALL,
          ChaosFault.STOP_ALL,
          ChaosFault.POWER_LOSS_ALL);
  private static final int SEEDS = 40;
  private static final int LEADER = 2;

  @Test
  void shouldRepeatForOneSeedAndDifferForTheNext() {
    assertEquals(round(7), round(7));
    assertNotEquals(round(7), round(8));
  }

  @Test
  void shouldKeepTheOrderWhenFaultsAreLeftOut() {
    final Schedule schedule = new Schedule(Topology.FIVE, 7);
    final Set<ChaosFault> some = EnumSet.range(ChaosFault.PARTITION, ChaosFault.FULL_DISK);
    assertEquals(
        schedule.order(ALL).stream().filter(some::contains).toList(), schedule.order(some));
  }

  @Test
  void shouldInjectEachFaultOnceIfItAppliesToTheTopology() {
    for (final Topology topology : Topology.values()) {
      final List<ChaosFault> expected = new ArrayList<>(ALL);
      if (topology.durability != Durability.DURABLE) {
        expected.remove(ChaosFault.POWER_LOSS_ALL);
      }
      if (topology.acceptors() != 3) {
        expected.remove(ChaosFault.MISSED_CHANGE);
      }
      assertEquals(expected, new Schedule(topology, 1).order(ALL).stream().sorted().toList());
    }
  }

  @Test
  void shouldExpectCommitsUnlessAllNodesFail() {
    for (final Topology topology : Topology.values()) {
      for (final ChaosFault fault : ALL) {
        for (final Disruption phase : phases(topology, fault)) {
          final boolean isOfAll =
              OF_ALL_NODES.contains(fault) || phase.description().equals("no UDP at all nodes");
          assertEquals(!isOfAll, phase.leavesQuorum(topology), topology + " " + phase);
          assertFalse(phase.hosts().isEmpty() && phase.links().isEmpty(), phase::toString);
        }
      }
    }
  }

  @Test
  void shouldLeaveEveryCommittedVoteOnSomeHostWithPower() {
    for (final Topology topology : Topology.values()) {
      for (final ChaosFault fault :
          List.of(ChaosFault.POWER_LOSS_NODE, ChaosFault.POWER_LOSS_LEADER)) {
        phases(topology, fault)
            .forEach(phase -> assertTrue(phase.hosts().size() < topology.phase2));
      }
    }
  }

  @Test
  void shouldTargetTheLeaderOnlyIfTheFaultSaysSo() {
    phases(Topology.MIXED, ChaosFault.KILL_LEADER)
        .forEach(p -> assertTrue(p.hosts().contains(LEADER)));
    phases(Topology.MIXED, ChaosFault.KILL_NODE)
        .forEach(p -> assertFalse(p.hosts().contains(LEADER)));
    assertEquals(
        List.of(1, 3, 4, 5, 6),
        phases(Topology.MIXED, ChaosFault.KILL_NODE).stream()
            .map(phase -> phase.hosts().get(0))
            .distinct()
            .sorted()
            .toList());
  }

  @Test
  void shouldHangTheDiskOfTheLeaderOrOfAnyOtherNode() {
    assertEquals(Set.of(1, 2, 3), targets(Topology.THREE, ChaosFault.HUNG_DISK));
  }

  @Test
  void shouldNarrowTheLinkOfAFollowerThatFetchesTheState() {
    assertEquals(Set.of(1, 3, 6), targets(Topology.MIXED, ChaosFault.NARROW_LINK));
  }

  @Test
  void shouldHideTheChangeFromAVoterThatDoesNotLead() {
    assertEquals(Set.of(1, 3), targets(Topology.OBSERVER, ChaosFault.MISSED_CHANGE));
    for (final Disruption phase : phases(Topology.OBSERVER, ChaosFault.MISSED_CHANGE)) {
      final int voter = phase.hosts().get(0);
      final List<Integer> senders = new ArrayList<>(Topology.OBSERVER.nodes());
      senders.addAll(Schedule.NEW_HOSTS);
      senders.forEach(id -> assertEquals(id != voter, phase.links().contains(new Link(id, voter))));
    }
  }

  @Test
  void shouldPartitionTheSecondWriterOnlyFromALeaderThatLosesTcp() {
    for (final ChaosFault fault :
        EnumSet.complementOf(EnumSet.of(ChaosFault.PACKET_LOSS, ChaosFault.TCP_CUT))) {
      for (final Disruption phase : phases(Topology.FIVE, fault)) {
        for (final Link link : phase.links()) {
          assertFalse(link.from() == Schedule.SECOND_WRITER || link.to() == Schedule.SECOND_WRITER);
        }
      }
    }
  }

  private static Set<Integer> targets(final Topology topology, final ChaosFault fault) {
    return phases(topology, fault).stream()
        .flatMap(phase -> phase.hosts().stream())
        .collect(Collectors.toSet());
  }

  private static List<Disruption> round(final long seed) {
    final Schedule schedule = new Schedule(Topology.FIVE, seed);
    return schedule.order(ALL).stream().flatMap(f -> schedule.plan(f, LEADER).stream()).toList();
  }

  private static List<Disruption> phases(final Topology topology, final ChaosFault fault) {
    final List<Disruption> phases = new ArrayList<>();
    for (int seed = 0; seed < SEEDS; seed++) {
      phases.addAll(new Schedule(topology, seed).plan(fault, LEADER));
    }
    return phases;
  }
}
