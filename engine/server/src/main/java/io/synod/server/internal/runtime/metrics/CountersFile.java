package io.synod.server.internal.runtime.metrics;

import io.synod.server.internal.runtime.UninterruptibleFiles;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.MappedByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import org.agrona.BufferUtil;
import org.agrona.concurrent.UnsafeBuffer;
import org.agrona.concurrent.status.AtomicCounter;
import org.agrona.concurrent.status.CountersManager;
import org.agrona.concurrent.status.CountersReader;

/**
 * Publishes a node's metrics in a memory-mapped file, like the counters in Aeron's CnC file. One
 * thread writes it, and any process may read it. A 64-byte header (magic number, version and
 * capacity) precedes Agrona's counter metadata and values.
 */
public final class CountersFile implements AutoCloseable {
  public static final int MAX_COUNTERS = 512;

  private static final long MAGIC = 0x53594e4f44435452L;
  private static final int VERSION = 1;
  private static final int VERSION_OFFSET = 8;
  private static final int COUNTERS_OFFSET = 12;
  private static final int HEADER_LENGTH = 64;
  private static final int METADATA_LENGTH = MAX_COUNTERS * CountersReader.METADATA_LENGTH;
  private static final int VALUES_LENGTH = MAX_COUNTERS * CountersReader.COUNTER_LENGTH;
  private static final int FILE_LENGTH = HEADER_LENGTH + METADATA_LENGTH + VALUES_LENGTH;

  private final MappedByteBuffer mapped;
  private final CountersManager counters;

  // The writer changes these without the lock, so that a reader can never make it wait.
  private final Map<String, AtomicCounter> byName = new ConcurrentHashMap<>();
  private final List<String> names = new CopyOnWriteArrayList<>();

  private boolean isClosed;

  private CountersFile(final MappedByteBuffer mapped) {
    this.mapped = mapped;
    final UnsafeBuffer header = new UnsafeBuffer(mapped, 0, HEADER_LENGTH);
    counters =
        new CountersManager(
            new UnsafeBuffer(mapped, HEADER_LENGTH, METADATA_LENGTH),
            new UnsafeBuffer(mapped, HEADER_LENGTH + METADATA_LENGTH, VALUES_LENGTH),
            StandardCharsets.US_ASCII);
    header.putInt(VERSION_OFFSET, VERSION);
    header.putInt(COUNTERS_OFFSET, MAX_COUNTERS);
    header.putLongRelease(0, MAGIC);
  }

  /**
   * Creates a file without counters, replacing an existing one.
   *
   * @throws UncheckedIOException if the file cannot be written.
   */
  public static CountersFile create(final Path file) {
    try (FileChannel channel =
        UninterruptibleFiles.open(
            file,
            StandardOpenOption.CREATE,
            StandardOpenOption.READ,
            StandardOpenOption.WRITE,
            StandardOpenOption.TRUNCATE_EXISTING)) {
      // Allocate the blocks now, because a store into a sparse mapped page on a full disk raises
      // SIGBUS.
      channel.write(ByteBuffer.allocate(FILE_LENGTH));
      return new CountersFile(channel.map(FileChannel.MapMode.READ_WRITE, 0, FILE_LENGTH));
    } catch (final IOException e) {
      throw new UncheckedIOException("cannot write the counters: file=" + file, e);
    }
  }

  /** Creates counters that only this process can read. */
  public static CountersFile inMemory() {
    return new CountersFile((MappedByteBuffer) ByteBuffer.allocateDirect(FILE_LENGTH));
  }

  /**
   * Reads all counters of a file by name, in the order of their creation. The node may be running.
   *
   * @throws IllegalArgumentException if it is not a counters file of this version.
   * @throws UncheckedIOException if the file cannot be read.
   */
  public static Map<String, Long> read(final Path file) {
    try (FileChannel channel = UninterruptibleFiles.open(file, StandardOpenOption.READ)) {
      if (channel.size() != FILE_LENGTH) {
        throw new IllegalArgumentException(
            "not a counters file: file=" + file + " length=" + channel.size());
      }
      final MappedByteBuffer mapped = channel.map(FileChannel.MapMode.READ_ONLY, 0, FILE_LENGTH);
      try {
        return read(mapped, file);
      } finally {
        BufferUtil.free(mapped);
      }
    } catch (final IOException e) {
      throw new UncheckedIOException("cannot read the counters: file=" + file, e);
    }
  }

  private static Map<String, Long> read(final MappedByteBuffer mapped, final Path file) {
    final UnsafeBuffer header = new UnsafeBuffer(mapped, 0, HEADER_LENGTH);
    if (header.getLongVolatile(0) != MAGIC
        || header.getInt(VERSION_OFFSET) != VERSION
        || header.getInt(COUNTERS_OFFSET) != MAX_COUNTERS) {
      throw new IllegalArgumentException("not a counters file of this version: file=" + file);
    }
    return values(
        new CountersReader(
            new UnsafeBuffer(mapped, HEADER_LENGTH, METADATA_LENGTH),
            new UnsafeBuffer(mapped, HEADER_LENGTH + METADATA_LENGTH, VALUES_LENGTH),
            StandardCharsets.US_ASCII));
  }

  /**
   * Adds a counter, which readers do not get until it is set. Only the writer may call this.
   *
   * @param name the key of a series; see {@link Metric#key}.
   */
  public AtomicCounter add(final String name) {
    final AtomicCounter counter = counters.newCounter(name);
    counter.set(Metrics.ABSENT);
    byName.put(name, counter);
    names.add(name);
    return counter;
  }

  /** Removes a counter, and frees its space. Only the writer may call this. */
  void remove(final String name) {
    names.remove(name);
    byName.remove(name).close();
  }

  /**
   * Returns the current value of a counter without allocating. Any thread may call this.
   *
   * @param defaultValue the result if there is no such counter or the file is closed.
   */
  public synchronized long value(final String name, final long defaultValue) {
    final AtomicCounter counter = isClosed ? null : byName.get(name);
    final long value = counter == null ? Metrics.ABSENT : counter.get();
    return value == Metrics.ABSENT ? defaultValue : value;
  }

  /**
   * Returns all counters by name in the order of their creation, or none if the file is closed. Any
   * thread may call this.
   */
  public synchronized Map<String, Long> values() {
    final Map<String, Long> values = new LinkedHashMap<>(2 * names.size());
    for (final String name : names) {
      final long value = value(name, Metrics.ABSENT);
      if (value != Metrics.ABSENT) {
        values.put(name, value);
      }
    }
    return values;
  }

  private static Map<String, Long> values(final CountersReader reader) {
    final Map<String, Long> values = new LinkedHashMap<>();
    reader.forEach((value, id, label) -> values.put(label, value));
    values.values().removeIf(value -> value == Metrics.ABSENT);
    return values;
  }

  /** Unmaps the file but does not delete it. The counters must not be used afterwards. */
  @Override
  public synchronized void close() {
    if (!isClosed) {
      isClosed = true;
      BufferUtil.free(mapped);
    }
  }
}
