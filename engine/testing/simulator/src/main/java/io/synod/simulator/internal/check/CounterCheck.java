package io.synod.simulator.internal.check;

import io.synod.paxos.ReplicaCounter;
import io.synod.paxos.ReplicaCounts;
import io.synod.server.internal.peers.wire.PeerOutput;
import io.synod.simulator.SimulationFailure;
import io.synod.simulator.internal.cluster.ConfigurationHistory;
import io.synod.simulator.internal.cluster.Message;
import io.synod.simulator.internal.cluster.PeerEndpoint;

/** Compares a replica's counters with the events that the simulator saw in the same incarnation. */
public final class CounterCheck implements PeerEndpoint.Observer {
  private static final ReplicaCounter[] CHECKED = {
    ReplicaCounter.ELECTIONS_WON,
    ReplicaCounter.STEP_DOWNS,
    ReplicaCounter.LEADERSHIP_TRANSFERS,
    ReplicaCounter.PROPOSALS,
    ReplicaCounter.REJECTS_SENT,
    ReplicaCounter.REJECTS_RECEIVED,
    ReplicaCounter.RESEND_REQUESTS,
    ReplicaCounter.ACCEPTS_RESENT
  };

  private final int nodeId;
  private final ReplicaCounts counts;
  private final ConfigurationHistory history;
  private final long[] seen = new long[ReplicaCounter.values().length];

  public CounterCheck(
      final int nodeId, final ReplicaCounts counts, final ConfigurationHistory history) {
    this.history = history;
    this.nodeId = nodeId;
    this.counts = counts;
  }

  public void count(final ReplicaCounter counter) {
    seen[counter.ordinal()]++;
  }

  @Override
  public void onSend(final int to, final Message message, final boolean isSent) {
    if (!isSent) {
      return;
    }
    if (message instanceof Message.Reject) {
      count(ReplicaCounter.REJECTS_SENT);
    } else if (message instanceof Message.Resend) {
      count(ReplicaCounter.RESEND_REQUESTS);
    } else if (message instanceof Message.Resign resign
        && (!history.isChange(resign.chosenThrough())
            || history.ofBallot(resign.ballot()).instance() == resign.chosenThrough())) {
      count(ReplicaCounter.LEADERSHIP_TRANSFERS);
    } else if (message instanceof Message.Accept && to != PeerOutput.ALL) {
      count(ReplicaCounter.ACCEPTS_RESENT);
    }
  }

  @Override
  public void afterReceive(final int from, final Message message) {
    if (message instanceof Message.Reject) {
      count(ReplicaCounter.REJECTS_RECEIVED);
    }
  }

  public void onCycleEnd() {
    for (final ReplicaCounter counter : CHECKED) {
      if (counts.of(counter) != seen[counter.ordinal()]) {
        throw new SimulationFailure(
            "a counter is wrong: node="
                + nodeId
                + " "
                + counter
                + "="
                + counts.of(counter)
                + " expected="
                + seen[counter.ordinal()]);
      }
    }
  }
}
