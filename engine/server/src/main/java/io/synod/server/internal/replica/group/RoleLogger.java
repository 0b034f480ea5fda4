package io.synod.server.internal.replica.group;

import io.synod.paxos.Ballot;
import io.synod.paxos.Replica;
import io.synod.paxos.ReplicaStatus;
import io.synod.paxos.TransitionCause;
import io.synod.server.internal.runtime.ErrorLogger;
import io.synod.server.internal.runtime.NodeEvent.Kind;
import io.synod.server.internal.runtime.NodeEvent.Level;
import java.util.concurrent.TimeUnit;

/** Logs a node's elections and changes of role, each with its cause. */
final class RoleLogger {
  /** A ballot that the log's thread formats. */
  private record BallotText(long ballot) {
    @Override
    public String toString() {
      return Ballot.format(ballot);
    }
  }

  private final ReplicaStatus replica;
  private final long timeoutNs;
  private final ErrorLogger logger;

  /** The node that this one has followed last, until it leads itself. */
  private int followed = Replica.NO_LEADER;

  private boolean isFollowing;
  private boolean wasOutOfRounds;
  private boolean hasUpdated;
  private long updatedNs;

  // This node's last stall of an election timeout or more.
  private long stallNs;
  private long stallEndNs;

  RoleLogger(final ReplicaStatus replica, final long electionTimeoutNs, final ErrorLogger logger) {
    this.replica = replica;
    this.logger = logger;
    timeoutNs = electionTimeoutNs;
  }

  void onCampaign(final long ballot, final TransitionCause cause) {
    logSilence();
    final String format;
    long detail = 0;
    if (cause == TransitionCause.TIMEOUT) {
      format = "started an election in ballot {}: no heartbeat from a leader for {} ms";
      detail = ms(replica.leaderSilenceNs());
    } else if (cause == TransitionCause.TRANSFER) {
      format = "started an election in ballot {}: leadership transfer from node {}";
      detail = followed;
    } else if (cause == TransitionCause.CONFIGURATION) {
      format = "started an election in ballot {}: configuration {} needs a leader";
      detail = Ballot.configuration(ballot);
    } else {
      format = "started an election in ballot {} on request";
    }
    isFollowing = false;
    logger.onInfo(Kind.ELECTION, format, new BallotText(ballot), detail);
  }

  void onLeading(final long ballot) {
    followed = Replica.NO_LEADER;
    logger.onInfo(
        Kind.ROLE,
        "became leader in ballot {} (the election took {} ms)",
        new BallotText(ballot),
        ms(replica.electionTimes().leadNs() - replica.electionTimes().prepareNs()));
  }

  void onFollowing(final int leader, final long ballot) {
    if (leader == Replica.NO_LEADER) {
      return;
    }
    logger.onInfo(
        Kind.ROLE,
        followed == Replica.NO_LEADER || followed == leader
            ? "became follower of node {} in ballot {}"
            : "became follower of node {} in ballot {} (the previous leader was node {})",
        leader,
        new BallotText(ballot),
        followed);
    followed = leader;
    isFollowing = true;
  }

  void onStepDown(final long ballot, final boolean wasLeader, final TransitionCause cause) {
    final boolean isFault =
        cause == TransitionCause.NO_QUORUM || cause == TransitionCause.NO_PROGRESS;
    logger.onEvent(
        wasLeader && isFault ? Level.WARN : Level.INFO,
        wasLeader ? Kind.ROLE : Kind.ELECTION,
        wasLeader
            ? "stepped down as leader in ballot {}: {}"
            : "abandoned its election in ballot {}: {}",
        new BallotText(ballot),
        describe(cause));
  }

  /** Logs the silence of the leader that this node follows, which no callback reports. */
  void update(final long nowNs) {
    if (hasUpdated && nowNs - updatedNs >= timeoutNs) {
      stallNs = nowNs - updatedNs;
      stallEndNs = nowNs;
    }
    hasUpdated = true;
    updatedNs = nowNs;
    logSilence();
  }

  private void logSilence() {
    if (replica.isOutOfRounds() && !wasOutOfRounds) {
      logger.onWarning(
          "cannot start another election, because the rounds of its configuration are used up:"
              + " stop the peer that keeps raising them, and follow \"A peer sends false numbers\""
              + " in recovery.md");
    }
    wasOutOfRounds = replica.isOutOfRounds();
    if (isFollowing && replica.leaderSilenceNs() >= timeoutNs) {
      isFollowing = false;
      // The streams of a stalled node time out, and the last heartbeats may have been waiting.
      final boolean isOwnFault = stallNs > 0 && updatedNs - stallEndNs < 2 * timeoutNs;
      logger.onInfo(
          Kind.ROLE,
          isOwnFault
              ? "lost its leader, node {}, after its own stall of {} ms"
              : "lost its leader: no heartbeat from node {} for {} ms",
          followed,
          ms(isOwnFault ? stallNs : replica.leaderSilenceNs()));
    } else if (!isFollowing && followed != Replica.NO_LEADER && replica.leaderId() == followed) {
      isFollowing = true;
      logger.onInfo(Kind.ROLE, "is receiving heartbeats from its leader, node {}, again", followed);
    }
  }

  private static String describe(final TransitionCause cause) {
    return switch (cause) {
      case TRANSFER -> "leadership transfer";
      case CONFIGURATION -> "configuration change";
      case HIGHER_BALLOT -> "another node has a higher ballot";
      case NO_QUORUM -> "no quorum responded within election.timeout.ms";
      case NO_PROGRESS -> "it could not fetch or store log entries within election.timeout.ms";
      case SNAPSHOT -> "it is installing another node's snapshot";
      case BARRED -> "its answers differ from those of the cluster";
      case TIMEOUT, REQUEST -> "it is starting another election";
    };
  }

  private static long ms(final long ns) {
    return TimeUnit.NANOSECONDS.toMillis(ns);
  }
}
