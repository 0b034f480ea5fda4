package io.synod.server.internal.replica.group;

import io.synod.codec.peer.PermitStep;
import io.synod.paxos.Configuration;
import io.synod.paxos.Member;
import io.synod.paxos.Predecessor;
import io.synod.paxos.Quorums;
import io.synod.paxos.ReplicaSettings;
import io.synod.paxos.ReplicaStatus;
import io.synod.server.internal.peers.wire.MemberReport;
import io.synod.server.internal.replica.membership.MemberSurvey;
import io.synod.server.internal.statemachine.QueryQuarantine;
import io.synod.server.internal.statemachine.QueryQuarantine.Verdict;
import io.synod.server.internal.statemachine.SlowQuery;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.IntPredicate;
import org.agrona.concurrent.NanoClock;

/**
 * Keeps a quorum out of the reach of slow queries. Any slow query may turn out to hang, and so may
 * any query that has yet to start. While slow queries occupy as many members as the cluster can
 * lose, the other members that vote or may lead therefore start no query.
 *
 * <p>A query is announced only once it is slow. The {@link QueryPermit} covers the time until then.
 */
final class QuorumReserve implements QueryQuarantine.Reserve {
  /** A node that has not repeated its announcement for this long has failed or is paused. */
  private static final long SILENCE_NS = TimeUnit.SECONDS.toNanos(1);

  private static final long SURVEY_INTERVAL_NS = TimeUnit.MILLISECONDS.toNanos(100);

  /** In election timeouts: a drain lasts for at most one, and its change is chosen soon after. */
  private static final int CHANGE_TIMEOUTS = 2;

  /** A slow query that holds a member's thread. */
  private static final class Occupation {
    final int nodeId;
    final SlowQuery query;
    final long announcedNs;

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
  private final long changeNs;
  private final long timeoutNs;
  private final ReplicaStatus replica;
  private final NanoClock clock;
  private final QueryPermit permit;
  private final IntPredicate isSilent;
  private final List<Occupation> occupations = new ArrayList<>();
  private long surveyedNs;

  // The effective configuration at the last sign of a change, and the time of that sign.
  private int changingNumber = -1;
  private long changingNs;

  QuorumReserve(
      final ReplicaSettings settings,
      final long timeoutNs,
      final ReplicaStatus replica,
      final NanoClock clock,
      final QueryPermit permit,
      final IntPredicate isSilent) {
    nodeId = settings.nodeId();
    changeNs = CHANGE_TIMEOUTS * settings.electionTimeoutNs();
    this.timeoutNs = timeoutNs;
    this.replica = replica;
    this.clock = clock;
    this.permit = permit;
    this.isSilent = isSilent;
  }

  @Override
  public void onAnnounced(final SlowQuery query, final int from) {
    occupations.remove(occupationOf(from));
    if (query.state() != SlowQuery.State.ENDED) {
      occupations.add(new Occupation(from, query, clock.nanoTime()));
    }
  }

  /** A query is rejected only if none of the queries that it waits for may still end in time. */
  @Override
  public Verdict verdict() {
    if (awaitsChange()) {
      return Verdict.WAIT;
    }
    if (!takesPart(nodeId)) {
      return Verdict.RUN;
    }
    final boolean isReserved = isReserved();
    if ((isReserved && areAllOverdue()) || permit.isRefused(isSilent)) {
      return Verdict.REJECT;
    }
    // A reserved node asks too, so that a series of slow queries on its peers cannot overtake it.
    if (!permit.tryAcquire() || isReserved) {
      return Verdict.WAIT;
    }
    permit.onUsed();
    return Verdict.RUN;
  }

  @Override
  public boolean isMissing(final int id) {
    return takesPart(id) && isSilent.test(id);
  }

  /** Reports that a change is about to be proposed, or that a peer already knows of one. */
  void expectChange() {
    changingNumber = replica.configuration().number();
    changingNs = clock.nanoTime();
  }

  /**
   * Ends the occupations whose end will not be announced. A reserved node gives no consent, because
   * a peer that has joined or restarted since the last announcement knows of no occupation.
   */
  void doSlowWork(final long nowNs, final MemberSurvey survey) {
    for (int i = occupations.size() - 1; i >= 0; i--) {
      final Occupation occupation = occupations.get(i);
      if (nowNs - occupation.announcedNs >= SILENCE_NS && !isStillLost(occupation, survey, nowNs)) {
        occupations.remove(i);
      }
    }
    permit.consentWith(isReserved() ? objection() : PermitStep.CONSENT);
  }

  /** A node that a runaway has silenced is lost until it reports that it can vote again. */
  private boolean isStillLost(
      final Occupation occupation, final MemberSurvey survey, final long nowNs) {
    final int id = occupation.nodeId;
    final boolean isNeeded =
        takesPart(id)
            || takesPart(replica.latestConfiguration(), id)
            || (isVoter(id) && !canLoseAnother());
    if (occupation.query.state() != SlowQuery.State.RUNAWAY || !isNeeded) {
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
    final MemberReport report = survey.reportSince(occupation.firstRound, id);
    return report == null || report.isRecovering();
  }

  /** The cluster may already have other voters and quorums than those that this node counts. */
  private boolean awaitsChange() {
    final int number = replica.configuration().number();
    final Configuration latest = replica.latestConfiguration();
    return replica.isDrainingForChange()
        || (latest.number() > number && takesPart(latest, nodeId))
        || (changingNumber == number && clock.nanoTime() - changingNs < changeNs);
  }

  private boolean isReserved() {
    for (int i = 0; i < occupations.size(); i++) {
      if (isVoter(occupations.get(i).nodeId)) {
        return !canLoseAnother();
      }
    }
    return false;
  }

  private PermitStep objection() {
    return areAllOverdue() ? PermitStep.REFUSAL : PermitStep.DEFERRAL;
  }

  private boolean areAllOverdue() {
    final long nowNs = clock.nanoTime();
    for (int i = 0; i < occupations.size(); i++) {
      final Occupation occupation = occupations.get(i);
      final long ageNs = occupation.query.ageNs() + nowNs - occupation.announcedNs;
      if (isVoter(occupation.nodeId) && ageNs < timeoutNs) {
        return false;
      }
    }
    return true;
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

  /** A removed voter is still missed until its replacement has taken over its roles. */
  private boolean isVoter(final int id) {
    final List<Member> members = replica.configuration().members();
    boolean isBeingReplaced = false;
    for (int i = 0; i < members.size(); i++) {
      final Predecessor predecessor = members.get(i).predecessor();
      isBeingReplaced |= predecessor.id() == id && predecessor.isPending();
    }
    return isBeingReplaced || takesPart(id);
  }

  private boolean takesPart(final int id) {
    return takesPart(replica.configuration(), id);
  }

  private static boolean takesPart(final Configuration configuration, final int id) {
    return configuration.indexOf(id) >= 0 && configuration.member(id).takesPart();
  }
}
