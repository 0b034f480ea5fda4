package io.synod.verification.mutation;

import static io.synod.verification.mutation.Mutant.mutant;

import java.util.List;

/** Breaks the rules for syncing, verifying and transferring snapshot files. */
final class SnapshotFileMutants {
  static final List<Mutant> ALL =
      List.of(
          mutant("snapshot renamed before its fsync", "a file is synced before it gets its name")
              .edit("SnapshotDirectory", "      disk.sync(part);\n", ""),
          mutant("failed sync of a piece repeated", "a failed fsync is final")
              .failsTest(
                  "server.internal.storage.snapshot.SnapshotDirectoryTest",
                  "shouldDiscardASnapshotAfterAFailedSyncThatTheStateMachineIgnores")
              .edit("PacedWriter", "if (failure != null) {", "if (false) {"),
          mutant("transfer resumed from the page cache", "a failed fsync is final")
              .failsTest(
                  "server.internal.storage.snapshot.SnapshotTransferTest",
                  "shouldNotResumeAfterBytesThatAFailedSyncHasLost")
              .edit("SnapshotFetcher", "disk.evict(file);", ""),
          mutant("name of a snapshot not synced", "the log is truncated only at a durable snapshot")
              .edit(
                  "SnapshotDirectory",
                  "publish(part, instance);",
                  "disk.move(part, file(instance));"),
          mutant(
                  "snapshot not read back",
                  "the log is truncated only below a snapshot that was verified")
              .failsTest(
                  "server.internal.storage.snapshot.SnapshotDirectoryTest",
                  "shouldNotPublishAFileThatReadsBackCorrupt")
              .edit(
                  "SnapshotDirectory",
                  "head = SnapshotReader.verify(disk, part, clusterId);",
                  "head = SnapshotReader.head(part);"),
          mutant(
                  "log truncated at the newest snapshot",
                  "every snapshot that is kept covers the truncation")
              .edit(
                  "SnapshotDirectory",
                  "verified.size() < kept ? 0 : verified.get(0).instance();",
                  "verified.isEmpty() ? 0 : newest().instance();"),
          mutant("late segment taken for a full disk", "only a full disk costs the older snapshots")
              .failsTest(
                  "server.internal.storage.snapshot.CompactionTest",
                  "shouldNotFreeSpaceOnASnapshotRequestIfASegmentIsOnlyLate")
              .edit("LogCompactor", "&& !store.outOfSpaceReason().isEmpty()", ""),
          mutant("corrupt part of a snapshot trusted", "each chunk must match its checksum")
              .failsTest(
                  "server.internal.storage.snapshot.SnapshotDirectoryTest",
                  "shouldNotPublishAFileThatReadsBackCorrupt")
              .edit(
                  "SnapshotReader",
                  "if (chunk.checksum() != (int) crc.getValue()) {",
                  "if (false) {")
              .edit("SnapshotReader", "end.contentChecksum() != (int) content.getValue()", "false"),
          mutant(
                  "no fallback to an older snapshot",
                  "an older snapshot stands in for a corrupt one")
              .failsTest(
                  "server.internal.storage.snapshot.SnapshotDirectoryTest",
                  "shouldFallBackIfTheNewestIsCorruptForeignOrMisnamed")
              .edit(
                  "SnapshotDirectory",
                  "warnings.accept(ex.getMessage() + \"; falling back to an older snapshot\");",
                  "warnings.accept(ex.getMessage());\n          return false;"),
          mutant("event numbers reset after a restart", "an event keeps its number after a restart")
              .edit("SystemState", "    published = others.published;\n", ""));

  private SnapshotFileMutants() {}
}
