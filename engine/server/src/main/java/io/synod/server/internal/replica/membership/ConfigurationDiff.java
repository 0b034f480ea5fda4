package io.synod.server.internal.replica.membership;

import io.synod.paxos.Configuration;
import io.synod.server.common.Membership;
import io.synod.server.internal.config.Setting;
import java.util.ArrayList;
import java.util.List;

/**
 * Describes for the log what a configuration has changed. The text is built only in {@link
 * #toString}, so the node's thread does not spend time on it during a change.
 *
 * @param before the previous configuration, or null to list the members instead.
 */
public record ConfigurationDiff(Configuration before, Configuration after) {
  @Override
  public String toString() {
    final Membership next = Memberships.of(after, -1);
    final List<String> parts = new ArrayList<>();
    if (before == null) {
      next.members().forEach(member -> parts.add(describe(member)));
      return String.join(", ", parts);
    }
    final Membership last = Memberships.of(before, -1);
    for (final Membership.Member member : next.members()) {
      final Membership.Member old = last.member(member.id()).orElse(null);
      if (old == null) {
        parts.add("added " + describe(member));
      } else {
        final String node = " of node " + member.id();
        compare(
            parts, "the role" + node, Setting.format(old.role()), Setting.format(member.role()));
        compare(parts, "the address" + node, old.address(), member.address());
      }
    }
    last.members().stream()
        .filter(member -> next.member(member.id()).isEmpty())
        .forEach(member -> parts.add("removed " + describe(member)));
    compare(parts, "the quorums", quorums(last), quorums(next));
    compare(parts, "the application version", last.applicationVersion(), next.applicationVersion());
    compare(parts, "the format version", last.formatVersion(), next.formatVersion());
    compare(parts, "the revoked certificates", last.revoked(), next.revoked());
    next.settings()
        .forEach((name, value) -> compare(parts, name, last.settings().get(name), value));
    return parts.isEmpty() ? "the members and settings are the same" : String.join("; ", parts);
  }

  private static void compare(
      final List<String> parts, final String name, final Object from, final Object to) {
    if (!to.equals(from)) {
      parts.add("changed " + name + " from " + from + " to " + to);
    }
  }

  private static String describe(final Membership.Member member) {
    return Setting.format(member.role()) + " " + member.id() + " at " + member.address();
  }

  private static String quorums(final Membership membership) {
    return membership.phase1Quorum() + "," + membership.phase2Quorum();
  }
}
