package io.synod.server.internal.replica.group;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.synod.paxos.Configuration;
import io.synod.paxos.Member;
import io.synod.paxos.Quorums;
import io.synod.paxos.Role;
import java.util.List;
import java.util.Set;
import org.agrona.collections.IntHashSet;
import org.junit.jupiter.api.Test;

/** Node 1 asks whether the cluster can spare it, while a query occupies node 2. */
class QuorumReserveTest {
  private static final Configuration FIVE = Configuration.servers(1, 2, 3, 4, 5);

  private final IntHashSet silent = new IntHashSet();

  @Test
  void shouldSpareASecondOfFiveVotersOnlyIfAllOthersAreUp() {
    assertFalse(canSpare(Configuration.servers(1, 2, 3)));
    assertTrue(canSpare(FIVE));

    silent.add(5);
    assertFalse(canSpare(FIVE));
  }

  @Test
  void shouldKeepTheLargerOfTheTwoQuorums() {
    assertFalse(canSpare(new Configuration(1, FIVE.members(), new Quorums(5, 4, 2))));
    assertFalse(canSpare(new Configuration(1, FIVE.members(), new Quorums(5, 2, 4))));
  }

  @Test
  void shouldKeepTheLastNodeThatMayLead() {
    final List<Member> members =
        List.of(Member.server(1), Member.server(2), witness(3), witness(4), witness(5));

    assertFalse(canSpare(new Configuration(1, members, Quorums.majority(5))));
  }

  @Test
  void shouldAlwaysSpareAnObserver() {
    final List<Member> members = List.of(new Member(1, Set.of(Role.LEARNER)), Member.server(2));

    assertTrue(canSpare(new Configuration(1, members, Quorums.majority(1))));
  }

  private boolean canSpare(final Configuration configuration) {
    final IntHashSet occupied = new IntHashSet();
    occupied.add(2);
    return new QuorumReserve(1, () -> configuration, silent::contains).canSpareThisNode(occupied);
  }

  private static Member witness(final int id) {
    return new Member(id, Set.of(Role.ACCEPTOR));
  }
}
