package io.synod.verification.disk;

import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.LocalDateTime;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Function;

/**
 * Computes the segments as the next start will see them, after replaying the redo log. It parses
 * the log itself, because the journal is the code under test.
 */
final class RedoneSegments {
  private static final String REDO = "redo";
  private static final Path SEGMENTS = Path.of("data", "segments");
  private static final DateTimeFormatter NAMES =
      DateTimeFormatter.ofPattern("yyyyMMdd-HHmmss", Locale.ROOT);
  private static final int BLOCK_LENGTH = 4096;
  private static final int HEAD_LENGTH = 64;
  private static final int ROUND_OFFSET = 32;

  private final Map<Path, Redone> known = new HashMap<>();

  /** A segment into which the log has been replayed. */
  private record Redone(byte[] bytes, SegmentRecords records) {}

  /**
   * A range of a segment that the log holds.
   *
   * @param segment the path of the segment's file, relative to the root.
   * @param offset the offset of the range in the segment.
   * @param at the offset of the block in the log's file.
   */
  private record Block(Path segment, int offset, int at, int length) {
    byte[] writeOver(final byte[] bytes, final byte[] log) {
      final byte[] over =
          offset + length <= bytes.length ? bytes : Arrays.copyOf(bytes, offset + length);
      final byte[] block = Arrays.copyOfRange(log, at, at + BLOCK_LENGTH);
      // The header holds the bytes that the stamp of each later sector has displaced.
      for (int sector = 1; sector < BLOCK_LENGTH / FileImage.SECTOR_LENGTH; sector++) {
        System.arraycopy(
            block,
            ROUND_OFFSET + sector * Integer.BYTES,
            block,
            sector * FileImage.SECTOR_LENGTH,
            Integer.BYTES);
      }
      System.arraycopy(block, HEAD_LENGTH, over, offset, length);
      return over;
    }
  }

  /** Returns the records that would survive a host crash, file by file. */
  List<SegmentRecords> onStableStorage(final SimulatedFiles files) {
    final Map<Path, FileImage> reachable = files.reachable();
    final Map<Path, byte[]> redone = redone(reachable, FileImage::stable);
    final List<SegmentRecords> all = new ArrayList<>();
    reachable.forEach(
        (path, image) -> {
          if (redone.containsKey(path)) {
            all.add(records(path, redone.get(path)));
          } else if (!path.endsWith(REDO)) {
            all.add(image.records());
          }
        });
    return all;
  }

  /** Returns the records that the next start will read, file by file. */
  static List<SegmentRecords> asRead(final SimulatedFiles files) {
    final Map<Path, FileImage> named = files.named();
    final Map<Path, byte[]> redone = redone(named, FileImage::content);
    return named.entrySet().stream()
        .map(
            file ->
                redone.containsKey(file.getKey())
                    ? SegmentRecords.of(redone.get(file.getKey()))
                    : recordsOf(file))
        .toList();
  }

  /**
   * Whether record numbers increase throughout the segments. A record that is out of order is a
   * leftover in a recycled file.
   */
  static boolean isInOrder(final SimulatedFiles files) {
    return isInOrder(files.named(), file -> SegmentRecords.of(file.content()));
  }

  /** Like {@link #isInOrder(SimulatedFiles)}, but for the synced data only. */
  static boolean isStableInOrder(final SimulatedFiles files) {
    return isInOrder(files.reachable(), FileImage::records);
  }

  private static boolean isInOrder(
      final Map<Path, FileImage> files, final Function<FileImage, SegmentRecords> records) {
    final Map<Path, FileImage> segments = new TreeMap<>(files);
    segments.keySet().removeIf(path -> !path.startsWith(SEGMENTS));
    final long[] last = {0};
    return segments.values().stream()
        .flatMap(file -> records.apply(file).all().stream())
        .allMatch(
            found -> {
              final boolean isNext = found.number() >= last[0];
              last[0] = found.number();
              return isNext;
            });
  }

  /** Whether there is a non-empty redo log. */
  static boolean hasLog(final SimulatedFiles files) {
    return files.named().entrySet().stream()
        .filter(file -> file.getKey().endsWith(REDO))
        .anyMatch(file -> !blocks(file.getKey(), file.getValue().content()).isEmpty());
  }

  /** Returns the records in a file. The redo log has none, even if it holds complete copies. */
  static SegmentRecords recordsOf(final Map.Entry<Path, FileImage> file) {
    return SegmentRecords.of(
        file.getKey().endsWith(REDO) ? new byte[0] : file.getValue().content());
  }

  private SegmentRecords records(final Path path, final byte[] bytes) {
    final Redone before = known.get(path);
    if (before != null && Arrays.equals(before.bytes, bytes)) {
      return before.records;
    }
    final SegmentRecords records = SegmentRecords.of(bytes);
    known.put(path, new Redone(bytes, records));
    return records;
  }

  /** Returns the replayed bytes of each segment for which the log has a block. */
  private static Map<Path, byte[]> redone(
      final Map<Path, FileImage> files, final Function<FileImage, byte[]> bytes) {
    final Map<Path, byte[]> redone = new HashMap<>();
    files.forEach(
        (path, image) -> {
          if (path.endsWith(REDO)) {
            final byte[] log = bytes.apply(image);
            for (final Block block : blocks(path, log)) {
              final FileImage segment = files.get(block.segment);
              if (segment != null) {
                redone.compute(
                    block.segment,
                    (each, before) ->
                        block.writeOver(
                            before == null ? bytes.apply(segment).clone() : before, log));
              }
            }
          }
        });
    return redone;
  }

  private static List<Block> blocks(final Path file, final byte[] log) {
    final List<Block> blocks = new ArrayList<>();

    final ByteBuffer bytes = ByteBuffer.wrap(log);
    for (int at = 0; at <= log.length - BLOCK_LENGTH; at += BLOCK_LENGTH) {
      final int length = bytes.getInt(at + 4);
      if (length > 0
          && length <= BLOCK_LENGTH - HEAD_LENGTH
          && bytes.getInt(at) == checksum(log, at, length)) {
        final Path segment =
            file.resolveSibling("segments")
                .resolve(String.format(Locale.ROOT, "%019d", bytes.getLong(at + 8)))
                .resolve(
                    LocalDateTime.ofEpochSecond(bytes.getLong(at + 16), 0, ZoneOffset.UTC)
                            .format(NAMES)
                        + ".cq4");
        blocks.add(new Block(segment, bytes.getInt(at + 24), at, length));
      }
    }
    return blocks;
  }

  private static int checksum(final byte[] log, final int at, final int length) {
    return SegmentRecords.checksum(log, at + 4, HEAD_LENGTH - 4 + length);
  }
}
