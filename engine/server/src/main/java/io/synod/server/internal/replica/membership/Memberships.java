package io.synod.server.internal.replica.membership;

import io.synod.api.Durability;
import io.synod.codec.peer.Fitness;
import io.synod.paxos.Configuration;
import io.synod.paxos.Member;
import io.synod.server.common.Membership;
import io.synod.server.internal.peers.wire.MemberReport;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.Map;
import java.util.Objects;

/** Describes a configuration and the reports of its members with the types of the public API. */
public final class Memberships {
  private Memberships() {}

  /** Describes a configuration without the status of any member. */
  public static Membership of(final Configuration configuration, final int leaderId) {
    return of(configuration, leaderId, new Reports(Map.of(), false, 0));
  }

  static Membership of(
      final Configuration configuration, final int leaderId, final Reports reports) {
    final Map<Integer, Membership.Status> statuses = new HashMap<>();
    for (final Member member : configuration.members()) {
      if (reports.of(member.id()) != null) {
        statuses.put(member.id(), status(member, configuration, reports));
      }
    }
    return new Membership(
        configuration.number(),
        leaderId,
        configuration.members().stream()
            .map(each -> new Membership.Member(each.id(), role(each), each.address()))
            .toList(),
        configuration.quorums().phase1(),
        configuration.quorums().phase2(),
        configuration.agreed().applicationVersion(),
        configuration.agreed().formatVersion(),
        AgreedSettingNames.of(configuration.agreed()),
        configuration.agreed().revoked().stream().map(HexFormat.of()::toHexDigits).toList(),
        statuses);
  }

  private static Membership.Status status(
      final Member member, final Configuration configuration, final Reports reports) {
    final MemberReport report = reports.of(member.id());
    return new Membership.Status(
        report.storedThrough(),
        report.appliedThrough(),
        reports.lag(member),
        reports.lag(member) <= reports.maxLag(),
        Objects.requireNonNullElse(reports.problem(member), ""),
        report.fitness() == Fitness.READY,
        reports.unreachable(member.id(), configuration),
        report.minApplicationVersion(),
        report.maxApplicationVersion(),
        report.maxFormatVersion(),
        Durability.valueOf(report.durability().name()),
        report.maxCommandLength());
  }

  private static Membership.Role role(final Member member) {
    if (member.isAcceptor()) {
      return member.isLearner() ? Membership.Role.SERVER : Membership.Role.WITNESS;
    }
    if (member.isProposer()) {
      return Membership.Role.PROPOSER;
    }
    return member.isLearner() ? Membership.Role.OBSERVER : Membership.Role.NON_VOTING_WITNESS;
  }
}
