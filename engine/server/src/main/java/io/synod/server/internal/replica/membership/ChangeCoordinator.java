package io.synod.server.internal.replica.membership;

import static io.synod.server.internal.replica.membership.Rejections.invalid;
import static io.synod.server.internal.replica.membership.Rejections.notReady;

import io.synod.paxos.Configuration;
import io.synod.paxos.Introduction;
import io.synod.paxos.Member;
import io.synod.paxos.Replica;
import io.synod.paxos.ReplicaSettings;
import io.synod.server.common.Membership;
import io.synod.server.common.MembershipChangeException;
import io.synod.server.common.MembershipChangeException.Reason;
import io.synod.server.internal.replica.ReplicaTimeouts;
import io.synod.server.internal.runtime.AdminCommandQueue;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.UnaryOperator;

/**
 * Carries out configuration changes on the leader, and lists the members on any node. A request
 * passes through three stages:
 *
 * <ol>
 *   <li>It <em>waits</em> until fresh reports pass the {@link ChangeCheck}. Clients are served.
 *   <li>The leader <em>drains</em> its window and repeats the check against the end of the log. If
 *       that does not pass within an election timeout, the leader resumes.
 *   <li>The change is <em>proposed</em>. The request succeeds once the next configuration has
 *       chosen a value of its own, because only then are the removed members no longer needed.
 * </ol>
 *
 * <p>Several requests may wait, but only one is in a later stage. Other threads may call only
 * {@link #submit} and {@link #list}.
 */
public final class ChangeCoordinator {
  private static final int MAX_WAITING = 64;

  /** Clients wait during a drain, so its probes are repeated soon, at intervals that double. */
  private static final long FIRST_DRAIN_PROBE_INTERVAL_NS = TimeUnit.MICROSECONDS.toNanos(100);

  private final int nodeId;
  private final long heartbeatIntervalNs;
  private final long electionTimeoutNs;
  private final List<Integer> preferred;
  private final UnaryOperator<Member> locator;
  private final Introductions introductions;
  private final Replica replica;
  private final MemberSurvey survey;
  private final Queue<Pending> submitted = new ConcurrentLinkedQueue<>();
  private final AdminCommandQueue<Membership> listRequests = new AdminCommandQueue<>();
  private final List<Pending> waiting = new ArrayList<>();
  private boolean isActive;
  private boolean isBackingOff;
  private long backOffEndNs;

  private CompletableFuture<Membership> listing;
  private long listingRound;
  private long listingSinceNs;

  // The request that is draining or proposed, and the state of that stage.
  private Pending running;
  private List<Introduction> signed;
  private long stageSinceNs;
  private long drainRound;
  private long drainProbeIntervalNs;
  private ChangePlanner.Plan proposed;

  /** A request that has not been answered. */
  private static final class Pending {
    private final CompletableFuture<Membership> answer = new CompletableFuture<>();
    private final ChangeRequest request;
    private int expectedNumber;
    private long submittedNs;

    // The first round of probes that counts for the current step, and when that step began.
    private long round;
    private long sinceNs;
    private MembershipChangeException obstacle;

    Pending(final ChangeRequest request) {
      this.request = request;
      expectedNumber = request.expectedNumber();
    }
  }

  /**
   * Creates the coordinator of one node.
   *
   * @param preferred the ids of the preferred leaders, best first.
   */
  public ChangeCoordinator(
      final ReplicaSettings settings,
      final List<Integer> preferred,
      final UnaryOperator<Member> locator,
      final Introductions introductions,
      final Replica replica,
      final MemberSurvey survey) {
    nodeId = settings.nodeId();
    heartbeatIntervalNs = settings.heartbeatIntervalNs();
    electionTimeoutNs = settings.electionTimeoutNs();
    this.preferred = preferred;
    this.locator = locator;
    this.introductions = introductions;
    this.replica = replica;
    this.survey = survey;
  }

  /** Requests a change. The future fails with a {@link MembershipChangeException}. */
  public CompletableFuture<Membership> submit(final ChangeRequest request) {
    final Pending pending = new Pending(request);
    submitted.add(pending);
    return pending.answer;
  }

  /** Requests the latest configuration, with the reports of the members that answer. */
  public CompletableFuture<Membership> list() {
    return listRequests.submit();
  }

  /** Takes new requests. Call this every millisecond. */
  public void doSlowWork(final long nowNs) {
    if (nowNs - backOffEndNs >= 0) {
      isBackingOff = false;
    }
    for (Pending pending = submitted.poll(); pending != null; pending = submitted.poll()) {
      pending.submittedNs = nowNs;
      if (waiting.size() < MAX_WAITING) {
        beginStep(pending, nowNs);
      } else {
        pending.answer.completeExceptionally(
            notReady("%d other changes are waiting: try again later", MAX_WAITING));
      }
    }
    if (listing == null) {
      listing = listRequests.poll();
      listingRound = survey.nextRound();
      listingSinceNs = nowNs;
      if (listing != null) {
        isActive = true;
      }
    }
  }

