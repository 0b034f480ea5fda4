package io.synod.archive;

import io.synod.archive.ArchiveException.Kind;
import io.synod.archive.Catalog.Mark;
import io.synod.server.internal.node.export.ExportClient;
import io.synod.server.internal.node.export.LogCompactedException;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.agrona.DirectBuffer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Copies a cluster's chosen log and snapshots to an archive.
 *
 * <p>The calling thread reads and compresses. One thread uploads the chunks in order, so a crash
 * leaves no hole. Other threads take snapshots, write marks and merge, so none of that delays the
 * log.
 */
public final class Archiver {
  /**
   * The archiver's intervals, and the directory for a snapshot on its way to the store.
   *
   * @param snapshotInterval the cluster time between two snapshots.
   */
  public record Settings(Duration snapshotInterval, Duration mergeInterval, Path workDirectory) {}

  private interface Attempt<T> {
    T run() throws IOException, InterruptedException;
  }

  private static final Logger LOG = LoggerFactory.getLogger(Archiver.class);
  private static final long CHUNK_NS = TimeUnit.MILLISECONDS.toNanos(750);
  private static final Duration POLL = Duration.ofMillis(50);
  private static final long TICK_MS = 2000;
  private static final long MIN_BACK_OFF_MS = 100;
  private static final long MAX_BACK_OFF_MS = 10_000;
  private static final long STOP_S = 10;
  private static final int MAX_UPLOADS = 8;
  private static final Pattern WORK_FILE = Pattern.compile("synod-archiver-(\\d{1,9})-\\d+");

  /** The number of archived values that a restart compares with the cluster's. */
  private static final int OVERLAP = 16;

  private final Supplier<ObjectStore> stores;
  private final ExportClient log;
  private final Settings settings;
  private final ExecutorService uploader = Executors.newSingleThreadExecutor(Archiver::thread);
  private final ScheduledExecutorService chores =
      Executors.newScheduledThreadPool(3, Archiver::thread);
  private final AtomicInteger uploads = new AtomicInteger();
  private final AtomicReference<Throwable> failure = new AtomicReference<>();
  private Archive archive;
  private Chunk chunk;
  private long chunkStartNs;

  /** The archive's last chunk, until the cluster has shown that it has the same values. */
  private Chunk unconfirmed;

  private volatile long stored;
  private volatile long storedTimeNs;
  private volatile long marked;
  private long snapshotTimeNs;
  private long reported;
  private volatile int gaps;

  /**
   * Prepares an archiver, which runs once.
   *
   * @param log is closed when the run ends.
   */
  public Archiver(
      final String location,
      final StoreOptions options,
      final ExportClient log,
      final Settings settings) {
    this(() -> ObjectStore.at(location, options), log, settings);
  }

  Archiver(final Supplier<ObjectStore> stores, final ExportClient log, final Settings settings) {
    this.stores = stores;
    this.log = log;
    this.settings = settings;
  }

  /**
   * Archives until the thread is interrupted, and then stores what it has read. It waits for a
   * cluster or a store that is down.
   *
   * @throws ArchiveException if waiting would not help.
   */
  public void run() {
    try (log) {
      // The nodes must show a lag even if this archiver never reaches its store.
      report(0);
      try (ObjectStore store = stores.get()) {
        archiveTo(store);
      } catch (final ArchiveException e) {
        log.awaitMembers();
        throw e;
      }
    }
  }

  private void archiveTo(final ObjectStore store) {
    try {
      start(store);
      follow();
    } catch (final InterruptedException e) {
      finish();
    } finally {
      uploader.shutdownNow();
      chores.shutdownNow();
      awaitEnd(chores);
    }
  }

  private void start(final ObjectStore store) throws InterruptedException {
    deleteAbandonedFiles();
    // A wrong bucket is reported even if the cluster is down.
    retry(() -> store.page(Catalog.FOLDER, ""));
    final ExportClient.Cluster cluster = retry(log::cluster);
    archive =
        retry(
            () ->
                Archive.create(
                    store, cluster.clusterId(), cluster.application(), cluster.origin()));
    retry(this::resume);
    LOG.info(
        "archiving cluster {} to {} after instance {}",
        cluster.clusterId(),
        store.locate(""),
        stored);
    final ChunkMerger merger =
        new ChunkMerger(archive, Math.max(0, stored - ChunkEntry.FOLDER_INSTANCES), LOG::warn);
    repeat(TICK_MS, this::tick);
    repeat(Math.min(TICK_MS, settings.snapshotInterval().toMillis()), this::snapshotIfDue);
    repeat(
        settings.mergeInterval().toMillis(),
        () -> {
          archive.checkExists();
          countGaps();
          merger.mergeThrough(stored);
          return null;
        });
  }

