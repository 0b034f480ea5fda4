package io.synod.server.internal.storage.journal;

import io.synod.server.internal.runtime.UninterruptibleFiles;
import io.synod.server.internal.storage.datadir.Directories;
import io.synod.server.internal.storage.datadir.JournalException;
import java.io.IOException;
import java.nio.MappedByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.StandardOpenOption;
import java.util.function.Consumer;
import org.agrona.BufferUtil;
import org.agrona.CloseHelper;

/**
 * A small LRU cache of segments that are mapped for reading. It excludes the active segment, which
 * its appender maps.
 */
public final class SegmentMaps implements AutoCloseable {
  private static final int CAPACITY = 4;
  private static final int MAX_LENGTH = Integer.MAX_VALUE & -4096;

  private final long[] numbers = new long[CAPACITY];
  private final SegmentMemory[] memories = new SegmentMemory[CAPACITY];
  private final AutoCloseable[] owners = new AutoCloseable[CAPACITY];
  private final long[] lastUsed = new long[CAPACITY];
  private final Consumer<AutoCloseable> closer;
  private long uses;

  /** Creates a cache that unmaps evicted segments immediately. */
  public SegmentMaps() {
    this(CloseHelper::quietClose);
  }

  /** Creates a cache that passes evicted mappings to {@code closer}, because unmapping is slow. */
  public SegmentMaps(final Consumer<AutoCloseable> closer) {
    this.closer = closer;
  }

  /**
   * Returns the memory of a segment, and maps it if necessary. The memory is valid until this is
   * called for another segment.
   *
   * @throws JournalException if the file cannot be mapped.
   */
  public SegmentMemory map(final Segment segment) {
    for (int i = 0; i < CAPACITY; i++) {
      if (numbers[i] == segment.number()) {
        lastUsed[i] = ++uses;
        return memories[i];
      }
    }
    try {
      return open(segment, UninterruptibleFiles.open(segment.file(), StandardOpenOption.READ));
    } catch (final IOException ex) {
      throw new JournalException(
          "a segment cannot be read: file=" + segment.file() + " reason=" + Directories.reason(ex),
          ex);
    }
  }

  private SegmentMemory open(final Segment segment, final FileChannel channel) throws IOException {
    try {
      final long length = Math.min(channel.size(), MAX_LENGTH);
      final MappedByteBuffer bytes = channel.map(FileChannel.MapMode.READ_ONLY, 0, length);
      final SegmentMemory memory = new SegmentMemory();
      memory.wrap(bytes, segment.file(), channel);
      memory.salt(segment.salt());
      keep(
          segment.number(),
          memory,
          () -> {
            BufferUtil.free(bytes);
            channel.close();
          });
      return memory;
    } catch (final IOException | RuntimeException | Error ex) {
      CloseHelper.quietClose(channel);
      throw ex;
    }
  }

  /** Calls {@link SegmentMemory#age} for every mapped segment. */
  void age() {
    for (final SegmentMemory memory : memories) {
      if (memory != null) {
        memory.age(MappedPages.NONE_FRESH);
      }
    }
  }

  /**
   * Adopts a segment that is already mapped.
   *
   * @param owner the object to close when the segment is evicted.
   */
  void keep(final long number, final SegmentMemory memory, final AutoCloseable owner) {
    int oldest = 0;
    for (int i = 1; i < CAPACITY; i++) {
      if (lastUsed[i] < lastUsed[oldest]) {
        oldest = i;
      }
    }
    release(oldest);
    numbers[oldest] = number;
    memories[oldest] = memory;
    owners[oldest] = owner;
    lastUsed[oldest] = ++uses;
  }

  /** Unmaps the segments before a number. A deleted file keeps its blocks while it is mapped. */
  void releaseBefore(final long number) {
    for (int i = 0; i < CAPACITY; i++) {
      if (numbers[i] < number) {
        release(i);
      }
    }
  }

  @Override
  public void close() {
    for (int i = 0; i < CAPACITY; i++) {
      release(i);
    }
  }

  private void release(final int index) {
    if (numbers[index] != 0) {
      closer.accept(owners[index]);
      numbers[index] = 0;
      lastUsed[index] = 0;
      memories[index] = null;
      owners[index] = null;
    }
  }
}
