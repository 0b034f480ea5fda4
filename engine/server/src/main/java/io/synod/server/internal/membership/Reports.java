package io.synod.server.internal.membership;

import io.synod.paxos.internal.Member;
import io.synod.server.internal.wire.MemberReport;
import java.util.Map;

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

  /** Returns why a node could not vote, in words that follow its name, or null if it could. */
  String problem(final Member member) {
    final int id = member.id();
    final MemberReport report = of(id);
    if (report == null) {
      return "does not answer";
    }
    if (report.hasForeignDisk()) {
      return "runs on a data directory that may not vote (run synod members replace " + id + ")";
    }
    if (!report.hasCapacity()) {
      return "cannot extend its journal or use its storage (synod status says why)";
    }
    if (!report.isRecovering()) {
      return null;
    }
    return member.isObserver()
        ? "has not stored all events of the feed"
        : "is recovering its votes";
  }
}
