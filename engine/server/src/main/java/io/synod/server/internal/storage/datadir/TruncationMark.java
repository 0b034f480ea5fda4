package io.synod.server.internal.storage.datadir;

import io.synod.server.internal.config.Remedies;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The {@code truncated} file, which says where a compacted journal starts. It is a small,
 * checksummed text file that is replaced atomically before any segment is deleted. A segment that
 * is missing for any other reason is therefore recognized as corruption.
 *
 * @param firstSegment the oldest retained segment.
 * @param firstRecord the number of that segment's first record.
 * @param through the highest instance of any deleted record. All instances up to it are chosen.
 * @param promised an upper bound of the ballots of the deleted records.
 * @param gapThrough the last chosen instance whose value the node has only in a snapshot, or 0.
 */
public record TruncationMark(
    long firstSegment, long firstRecord, long through, long promised, long gapThrough) {
  public static final String FILE_NAME = "truncated";

  /** The mark of a journal that has never been compacted. */
  static final TruncationMark NONE = new TruncationMark(0, 1, 0, 0, 0);

  private static final int MAX_LENGTH = 1024;

  /** A later version may append further pairs, which are ignored. */
  private static final Pattern TEXT =
      Pattern.compile(
          "(firstSegment=(\\d{1,18}) firstRecord=(\\d{1,18}) through=(\\d{1,18})"
              + " promised=(\\d{1,19})(?: gapThrough=(\\d{1,18}))?(?: \\w+=\\S*)*) crc32c=([0-9a-f]{8})\n");

  /** Whether compaction has deleted the segment that the manifest names as synced. */
  public boolean isBehind(final NodeManifest manifest) {
    return firstSegment > manifest.segment();
  }

  /**
   * Reads the mark of a directory, or returns {@link #NONE} if it has none.
   *
   * @throws JournalException if the file is corrupt or unreadable.
   */
  public static TruncationMark read(final Path directory) {
    final Path file = directory.resolve(FILE_NAME);
    try {
      if (Files.notExists(file)) {
        return NONE;
      }
      final Matcher text =
          TEXT.matcher(
              Files.size(file) > MAX_LENGTH
                  ? ""
                  : Files.readString(file, StandardCharsets.ISO_8859_1));
      if (!text.matches() || !text.group(7).equals(Checksum.of(text.group(1)))) {
        throw new JournalException(
            "the truncation mark is corrupt, so the start of the journal is unknown and the"
                + " node cannot start; "
                + Remedies.replace("ID")
                + ": file="
                + file);
      }
      return new TruncationMark(
          Long.parseLong(text.group(2)),
          Long.parseLong(text.group(3)),
          Long.parseLong(text.group(4)),
          Long.parseLong(text.group(5)),
          text.group(6) == null ? 0 : Long.parseLong(text.group(6)));
    } catch (final NumberFormatException ex) {
      throw new JournalException(
          "the truncation mark holds an impossible ballot: file=" + file, ex);
    } catch (final IOException ex) {
      throw new JournalException(
          "the truncation mark cannot be read: file=" + file + " reason=" + Directories.reason(ex),
          ex);
    }
  }

  /**
   * Replaces the mark of a directory atomically, and syncs it before returning.
   *
   * @throws IOException if that fails. The file then holds either the old or the new mark.
   */
  public void write(final Disk disk, final Path directory) throws IOException {
    final String text =
        "firstSegment="
            + firstSegment
            + " firstRecord="
            + firstRecord
            + " through="
            + through
            + " promised="
            + promised
            + " gapThrough="
            + gapThrough;
    Directories.replace(
        disk, directory.resolve(FILE_NAME), text + " crc32c=" + Checksum.of(text) + "\n");
  }
}
