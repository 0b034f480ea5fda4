package io.synod.server.internal.replica.group;

import io.synod.paxos.Configuration;
import io.synod.paxos.Member;
import io.synod.paxos.Quorums;
import io.synod.paxos.ReplicaStatus;
import io.synod.server.internal.peers.wire.MemberReport;
import io.synod.server.internal.replica.membership.MemberSurvey;
import io.synod.server.internal.statemachine.QueryQuarantine;
import io.synod.server.internal.statemachine.QueryQuarantine.Verdict;
import io.synod.server.internal.statemachine.SlowQuery;
import io.synod.server.internal.statemachine.TimeShare;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.IntPredicate;

/**
 * Keeps a quorum out of the reach of slow queries. Any slow query may turn out to hang, and so may
 * any query that has yet to start. While slow queries occupy as many members as the cluster can
 * lose, the other members that vote or may lead therefore start no query.
 *
 * <p>If these members all resumed at once, they could start two hanging queries before either was
 * announced. They therefore resume in turn. The leader is first, and a follower that ran the slow
 * query is last. The order of the others changes with every slow query, so that none of them
 * starves.
 */
final class QuorumReserve implements QueryQuarantine.Reserve {
  /** Within this time a query counts as slow, and its announcement reaches the other members. */
  private static final long TURN_NS = TimeUnit.MILLISECONDS.toNanos(200);

  /** A node that has not repeated its announcement for this long has failed or is paused. */
  private static final long SILENCE_NS = TimeUnit.SECONDS.toNanos(1);

  private static final long SURVEY_INTERVAL_NS = TimeUnit.MILLISECONDS.toNanos(100);

  /** A slow query that holds a member's thread, or has just done so. */
  private static final class Occupation {
    final int nodeId;
    final SlowQuery query;
    final long announcedNs;
    boolean hasEnded;

    /** When this node's turn begins, once the query has ended. */
    long turnNs;

    /** The first round of the survey that asked the silent node, if {@link #isSurveyed}. */
    long firstRound;

    boolean isSurveyed;

    Occupation(final int nodeId, final SlowQuery query, final long announcedNs) {
      this.nodeId = nodeId;
      this.query = query;
      this.announcedNs = announcedNs;
    }
  }

  private final int nodeId;
  private final long timeoutNs;
  private final ReplicaStatus replica;
  private final TimeShare time;
  private final IntPredicate isSilent;
  private final List<Occupation> occupations = new ArrayList<>();
  private long surveyedNs;

  QuorumReserve(
      final int nodeId,
      final long timeoutNs,
      final ReplicaStatus replica,
      final TimeShare time,
      final IntPredicate isSilent) {
    this.nodeId = nodeId;
    this.timeoutNs = timeoutNs;
    this.replica = replica;
    this.time = time;
    this.isSilent = isSilent;
  }

  @Override
  public void onAnnounced(final SlowQuery query, final int from) {
    final Occupation last = occupationOf(from);
    if (query.state() == SlowQuery.State.ENDED) {
      if (last != null && !last.hasEnded) {
        end(last);
      }
    } else if (takesPart(from)) {
      occupations.remove(last);
      occupations.add(new Occupation(from, query, time.nanoTime()));
    }
  }

  /** A query is rejected only if none of the queries that it waits for may still end in time. */
  @Override
  public Verdict verdict(final boolean isCheck) {
    if (occupations.isEmpty() || !takesPart(nodeId) || canLoseAnother()) {
      return Verdict.RUN;
    }
    Verdict verdict = Verdict.RUN;
    for (int i = 0; i < occupations.size(); i++) {
      final Occupation occupation = occupations.get(i);
      if (isOverdue(occupation)) {
        verdict = Verdict.REJECT;
      } else if (!isCheck || occupation.query.isCheck()) {
        return Verdict.WAIT;
      }
    }
    return verdict;
  }

  @Override
  public boolean isMissing(final int id) {
    return takesPart(id) && isSilent.test(id);
  }

