package io.synod.verification.campaign;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.synod.paxos.Ballot;
import io.synod.paxos.Configuration;
import io.synod.paxos.Replica;
import io.synod.paxos.ReplicaSettings;
import io.synod.simulator.internal.cluster.SimulatedCluster;
import org.junit.jupiter.api.Test;

/**
 * An acceptor has promised a high ballot to a candidate that then died. Another candidate must
 * overtake that ballot after one rejection, instead of counting up to it.
 */
class RejectedCandidateTest {

  @Test
  void shouldOvertakeTheBallotOfARejection() {
    final Configuration configuration = Configuration.servers(1, 2, 3);
    final SimulatedCluster cluster =
        new SimulatedCluster(
            configuration, id -> ReplicaSettings.defaults(id, configuration), false, 1);

    cluster.startAll();
    cluster.crash(3);
    // An acceptor does not believe a much larger leap.
    final long high = Ballot.of(200, 3);
    cluster.node(2).replica().inbox().onPrepare(3, high, 1, 1);
    final Replica candidate = cluster.node(1).replica();
    for (int attempt = 0; attempt < 2; attempt++) {
      candidate.campaign();
      cluster.settle();
    }
    assertTrue(candidate.status().isLeader());
    assertTrue(candidate.status().ballot() > high);
  }
}
