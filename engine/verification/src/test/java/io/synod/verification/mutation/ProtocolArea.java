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
          new ProtocolArea(
              "consensus",
              List.of(
                  "Replica",
                  "RoleTransitions",
                  "Election",
                  "Candidate",
                  "Promises",
                  "ReproposalPlan",
                  "Leader",
                  "Follower",
                  "Acceptor",
                  "Learner",
                  "Log",
                  "CatchUpServer"),
              Map.ofEntries()),
          new ProtocolArea(
              "membership",
              List.of(
                  "ChangeCoordinator",
                  "ChangeCheck",
                  "ChangePlanner",
                  "MemberSurvey",
                  "MembershipWatch",
                  "ConfigurationGossip",
                  "UpstreamFeed"),
              Map.ofEntries()),
          new ProtocolArea(
              "leadership transfer",
              List.of("LeadershipTransfer", "TransferCoordinator"),
              Map.ofEntries()),
          new ProtocolArea(
              "vote recovery",
              List.of("VoteRecovery", "Progress", "DurableProgress"),
              Map.ofEntries()),
          new ProtocolArea(
              "snapshot installation",
              List.of("SnapshotManager", "SnapshotFetcher", "SnapshotServer", "LogCompactor"),
              Map.ofEntries()),
          new ProtocolArea(
              "sessions",
              List.of(
                  "SessionAdmission",
                  "SessionExpiry",
                  "SessionTable",
                  "SessionReplies",
                  "ReplyCache",
                  "CommandApplier"),
              Map.ofEntries()),
          new ProtocolArea(
              "reads",
              List.of("ReadBarrier", "ReadIndexServer", "Lease", "LeaseGrant", "QueryApplier"),
              Map.ofEntries()),
          new ProtocolArea(
              "cluster clock",
              List.of("ClusterClock", "PeerClocks", "ClockWarnings"),
              Map.ofEntries()));

  /** Returns the reason why no run can reach a branch, or null if a run should reach it. */
  String whyUnreachable(final String branch) {
    return unreachable.entrySet().stream()
        .filter(entry -> branch.startsWith(entry.getKey()))
        .map(Map.Entry::getValue)
        .findAny()
        .orElse(null);
  }
}