  /** Forgets the occupations after which this node's turn has come. */
  void doWork(final long nowNs) {
    for (int i = occupations.size() - 1; i >= 0; i--) {
      final Occupation occupation = occupations.get(i);
      if (occupation.hasEnded && nowNs - occupation.turnNs >= 0) {
        occupations.remove(i);
      }
    }
  }

  /** Ends the occupations whose end will not be announced. */
  void doSlowWork(final long nowNs, final MemberSurvey survey) {
    for (int i = 0; i < occupations.size(); i++) {
      final Occupation occupation = occupations.get(i);
      if (!occupation.hasEnded
          && nowNs - occupation.announcedNs >= SILENCE_NS
          && !isStillLost(occupation, survey, nowNs)) {
        end(occupation);
      }
    }
  }

  /** A node that a runaway has silenced is lost until it reports that it can vote again. */
  private boolean isStillLost(
      final Occupation occupation, final MemberSurvey survey, final long nowNs) {
    if (occupation.query.state() != SlowQuery.State.RUNAWAY || !takesPart(occupation.nodeId)) {
      return false;
    }
    if (!occupation.isSurveyed) {
      occupation.isSurveyed = true;
      occupation.firstRound = survey.startRound(nowNs);
      surveyedNs = nowNs;
    } else if (nowNs - surveyedNs >= SURVEY_INTERVAL_NS) {
      survey.startRound(nowNs);
      surveyedNs = nowNs;
    }
    final MemberReport report = survey.reportSince(occupation.firstRound, occupation.nodeId);
    return report == null || report.isRecovering();
  }

  private void end(final Occupation occupation) {
    occupation.hasEnded = true;
    final int ownRank = rank(nodeId, occupation);
    occupation.turnNs =
        time.nanoTime() + TURN_NS * countReaders(id -> rank(id, occupation) < ownRank);
    final int round = countReaders(id -> true);
    if (occupation.nodeId == nodeId && round > 1 && !canLoseAnother()) {
      // A series of slow queries must leave a turn to the peers and to this node's other clients.
      time.restAfterLongCalls(TURN_NS * round);
    }
  }

  /** Counts the members with a matching id that take part and answer queries. */
  private int countReaders(final IntPredicate matches) {
    return (int)
        replica.configuration().members().stream()
            .filter(member -> member.takesPart() && member.isLearner() && matches.test(member.id()))
            .count();
  }

  /** Returns a number that is lower for an earlier turn, and that all members compute alike. */
  private int rank(final int id, final Occupation after) {
    final Configuration current = replica.configuration();
    if (id == replica.leaderId()) {
      return -1;
    }
    return id == after.nodeId
        ? Integer.MAX_VALUE
        : Math.floorMod(current.indexOf(id) + after.query.number(), current.members().size());
  }

  private boolean isOverdue(final Occupation occupation) {
    final long ageNs = occupation.query.ageNs() + time.nanoTime() - occupation.announcedNs;
    return !occupation.hasEnded && ageNs >= timeoutNs;
  }

  /** Returns true if the free members could elect a leader and commit without any one of them. */
  private boolean canLoseAnother() {
    final Configuration current = replica.configuration();
    final List<Member> members = current.members();
    int voters = 0;
    int proposers = 0;
    for (int i = 0; i < members.size(); i++) {
      final Member member = members.get(i);
      if (occupationOf(member.id()) == null && !isSilent.test(member.id())) {
        voters += member.isAcceptor() ? 1 : 0;
        proposers += member.isProposer() ? 1 : 0;
      }
    }
    final Quorums quorums = current.quorums();
    return proposers > 1 && voters > Math.max(quorums.phase1(), quorums.phase2());
  }

  private Occupation occupationOf(final int id) {
    for (int i = 0; i < occupations.size(); i++) {
      if (occupations.get(i).nodeId == id) {
        return occupations.get(i);
      }
    }
    return null;
  }

  private boolean takesPart(final int id) {
    final Configuration current = replica.configuration();
    return current.indexOf(id) >= 0 && current.member(id).takesPart();
  }
}
