package io.synod.simulator.internal.check;

import io.synod.paxos.Ballot;
import io.synod.paxos.Configuration;
import io.synod.paxos.LeaseSettings;
import io.synod.paxos.Member;
import io.synod.paxos.Replica;
import io.synod.server.internal.peers.wire.PeerOutput;
import io.synod.simulator.SimulationFailure;
import io.synod.simulator.internal.cluster.ConfigurationHistory;
import io.synod.simulator.internal.cluster.Message;
import io.synod.simulator.internal.cluster.PeerEndpoint;
import io.synod.simulator.internal.cluster.SimulatedCluster;
import io.synod.simulator.internal.cluster.SimulatedNode;
import io.synod.simulator.internal.plan.ChangeFeature;
import io.synod.simulator.internal.plan.SimulationPlan;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * Compares the state of a leader with the messages that it has sent and received, after each duty
 * cycle. The leader must send its proposals in order and without delay, notify observers without
 * delay, count its in-flight bytes correctly, and rely only on a lease that a quorum has granted.
 */
public final class LeaderCheck implements PeerEndpoint.Observer {
  private static final int UNKNOWN = -1;

  private final int nodeId;
  private final Replica replica;
  private final SimulatedNode node;
  private final SimulatedCluster cluster;

  /** The value lengths of the last window of proposals, indexed by instance modulo the window. */
  private final int[] lengths;

  private long lastProposed;

  // The state of the ballot in which this node last acted as a leader.
  private long ballot = Ballot.NONE;
  private Configuration configuration;
  private List<Integer> observers;

  /** The number of other acceptors that must acknowledge a heartbeat to grant a lease. */
  private int leaseQuorum;

  /** The duration of a lease if the leader's clock is slow and the acceptors' clocks are fast. */
  private long leaseNs;

  private boolean hasAdoptedChange;
  private long resignedBallot;
  private long lastBroadcast;
  private final Set<Integer> uninformedObservers = new HashSet<>();
  private final List<Long> heartbeatTimesNs = new ArrayList<>();
  private final long[] acknowledgedSequences = new long[Configuration.MAX_MEMBERS];
  private final long[] acknowledgedInstances = new long[Configuration.MAX_MEMBERS];

  // The state of the current duty cycle.
  private long nowNs;
  private long compactedBefore;
  private boolean hasTriedAccept;
  private boolean wasHeartbeatRefused;

  public LeaderCheck(
      final SimulatedNode node,
      final Replica replica,
      final SimulationPlan plan,
      final SimulatedCluster cluster) {
    this.node = node;
    this.replica = replica;
    this.cluster = cluster;
    nodeId = node.id();
    lengths = new int[plan.window()];
  }

  public void onCycleStart(final long nowNs) {
    this.nowNs = nowNs;
    compactedBefore = replica.prefix().compactedThrough();
    hasTriedAccept = false;
    wasHeartbeatRefused = false;
  }

  public void onProposed(final long instance) {
    enterBallot();
    lastProposed = instance;
    hasAdoptedChange |=
        !replica.status().isLeader()
            && ConfigurationHistory.parse(node.disk().value(instance)) != null;
    cluster.history().note(ChangeFeature.CHANGE_ADOPTED, hasAdoptedChange);
    lengths[slot(instance)] = UNKNOWN;
  }

  public void onQuorum() {
    enterBallot();
    uninformedObservers.addAll(observers);
  }

  @Override
  public void onSend(final int to, final Message message, final boolean isSent) {
    if (message instanceof Message.Resign resign && isSent) {
      resignedBallot = resign.ballot();
    }
    if (message instanceof Message.Accept accept && to == PeerOutput.ALL) {
      onAccept(accept, isSent);
    } else if (message instanceof Message.ReadIndex) {
      require(!hasAdoptedChange, "serves reads after re-proposing a change");
    } else if (message instanceof Message.Heartbeat heartbeat) {
      onHeartbeat(to, heartbeat, isSent);
    } else if (message instanceof Message.Resign resign
        && !cluster.history().isChange(resign.chosenThrough())) {
      final long held = acknowledgedInstances[configuration.indexOf(resign.successor())];
      require(
          replica.status().inFlightInstances() == 0
              && resign.chosenThrough() <= Math.max(held, resign.base() - 1),
          "resigned before the transferee had acknowledged every proposal");
    }
  }

  @Override
  public void afterReceive(final int from, final Message message) {
    if (message instanceof Message.Accepted accepted && accepted.ballot() == ballot) {
      final int index = configuration.indexOf(from);
      acknowledgedSequences[index] = Math.max(acknowledgedSequences[index], accepted.sequence());
      acknowledgedInstances[index] =
          Math.max(acknowledgedInstances[index], accepted.acceptedThrough());
    }
  }