  /** Advances the requests, if there are any. Call this at least every millisecond. */
  public int doWork(final long nowNs) {
    return isActive ? advance(nowNs) : 0;
  }

  /** Fails the pending requests. */
  public void close() {
    if (running != null && proposed != null) {
      running.answer.completeExceptionally(unknown("node " + nodeId + " was closed"));
    } else if (running != null) {
      waiting.add(running);
    }
    waiting.addAll(submitted);
    final MembershipChangeException closed =
        Rejections.of(Reason.NOT_LEADER, "node " + nodeId + " is closed: ask another node");
    waiting.forEach(pending -> pending.answer.completeExceptionally(closed));
  }

  private int advance(final long nowNs) {
    if (listing != null || !waiting.isEmpty()) {
      survey.probe(nowNs, heartbeatIntervalNs);
    }
    final boolean hasNews = survey.takeNews();
    if (hasNews && listing != null) {
      pollListing(nowNs);
    }
    final Pending before = running;
    if (hasNews && running == null) {
      waiting.removeIf(pending -> running == null && pollWaiting(pending, nowNs));
    }
    if (proposed != null) {
      pollProposed(nowNs);
    } else if (running != null) {
      pollDrain(nowNs, hasNews);
    }
    isActive = listing != null || running != null || !waiting.isEmpty();
    return hasNews || !Objects.equals(running, before) ? 1 : 0;
  }

  private void pollListing(final long nowNs) {
    final Configuration latest = replica.status().latestConfiguration();
    final Reports reports = survey.reports(listingRound, listingSinceNs, nowNs);
    if (reports.isComplete()
        || latest.members().stream().allMatch(member -> reports.of(member.id()) != null)) {
      listing.complete(Memberships.of(latest, replica.status().leaderId(), reports));
      listing = null;
    }
  }

  private void beginStep(final Pending pending, final long nowNs) {
    pending.round = survey.nextRound();
    pending.sinceNs = nowNs;
    waiting.add(pending);
    isActive = true;
  }

  /** Returns true if the request has been answered or has begun to drain. */
  private boolean pollWaiting(final Pending pending, final long nowNs) {
    final Configuration current = replica.status().configuration();
    final long id = pending.request.id();
    try {
      if (id != 0 && id == current.requestId()) {
        if (replica.status().chosenThrough() <= current.instance()) {
          throw unknown("the change is chosen, but no leader has been elected after it yet");
        }
        return succeed(pending);
      }
      final ChangeCheck check =
          check(pending, survey.reports(pending.round, pending.sinceNs, nowNs), false);
      if (check.plan().next() == null) {
        return succeed(pending);
      }
      check.successor(nodeId, preferred);
      if (isBackingOff) {
        return false;
      }
      signed = introductions.sign(check.current(), check.plan().next());
      running = pending;
      stageSinceNs = nowNs;
      drainProbeIntervalNs = 0;
      pending.obstacle =
          notReady("the leader could not commit and apply its commands in flight: try again");
      return true;
    } catch (final MembershipChangeException e) {
      return rejectIfFinal(pending, e, nowNs);
    }
  }

  /** Plans the request's next step, and throws if it cannot be taken now. */
  private ChangeCheck check(final Pending pending, final Reports reports, final boolean isDrained) {
    if (!replica.status().isLeader()) {
      throw notLeader();
    }
    final Configuration current = replica.status().configuration();
    if (!replica.status().isSettled() || replica.status().isTransferringLeadership()) {
      throw notReady("the leader is busy with an earlier change or a transfer: try again");
    }
    // A repeated replacement may find the configuration that its own first step has created.
    final boolean isResumed =
        current.requestId() != 0 && current.requestId() == pending.request.firstStepId();
    if (pending.expectedNumber != 0 && pending.expectedNumber != current.number() && !isResumed) {
      throw invalid(
          "the cluster is in configuration %d, not in %d: see synod members list, and decide again",
          current.number(), pending.expectedNumber);
    }
    final ChangePlanner.Plan plan =
        ChangePlanner.plan(
            current, pending.request, reports, replica.status().appliedThrough() + 1);
    final ChangeCheck check = new ChangeCheck(current, plan, reports, locator, isDrained);
    check.check();
    return check;
  }

  private void pollDrain(final long nowNs, final boolean hasNews) {
    replica.drain(true);
    if (!replica.status().isLeader() || nowNs - stageSinceNs > electionTimeoutNs) {
      abortDrain(nowNs);
    } else if (replica.mayProposeChange()) {
      if (drainProbeIntervalNs == 0) {
        drainRound = survey.nextRound();
      } else if (hasNews && tryToPropose(nowNs)) {
        return;
      }
      if (survey.probe(nowNs, drainProbeIntervalNs)) {
        drainProbeIntervalNs =
            Math.min(
                heartbeatIntervalNs,
                Math.max(FIRST_DRAIN_PROBE_INTERVAL_NS, 2 * drainProbeIntervalNs));
      }
    }
  }

