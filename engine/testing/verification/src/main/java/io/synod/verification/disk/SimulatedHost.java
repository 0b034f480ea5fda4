package io.synod.verification.disk;

import io.synod.server.internal.runtime.Worker;
import io.synod.server.internal.storage.datadir.Disk;
import io.synod.server.internal.storage.journal.JournalSettings;
import io.synod.simulator.internal.cluster.CrashSignal;
import io.synod.simulator.internal.plan.SeededRandom;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * The host as one process of a simulated node sees it. An fsync takes simulated time if a worker
 * calls it. It may also fail, and the process may crash before or after it. Each incarnation has
 * its own host object.
 */
final class SimulatedHost implements Disk, Worker.Factory, SteppedWorker.Scheduler {
  /** The hooks through which the simulation crashes a process. */
  interface Events {
    /** The hooks of a process that never crashes. */
    Events NONE =
        new Events() {
          @Override
          public void onBoundary() {}

          @Override
          public void onDeath() {}
        };

    /** Called at a possible crash point. Throws a {@link CrashSignal} to crash the process. */
    void onBoundary();

    /** Called when the process crashes. Its later actions have no effect. */
    void onDeath();
  }

  /**
   * A segment's fsync can take longer than the redo log's, because it may have many dirty pages.
   */
  private static final int MAX_SYNCS_PER_SEGMENT = 8;

  private final SimulatedFiles files;
  private final SeededRandom random;
  private final Events events;
  private final List<SteppedWorker> workers = new ArrayList<>();
  private final Set<SteppedWorker> snapshotWorkers = new HashSet<>();
  private long nowNs;
  private long minForceNs;
  private long maxSyncNs;
  private long syncs;
  private boolean failsSync;

  /**
   * Whether the injected failure waits for a segment's fsync. It usually does, because segments are
   * synced less often than the other files.
   */
  private boolean failsSegment;

  private boolean hasFailed;
  private boolean hasLostRecords;
  private boolean isDead;

  SimulatedHost(final SimulatedFiles files, final SeededRandom random, final Events events) {
    this.files = files;
    this.random = random;
    this.events = events;
  }

  void syncDelayNs(final long minNs, final long maxNs) {
    minForceNs = minNs;
    maxSyncNs = maxNs;
  }

  void failSync(final boolean fails) {
    failsSync = fails;
    failsSegment = fails && random.nextInt(4) != 0;
  }

  /** Returns the number of fsyncs so far. */
  long syncs() {
    return syncs;
  }

  /** Whether an fsync has failed. */
  boolean hasFailed() {
    return hasFailed;
  }

  /** Whether the failed fsync was that of a segment. */
  boolean hasLostRecords() {
    return hasLostRecords;
  }

  boolean isDead() {
    return isDead;
  }

  /** Runs the workers that are ready at the given simulated time. */
  void doWork(final long now) {
    nowNs = now;
    workers.removeIf(SteppedWorker::hasEnded);
    for (int i = 0; i < workers.size() && !isDead; i++) {
      final SteppedWorker worker = workers.get(i);
      while (!isDead && (worker.isReady() || worker.isServed(nowNs))) {
        worker.step();
      }
    }
  }

  /** Marks the process as crashed, so that its fsyncs have no effect. */
  void die() {
    isDead = true;
  }

  /** Ends the threads of a process that has been closed. */
  void end() {
    isDead = true;
    workers.forEach(SteppedWorker::join);
  }

  @Override
  public Worker create(final String name) {
    final SteppedWorker worker = new SteppedWorker(name, this, random);
    workers.add(worker);
    return worker;
  }

  /** Creates a worker that loses no journal records if one of its fsyncs fails. */
  Worker createForSnapshots(final String name, final SeededRandom delays) {
    final SteppedWorker worker = new SteppedWorker(name, this, delays);
    snapshotWorkers.add(worker);
    return worker;
  }

  @Override
  public void onStart(final SteppedWorker worker) {
    if (!workers.contains(worker)) {
      workers.add(worker);
    }
  }

  @Override
  public void delay() throws IOException {
    boundary();
    await(1);
  }

  @Override
  public void sync(final Path file, final FileChannel channel) throws IOException {
    boundary();
    if (!Files.exists(file)) {
      // The file was deleted meanwhile. An fsync of a real, open channel would succeed.
      return;
    }
    final FileImage image = files.image(file);
    final long begin = files.beginSync();
    final byte[] content = image.content();
    await(isSegment(file) ? 1 + random.nextInt(MAX_SYNCS_PER_SEGMENT) : 1);
    if (failsSync && (isSegment(file) || !failsSegment)) {
      failsSync = false;
      if (!snapshotWorkers.contains(caller())) {
        hasFailed = true;
        hasLostRecords = isSegment(file);
      }
      final long seed = random.nextLong();
      image.failSync(content, begin, page -> (SeededRandom.mix(seed + page) & 1) == 0);
      throw new IOException("Input/output error");
    }
    image.sync(content, begin);
    syncs++;
    boundary();
  }

  @Override
  public void sync(final Path path) throws IOException {
    if (!Files.isDirectory(path)) {
      sync(path, null);
      return;
    }
    boundary();
    final long begin = files.beginSync();
    final Map<String, Object> names = files.names(path);
    await(1);
    files.syncNames(path, names, begin);
    syncs++;
    boundary();
  }

  @Override
  public void write(
      final Path file, final FileChannel channel, final ByteBuffer bytes, final long offset)
      throws IOException {
    files.image(file).rewritten(offset, offset + bytes.remaining());
    Disk.super.write(file, channel, bytes, offset);
  }

  /** Writes the zeros explicitly, so that the result does not depend on the host's file system. */
  @Override
  public boolean zero(final Path file, final long length) throws IOException {
    boundary();
    files.image(file).zero(length);
    return true;
  }

  /** Every file counts the same, so that a run does not depend on the host's file system. */
  @Override
  public long usedBytes(final Path file) {
    return JournalSettings.TINY_SEGMENT_LENGTH_BYTES;
  }

  private static boolean isSegment(final Path file) {
    return file.toString().endsWith(".cq4");
  }

  /**
   * Waits for the disk. The node's thread blocks in the call, while a worker yields to the
   * scheduler.
   */
  private void await(final int syncs) throws IOException {
    final SteppedWorker caller = caller();
    if (caller != null) {
      final long syncNs =
          minForceNs + (maxSyncNs > minForceNs ? random.nextLong(maxSyncNs - minForceNs) : 0);
      caller.waitForDisk(nowNs + syncs * syncNs);
    }
    checkAlive();
  }

  private SteppedWorker caller() {
    return workers.stream().filter(SteppedWorker::isCaller).findFirst().orElse(null);
  }

  /**
   * Offers a crash point, except between a failed fsync and the note of it in the manifest. A crash
   * there would leave no evidence of the failure.
   */
  private void boundary() throws IOException {
    checkAlive();
    if (hasFailed) {
      return;
    }
    try {
      events.onBoundary();
    } catch (final CrashSignal signal) {
      isDead = true;
      events.onDeath();
    }
    checkAlive();
  }

  private void checkAlive() throws IOException {
    if (isDead) {
      throw new IOException("the process is dead");
    }
  }
}
