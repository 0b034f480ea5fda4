package io.synod.server.internal.group;

import io.synod.paxos.internal.Ballot;
import io.synod.paxos.internal.Replica;
import io.synod.paxos.internal.TransitionCause;
import io.synod.server.internal.runtime.ErrorLog;
import io.synod.server.internal.runtime.NodeEvent.Kind;
import io.synod.server.internal.runtime.NodeEvent.Level;
import java.util.concurrent.TimeUnit;

/** Logs a node's elections and changes of role, each with its cause. */
final class RoleLog {
  /** A ballot that the log's thread formats. */
  private record BallotText(long ballot) {
    @Override
    public String toString() {
      return Ballot.format(ballot);
    }
  }

  private final Replica replica;
  private final long timeoutNs;
  private final ErrorLog log;

  /** The node that this one has followed last, until it leads itself. */
  private int followed = Replica.NO_LEADER;

  private boolean isFollowing;

  RoleLog(final Replica replica, final long electionTimeoutNs, final ErrorLog log) {
    this.replica = replica;
    this.log = log;
    timeoutNs = electionTimeoutNs;
  }

  void onCampaign(final long ballot, final TransitionCause cause) {
    update();
    final String format;
    long detail = 0;
    if (cause == TransitionCause.TIMEOUT) {
      format = "starts an election in ballot {}, because it has heard no leader for {} ms";
      detail = ms(replica.leaderSilenceNs());
    } else if (cause == TransitionCause.TRANSFER) {
      format = "starts an election in ballot {}, because node {} has transferred the leadership";
      detail = followed;
    } else if (cause == TransitionCause.CONFIGURATION) {
      format = "starts an election in ballot {}, because configuration {} needs a leader";
      detail = Ballot.configuration(ballot);
    } else {
      format = "starts an election in ballot {} on request";
    }
    isFollowing = false;
    log.onInfo(Kind.ELECTION, format, new BallotText(ballot), detail);
  }

  void onLeading(final long ballot) {
    followed = Replica.NO_LEADER;
    log.onInfo(
        Kind.ROLE,
        "leads in ballot {}, after an election of {} ms",
        new BallotText(ballot),
        ms(replica.electionTimes().leadNs() - replica.electionTimes().prepareNs()));
  }

  void onFollowing(final int leader, final long ballot) {
    if (leader == Replica.NO_LEADER) {
      return;
    }
    log.onInfo(
        Kind.ROLE,
        followed == Replica.NO_LEADER || followed == leader
            ? "follows node {} in ballot {}"
            : "follows node {} in ballot {}, which succeeds node {}",
        leader,
        new BallotText(ballot),
        followed);
    followed = leader;
    isFollowing = true;
  }

  void onStepDown(final long ballot, final boolean wasLeader, final TransitionCause cause) {
    final boolean isFault =
        cause == TransitionCause.NO_QUORUM || cause == TransitionCause.NO_PROGRESS;
    log.onEvent(
        wasLeader && isFault ? Level.WARN : Level.INFO,
        wasLeader ? Kind.ROLE : Kind.ELECTION,
        wasLeader
            ? "steps down as the leader of ballot {}, because {}"
            : "gives up its election in ballot {}, because {}",
        new BallotText(ballot),
        describe(cause));
  }

  /** Logs the silence of the leader that this node follows, which no callback reports. */
  void update() {
    if (isFollowing && replica.leaderSilenceNs() >= timeoutNs) {
      isFollowing = false;
      log.onInfo(
          Kind.ROLE,
          "has lost its leader: node {} has been silent for {} ms",
          followed,
          ms(replica.leaderSilenceNs()));
    } else if (!isFollowing && followed != Replica.NO_LEADER && replica.leaderId() == followed) {
      isFollowing = true;
      log.onInfo(Kind.ROLE, "hears its leader, node {}, again", followed);
    }
  }

  private static String describe(final TransitionCause cause) {
    return switch (cause) {
      case TRANSFER -> "it has transferred the leadership";
      case CONFIGURATION -> "a configuration change has ended that ballot";
      case HIGHER_BALLOT -> "another node leads or campaigns in a higher ballot";
      case NO_QUORUM -> "too few voters have answered within election.timeout.ms";
      case NO_PROGRESS -> "it could not fetch or store log entries within election.timeout.ms";
      case SNAPSHOT -> "it installs another node's snapshot";
      case TIMEOUT, REQUEST -> "it starts another election";
    };
  }

  private static long ms(final long ns) {
    return TimeUnit.NANOSECONDS.toMillis(ns);
  }
}
