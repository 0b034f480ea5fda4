package io.synod.verification.mutation;

import io.synod.simulator.internal.plan.Fault;
import java.util.List;

/**
 * Faults that make some rare branches likely. A bias only shortens the search, so a wrong or
 * outdated one cannot hide a branch.
 *
 * @param prefixes the beginnings of the branches' lines in the report.
 */
record BranchBias(List<Fault> faults, List<String> prefixes) {
  private static final List<BranchBias> ALL =
      List.of(
          with(Fault.FALSE_CLAIM)
              .reach(
                  "Follower.forget",
                  "Follower.checkIncarnation",
                  "Learner.indexOf",
                  "Progress",
                  "ConfigurationGossip"),
          with(Fault.ROLLED_BACK_DISK)
              .reach("Follower.checkIncarnation", "Follower.answer", "Log.checkStart", "Progress"),
          // CRASH_HOST selects a cluster that can elect a leader without the previous one.
          with(Fault.COMPETING_CHANGES, Fault.CRASH_HOST)
              .reach(
                  "ReproposalPlan",
                  "CHANGES_COMPETED",
                  "CHANGE_VOIDED",
                  "CHANGE_CHOSEN",
                  "CHANGE_ADOPTED"),
          with(Fault.INTERRUPTED_CHANGE, Fault.DISK_CORRUPTION)
              .reach("CHANGE_CORRUPTED", "Learner.apply"),
          with(Fault.INTERRUPTED_CHANGE, Fault.CRASH_HOST)
              .reach("Leader.proposeChange", "HOST_CRASHED", "VoteRecovery", "ReplicaState.start"),
          with(
                  Fault.HOLES_BEFORE_CHANGE,
                  Fault.DISK_CORRUPTION,
                  Fault.LATENT_SECTOR_ERROR,
                  Fault.PARTITION)
              .reach(
                  "SEAL_DELAYED",
                  "Log.isSealDelayed",
                  "Learner.onLearn",
                  "SnapshotManager.replaceCorrupt"),
          with(Fault.INTERRUPTED_REQUEST, Fault.CRASH_HOST).reach("ChangeCoordinator"),
          with(Fault.INTERRUPTED_CATCH_UP).reach("Learner.cancelRange"),
          with(Fault.REPLACEMENT).reach("ChangePlanner"),
          with(Fault.RISKY_REQUEST, Fault.UPGRADE)
              .reach("ChangeCheck", "CHANGED_WHILE", "REJECTED_FOR"),
          with(Fault.ABSENT_MEMBER, Fault.MIGRATION)
              .reach("MembershipWatch", "REMOVED_NODE", "UNKNOWN_MEMBER"),
          with(Fault.MIGRATION, Fault.PREFERRED_LEADER)
              .reach("PREFERRED_LEADER", "TransferCoordinator.bestPeer"),
          with(Fault.MIGRATION, Fault.WIPED_DISK).reach("VOTER_WIPED", "WITNESS", "GROWN"),
          with(Fault.VOTE_GAP, Fault.REORDERING).reach("Promises.addPage", "Promises.isOlder"),
          with(Fault.DISK_CORRUPTION, Fault.CORRUPT_VOTE, Fault.CRASH)
              .reach("Promises", "Leader.start", "Leader.sendUnsent", "Log."),
          with(Fault.CAMPAIGN, Fault.LOSS, Fault.REFUSED_SENDS, Fault.FULL_DISK, Fault.VOTE_GAP)
              .reach("Leader.", "Follower", "Learner", "CatchUpServer"),
          with(Fault.LEADERSHIP_TRANSFER, Fault.CRASH)
              .reach("LeadershipTransfer", "TransferCoordinator"),
          with(Fault.PROTOCOL_CUT, Fault.PREFERRED_LEADER).reach("PortCheck"),
          // These branches need a node or a quorum that is missing for seconds.
          with(
                  Fault.SLOW_SERIES,
                  Fault.FULL_DISK,
                  Fault.CRASH,
                  Fault.PARTITION,
                  Fault.PAUSE,
                  Fault.SHUTDOWN)
              .reach("ReplayGuard.onSaving"),
          with(Fault.SLOW_SERIES).reach("TimeSlices", "SlownessMeter", "QueryApplier.tryAnswer"),
          with(Fault.DISSENT)
              .reach(
                  "Replica.isBarredFromLeading",
                  "ReplicaState.blockingReason: return \"is barred",
                  "SnapshotSaver.serve: refuse( <- } else if (replay"),
          with(Fault.SLOW_CALLBACK).reach("CallbackWatchdog"),
          with(Fault.THROWING_CALLBACK, Fault.CLIENT_CUT)
              .reach("CallbackFailures", "FAILURE_RESENT"),
          with(Fault.UNLOADABLE_SNAPSHOT, Fault.FULL_DISK)
              .reach(
                  "SnapshotLoader.onLoaded",
                  "SnapshotSaver.serve",
                  "SnapshotSaver.saveToFreeSpace"),
          with(Fault.CHANGED_CODE, Fault.CRASH, Fault.PARTITION, Fault.FULL_DISK)
              .reach("SnapshotSaver.wayToConfirm", "SnapshotManager.watchGrowth"),
          with(Fault.SLOW_SNAPSHOT, Fault.PARTITION).reach("SnapshotSaver.takeIfDue"),
          with(Fault.RECONFIGURATION, Fault.SLOW_SNAPSHOT, Fault.SNAPSHOT_ERROR).reach("Snapshot"),
          with(Fault.CHANGED_CODE, Fault.SHUTDOWN, Fault.CRASH, Fault.PARTITION)
              .reach("ReplayGuard", "HashRecorder"),
          with(Fault.GREEDY_CLIENT).reach("SessionAdmission", "SessionExpiry", "QueryApplier"),
          with(Fault.SLOW_CLIENT, Fault.CLIENT_CUT)
              .reach("Session", "ReplyCache", "CommandApplier"),
          with(Fault.WRONG_CLOCK).reach("Clock", "ClusterClock", "PeerClocks"));

  /** Returns the names of the faults of the first bias that matches a branch, or none. */
  static List<String> faultsFor(final String branch) {
    return ALL.stream()
        .filter(bias -> bias.prefixes.stream().anyMatch(branch::startsWith))
        .limit(1)
        .flatMap(bias -> bias.faults.stream())
        .map(Fault::name)
        .toList();
  }

  private static BranchBias with(final Fault... faults) {
    return new BranchBias(List.of(faults), List.of());
  }

  private BranchBias reach(final String... branches) {
    return new BranchBias(faults, List.of(branches));
  }
}
