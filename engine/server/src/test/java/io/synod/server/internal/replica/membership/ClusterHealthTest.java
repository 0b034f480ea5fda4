package io.synod.server.internal.replica.membership;

import static io.synod.server.common.Membership.Role.OBSERVER;
import static io.synod.server.common.Membership.Role.SERVER;
import static io.synod.server.common.Membership.Role.WITNESS;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.synod.server.common.Membership;
import io.synod.server.internal.replica.membership.ClusterHealth.Condition;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;

class ClusterHealthTest {
  @Test
  void shouldCountTheLargerQuorumAndTheServers() {
    assertEquals(2, cluster(3, 3, SERVER, SERVER, SERVER, SERVER, SERVER).tolerance());
    assertEquals(1, cluster(4, 2, SERVER, SERVER, SERVER, SERVER, SERVER).tolerance());
    assertEquals(0, cluster(2, 2, SERVER, WITNESS, WITNESS).tolerance());
  }

  @Test
  void shouldLetOnlyAnUnreadyVoterOrAnObserverStopIfNoVoterIsSpare() {
    final ClusterHealth health =
        cluster(2, 2, SERVER, SERVER, SERVER, OBSERVER)
            .with(Map.of(3, new Condition("hangs", Set.of())));

    assertEquals(0, health.tolerance());
    assertEquals(List.of(1, 2), health.candidates());
    assertEquals(List.of("node 3 hangs"), health.problems());
    assertFalse(health.survivesWithout(1));
    assertTrue(health.survivesWithout(3));
    assertTrue(health.survivesWithout(4));
  }

  @Test
  void shouldNeedTheLeaderIfTheFollowersHaveNoContact() {
    final ClusterHealth health =
        cluster(2, 2, SERVER, SERVER, SERVER).with(Map.of(3, new Condition("", Set.of(2))));

    assertEquals(0, health.tolerance());
    assertEquals(List.of("nodes 2 and 3 have no contact"), health.problems());
    assertFalse(health.survivesWithout(1));
    assertTrue(health.survivesWithout(2));
  }

  private static ClusterHealth cluster(
      final int phase1, final int phase2, final Membership.Role... roles) {
    final List<Membership.Member> members = new ArrayList<>();
    final Map<Integer, Condition> conditions = new HashMap<>();
    for (int id = 1; id <= roles.length; id++) {
      members.add(new Membership.Member(id, roles[id - 1], "host:" + id));
      conditions.put(id, new Condition("", Set.of()));
    }
    return new ClusterHealth(
        new Membership(1, 1, members, phase1, phase2, 1, 1, Map.of(), List.of(), Map.of()),
        conditions);
  }
}
