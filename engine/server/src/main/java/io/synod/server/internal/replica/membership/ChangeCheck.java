package io.synod.server.internal.replica.membership;

import static io.synod.server.internal.replica.membership.Rejections.invalid;
import static io.synod.server.internal.replica.membership.Rejections.notReady;
import static java.util.concurrent.TimeUnit.NANOSECONDS;

import io.synod.paxos.AgreedSettings;
import io.synod.paxos.Configuration;
import io.synod.paxos.Member;
import io.synod.server.common.MembershipChangeException;
import io.synod.server.internal.config.Capabilities;
import io.synod.server.internal.peers.wire.MemberReport;
import java.util.Comparator;
import java.util.List;
import java.util.function.UnaryOperator;

/**
 * Decides from the members' reports whether the cluster would stay available after a change. Any
 * change is safe, but a change ends the current leadership. The next configuration therefore needs
 * a phase-1 quorum at once, although a running leader needs only a phase-2 quorum.
 *
 * @param locator applies the local address overrides to a member.
 * @param isDrained whether the leader has stopped taking commands. The voters that are counted must
 *     then hold the whole log; before that, they may lag slightly.
 */
record ChangeCheck(
    Configuration current,
    ChangePlanner.Plan plan,
    Reports reports,
    UnaryOperator<Member> locator,
    boolean isDrained) {
  /**
   * Checks all preconditions.
   *
   * @throws MembershipChangeException with the first one that does not hold.
   */
  void check() {
    // A leader that is cut off must not leave a proposal behind, nor call a request done.
    requireVoters(
        reports.health(current, reports::problem),
        current.quorums().phase2(),
        "the cluster cannot commit");
    final Configuration next = plan.next();
    if (next == null) {
      return;
    }
    for (final int id : plan.mustCatchUp()) {
      requireCaughtUp(next.member(id));
    }
    // A revocation needs no support, and must not wait for a member that is down or stolen.
    final boolean needsSupport =
        !next.agreed().withRevoked(current.agreed().revoked()).equals(current.agreed());
    for (final Member member : next.members()) {
      if (needsSupport || plan.mustCatchUp().contains(member.id())) {
        requireSupport(member, next.agreed());
      }
    }
    final ClusterHealth health = nextHealth();
    requireVoters(health, health.quorum(), "the change would cost the cluster its quorum");
  }

  /**
   * Chooses the node that campaigns first in the next configuration: the leader itself if possible,
   * so that clients need not move, then a preferred leader, then the server that has applied most.
   * A newly promoted server comes last, because clients have no standby link to it.
   *
   * @throws MembershipChangeException if no member could lead at once.
   */
  int successor(final int leaderId, final List<Integer> preferred) {
    final List<Member> ready =
        plan.next().members().stream()
            .filter(member -> member.isProposer() && problem(member) == null)
            .filter(
                member ->
                    reports.of(member.id()).canLead() && reports.lag(member) <= reports.maxLag())
            .toList();
    if (ready.isEmpty()) {
      throw notReady(
          "no server could lead after the change, because each one is down, lags or is"
              + " busy with a snapshot: see synod members list, and try again");
    }
    final List<Integer> candidates = nextHealth().candidates();
    // The answers to the probes prove that the leader itself reaches the voters.
    return ready.stream()
        .filter(member -> member.id() == leaderId || candidates.contains(member.id()))
        .min(
            Comparator.comparing((Member member) -> member.id() != leaderId)
                .thenComparing(member -> !preferred.contains(member.id()))
                .thenComparingInt(member -> preferred.indexOf(member.id()))
                .thenComparing(member -> !member.isServer())
                .thenComparing(member -> !current.member(member.id()).isServer())
                .thenComparingLong(reports::lag))
        .orElseThrow(
            () ->
                notReady(
                    "the change would cost the cluster its quorum: no server could lead, because the"
                        + " next voters do not reach each other; check their warnings in synod status"
                        + " and the ports between them"))
        .id();
  }

  private ClusterHealth nextHealth() {
    return reports.health(plan.next(), this::problem);
  }

  private static void requireVoters(
      final ClusterHealth health, final int needed, final String consequence) {
    if (health.readyVoters() < needed) {
      final List<String> problems = health.unreadyVoters();
      throw notReady(
          "%s: it needs %d of %d voters, but %s; bring enough voters back first",
          consequence,
          needed,
          health.readyVoters() + problems.size(),
          String.join(", and ", problems));
    }
  }

  /** Returns why a member could not take part in the next election, or null if it could. */
  private String problem(final Member member) {
    final Member now = current.member(member.id());
    final String problem = reports.problem(now);
    if (problem != null) {
      return problem;
    }
    // A member that this node reaches at its new address through an override has already moved.
    if (!member.address().equals(now.address())
        && !member.address().equals(locator.apply(now).address())) {
      return "is down while it moves";
    }
    final MemberReport report = reports.of(member.id());
    if (report.configuration() != current.number()) {
      return "has not caught up with configuration " + current.number();
    }
    final long lag =
        isDrained
            ? plan.next().instance() - 1 - report.storedThrough()
            : reports.storageLag(member.id());
    return lag > (isDrained ? 0 : reports.maxLag()) ? "lags by " + lag + " instances" : null;
  }

  private void requireCaughtUp(final Member member) {
    final String problem = problem(member);
    if (reports.of(member.id()) != null && reports.lag(member) > reports.maxLag()) {
      throw notReady(
          "node %d lags by %d instances: wait until it has caught up",
          member.id(), reports.lag(member));
    }
    if (problem != null) {
      throw notReady("node %d is not ready, because it %s", member.id(), problem);
    }
  }

  private void requireSupport(final Member member, final AgreedSettings agreed) {
    if (current.indexOf(member.id()) < 0) {
      throw invalid(
          "a new member cannot confirm that it supports a new version or setting: add it in a"
              + " separate change");
    }
    final MemberReport report = reports.of(member.id());
    if (report == null) {
      throw notReady(
          "node %d does not answer, and every member must support a new version or setting: start"
              + " it, or run synod members remove %1$d",
          member.id());
    }
    final int version = agreed.applicationVersion();
    if (member.isLearner()
        && (version < report.minApplicationVersion() || version > report.maxApplicationVersion())) {
      throw notReady(
          "node %d supports application versions %d to %d: restart it with a state machine that"
              + " supports version %d",
          member.id(), report.minApplicationVersion(), report.maxApplicationVersion(), version);
    }
    if (agreed.lease().durationNs() > report.electionTimeoutNs()) {
      throw notReady(
          "node %d has election.timeout.ms=%d, and a longer lease would delay failover: choose a"
              + " shorter lease, or restart the node with a longer timeout",
          member.id(), NANOSECONDS.toMillis(report.electionTimeoutNs()));
    }
    final String shortfall =
        new Capabilities(
                report.durability(),
                report.maxCommandLength(),
                report.maxValueLength(),
                report.maxFormatVersion())
            .shortfall(agreed);
    if (shortfall != null) {
      throw notReady("node %d %s", member.id(), shortfall);
    }
  }
}
