package io.synod.server.internal.replica.membership;

import io.synod.codec.peer.Fitness;
import io.synod.paxos.Configuration;
import io.synod.paxos.Member;
import io.synod.paxos.Replica;
import io.synod.server.internal.peers.wire.MemberReport;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;

/**
 * The fresh reports of the members at one moment, against which a change is planned and checked.
 *
 * @param byId the answers by node id, including that of the node that asked.
 * @param isComplete whether the others were probed for an election timeout, and so count as down.
 * @param maxLag the number of instances by which a member may lag and still be caught up.
 */
record Reports(Map<Integer, Answer> byId, boolean isComplete, long maxLag) {
  /**
   * A report and the position against which its lag is measured.
   *
   * @param chosenThrough the highest instance known to be chosen when the probe was sent. Measured
   *     at the report's arrival, a distant member of a busy cluster would never seem caught up.
   */
  record Answer(MemberReport report, long chosenThrough) {}

  /** Returns a node's report, or null if it has not answered. */
  MemberReport of(final int id) {
    final Answer answer = byId.get(id);
    return answer == null ? null : answer.report();
  }

  /** Returns the number of chosen instances that a node that has answered has yet to store. */
  long storageLag(final int id) {
    return Math.max(0, byId.get(id).chosenThrough() - of(id).storedThrough());
  }

  /** Like {@link #storageLag}, but a member with a state machine must also apply the instances. */
  long lag(final Member member) {
    final Answer answer = byId.get(member.id());
    final long unapplied = answer.chosenThrough() - answer.report().appliedThrough();
    return Math.max(storageLag(member.id()), member.isLearner() ? unapplied : 0);
  }

  /** Returns the members of a configuration to which a node says that it cannot send. */
  Set<Integer> unreachable(final int id, final Configuration configuration) {
    return configuration.members().stream()
        .filter(member -> of(id) != null && !of(id).reaches(member))
        .map(Member::id)
        .collect(Collectors.toSet());
  }

  /**
   * Returns the health of the members of a configuration that vote or may lead.
   *
   * @param problem returns why a member does not count, or null.
   */
  ClusterHealth health(final Configuration configuration, final Function<Member, String> problem) {
    final Map<Integer, ClusterHealth.Condition> conditions = new HashMap<>();
    for (final Member member : configuration.members()) {
      if (member.takesPart()) {
        conditions.put(
            member.id(),
            new ClusterHealth.Condition(
                Objects.requireNonNullElse(problem.apply(member), ""),
                unreachable(member.id(), configuration)));
      }
    }
    return new ClusterHealth(Memberships.of(configuration, Replica.NO_LEADER), conditions);
  }

  /** Returns why a node could not vote, as a phrase that follows its name, or null if it could. */
  String problem(final Member member) {
    final int id = member.id();
    final MemberReport report = of(id);
    if (report == null) {
      return "does not answer";
    }
    if (report.hasForeignDisk()) {
      return "runs on a data directory that may not vote (run synod members replace " + id + ")";
    }
    if (report.fitness() == Fitness.FAULTY) {
      return "has a fault in its storage or its threads (synod status says which)";
    }
    if (!report.isRecovering()) {
      return null;
    }
    return member.isObserver()
        ? "has not stored all events of the feed"
        : "is recovering its votes";
  }
}