  /**
   * Continues at the archive's end if that is not behind this archiver, and returns if it moved.
   */
  private boolean resume() throws IOException {
    final long snapshot = new Catalog(archive).newestSnapshot();
    final Chunk last = archive.readLastChunk(snapshot);
    final long end = last == null ? snapshot : last.last();
    if (chunk != null && end <= chunk.last()) {
      return false;
    }
    final long applied = log.cluster().appliedThrough();
    if (applied < end) {
      throw new IOException(
          "the archive ends with instance "
              + end
              + ", but the nodes that answer have applied only "
              + applied
              + ": if the cluster was created again, give it a new cluster.id and destination");
    }
    countGaps();
    unconfirmed = last;
    chunk = last == null ? new Chunk(end) : last.next();
    log.seek(last == null ? end : Math.max(last.first() - 1, end - OVERLAP));
    stored = end;
    report(end);
    return true;
  }

  private void follow() throws InterruptedException {
    while (true) {
      check();
      try {
        if (uploads.get() < MAX_UPLOADS) {
          log.poll(this::onValue, POLL);
        } else {
          Thread.sleep(POLL.toMillis());
        }
      } catch (final LogCompactedException e) {
        onCompacted();
      }
      // Chunks grow while the store is slow, so that it gets fewer requests.
      if (uploads.get() == 0 && System.nanoTime() - chunkStartNs >= CHUNK_NS) {
        upload();
      }
    }
  }

  private void onValue(
      final long instance, final DirectBuffer buffer, final int offset, final int length) {
    if (instance <= chunk.last()) {
      if (!unconfirmed.has(instance, buffer, offset, length)) {
        throw new ArchiveException(
            String.format(
                "%s and the cluster disagree about instance %s: another cluster with id %s wrote"
                    + " this archive. Use a new destination",
                archive.store().locate(""), instance, archive.clusterId()));
      }
      return;
    }
    unconfirmed = null;
    if (chunk.length() == 0) {
      chunkStartNs = System.nanoTime();
    }
    chunk.append(buffer, offset, length);
    if (chunk.isFull()) {
      upload();
    }
  }

  private void upload() {
    if (chunk.length() == 0) {
      return;
    }
    final Chunk.Encoded encoded = chunk.encode(archive.clusterId());
    final long timeNs = chunk.lastTimeNs();
    chunk = chunk.next();
    uploads.incrementAndGet();
    uploader.execute(
        guarded(
            () -> {
              retry(
                  () -> {
                    archive.store().put(encoded.entry().name(), encoded.bytes());
                    return null;
                  });
              stored = encoded.entry().last();
              storedTimeNs = Math.max(storedTimeNs, timeNs);
              report(stored);
              return uploads.decrementAndGet();
            }));
  }

  private void onCompacted() throws InterruptedException {
    if (unconfirmed != null) {
      unconfirmed = null;
      log.seek(chunk.last());
      return;
    }
    upload();
    while (uploads.get() > 0) {
      check();
      Thread.sleep(POLL.toMillis());
    }
    // Another archiver may have the missing values.
    retry(() -> resume() || skipToSnapshot());
  }

  private boolean skipToSnapshot() throws IOException, InterruptedException {
    final Path file = newWorkFile();
    try {
      final long instance = log.downloadSnapshot(stored + 1, file, done -> {});
      if (stored > 0) {
        LOG.error(
            "the archive has a gap: no node has instances {} to {} any more. To accept that, run: synod archive acknowledge",
            stored + 1,
            instance);
        new Mark(Catalog.Type.GAP, stored + 1, instance).put(archive.store());
        countGaps();
      }
      // While the snapshot is uploaded, the nodes must keep the log after it and show a lag.
      report(instance - 1);
      retry(() -> archive.addSnapshot(file));
      report(instance);
      chunk = new Chunk(instance);
      log.seek(instance);
      stored = instance;
      return true;
    } finally {
      Files.deleteIfExists(file);
    }
  }

  private Void snapshotIfDue() throws IOException, InterruptedException {
    final long intervalNs = settings.snapshotInterval().toNanos();
    if (storedTimeNs - snapshotTimeNs < intervalNs) {
      return null;
    }
    // Another archiver may have stored one.
    final List<SnapshotEntry> all = archive.snapshots();
    snapshotTimeNs = all.isEmpty() ? 0 : all.get(all.size() - 1).clusterTimeNs();
    if (storedTimeNs - snapshotTimeNs < intervalNs) {
      return null;
    }
    final Path file = newWorkFile();
    try (ExportClient source = log.another()) {
      final long wanted = source.cluster().snapshotFor(stored);
      if (wanted <= (all.isEmpty() ? 0 : all.get(all.size() - 1).instance())) {
        // The nodes have no newer snapshot, and take none unasked.
        snapshotTimeNs = storedTimeNs;
        return null;
      }
      final long instance = source.downloadSnapshot(wanted, file, done -> {});
      // A restart continues after the newest snapshot, so the log before it must be stored.
      while (stored < instance) {
        Thread.sleep(POLL.toMillis());
      }
      snapshotTimeNs = retry(() -> archive.addSnapshot(file)).clusterTimeNs();
      LOG.info("stored the snapshot of instance {}", instance);
      return null;
    } finally {
      Files.deleteIfExists(file);
    }
  }