  public void onCycleEnd() {
    if (!replica.status().isLeader()) {
      return;
    }
    enterBallot();
    require(!hasAdoptedChange, "serves reads after re-proposing a change");
    require(ballot != resignedBallot, "still leads after resigning");
    require(
        !replica.status().isReadByLease(nowNs) || !isSealedAnywhere(),
        "relies on a lease after its configuration has ended");
    // A node sends no proposals if it has no peers.
    if (replica.status().latestConfiguration().peers().stream()
        .allMatch(peer -> peer.id() == nodeId)) {
      return;
    }
    require(replica.status().leaderId() == nodeId, "a leader names another node as the leader");
    require(
        uninformedObservers.isEmpty() || wasHeartbeatRefused,
        "an observer was not told what is chosen");
    require(hasTriedAccept || !hasSendableProposal(), "a proposal was not sent");
    checkInFlightBytes();
    require(
        !replica.status().isReadByLease(nowNs) || isLeaseGranted(),
        "relies on a lease that no quorum has granted");
  }

  private void onAccept(final Message.Accept accept, final boolean isSent) {
    final long instance = accept.instance();
    final long previous = Math.max(lastBroadcast, accept.firstInstanceOfBallot() - 1);
    require(
        instance > previous
            && instance <= Math.max(previous, replica.prefix().compactedThrough()) + 1,
        "proposals were broadcast out of order");
    hasTriedAccept = true;
    if (instance > lastProposed - lengths.length) {
      lengths[slot(instance)] = accept.value().length;
    }
    if (isSent) {
      lastBroadcast = instance;
      uninformedObservers.clear();
    }
  }

  private void onHeartbeat(final int to, final Message.Heartbeat heartbeat, final boolean isSent) {
    if (to == PeerOutput.ALL && heartbeat.sequence() == 0) {
      // The heartbeat of a watchdog earns no lease.
      return;
    }
    enterBallot();
    if (!isSent) {
      wasHeartbeatRefused = true;
    } else if (to == PeerOutput.ALL) {
      uninformedObservers.clear();
      heartbeatTimesNs.add(nowNs);
      require(heartbeat.sequence() == heartbeatTimesNs.size(), "a heartbeat is out of sequence");
    } else {
      require(uninformedObservers.remove(to), "an unnecessary announcement was sent");
    }
  }

  /** A corrupt record blocks the proposals after it, until it is repaired or compacted. */
  private boolean hasSendableProposal() {
    return replica.status().inFlightInstances() > 0
        && lastProposed > Math.max(lastBroadcast, compactedBefore)
        && replica.status().firstFaulty() > lastProposed
        && replica.prefix().compactedThrough() == compactedBefore;
  }

  private void checkInFlightBytes() {
    long bytes = 0;
    for (int i = 0; i < replica.status().inFlightInstances(); i++) {
      final int length = lengths[slot(lastProposed - i)];
      if (length == UNKNOWN) {
        return;
      }
      bytes += length;
    }
    require(replica.status().inFlightBytes() == bytes, "the count of in-flight bytes is wrong");
  }

  private boolean isLeaseGranted() {
    int grants = 0;
    for (final long sequence : acknowledgedSequences) {
      if (sequence > 0 && nowNs - heartbeatTimesNs.get((int) sequence - 1) < leaseNs) {
        grants++;
      }
    }
    return leaseNs > 0 && grants >= leaseQuorum;
  }

  /** Discards the state of an earlier ballot. Call it only while the node acts as a leader. */
  private void enterBallot() {
    if (ballot != replica.status().ballot()) {
      ballot = replica.status().ballot();
      enterConfiguration();
      hasAdoptedChange = false;
      lastBroadcast = 0;
      uninformedObservers.clear();
      heartbeatTimesNs.clear();
      Arrays.fill(acknowledgedSequences, 0);
      Arrays.fill(acknowledgedInstances, 0);
    }
  }

  private void enterConfiguration() {
    configuration = cluster.history().ofBallot(ballot);
    observers =
        configuration.members().stream()
            .filter(member -> member.id() != nodeId)
            .filter(member -> member.isLearner() && !member.isAcceptor())
            .map(Member::id)
            .toList();
    final int ownVote = node.memberOf(configuration).isAcceptor() ? 1 : 0;
    leaseQuorum =
        configuration.quorums().acceptors() - configuration.quorums().phase1() + 1 - ownVote;
    final LeaseSettings lease = configuration.agreed().lease();
    leaseNs = lease.durationNs() * (100 - lease.driftPercent()) / (100 + lease.driftPercent());
  }

  private boolean isSealedAnywhere() {
    return configuration.number() < cluster.configuration().number()
        && cluster.nodes().stream().anyMatch(each -> each.sealedNumber() > configuration.number());
  }

  private int slot(final long instance) {
    return Math.floorMod(instance, lengths.length);
  }

  private void require(final boolean condition, final String violation) {
    if (!condition) {
      throw new SimulationFailure(
          violation + ": node=" + nodeId + " ballot=" + Ballot.format(ballot));
    }
  }
}