  private boolean tryToPropose(final long nowNs) {
    try {
      // Which members are down is known from the whole wait. The quorum must answer again.
      final ChangeCheck planned =
          check(running, survey.reports(running.round, running.sinceNs, nowNs), false);
      final ChangeCheck check =
          new ChangeCheck(
              planned.current(),
              planned.plan().withIntroductions(signed),
              survey.reports(drainRound, stageSinceNs, nowNs),
              locator,
              true);
      check.check();
      if (check.plan().next() == null
          || !replica.proposeChange(check.plan().next(), check.successor(nodeId, preferred))) {
        throw notReady("the leader could not store the change: synod status says why");
      }
      proposed = check.plan();
      stageSinceNs = nowNs;
      return true;
    } catch (final MembershipChangeException e) {
      if (survey.hasHadTimeToRead(drainRound)) {
        running.obstacle = e;
      }
      return false;
    }
  }

  private void abortDrain(final long nowNs) {
    final Pending pending = running;
    running = null;
    replica.drain(false);
    isBackingOff = true;
    backOffEndNs = nowNs + ReplicaTimeouts.CHANGE_BACK_OFF_TIMEOUTS * electionTimeoutNs;
    if (!rejectIfFinal(
        pending, replica.status().isLeader() ? pending.obstacle : notLeader(), nowNs)) {
      waiting.add(pending);
    }
  }

  private void pollProposed(final long nowNs) {
    final Pending pending = running;
    final Configuration next = proposed.next();
    final Configuration effective = replica.status().configuration();
    final boolean isSettled = replica.status().chosenThrough() > next.instance();
    if (effective.number() == next.number() && effective.equals(next)) {
      if (isSettled && proposed.isLastStep()) {
        succeed(pending);
      } else if (isSettled) {
        pending.expectedNumber = 0;
        beginStep(pending, nowNs);
      } else if (!hasTimedOut(nowNs)) {
        return;
      }
    } else if (effective.number() > next.number()) {
      pending.answer.completeExceptionally(unknown("another change has followed"));
    } else if (effective.number() == next.number()
        || replica.status().appliedThrough() >= next.instance()) {
      // Another value was chosen instead. A change is never applied before its seal, but it can be
      // in the chosen prefix.
      beginStep(pending, nowNs);
    } else if (!hasTimedOut(nowNs)) {
      return;
    }
    running = null;
    proposed = null;
  }

  /** Ends the proposed request and returns true if it has taken too long. */
  private boolean hasTimedOut(final long nowNs) {
    final boolean isLate =
        nowNs - stageSinceNs > ReplicaTimeouts.CHANGE_SETTLE_TIMEOUTS * electionTimeoutNs;
    if (isLate) {
      running.answer.completeExceptionally(unknown("the change has not settled in time"));
    }
    return isLate;
  }

  private boolean succeed(final Pending pending) {
    pending.answer.complete(
        Memberships.of(replica.status().configuration(), replica.status().leaderId()));
    return true;
  }

  /** Rejects a request and returns true, unless the obstacle may pass before its timeout ends. */
  private boolean rejectIfFinal(
      final Pending pending, final MembershipChangeException obstacle, final long nowNs) {
    final boolean mayPass =
        switch (obstacle.reason()) {
          case INVALID -> false;
          case NOT_LEADER -> obstacle.leaderId() == Replica.NO_LEADER && isEarly(pending, nowNs);
          case OUTCOME_UNKNOWN -> isEarly(pending, nowNs);
          case NOT_READY ->
              isEarly(pending, nowNs) || nowNs - pending.submittedNs < pending.request.timeoutNs();
        };
    if (!mayPass) {
      pending.answer.completeExceptionally(obstacle);
    }
    return !mayPass;
  }

  private boolean isEarly(final Pending pending, final long nowNs) {
    return nowNs - pending.sinceNs < ReplicaTimeouts.CHANGE_WAIT_TIMEOUTS * electionTimeoutNs
        || !survey.hasHadTimeToRead(pending.round);
  }

  private MembershipChangeException notLeader() {
    final int leader = replica.status().leaderId();
    return new MembershipChangeException(
        Reason.NOT_LEADER,
        leader,
        "node "
            + nodeId
            + " does not lead"
            + (leader == Replica.NO_LEADER
                ? ", and knows no leader: try again after the election"
                : ": send the change to node " + leader));
  }

  private static MembershipChangeException unknown(final String cause) {
    return Rejections.of(
        Reason.OUTCOME_UNKNOWN, cause + ", so the outcome is unknown: repeat the same request");
  }
}
