package io.synod.verification.mutation;

import java.util.List;
import java.util.Map;

/**
 * A part of the protocol in which a campaign must reach every branch.
 *
 * @param types the simple names of its production classes.
 * @param unreachable the branches that no simulated run can reach, each with the reason. A key is
 *     the beginning of a line of the report.
 */
record ProtocolArea(String name, List<String> types, Map<String, String> unreachable) {
  static final List<ProtocolArea> ALL =
      List.of(
          area(
              "consensus",
              "Replica RoleTransitions Election Candidate Promises ReproposalPlan Leader Follower Acceptor Learner Log CatchUpServer"),
          area(
              "membership",
              "ChangeCoordinator ChangeCheck ChangePlanner MemberSurvey MembershipWatch ConfigurationGossip UpstreamFeed"),
          area("leadership transfer", "LeadershipTransfer TransferCoordinator"),
          area("vote recovery", "VoteRecovery Progress DurableProgress"),
          area(
              "snapshot installation",
              "SnapshotManager SnapshotFetcher SnapshotServer LogCompactor"),
          area(
              "sessions",
              "SessionAdmission SessionExpiry SessionTable SessionReplies ReplyCache CommandApplier"),
          area("reads", "ReadBarrier ReadIndexServer Lease LeaseGrant QueryApplier"),
          area("cluster clock", "ClusterClock PeerClocks ClockWarnings"));

  private static ProtocolArea area(final String name, final String types) {
    return new ProtocolArea(name, List.of(types.split(" ")), Map.of());
  }

  /** Returns the reason why no run can reach a branch, or null if a run should reach it. */
  String whyUnreachable(final String branch) {
    return unreachable.entrySet().stream()
        .filter(entry -> branch.startsWith(entry.getKey()))
        .map(Map.Entry::getValue)
        .findAny()
        .orElse(null);
  }
}
