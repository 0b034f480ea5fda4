package io.synod.server.internal.storage.journal;

import io.synod.server.internal.runtime.UninterruptibleFiles;
import io.synod.server.internal.storage.datadir.Disk;
import io.synod.server.internal.storage.datadir.NodeManifest;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.Objects;
import org.agrona.CloseHelper;

/**
 * Replays the previous incarnation's redo log into the segments. The bytes of a segment never
 * change after they are appended, so the replay is idempotent and its order does not matter.
 *
 * <p>A corrupt block is skipped. Any bytes that only it held are then missing from their segment,
 * which recovery detects like any other corruption. Blocks of deleted segments are ignored.
 */
final class RedoRecovery implements AutoCloseable {
  private static final int READ_LENGTH = 1024 * 1024;

  private final Disk disk;
  private final List<Segment> segments;
  private final ByteBuffer blocks = ByteBuffer.allocateDirect(READ_LENGTH);
  private final ByteBuffer bytes = ByteBuffer.allocateDirect(READ_LENGTH);
  private Segment segment;
  private FileChannel channel;
  private int offset;

  private RedoRecovery(final Disk disk, final List<Segment> segments) {
    this.disk = disk;
    this.segments = segments;
  }

  /**
   * Replays the log, if there is one, and syncs the replayed bytes. It does nothing after a clean
   * shutdown, because the segments are then complete.
   *
   * @param previous the manifest that the previous incarnation left.
   * @throws JournalException if a newer version of Synod wrote the log.
   */
  static void run(
      final Disk disk,
      final Path directory,
      final NodeManifest previous,
      final List<Segment> segments)
      throws IOException {
    final Path file = directory.resolve(RedoFile.FILE_NAME);
    if (!previous.isCleanShutdown() && !Files.notExists(file)) {
      try (FileChannel log = UninterruptibleFiles.open(file, StandardOpenOption.READ);
          RedoRecovery recovery = new RedoRecovery(disk, segments)) {
        recovery.run(log);
      }
    }
  }

  /**
   * Deletes the log durably. Call this after all segments are synced and before anything is
   * appended, because a later replay would bring back a torn tail that recovery has discarded.
   */
  static void end(final Disk disk, final Path directory) throws IOException {
    if (Files.deleteIfExists(directory.resolve(RedoFile.FILE_NAME))) {
      disk.sync(directory);
    }
  }

  @Override
  public void close() {
    CloseHelper.close(channel);
  }

  private void run(final FileChannel log) throws IOException {
    final RedoBlock block = new RedoBlock(blocks);
    long at = 0;
    while (read(log, at)) {
      final int count = blocks.position() / RedoBlock.LENGTH;
      for (int i = 0; i < count; i++) {
        if (block.wrap(i).tryRestore()) {
          take(block);
        }
      }
      at += READ_LENGTH;
    }
    flush();
  }

  private boolean read(final FileChannel log, final long at) throws IOException {
    blocks.clear();
    int read = 0;
    while (read >= 0 && blocks.hasRemaining()) {
      read = log.read(blocks, at + blocks.position());
    }
    return blocks.position() > 0;
  }

  /** Buffers a block. Most blocks are adjacent in their segment, so they are written together. */
  private void take(final RedoBlock block) throws IOException {
    final boolean isNext =
        segment != null
            && segment.number() == block.segment()
            && segment.incarnation() == block.incarnation()
            && offset + bytes.position() == block.offset();
    if (!isNext || bytes.remaining() < block.length()) {
      flush();
      offset = block.offset();
      choose(block);
    }
    if (segment != null) {
      bytes.put(block.bytes(block.length()));
    }
  }

  private void choose(final RedoBlock block) throws IOException {
    final Segment found =
        segments.stream()
            .filter(each -> each.number() == block.segment())
            .filter(each -> each.incarnation() == block.incarnation())
            .findFirst()
            .orElse(null);
    if (!Objects.equals(found, segment)) {
      CloseHelper.close(channel);
      segment = found;
      channel =
          found == null
              ? null
              : UninterruptibleFiles.open(
                  found.file(), StandardOpenOption.WRITE, StandardOpenOption.DSYNC);
    }
  }

  private void flush() throws IOException {
    if (bytes.flip().hasRemaining()) {
      disk.writeThrough(segment.file(), channel, bytes, offset);
    }
    bytes.clear();
  }
}
