package io.synod.cli.internal.backup;

import io.synod.cli.internal.FileProblem;
import io.synod.cli.internal.SnapshotVerifier;
import io.synod.cli.internal.UserException;
import io.synod.server.internal.datadir.Checksum;
import io.synod.server.internal.snapshot.SnapshotException;
import io.synod.server.internal.snapshot.SnapshotMetadata;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.zip.CRC32C;

/**
 * A backup directory. It holds a snapshot of a cluster's state, and a manifest that describes the
 * snapshot and has its checksum.
 *
 * @param instance the last instance that was applied to the state.
 * @param source the address of the node that provided the snapshot.
 * @param takenAt the time of the backup by the clock of the host that ran the command.
 * @param bytes the length of the snapshot file.
 * @param checksum the CRC32C of the snapshot file.
 */
record Backup(
    Path directory,
    long clusterId,
    long instance,
    long stateHash,
    String source,
    Instant takenAt,
    long bytes,
    int checksum) {
  static final String SNAPSHOT = "state.synod";

  private static final String MANIFEST = "backup.txt";
  private static final int MAX_LENGTH = 4096;
  private static final Pattern TEXT =
      Pattern.compile(
          """
          (synodBackup=1
          clusterId=(\\d{1,19})
          instance=(\\d{1,18})
          stateHash=([0-9a-f]{16})
          source=(\\S{1,512})
          takenAt=([-0-9T:.Z]{1,40})
          file=state\\.synod
          bytes=(\\d{1,18})
          fileCrc32c=([0-9a-f]{8})
          )crc32c=([0-9a-f]{8})
          """);

  /**
   * Reads the manifest of a backup.
   *
   * @throws UserException if it is missing or corrupt.
   */
  static Backup read(final Path directory) {
    final Path file = directory.resolve(MANIFEST);
    try {
      if (!Files.isRegularFile(file)) {
        throw new UserException(directory + " is not a backup: it has no " + MANIFEST);
      }
      final Matcher text =
          TEXT.matcher(
              Files.size(file) > MAX_LENGTH
                  ? ""
                  : Files.readString(file, StandardCharsets.ISO_8859_1));
      if (!text.matches() || !Checksum.of(text.group(1)).equals(text.group(9))) {
        throw new UserException(
            file + " is corrupt or was written by a newer version: use another backup, or upgrade");
      }
      return new Backup(
          directory,
          Long.parseLong(text.group(2)),
          Long.parseLong(text.group(3)),
          Long.parseUnsignedLong(text.group(4), 16),
          text.group(5),
          Instant.parse(text.group(6)),
          Long.parseLong(text.group(7)),
          Integer.parseUnsignedInt(text.group(8), 16));
    } catch (final IOException e) {
      throw new UserException(file + " cannot be read: " + FileProblem.describe(e), e);
    }
  }

  /** Writes the manifest. */
  void write() throws IOException {
    final String text =
        String.format(
            Locale.ROOT,
            """
            synodBackup=1
            clusterId=%d
            instance=%d
            stateHash=%016x
            source=%s
            takenAt=%s
            file=%s
            bytes=%d
            fileCrc32c=%08x
            """,
            clusterId,
            instance,
            stateHash,
            source,
            takenAt,
            SNAPSHOT,
            bytes,
            checksum);
    Files.writeString(
        directory.resolve(MANIFEST),
        text + "crc32c=" + Checksum.of(text) + "\n",
        StandardCharsets.ISO_8859_1);
  }

  /** Returns the path of the snapshot file. */
  Path file() {
    return directory.resolve(SNAPSHOT);
  }

  /**
   * Verifies the snapshot's checksums and compares it with the manifest.
   *
   * @throws UserException if it is corrupt or does not match.
   */
  SnapshotMetadata verify() {
    final SnapshotMetadata head;
    final int found;
    try {
      head = SnapshotVerifier.verify(file());
      found = checksumOf(file());
    } catch (final SnapshotException e) {
      throw new UserException(e.getMessage(), e);
    } catch (final IOException e) {
      throw new UserException(file() + " cannot be read: " + FileProblem.describe(e), e);
    }
    if (found != checksum
        || head.clusterId() != clusterId
        || head.instance() != instance
        || head.stateHash() != stateHash) {
      throw new UserException(
          file()
              + " is intact, but does not match the manifest: clusterId="
              + head.clusterId()
              + " instance="
              + head.instance());
    }
    return head;
  }

  static int checksumOf(final Path file) throws IOException {
    final CRC32C crc = new CRC32C();
    try (var input = Files.newInputStream(file)) {
      final byte[] part = new byte[1 << 16];
      for (int length = input.read(part); length >= 0; length = input.read(part)) {
        crc.update(part, 0, length);
      }
    }
    return (int) crc.getValue();
  }
}
