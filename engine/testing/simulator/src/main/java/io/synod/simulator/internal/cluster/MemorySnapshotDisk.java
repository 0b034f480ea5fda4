package io.synod.simulator.internal.cluster;

import io.synod.server.internal.storage.snapshot.SnapshotDisk;
import io.synod.simulator.internal.plan.SeededRandom;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.SeekableByteChannel;
import java.nio.file.NoSuchFileException;
import java.nio.file.OpenOption;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** One directory of snapshot files in memory. A crash loses nothing. */
final class MemorySnapshotDisk implements SnapshotDisk {
  private final Map<Path, Content> files = new HashMap<>();

  private SeededRandom random;
  private double errorRate;

  /** An error that the simulator has injected. */
  static final class InjectedError extends IOException {
    private static final long serialVersionUID = 1L;

    InjectedError() {
      super("simulated I/O error");
    }
  }

  private static final class Content {
    private byte[] bytes = {};
    private int length;
  }

  /** Sets the probability that an operation fails, and that a write corrupts a byte. */
  void errorRate(final double rate, final SeededRandom source) {
    errorRate = rate;
    random = source;
  }

  void lose(final Path file) {
    files.remove(file);
  }

  @Override
  public void sync(final Path path) throws IOException {
    access();
  }

  @Override
  public long freeBytes(final Path directory) {
    return isError() ? 0 : Long.MAX_VALUE;
  }

  @Override
  public SeekableByteChannel open(final Path file, final OpenOption... options) throws IOException {
    access();
    final List<OpenOption> given = List.of(options);
    if (given.contains(StandardOpenOption.TRUNCATE_EXISTING)
        || (given.contains(StandardOpenOption.CREATE) && !exists(file))) {
      files.put(file, new Content());
    }
    return new Channel(contentOf(file));
  }

  @Override
  public boolean exists(final Path path) {
    return files.containsKey(path);
  }

  @Override
  public void createDirectory(final Path directory) {}

  @Override
  public List<Path> list(final Path directory) throws IOException {
    access();
    return List.copyOf(files.keySet());
  }

  @Override
  public void move(final Path source, final Path target) throws IOException {
    access();
    files.put(target, contentOf(source));
    files.remove(source);
  }

  @Override
  public void delete(final Path file) throws IOException {
    access();
    files.remove(file);
  }

  private void access() throws InjectedError {
    if (isError()) {
      throw new InjectedError();
    }
  }

  private boolean isError() {
    return errorRate > 0 && random.chance(errorRate);
  }

  private Content contentOf(final Path file) throws NoSuchFileException {
    if (!exists(file)) {
      throw new NoSuchFileException(file.toString());
    }
    return files.get(file);
  }

  private final class Channel implements SeekableByteChannel {
    private final Content content;
    private int position;

    Channel(final Content content) {
      this.content = content;
    }

    @Override
    public int read(final ByteBuffer target) throws IOException {
      access();
      if (position >= content.length) {
        return -1;
      }
      final int count = Math.min(target.remaining(), content.length - position);
      target.put(content.bytes, position, count);
      position += count;
      return count;
    }

    @Override
    public int write(final ByteBuffer source) throws IOException {
      access();
      final int count = source.remaining();
      if (position + count > content.bytes.length) {
        content.bytes = Arrays.copyOf(content.bytes, 2 * (position + count));
      }
      source.get(content.bytes, position, count);
      if (count > 0 && isError()) {
        content.bytes[position + random.nextInt(count)] ^= 1;
      }
      position += count;
      content.length = Math.max(content.length, position);
      return count;
    }

    @Override
    public long position() {
      return position;
    }

    @Override
    public SeekableByteChannel position(final long value) {
      position = Math.toIntExact(value);
      return this;
    }

    @Override
    public long size() {
      return content.length;
    }

    @Override
    public SeekableByteChannel truncate(final long size) {
      content.length = (int) Math.min(content.length, size);
      return this;
    }

    @Override
    public boolean isOpen() {
      return true;
    }

    @Override
    public void close() {}
  }
}
