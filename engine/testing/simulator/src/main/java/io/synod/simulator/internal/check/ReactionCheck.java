package io.synod.simulator.internal.check;

import io.synod.paxos.Ballot;
import io.synod.paxos.Configuration;
import io.synod.paxos.Replica;
import io.synod.simulator.SimulationFailure;
import io.synod.simulator.internal.cluster.Message;
import io.synod.simulator.internal.cluster.PeerEndpoint;
import io.synod.simulator.internal.cluster.SimulatedNode;

/**
 * Checks how one incarnation of a node reacts to each message about leadership. If a reaction is
 * missing, a timeout usually has the same effect later, so the liveness checks would not notice.
 */
public final class ReactionCheck implements PeerEndpoint.Observer {
  private final SimulatedNode node;
  private final Replica replica;

  private long startedNs;
  private long lastCycleNs;
  private long highestBallotSeen;
  private long preVoteBallot;
  private long followedBallot;

  // The state before the current message, and what the node has done since.
  private Configuration configuration;
  private long ballotBefore;
  private boolean mustRefusePreVote;
  private boolean hasRejected;

  public ReactionCheck(final SimulatedNode node, final Replica replica) {
    this.node = node;
    this.replica = replica;
  }

  public void onStarted(final long nowNs) {
    startedNs = nowNs;
    lastCycleNs = nowNs;
  }

  public void onCycleEnd(final long nowNs) {
    lastCycleNs = nowNs;
  }

  /** Records what the replica told its listener. */
  public void onFollowing(final int leader, final long ballot) {
    followedBallot = leader == Replica.NO_LEADER ? Ballot.NONE : ballot;
  }

  @Override
  public void onSend(final int to, final Message message, final boolean isSent) {
    if (message instanceof Message.Reject) {
      hasRejected = true;
    } else if (message instanceof Message.PreVoteReply reply) {
      require(
          !reply.granted() || !mustRefusePreVote,
          "granted a pre-vote although it has a leader or may not promise",
          message);
    } else if (message instanceof Message.PreVote preVote && preVote.ballot() != preVoteBallot) {
      preVoteBallot = preVote.ballot();
      require(preVoteBallot > highestBallotSeen, "began a pre-vote below a known ballot", message);
    }
  }

  @Override
  public void beforeReceive(final Message message) {
    configuration = replica.status().configuration();
    ballotBefore = replica.status().ballot();
    mustRefusePreVote =
        replica.status().leaderId() != Replica.NO_LEADER
            || replica.status().isLeaseGranted()
            || replica.status().isRecoveringVotes();
    hasRejected = false;
  }

  @Override
  public void afterReceive(final int from, final Message message) {
    if (replica.status().configuration().number() != configuration.number()) {
      onEntered(message);
    } else if (message instanceof Message.Accept accept) {
      onLeaderMessage(from, accept.ballot(), message);
    } else if (message instanceof Message.Heartbeat heartbeat) {
      onLeaderMessage(from, heartbeat.ballot(), message);
    } else if (message instanceof Message.Learn learn) {
      onBallotSeen(learn.ballot(), learn.ballot() > ballotBefore, message);
    } else if (message instanceof Message.Reject reject) {
      final boolean isSuperseded =
          reject.ballot() == ballotBefore && reject.promised() > ballotBefore;
      onBallotSeen(reject.promised(), isSuperseded, message);
    } else if (message instanceof Message.Prepare prepare
        && node.memberOf(configuration).isAcceptor()) {
      onBallotSeen(prepare.ballot(), replica.status().ballot() > ballotBefore, message);
    } else if (message instanceof Message.Resign resign
        && resign.ballot() == followedBallot
        && resign.ballot() == ballotBefore) {
      onLeaderResigned(resign);
    }
  }

  /** The successor that a resigning leader names must not wait for a timeout after a change. */
  private void onEntered(final Message message) {
    require(
        !replica.status().isLeader(), "still leads after entering another configuration", message);
    if (message instanceof Message.Resign resign && resign.successor() == node.id()) {
      require(
          replica.status().isRecoveringLeader()
              || !node.mayCampaign()
              || Ballot.round(replica.status().ballot()) > 0,
          "the successor did not campaign at once after a change",
          message);
    }
  }

  private void onLeaderMessage(final int from, final long ballot, final Message message) {
    if (Ballot.configuration(ballot) != configuration.number()) {

      return;
    }
    onBallotSeen(ballot, ballot > ballotBefore, message);
    if (ballot < ballotBefore) {
      require(hasRejected, "did not reject a superseded leader", message);
    } else {
      require(
          replica.status().leaderId() == from && followedBallot == ballot,
          "does not follow the leader with the highest ballot",
          message);
    }
  }

  private void onBallotSeen(final long ballot, final boolean isSuperseded, final Message message) {
    if (Ballot.configuration(ballot) == configuration.number()) {
      highestBallotSeen = Math.max(highestBallotSeen, ballot);
    }
    require(
        !isSuperseded || !(replica.status().isLeader() || replica.status().isRecoveringLeader()),
        "did not step down for a higher ballot",
        message);
  }

  private void onLeaderResigned(final Message.Resign resign) {
    require(
        replica.status().leaderId() == Replica.NO_LEADER, "follows a leader that resigned", resign);
    // A grant from before the last restart may belong to another leader, so it stays in force.
    require(
        !replica.status().isLeaseGranted()
            || lastCycleNs - startedNs < configuration.agreed().lease().durationNs(),
        "keeps its lease grant for a leader that resigned",
        resign);
    if (resign.successor() == node.id()) {
      require(
          replica.status().isRecoveringLeader() || !node.mayCampaign(),
          "the transferee did not campaign at once",
          resign);
    } else {
      require(!replica.status().isRecoveringLeader(), "campaigns against the transferee", resign);
    }
  }

  private void require(final boolean condition, final String violation, final Message message) {
    if (!condition) {
      throw new SimulationFailure(violation + ": node=" + node.id() + " " + message);
    }
  }
}
