package io.synod.verification.mutation;

import static io.synod.verification.mutation.Mutant.mutant;

import io.synod.simulator.internal.plan.Fault;
import java.util.List;

/**
 * Breaks the journal's rules about the order of fsyncs and the validation of records at recovery.
 */
final class JournalMutants {
  private static final String JOURNAL = "server.internal.storage.journal.";

  static final List<Mutant> ALL =
      List.of(
          mutant("interrupt taken for damage", "a node that stops keeps its history")
              .edit("SegmentOwner", "UninterruptibleFiles.open(file)", "FileChannel.open(file)")
              .failsTest(
                  JOURNAL + "JournalHistoryTest",
                  "shouldKeepTheWholeLogIfACompactionIsInterruptedAtAnySync"),
          mutant("record of a promise not synced", "a promise is on disk before it is sent")
              .edit(
                  "Journal",
                  "appender.memory().buffer(), 0, 0);\n    persistPromise();\n    return position;",
                  "appender.memory().buffer(), 0, 0);\n    return position;"),
          mutant(
                  "promise in the watermark file not synced",
                  "a promise is on disk before it is sent")
              .edit(
                  "SlottedFile",
                  "disk.sync(path, channel);",
                  "if (!path.endsWith(SyncWatermark.FILE_NAME)) { disk.sync(path, channel); }"),
          mutant(
                  "promise of a vote not synced",
                  "a vote that raises the promise is synced like one")
              .edit("Journal", "if (isRaised) {", "if (false) {"),
          mutant(
                  "vote counted before its fsync",
                  "at level DURABLE a vote counts once it is synced")
              .edit("Journal", "? syncer.synced()", "? state.nextRecord - 1"),
          mutant("fsync credited with later writes", "an fsync covers only earlier writes")
              .edit("SegmentSyncer", "publish(through);", "publish(wanted.get());"),
          mutant(
                  "name of a segment not synced",
                  "a segment's name is synced before its bytes count")
              .edit("SegmentSyncer", "disk.sync(next.file.getParent());", "")
              .edit("RedoLog", "disk.sync(segment.path.getParent());", ""),
          mutant("ended segment not synced", "a segment that has ended is synced whole")
              .edit(
                  "SegmentSyncer",
                  "disk.sync(newest.file, newest.channel); publish(next",
                  "publish(next"),
          mutant("error of an fsync ignored", "no vote counts after a failed fsync")
              .failsTest(
                  JOURNAL + "FsyncFailureTest",
                  "shouldNeverCountAVoteNorSyncAgainWhenASyncHasFailed")
              .edit(
                  "SegmentSyncer",
                  "disk.sync(newest.file, newest.channel);\n          publish(through)",
                  "try { disk.sync(newest.file, newest.channel); } catch (Exception ex) { }\n"
                      + "          publish(through)"),
          mutant("error of an fsync forgotten", "a failed fsync is remembered")
              .failsTest(
                  JOURNAL + "FsyncFailureTest", "shouldReportLostVotesAtTheStartAfterAFailedSync")
              .edit(
                  "Journal",
                  "      directory.manifest(directory.manifest().withMayHaveLostVotes(true));\n"
                      + "    } catch",
                  "      directory.manifest();\n    } catch"),
          mutant("first segment not synced", "the segment that the manifest names is on disk")
              .failsTest(
                  JOURNAL + "JournalBarrierTest", "shouldNotReuseAnIncarnationAfterAHostCrash")
              .edit("Journal", "begin(first);\n    sync();", "begin(first);"),
          mutant("old votes not synced", "recovered votes count only after an fsync")
              .edit("Journal", "onDisk(() -> earlier.sync(state.nextRecord - 1));", ""),
          mutant("end not synced at closing", "a clean shutdown syncs the journal first")
              .edit(
                  "Journal",
                  "sync();\n        directory.manifest(directory.manifest().closed(",
                  "directory.manifest(directory.manifest().closed("),
          mutant("manifest not replaced atomically", "the manifest is replaced atomically")
              .failsTest(
                  JOURNAL + "FsyncFailureTest", "shouldKeepTheOldManifestIfTheNewOneCannotBeSynced")
              .edit("Directories", "file.resolveSibling(file.getFileName() + \".new\")", "file"),
          mutant("manifest renamed before its fsync", "a file is synced before it gets its name")
              .edit("Directories", "disk.sync(fresh, channel);", ""),
          mutant("name of the manifest not synced", "an earlier promise is not forgotten")
              .edit("Directories", "disk.sync(file.getParent());", ""),
          mutant("name of a directory not synced", "a directory's name is synced before its files")
              .edit("Directories", "throw ex; } } disk.sync(parent);", "throw ex; } }")
              .edit("Directories", "parent != null &&", "false &&"),
          mutant("name of a left directory not synced", "a start repeats an interrupted creation")
              .failsTest(
                  "server.internal.storage.datadir.DirectoriesTest",
                  "shouldSyncTheEntryOfADirectoryThatADeadProcessHasLeft")
              .edit("Directories", "parent != null &&", "false &&"),
          mutant("incarnation used again", "every start has an incarnation of its own")
              .edit(
                  "NodeManifest",
                  "lineage.next(random),",
                  "incarnation() == 0 ? lineage.next(random) : lineage,"),
          mutant("starts counted from an image", "two runs from one image are told apart")
              .failsTest(
                  JOURNAL + "JournalDirectoryTest",
                  "shouldKnowThatItHasForgottenARunAfterARollback")
              .edit(
                  "JournalDirectory",
                  "previous.started(host.salts().getAsLong(),",
                  "previous.started(0,"),
          mutant("older copy accepted", "a manifest older than its segments is refused")
              .needs(Fault.LOST_DISK)
              .edit(
                  "JournalDirectory",
                  "if (DataDirectory.incarnationOf(incarnation) > previous.incarnation()) {",
                  "if (false) {"),
          mutant("blank disk accepted", "a node that lost its disk does not vote")
              .needs(Fault.LOST_DISK)
              .edit("JournalDirectory", "if (!settings.bootstrap()) {", "if (false) {")
              .edit(
                  "JournalDirectory",
                  "    if (settings.bootstrap()) {\n      checkBootstrap(settings);",
                  "    if (!Files.exists(settings.directory().resolve(NodeManifest.FILE_NAME))) {"),
          mutant("crash of the host not noticed", "a node detects that it may have lost votes")
              .needs(Fault.CRASH_HOST)
              .edit("NodeManifest", "Host.mayHaveRebooted(bootId, hostBootId)", "false"),
          mutant("remount not noticed", "a remount loses the same pages as a host crash")
              .needs(Fault.CRASH_HOST)
              .edit("NodeManifest", "MountId.mayHaveRemounted(mountId, hostMountId)", "false"),
          mutant("lost votes forgotten at a start", "the lost-votes flag survives a restart")
              .failsTest(
                  JOURNAL + "JournalDirectoryTest",
                  "shouldReportLostVotesAfterAHostCrashUntilRecovered")
              .edit(
                  "JournalDirectory",
                  "previous.mayHaveLostVotes()\n                || (hasHost",
                  "(hasHost"),
          mutant("torn tail not truncated", "nothing is appended after a torn tail")
              .failsTest(
                  JOURNAL + "TornTailTest", "shouldTruncateOnlyRecordsThatAreNotKnownToBeSynced")
              .edit("PreviousSegments", "directory.mayEndInPieces()", "false"),
          mutant("fsync forgotten with the torn tail", "truncation keeps the synced position")
              .failsTest(
                  JOURNAL + "TornTailTest", "shouldRememberAnFsyncThatOnlyTheTornTailReported")
              .edit("TornTail", "directory.raiseSynced(synced);", ""),
          mutant("fsync forgotten with the redo log", "the watermark replaces the redo log")
              .failsTest(JOURNAL + "TornTailTest", "shouldRememberWhatAnAbortedStartHasSynced")
              .edit("PreviousSegments", "directory.raiseSynced(lastRecord);", ""),
          mutant("tail cut without a watermark", "a start keeps the only evidence of an fsync")
              .failsTest(JOURNAL + "TornTailTest", "shouldKeepTheTailIfTheWatermarkIsLost")
              .edit("PreviousSegments", "&& directory.synced().isKnown()", ""),
          mutant("watermark read from the page cache", "a start syncs the watermark that it finds")
              .failsTest(JOURNAL + "TornTailTest", "shouldSyncTheWatermarkThatItFinds")
              .edit("SyncWatermarkFile", "found.sequence() > 0", "false"),
          mutant("synced tail truncated", "synced records are never truncated")
              .edit("TornTail", "synced = Math.max(synced, record.syncedThrough());", "synced = 0;")
              .edit("TornTail", "if (!isNext && expected > synced) {", "if (!isNext || i > 0) {"),
          mutant(
                  "sync position recorded before the fsync",
                  "a record holds the completed sync position")
              .failsTest(
                  JOURNAL + "TornTailTest", "shouldTruncateOnlyRecordsThatAreNotKnownToBeSynced")
              .edit(
                  "RecordAppender",
                  ".syncedThrough(state.syncedThrough)",
                  ".syncedThrough(state.nextRecord - 1)"),
          mutant("corruption taken for no vote", "a corrupt record may have been a vote")
              .needs(Fault.DISK_CORRUPTION)
              .edit("JournalRecovery", "sink.onFaulty(first, last, ballot);", ""),
          mutant("gap not noticed", "records that are missing may have been votes")
              .needs(Fault.DISK_CORRUPTION)
              .edit("JournalRecovery", "if (number > state.nextRecord) {", "if (false) {"),
          mutant("recovery ends at corruption", "records after a corrupt one are recovered")
              .needs(Fault.DISK_CORRUPTION)
              .edit("JournalRecovery", "isAtEnd = !scanner.resync();", "isAtEnd = true;"),
          mutant("corrupt value trusted", "a value must match its checksum")
              .needs(Fault.DISK_CORRUPTION)
              .edit(
                  "JournalRecovery",
                  "final boolean isBodyIntact = view.isBodyIntact();",
                  "final boolean isBodyIntact = true;")
              .edit("SegmentReader", "|| !record.isBodyIntact()", ""),
          mutant("superseded vote returned", "only the newest record of an instance is read")
              .failsTest(
                  JOURNAL + "JournalCorruptionTest",
                  "shouldNotReturnASupersededVoteIfTheNewerRecordIsLostWhileOpen")
              .edit("SegmentReader", "add(found.previousInstance(), LOST);", ""),
          mutant("value taken for a record", "the bytes of a value are never taken for a record")
              .failsTest(
                  JOURNAL + "HostileValueTest",
                  "shouldIgnoreARecordInsideAValueIfKilledDuringItsAppend")
              .edit("RecordView", "record.tag() != segment.tag(at)", "false"),
          mutant("promise not recovered", "a promise is kept for ever")
              .failsTest(
                  JOURNAL + "JournalTest",
                  "shouldRecoverThePromiseFromItsRecordIfTheWatermarkIsLost")
              .edit(
                  "JournalRecovery",
                  "state.promised = Math.max(state.promised, record.promised());",
                  ""),
          mutant("segments deleted before the mark", "the truncation mark precedes the deletion")
              .edit("Truncation", "mark.write(disk, directory);", "")
              .edit(
                  "Truncation",
                  "deleteUnused(files);",
                  "deleteUnused(files); mark.write(disk, directory);"),
          mutant("gap in the history forgotten", "the truncation mark records a gap")
              .failsTest(
                  JOURNAL + "JournalHistoryTest", "shouldRememberTheGapOfAnInstalledSnapshot")
              .edit("JournalState", "installedThrough = mark.gapThrough();", ""),
          mutant("unsynced mark trusted", "a start syncs the truncation mark before it deletes")
              .failsTest(
                  JOURNAL + "TruncationTest",
                  "shouldSyncTheMarkBeforeFinishingAnInterruptedDeletion")
              .edit("JournalDirectory", "disk.sync(directory);", ""),
          mutant("old name of a segment not synced", "a reused file has no second name on disk")
              .failsTest(
                  JOURNAL + "TruncationTest",
                  "shouldSyncTheDirectoryThatAnInterruptedCompactionHasEmptied")
              .edit("JournalDirectory", "disk.sync(incarnation);", ""),
          mutant("lost pages trusted", "pages are rewritten after a failed fsync")
              .failsTest(
                  JOURNAL + "FsyncFailureTest",
                  "shouldRewriteSegmentsBeforeReadingThemAfterAFailedSync")
              .edit("PreviousSegments", "SegmentRewriter.run(disk, segments, directory);", ""),
          mutant("failed sync of the feed repeated", "a failed fsync is final")
              .failsTest(
                  "server.internal.clients.feed.EventFeedTest",
                  "shouldNeverRepeatAFailedSyncAndStoreTheEventsAgainAfterARestart")
              .edit("EventSyncer", "throw failure;", ""),
          mutant("feed trusted after a failed sync", "a restart stores unsynced events again")
              .failsTest(
                  "server.internal.clients.feed.EventFeedTest",
                  "shouldNeverRepeatAFailedSyncAndStoreTheEventsAgainAfterARestart")
              .edit(
                  "EventSyncer", "CloseHelper.quietClose(() -> EventQueue.doubt(directory));", ""),
          mutant("segment recycled without zeroing", "a recycled segment holds no old bytes")
              .failsTest(JOURNAL + "SegmentReuseTest", "shouldKeepOnlyZerosOfARecycledSegment")
              .edit("SegmentPool", "if (disk.zero(spare, Files.size(spare))) {", "if (true) {"),
          mutant("zeros not synced", "a file reads as zeros on disk before it is a segment again")
              .failsTest(
                  JOURNAL + "SegmentReuseTest",
                  "shouldSyncThatAFileReadsAsZerosBeforeItIsASegmentAgain")
              .edit("SegmentPool", "disk.sync(spare);", ""),
          mutant("vote counted before its write", "a vote counts once the redo log has it")
              .needs(Fault.SLOW_SYNC)
              .edit("RedoLog", "      file.write(", "      logged = through;\n      file.write("),
          mutant(
                  "redo log overwritten too early",
                  "overwritten records are synced in their segment")
              .failsTest(
                  JOURNAL + "RedoLogTest", "shouldNotOverwriteAVoteThatIsNotSyncedInItsSegment")
              .edit("RedoLog", "- reusableBlocks <= file.capacity();", "> 0;"),
          mutant("end of a segment not logged", "a segment that has ended is logged whole")
              .failsTest(JOURNAL + "RedoLogTest", "shouldLogTheEndOfASegmentBeforeTheNextSegment")
              .edit("RedoLog", "log(current, next.firstPosition - 1);", ""),
          mutant(
                  "vote counted before those skipped",
                  "a vote counts only if all earlier records are durable")
              .needs(Fault.SLOW_SYNC)
              .edit("RedoLog", "inSegments < skipped ?", "false ?"),
          mutant("name of the log not synced", "the redo log is there after a crash")
              .needs(Fault.SLOW_SYNC)
              .edit("RedoFile", "host.disk().sync(directory);", ""),
          mutant("redo log not written back", "records in the redo log are recovered")
              .needs(Fault.SLOW_SYNC)
              .edit(
                  "RedoRecovery", "!previous.isCleanShutdown() && !Files.notExists(file)", "false"),
          mutant(
                  "log removed before segments are synced",
                  "the redo log is deleted only after the segments are synced")
              .failsTest(JOURNAL + "RedoLogTest", "shouldDeleteTheLogOnlyAfterTheSegmentsAreSynced")
              .edit(
                  "PreviousSegments",
                  "    for (final Segment segment : segments) {",
                  "    RedoRecovery.end(disk, home);\n    for (final Segment segment : segments) {")
              .edit(
                  "RedoRecovery",
                  "disk.writeThrough(segment.file(), channel, bytes, offset);",
                  "channel.write(bytes, offset);"),
          mutant("log of an earlier start kept", "a redo log ends before anything new is appended")
              .edit(
                  "RedoRecovery",
                  "Files.deleteIfExists(directory.resolve(RedoFile.FILE_NAME))",
                  "false"),
          mutant("aborted start not synced", "a deleted torn segment never comes back")
              .failsTest(
                  JOURNAL + "AbortedStartTest", "shouldSyncTheEmptyDirectoryOfAnAbortedStart")
              .edit("PreviousSegments", "disk.sync(incarnation);", ""),
          mutant("end mark hides corruption", "an end mark never replaces a complete frame header")
              .failsTest(
                  JOURNAL + "ChronicleCompatibilityTest",
                  "shouldNeitherMarkNorShowASegmentWithACorruptFrame")
              .edit("PreviousSegments", "FrameHeader.isComplete(header.getInt(0))", "false"),
          mutant("unwritten record reported as durable", "only appended records are durable")
              .edit(
                  "Journal",
                  "syncer.synced() : state.nextRecord - 1",
                  "syncer.synced() + 1 : state.nextRecord")
              .caughtBy("a record cannot be durable before it is appended"),
          mutant("sync stops one record short", "a sync covers all appended records")
              .edit("Journal", "syncer.await(wantedPosition)", "syncer.await(wantedPosition - 1)")
              .caughtBy("a sync must cover exactly the appended records"),
          mutant("roll skips a segment number", "segment numbers are consecutive")
              .failsTest(JOURNAL + "TruncationTest", "shouldKeepTheMarkInAHostCrash")
              .edit("SegmentPreallocator", "wanted = segment;", "wanted = segment + 1;"),
          mutant("mark renamed before its fsync", "a mark is synced before it gets its name")
              .failsTest(JOURNAL + "TruncationTest", "shouldKeepTheMarkInAHostCrash")
              .edit("Directories", "disk.sync(fresh, channel);", ""),
          mutant(
                  "name of the mark not synced",
                  "the truncation mark is durable before segments are deleted")
              .failsTest(JOURNAL + "TruncationTest", "shouldKeepTheMarkInAHostCrash")
              .edit("Directories", "disk.sync(file.getParent());", ""));

  private JournalMutants() {}
}
