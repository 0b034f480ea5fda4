package io.synod.cli.members;

import io.synod.cli.Choice;
import io.synod.server.common.Membership;
import io.synod.server.common.Membership.Member;
import java.util.ArrayList;
import java.util.List;

/** Describes to an operator how one configuration differs from an earlier one. */
final class Differences {
  private Differences() {}

  static List<String> between(final Membership before, final Membership after) {
    final List<String> lines = new ArrayList<>();
    before.members().stream()
        .filter(member -> after.member(member.id()).isEmpty())
        .forEach(member -> lines.add("removed node " + member.id()));
    for (final Member member : after.members()) {
      describe(before.member(member.id()).orElse(null), member, lines);
    }
    if (before.phase1Quorum() != after.phase1Quorum()
        || before.phase2Quorum() != after.phase2Quorum()) {
      lines.add("quorums " + after.phase1Quorum() + " and " + after.phase2Quorum());
    }
    if (before.applicationVersion() != after.applicationVersion()) {
      lines.add("application version " + after.applicationVersion());
    }
    if (before.formatVersion() != after.formatVersion()) {
      lines.add("format version " + after.formatVersion());
    }
    after.settings().entrySet().stream()
        .filter(setting -> !setting.getValue().equals(before.settings().get(setting.getKey())))
        .forEach(setting -> lines.add(setting.getKey() + "=" + setting.getValue()));
    after.revoked().stream()
        .filter(id -> !before.revoked().contains(id))
        .forEach(id -> lines.add("revoked certificate " + id));
    before.revoked().stream()
        .filter(id -> !after.revoked().contains(id))
        .forEach(id -> lines.add("no longer lists certificate " + id + " as revoked"));
    return lines;
  }

  private static void describe(final Member before, final Member after, final List<String> lines) {
    final String node = "node " + after.id();
    final String role = Choice.word(after.role());
    if (before == null) {
      lines.add("added " + node + " as " + role + " at " + after.address());
    } else if (before.role() != after.role()) {
      lines.add("changed " + node + " to " + role);
    }
    if (before != null && !before.address().equals(after.address())) {
      lines.add("moved " + node + " to " + after.address());
    }
  }
}
