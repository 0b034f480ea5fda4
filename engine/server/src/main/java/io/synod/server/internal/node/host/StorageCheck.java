package io.synod.server.internal.node.host;

import io.synod.server.internal.runtime.ThreadWorker;
import io.synod.server.internal.storage.datadir.Disk;
import io.synod.server.internal.storage.datadir.NodeManifest;
import io.synod.server.internal.storage.datadir.StorageTimeouts;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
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

  static final String HUNG =
      "has a disk that hangs: a write or sync in data.dir has not returned for "
          + TimeUnit.NANOSECONDS.toSeconds(StorageTimeouts.HUNG_DISK_NS)
          + " s; repair the disk, or replace the node";

  /**
   * A thread that misses this many checks in a row is dead or hung. One step may need several
   * syncs.
   */
  static final int MAX_MISSED_PINGS = 10;

  private final ThreadWorker thread = new ThreadWorker("synod-storage-check");
  private final ByteBuffer content = ByteBuffer.allocateDirect(Long.BYTES);
  private final Path dataDirectory;
  private final Path driverFile;
  private final Disk disk;
  private final LongSupplier journalPendingNs;
  private final List<WatchedThread> threads = new ArrayList<>();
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
   * @param pings by the job of a background thread, a function whose result changes between two
   *     calls if that thread works.
   */
  public StorageCheck(
      final Path dataDirectory,
      final Path driverFile,
      final Disk disk,
      final LongSupplier journalPendingNs,
      final Map<String, LongSupplier> pings,
      final NanoClock clock) {
    this.dataDirectory = dataDirectory;
    this.driverFile = driverFile;
    this.disk = disk;
    this.journalPendingNs = journalPendingNs;
    pings.forEach((job, ping) -> threads.add(new WatchedThread(job, ping)));
    this.clock = clock;
    dueNs = clock.nanoTime();
  }

  /** Starts the thread, which also runs a short write to the data directory after each check. */
  public void start(final Runnable write) {
    thread.start(() -> run(write));
  }

  /**
   * Returns the fault as a phrase that follows the node's name, or an empty string. This neither
   * blocks nor allocates.
   */
  public String fault() {
    return Math.max(clock.nanoTime() - dueNs, journalPendingNs.getAsLong())
            >= StorageTimeouts.HUNG_DISK_NS
        ? HUNG
        : finding;
  }

  /** Waits only briefly for the thread, which may be blocked by the disk. */
  @Override
  public void close() {
    isClosed = true;
    thread.wake();
    thread.join(StorageTimeouts.DISK_CHECK_INTERVAL_NS);
  }

  /** Runs all checks once. */
  void check() {
    threads.forEach(WatchedThread::ping);
    finding = find();
    dueNs = clock.nanoTime() + StorageTimeouts.DISK_CHECK_INTERVAL_NS;
  }

  private void run(final Runnable write) {
    while (!isClosed) {
      check();
      write.run();
      LockSupport.parkNanos(StorageTimeouts.DISK_CHECK_INTERVAL_NS);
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
    for (final WatchedThread watched : threads) {
      if (watched.missed >= MAX_MISSED_PINGS) {
        return "has a dead or hung thread that "
            + watched.job
            + ": take a thread dump, and restart the node";
      }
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

  /** Counts checks instead of time, so that a pause of the whole process accuses no thread. */
  private static final class WatchedThread {
    private final String job;
    private final LongSupplier ping;
    private long progress = -1;
    private int missed;

    WatchedThread(final String job, final LongSupplier ping) {
      this.job = job;
      this.ping = ping;
    }

    void ping() {
      final long now = ping.getAsLong();
      missed = now == progress ? missed + 1 : 0;
      progress = now;
    }
  }
}
