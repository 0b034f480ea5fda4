package io.synod.server.internal.health;

import io.synod.server.internal.datadir.Disk;
import io.synod.server.internal.datadir.NodeManifest;
import io.synod.server.internal.runtime.ThreadWorker;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.LongSupplier;
import org.agrona.CloseHelper;
import org.agrona.concurrent.NanoClock;

/**
 * Checks that a node could still write a promise and open a stream. A follower may do neither for
 * days, so it would otherwise find a fault only in the election that depends on it. The checks run
 * on a thread of their own, because any access to a hung disk may block.
 */
public final class StorageCheck implements AutoCloseable {
  /** A disk that needs a second or two for a sync is slow, but elections still succeed with it. */
  static final long HUNG_NS = TimeUnit.SECONDS.toNanos(5);

  static final String HUNG =
      "has a disk that hangs: a write or sync in data.dir has not returned for "
          + TimeUnit.NANOSECONDS.toSeconds(HUNG_NS)
          + " s; repair the disk, or replace the node";

  private static final long INTERVAL_NS = TimeUnit.SECONDS.toNanos(1);

  private final ThreadWorker thread = new ThreadWorker("synod-storage-check");
  private final ByteBuffer content = ByteBuffer.allocateDirect(Long.BYTES);
  private final Path dataDirectory;
  private final Path driverFile;
  private final Disk disk;
  private final LongSupplier journalPendingNs;
  private final NanoClock clock;
  private FileChannel scratch;
  private volatile long dueNs;
  private volatile String finding = "";
  private volatile boolean isClosed;

  /**
   * Creates a check that does nothing before {@link #start}.
   *
   * @param driverFile a file that exists for as long as the media driver's directory is intact.
   * @param journalPendingNs tells for how long the journal's oldest unfinished sync has run.
   */
  public StorageCheck(
      final Path dataDirectory,
      final Path driverFile,
      final Disk disk,
      final LongSupplier journalPendingNs,
      final NanoClock clock) {
    this.dataDirectory = dataDirectory;
    this.driverFile = driverFile;
    this.disk = disk;
    this.journalPendingNs = journalPendingNs;
    this.clock = clock;
    dueNs = clock.nanoTime();
  }

  public void start() {
    thread.start(this::run);
  }

  /**
   * Returns the fault in words that follow the node's name, or an empty string. This neither blocks
   * nor allocates.
   */
  public String fault() {
    return Math.max(clock.nanoTime() - dueNs, journalPendingNs.getAsLong()) >= HUNG_NS
        ? HUNG
        : finding;
  }

  /** Waits only briefly for the thread, which may be blocked by the disk. */
  @Override
  public void close() {
    isClosed = true;
    thread.wake();
    thread.join(INTERVAL_NS);
  }

  /** Runs all checks once. */
  void check() {
    finding = find();
    dueNs = clock.nanoTime() + INTERVAL_NS;
  }

  private void run() {
    while (!isClosed) {
      check();
      LockSupport.parkNanos(INTERVAL_NS);
    }
    CloseHelper.quietClose(scratch);
  }

  private String find() {
    if (Files.notExists(driverFile)) {
      return "has lost its Aeron directory, and can open no stream: restart it, and keep cleaners"
          + " such as systemd's RemoveIPC away from aeron.dir";
    }
    if (Files.notExists(dataDirectory.resolve(NodeManifest.FILE_NAME))) {
      return "has lost its data directory: mount data.dir again, or replace the node";
    }
    return Files.isWritable(dataDirectory) && trySync()
        ? ""
        : "cannot write to data.dir: check the free space, the permissions, the mount, the limit on"
            + " open files and the kernel's log";
  }

  /** Overwrites one block of a file without a name, so that a sync changes no metadata. */
  private boolean trySync() {
    final Path file = dataDirectory.resolve("storage-check.tmp");
    try {
      if (scratch == null) {
        scratch =
            FileChannel.open(
                file,
                StandardOpenOption.CREATE,
                StandardOpenOption.WRITE,
                StandardOpenOption.DELETE_ON_CLOSE);
      }
      disk.write(file, scratch, content.clear(), 0);
      disk.sync(file, scratch);
      return true;
    } catch (final IOException e) {
      CloseHelper.quietClose(scratch);
      scratch = null;
      return false;
    }
  }
}
