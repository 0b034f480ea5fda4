package io.synod.verification.mutation;

import static io.synod.verification.mutation.Mutant.mutant;

import io.synod.simulator.internal.plan.Fault;
import java.util.List;

/** Breaks the rules of snapshots and log compaction. */
final class SnapshotMutants {
  private static final String COMPACTION_TEST = "server.internal.storage.snapshot.CompactionTest";

  static final List<Mutant> ALL =
      List.of(
          mutant("reader gets accepted values", "a reader of the log gets only applied values")
              .edit(
                  "LogReaders",
                  "position >= replica.status().appliedThrough()",
                  "position >= replica.status().tail()")
              .caughtBy("a reader got a value that is not chosen"),
          mutant("reader's position ignored", "compaction waits for a reader of the log")
              .edit("LogRetention", "readerNeedsAfter = forReaders;", "")
              .caughtBy("compacted the log that a reader needs"),
          mutant("archive's position ignored", "compaction waits for the archive")
              .edit("LogRetention", "archivedThrough = forArchive;", "")
              .caughtBy("compacted the log that a reader needs"),
          mutant(
                  "used service loads a snapshot",
                  "an Aeron Cluster service loads only at its start")
              .needs(Fault.CRASH)
              .edit("SnapshotLoader", "task.isOnRequest() && isStateMachineUsed()", "false")
              .caughtBy("a used state machine must not load"),
          mutant("service saved unasked", "an Aeron Cluster service is saved only on request")
              .edit("SnapshotSaver", " || awaitsOperator()", "")
              .failsTest(COMPACTION_TEST, "shouldNotSaveUnaskedEvenIfTheJournalIsFull"),
          mutant("events not synced", "the events that a snapshot covers are on disk")
              .edit("SnapshotDirectory", "events.sync();", "")
              .failsTest(
                  COMPACTION_TEST, "shouldSyncTheEventsBeforeASavedOrAFetchedSnapshotCounts"),
          mutant("applied twice after a snapshot", "applying resumes after the snapshot")
              .edit(
                  "ReplicaState",
                  "log.startAfter(restoredThrough);",
                  "log.startAfter(restoredThrough - 1);")
              .edit(
                  "ReplicaState",
                  "learner.restored(restoredThrough);",
                  "learner.restored(Math.max(0, restoredThrough - 1));"),
          mutant("one skipped after a snapshot", "applying resumes right after the snapshot")
              .edit(
                  "Learner",
                  "    applied = through;\n",
                  "    applied = through == 0 ? 0 : through + 1;\n"),
          mutant("applied while it was saved", "the state does not change while it is saved")
              .edit("Learner", "while (!isPaused && applied", "while (applied"),
          mutant(
                  "leader truncates its own proposals",
                  "a leader keeps its unacknowledged proposals")
              .failsTest(
                  "paxos.CompactedLogTest",
                  "shouldKeepWhatItProposedWhenItIsKnownAsChosenBeforeAQuorumHasAnswered")
              .edit(
                  "ChosenPrefix",
                  "|| (state.leader.isActive() && through > state.leader.chosenThrough())",
                  ""),
          mutant("truncated proposal is sent", "compacted instances are sent as a snapshot")
              .failsTest(
                  "paxos.CompactedLogTest",
                  "shouldKeepLeadingAfterTheSnapshotWhenItCoversWhatWasNotSent")
              .edit(
                  "Leader",
                  "sentThrough = Math.max(sentThrough, Math.min(log.compactedThrough(), tail()));",
                  ""),
          mutant(
                  "log compacted beyond the snapshot",
                  "the log is truncated only below a durable snapshot")
              .without("COMPACTED_APPLIED")
              .edit(
                  "ChosenPrefix",
                  "    log.raiseCompactedThrough(through); state.enterIfSealed();",
                  "    log.raiseCompactedThrough(log.chosenThrough()); state.enterIfSealed();"),
          mutant(
                  "snapshot left out of a promise",
                  "a promise reports compacted instances as chosen")
              .edit(
                  "Acceptor",
                  "held = log.heldThrough();",
                  "held = log.heldThrough() == log.compactedThrough() ? 0 : log.heldThrough();"),
          mutant("cluster time lost in a snapshot", "cluster time never goes back")
              .edit("CommandApplier", "clusterTimeNs = Math.max(clusterTimeNs, timeNs);", ""),
          mutant("snapshot without sessions", "the sessions are a part of every snapshot")
              .edit(
                  "SessionTable",
                  "byId.keySet().stream().mapToLong(Long::longValue).toArray()",
                  "new long[0]"),
          mutant("snapshot without replies", "a retry gets the first reply")
              .edit(
                  "SessionTable",
                  ".confirmedThrough(session.confirmedThrough())",
                  ".confirmedThrough(session.appliedThrough())")
              .edit(
                  "SessionTable",
                  ".evictedThrough(session.evictedThrough())",
                  ".evictedThrough(session.appliedThrough())")
              .edit("SessionTable", "replies.evictedRejections().toByteArray()", "new byte[0]")
              .edit(
                  "SessionTable",
                  "for (long i = session.evictedThrough() + 1; i <= session.appliedThrough(); i++)",
                  "for (long i = 1; i <= 0; i++)"),
          mutant("snapshot without the clients' epochs", "a sequence number identifies one command")
              .edit("SessionTable", ".epoch(session.epoch())", ".epoch(0)"),
          mutant(
                  "snapshot rolls back applied instances",
                  "installing a snapshot never lowers the applied instance")
              .needs(Fault.LATENT_SECTOR_ERROR)
              .edit(
                  "ChosenPrefix",
                  "learner.restored(Math.max(through, learner.appliedThrough()));",
                  "learner.restored(through);"),
          mutant(
                  "leader keeps leading after installing a snapshot",
                  "a snapshot may cover a leader's reproposals")
              .needs(Fault.LAGGING_SUCCESSOR)
              .edit(
                  "ChosenPrefix",
                  "state.transitions.abandonLeadership(TransitionCause.SNAPSHOT, state.nowNs); if (restored != null) {",
                  "if (restored != null) {")
              .edit("SnapshotLoader", "replica.stepDown();", ""),
          mutant("snapshot without the sessions' times", "a session ends only by its silence")
              .edit("SessionTable", ".lastActiveNs(session.lastActiveNs())", ".lastActiveNs(0)"),
          mutant("lost state used again", "a node whose load has failed stops")
              .needs(Fault.UNLOADABLE_SNAPSHOT)
              .edit("SnapshotLoader", "if (thrown != null) {", "if (false) {"),
          mutant("replayed state saved", "a state is saved only after its replay has been checked")
              .edit("SnapshotSaver", "|| replay.phase().isChecking()", "")
              .failsTest(COMPACTION_TEST, "shouldSaveNothingUntilItsReplayIsOver"),
          mutant("unconfirmed state saved on request", "the former code can undo a bad deployment")
              .edit(
                  "SnapshotSaver", "!replay.phase().isTrusted() && !maySaveUnconfirmed()", "false")
              .failsTest(COMPACTION_TEST, "shouldRefuseToSaveCommandsThatNoHashConfirms"),
          mutant("changed code frees a full journal", "changed code saves only a confirmed state")
              .edit("SnapshotSaver", "&& !replay.runsChangedCode()", "")
              .failsTest(
                  COMPACTION_TEST,
                  "shouldLetOnlyUnchangedCodeFreeAFullJournalWithAnUnconfirmedState"),
          mutant(
                  "first offer replaces a live state",
                  "a running node prefers the log to a snapshot")
              .edit("SnapshotManager", "loader.acceptsOffer(nowNs)", "true")
              .failsTest(COMPACTION_TEST, "shouldDeclineASnapshotWhileAnotherPeerSuppliesTheLog"));

  private SnapshotMutants() {}
}