  private Path newWorkFile() throws IOException {
    final String prefix = "synod-archiver-" + ProcessHandle.current().pid() + "-";
    return Files.createTempFile(settings.workDirectory(), prefix, "");
  }

  /** A file that is older than the process in its name is from an earlier one with the same id. */
  private void deleteAbandonedFiles() {
    final File[] files = settings.workDirectory().toFile().listFiles();
    for (final File file : files == null ? new File[0] : files) {
      final Matcher name = WORK_FILE.matcher(file.getName());
      if (name.matches()
          && ProcessHandle.of(Long.parseLong(name.group(1)))
              .flatMap(process -> process.info().startInstant())
              .filter(start -> start.toEpochMilli() <= file.lastModified())
              .isEmpty()
          && file.delete()) {
        LOG.info("deleted {}, which a killed archiver has left", file);
      }
    }
  }

  private Void tick() {
    if (gaps > 0) {
      countGaps();
    }
    final long end = stored;
    if (end > marked) {
      archive.markEnd(end);
      marked = end;
    }
    return null;
  }

  private void countGaps() {
    final Catalog catalog = new Catalog(archive);
    final long start = catalog.start();
    gaps =
        (int)
            catalog.marks(Catalog.Type.GAP).stream()
                .flatMap(
                    mark -> archive.gaps(Math.max(start, mark.first() - 1), mark.last()).stream())
                .filter(gap -> !catalog.isAcknowledged(gap))
                .mapToLong(Gap::first)
                .distinct()
                .count();
    report(0);
  }

  private synchronized void report(final long instance) {
    reported = Math.max(reported, instance);
    log.report(reported, gaps);
  }

  private void finish() {
    Thread.interrupted();
    if (chunk != null) {
      upload();
      uploader.execute(guarded(this::tick));
      uploader.shutdown();
      awaitEnd(uploader);
      LOG.info("stopped: the archive has the log through instance {}", stored);
    }
  }

  private static void awaitEnd(final ExecutorService executor) {
    try {
      executor.awaitTermination(STOP_S, TimeUnit.SECONDS);
    } catch (final InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  private void check() throws InterruptedException {
    final Throwable cause = failure.get();
    if (cause != null) {
      throw cause instanceof ArchiveException e ? e : new IllegalStateException(cause);
    }
    if (Thread.interrupted()) {
      throw new InterruptedException();
    }
  }

  /** Repeats a chore. Only a conflict stops the archiver, because the log matters more. */
  private void repeat(final long intervalMs, final Attempt<?> chore) {
    final Attempt<?> tolerant =
        () -> {
          try {
            return retry(chore);
          } catch (final ArchiveException e) {
            if (e.kind() == Kind.CONFLICT) {
              throw e;
            }
            LOG.error(e.getMessage());
            Thread.sleep(MAX_BACK_OFF_MS);
            return null;
          }
        };
    final var unused =
        chores.scheduleWithFixedDelay(
            guarded(tolerant), intervalMs, intervalMs, TimeUnit.MILLISECONDS);
  }

  /** After a task has failed, no other runs, so no chunk is stored after a missing one. */
  private Runnable guarded(final Attempt<?> task) {
    return () -> {
      try {
        if (failure.get() == null) {
          task.run();
        }
      } catch (final Throwable e) {
        failure.compareAndSet(null, e);
      }
    };
  }

  private static <T> T retry(final Attempt<T> attempt) throws InterruptedException {
    for (long pauseMs = MIN_BACK_OFF_MS; ; pauseMs = Math.min(2 * pauseMs, MAX_BACK_OFF_MS)) {
      try {
        return attempt.run();
      } catch (final IOException | ArchiveException e) {
        if (Thread.interrupted()) {
          throw new InterruptedException();
        }
        if (e instanceof ArchiveException problem && problem.kind() != Kind.UNAVAILABLE) {
          throw problem;
        }
        LOG.warn("{}; trying again in {} ms", e.getMessage(), pauseMs);
        Thread.sleep(pauseMs);
      }
    }
  }

  private static Thread thread(final Runnable task) {
    final Thread thread = new Thread(task, "synod-archiver");
    thread.setDaemon(true);
    return thread;
  }
}
