package io.synod.server.internal.storage.datadir;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.util.concurrent.atomic.AtomicLongArray;
import org.agrona.concurrent.NanoClock;

/** Notes when each sync begins, so that another thread can see that one does not return. */
public final class TimedDisk implements Disk {
  /** More than the number of threads that sync at once. A sync without a slot is not timed. */
  private static final int SLOTS = 16;

  private static final long FREE = 0;

  private final AtomicLongArray startsNs = new AtomicLongArray(SLOTS + 1);
  private final Disk disk;
  private final NanoClock clock;

  public TimedDisk(final Disk disk, final NanoClock clock) {
    this.disk = disk;
    this.clock = clock;
  }

  /** Returns for how long the oldest unfinished sync has run, or 0. Any thread may call this. */
  public long pendingNs() {
    long longestNs = 0;
    for (int slot = 0; slot < SLOTS; slot++) {
      final long startNs = startsNs.get(slot);
      if (startNs != FREE) {
        longestNs = Math.max(longestNs, clock.nanoTime() - startNs);
      }
    }
    return longestNs;
  }

  @Override
  public void sync(final Path file, final FileChannel channel) throws IOException {
    final int slot = begin();
    try {
      disk.sync(file, channel);
    } finally {
      startsNs.set(slot, FREE);
    }
  }

  @Override
  public void sync(final Path path) throws IOException {
    final int slot = begin();
    try {
      disk.sync(path);
    } finally {
      startsNs.set(slot, FREE);
    }
  }

  @Override
  public void writeThrough(
      final Path file, final FileChannel channel, final ByteBuffer bytes, final long offset)
      throws IOException {
    final int slot = begin();
    try {
      disk.writeThrough(file, channel, bytes, offset);
    } finally {
      startsNs.set(slot, FREE);
    }
  }

  @Override
  public void write(
      final Path file, final FileChannel channel, final ByteBuffer bytes, final long offset)
      throws IOException {
    disk.write(file, channel, bytes, offset);
  }

  @Override
  public FileChannel openForBlocks(final Path file) throws IOException {
    return disk.openForBlocks(file);
  }

  @Override
  public boolean zero(final Path file, final long length) throws IOException {
    return disk.zero(file, length);
  }

  @Override
  public String origin(final Path file) throws IOException {
    return disk.origin(file);
  }

  @Override
  public long usedBytes(final Path file) {
    return disk.usedBytes(file);
  }

  private int begin() {
    // Setting the lowest bit keeps the time apart from FREE.
    final long startNs = clock.nanoTime() | 1;
    int slot = 0;
    while (slot < SLOTS && !startsNs.compareAndSet(slot, FREE, startNs)) {
      slot++;
    }
    return slot;
  }
}
