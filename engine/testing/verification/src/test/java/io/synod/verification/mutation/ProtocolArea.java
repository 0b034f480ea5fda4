package io.synod.verification.mutation;

import java.util.List;
import java.util.Map;

/**
 * A part of the protocol in which a campaign must reach every branch.
 *
 * @param types the simple names of its production classes.
 * @param unreachable the branches that the campaign need not reach, each with the reason. A key is
 *     the beginning of a line of the report.
 */
record ProtocolArea(String name, List<String> types, Map<String, String> unreachable) {
  private static final String UNSAFE_RECOVERY =
      "needs an unsafe recovery, which loses commands, as in NewHistoryTest";

  static final List<ProtocolArea> ALL =
      List.of(
          new ProtocolArea(
              "consensus",
              List.of(
                  "Replica",
                  "ReplicaState",
                  "ReplicaInbox",
                  "ReplicaStatus",
                  "ChosenPrefix",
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
              Map.ofEntries(
                  Map.entry("Replica.propose: return", "the group asks before it proposes"),
                  Map.entry(
                      "Replica.proposeChange: return false", "the group asks before it proposes"),
                  Map.entry(
                      "ReplicaState.blockingReason: return \"has promised",
                      "a journal without its seal does not start"),
                  Map.entry(
                      "ChosenPrefix.truncate: return false; <- if (!status.applies()",
                      "needs a witness with a hole before a change, as in SealTest"),
                  Map.entry(
                      "Log.export: exportableAfter =",
                      "needs a record that decays after a restart, as in LogTest"),
                  Map.entry(
                      "ReplicaState.blockingReason: return \"has seen",
                      "needs millions of elections"),
                  Map.entry(
                      "ReproposalPlan.truncateAfter: size--",
                      "needs a promise of records that were never written"),
                  Map.entry("ReplicaStatus.firstInstanceOfBallot:", UNSAFE_RECOVERY),
                  Map.entry("ReplicaInbox.onReject: return;", "needs a defective peer"),
                  Map.entry("ReplicaInbox.onLearn: return;", "needs a defective peer"),
                  Map.entry(
                      "Election.isBelievable:", "needs a defective peer, or hundreds of elections"),
                  Map.entry(
                      "Follower.onAccept: return;", "needs a defective peer, or a very long lag"),
                  Map.entry("ReproposalPlan.add: lasts =", "only grows the arrays"))),
          new ProtocolArea(
              "membership",
              List.of(
                  "ChangeCoordinator",
                  "ChangeCheck",
                  "ChangePlanner",
                  "MemberSurvey",
                  "MembershipWatch",
                  "ConfigurationGossip"),
              Map.ofEntries(
                  Map.entry("MembershipWatch.revoked:", "only the host calls it"),
                  Map.entry("MembershipWatch.heard:", "only the host calls it"),
                  Map.entry("MembershipWatch.isLost:", "only the host calls it"))),
          new ProtocolArea(
              "leadership transfer",
              List.of("LeadershipTransfer", "TransferCoordinator", "PortCheck"),
              Map.ofEntries()),
          new ProtocolArea(
              "vote recovery",
              List.of("VoteRecovery", "Progress", "DurableProgress"),
              Map.ofEntries()),
          new ProtocolArea(
              "snapshot installation",
              List.of(
                  "SnapshotManager",
                  "SnapshotFetcher",
                  "SnapshotSources",
                  "SnapshotRetryTimer",
                  "SnapshotServer",
                  "LogCompactor",
                  "SnapshotSaver",
                  "SnapshotLoader"),
              Map.of(
                  "SnapshotManager.warnings:",
                  "only the host calls it",
                  "SnapshotManager.stopSaving:",
                  "only the host calls it",
                  "SnapshotSaver.warning:",
                  "only the host calls it",
                  "SnapshotManager.saveTo:",
                  "only the host calls it, after a divergence",
                  "SnapshotManager.hashFully: result.completeExceptionally",
                  "needs a saveSnapshot that throws",
                  "SnapshotFetcher.onChunk: onRefused",
                  "needs snapshots of different lengths, as in SnapshotTransferTest",
                  "SnapshotFetcher.isIdle:",
                  "needs a hole below a fetched snapshot, as in SnapshotManagerTest",
                  "SnapshotFetcher.execute: } catch (final ClosedChannelException",
                  "needs the interrupt of a thread",
                  "SnapshotFetcher.execute: thrown ->",
                  "needs a defect or a lack of memory")),
          new ProtocolArea(
              "recorded hashes",
              List.of("ReplayGuard", "HashRecorder"),
              Map.of(
                  "ReplayGuard.onCaughtUp: round = AWAITING_SPACE",
                  "needs seconds without a commit or disk space, as in FaultyServiceSimulationTest")),
          new ProtocolArea(
              "sessions",
              List.of(
                  "SessionAdmission",
                  "SessionExpiry",
                  "SessionTable",
                  "SessionReplies",
                  "ReplyCache",
                  "CommandApplier"),
              Map.of(
                  "CommandApplier.onHistory:",
                  UNSAFE_RECOVERY,
                  "CommandApplier.foundingId:",
                  "only the host founds a history",
                  "ReplyCache.maxMemory:",
                  "only the host's memory budget calls it",
                  "ReplyCache.allocatedBytes:",
                  "only tests call it",
                  "SessionReplies.visitedPages:",
                  "only tests call it",
                  "CommandApplier.resendReply: replies.onReplyTooLong",
                  "every simulated reply is short",
                  "ReplyCache.allocate:",
                  "only selects the kind of memory",
                  "CommandApplier.CommandApplier: this(",
                  "only offline tools and tests call it",
                  "CommandApplier.apply: versions.check",
                  "JaCoCo does not count a call that throws")),
          new ProtocolArea(
              "slow and throwing callbacks",
              List.of("CallbackWatchdog", "CallbackFailures", "TimeSlices", "SlownessMeter"),
              Map.of(
                  "CallbackWatchdog.excuse:",
                  "only the host paces bursts",
                  "TimeSlices.subscribers:",
                  "only the host admits subscribers")),
          new ProtocolArea(
              "reads",
              List.of("ReadBarrier", "ReadIndexServer", "Lease", "LeaseGrant", "QueryApplier"),
              Map.ofEntries(
                  Map.entry(
                      "QueryApplier.hasCapacity: return true; <- default",
                      "the frontend overrides it"),
                  Map.entry(
                      "QueryApplier.trim:",
                      "simulated clients do not use up the memory for input"))),
          new ProtocolArea(
              "cluster clock",
              List.of("ClusterClock", "PeerClocks", "ClockWarnings"),
              Map.ofEntries(
                  Map.entry(
                      "ClockWarnings.reportStep: return;",
                      "simulated time does not pass between two readings of the clocks"))));

  /** Returns true if some area has the class with this simple name. */
  static boolean contains(final String type) {
    return ALL.stream().anyMatch(area -> area.types.contains(type));
  }

  /** Returns the reason why the campaign need not reach a branch, or null if it must. */
  String whyUnreachable(final String branch) {
    return unreachable.entrySet().stream()
        .filter(entry -> branch.startsWith(entry.getKey()))
        .map(Map.Entry::getValue)
        .findAny()
        .orElse(null);
  }
}
