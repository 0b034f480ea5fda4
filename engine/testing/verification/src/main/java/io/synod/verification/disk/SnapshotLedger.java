package io.synod.verification.disk;

import io.synod.server.internal.storage.snapshot.SnapshotManager;
import io.synod.simulator.SimulationFailure;
import io.synod.simulator.internal.cluster.SimulatedDisk;
import io.synod.simulator.internal.plan.SeededRandom;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/**
 * Checks a node's snapshot files against the modelled stable storage. A start must use the newest
 * intact snapshot, and the log may be truncated only through snapshots that survive any crash.
 */
final class SnapshotLedger {
  private static final String PREFIX = "snapshot-";
  private static final String SUFFIX = ".synod";

  private final int node;
  private final Set<Long> corrupt = new HashSet<>();
  private boolean hasCorrupted;

  SnapshotLedger(final int node) {
    this.node = node;
  }

  /** Whether a published snapshot has ever been corrupted. */
  boolean hasCorrupt() {
    return !corrupt.isEmpty();
  }

  /** Whether a file was corrupted before its verification. Such a file must not be published. */
  boolean hasCorrupted() {
    return hasCorrupted;
  }

  /**
   * Returns the newest snapshot that survives a crash, even if it has been corrupted since, or 0.
   */
  long newest(final SimulatedFiles files, final Path data) {
    long newest = 0;
    for (final Map.Entry<Long, FileImage> entry :
        snapshots(files.syncedNames(directory(data))).entrySet()) {
      if (corrupt.contains(entry.getKey()) || SnapshotImage.of(entry.getValue().stable()) != null) {
        newest = entry.getKey();
      }
    }
    return newest;
  }

  /** Returns the highest instance that a durable file name has, or 0 if there is none. */
  static long newestName(final SimulatedFiles files, final Path data) {
    return snapshots(files.syncedNames(directory(data))).keySet().stream().reduce(0L, Math::max);
  }

  /** Checks the snapshot from which a process starts. The instance is 0 if it found none. */
  void started(
      final SimulatedFiles files,
      final Path data,
      final long restored,
      final long truncatedThrough,
      final SimulatedDisk.SnapshotObserver judge) {
    long newest = 0;
    for (final Map.Entry<Long, FileImage> entry : snapshots(names(files, data)).entrySet()) {
      final SnapshotImage image = SnapshotImage.of(entry.getValue().content());
      if (image != null && image.instance() == entry.getKey()) {
        judge.onFile(image.instance(), image.state(), image.file());
        newest = image.instance();
      }
    }
    if (restored != newest) {
      throw failure(
          "a start did not use the newest intact snapshot: instance="
              + restored
              + " newest="
              + newest);
    }
    if (newest < truncatedThrough && !hasCorrupt()) {
      throw failure(
          "no snapshot covers the truncated log: instance="
              + newest
              + " truncatedThrough="
              + truncatedThrough);
    }
  }

  /** Checks that the retained number of durable snapshots covers a truncation. */
  void truncating(
      final SimulatedFiles files,
      final Path data,
      final long through,
      final int kept,
      final SimulatedDisk.SnapshotObserver judge) {
    int covering = 0;
    final Map<String, Object> names =
        files.syncedNames(data).containsKey(SnapshotManager.DIRECTORY)
            ? files.syncedNames(directory(data))
            : Map.of();
    for (final Map.Entry<Long, FileImage> entry : snapshots(names).entrySet()) {
      final SnapshotImage image = SnapshotImage.of(entry.getValue().stable());
      if (image != null) {
        judge.onFile(image.instance(), image.state(), image.file());
      }
      if (entry.getKey() >= through && (image != null || corrupt.contains(entry.getKey()))) {
        covering++;
      }
    }
    if (covering < kept) {
      throw failure(
          "the log was truncated before enough snapshots were durable: through="
              + through
              + " durable="
              + covering
              + " kept="
              + kept);
    }
  }

  /** Corrupts one byte of a durable snapshot, usually the newest. */
  void corrupt(final SimulatedFiles files, final Path data, final SeededRandom random) {
    final Map<Long, FileImage> durable = snapshots(files.syncedNames(directory(data)));
    if (durable.isEmpty()) {
      return;
    }
    final Long[] instances = durable.keySet().toArray(new Long[0]);
    final int drawn = random.nextInt(2 * instances.length);
    final long instance = instances[Math.min(drawn, instances.length - 1)];
    final FileImage image = durable.get(instance);
    if (image.channel() != null && image.stable().length > 0) {
      corrupt.add(instance);
      corrupt(image, random);
    }
  }

  /** Corrupts one byte of a file that has just been synced. */
  void corruptWritten(final SimulatedFiles files, final Path written, final SeededRandom random) {
    try {
      corrupt(files.image(written), random);
      hasCorrupted = true;
    } catch (final IOException ex) {
      throw new UncheckedIOException(ex);
    }
  }

  /** Checks that every durably named snapshot was intact when it was renamed. */
  void requireIntact(final SimulatedFiles files, final Path data) {
    snapshots(files.syncedNames(directory(data)))
        .forEach(
            (instance, file) -> {
              if (!corrupt.contains(instance) && SnapshotImage.of(file.stable()) == null) {
                throw failure(
                    "an incomplete or corrupt file was published as a snapshot: instance="
                        + instance);
              }
            });
  }

  private static void corrupt(final FileImage image, final SeededRandom random) {
    try {
      image.corrupt(random.nextInt(image.stable().length), (byte) (1 << random.nextInt(Byte.SIZE)));
    } catch (final IOException ex) {
      throw new UncheckedIOException(ex);
    }
  }

  private static Map<String, Object> names(final SimulatedFiles files, final Path data) {
    try {
      return files.names(directory(data));
    } catch (final IOException ex) {
      throw new UncheckedIOException(ex);
    }
  }

  /** Returns the snapshots among directory entries, by ascending instance. */
  private static Map<Long, FileImage> snapshots(final Map<String, Object> names) {
    final Map<Long, FileImage> found = new TreeMap<>();
    names.forEach(
        (name, file) -> {
          if (name.startsWith(PREFIX) && name.endsWith(SUFFIX)) {
            final String digits = name.substring(PREFIX.length(), name.length() - SUFFIX.length());
            found.put(Long.parseLong(digits), (FileImage) file);
          }
        });
    return found;
  }

  private static Path directory(final Path data) {
    return data.resolve(SnapshotManager.DIRECTORY);
  }

  private SimulationFailure failure(final String text) {
    return new SimulationFailure("snapshots: node=" + node + " " + text);
  }
}
