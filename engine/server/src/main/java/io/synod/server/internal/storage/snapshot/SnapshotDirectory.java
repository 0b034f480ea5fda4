package io.synod.server.internal.storage.snapshot;

import io.synod.api.SnapshotOutput;
import io.synod.server.internal.statemachine.EventSink;
import io.synod.server.internal.storage.journal.HistoryFiles;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.channels.SeekableByteChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import org.agrona.CloseHelper;

/**
 * A node's snapshots, one file each. A snapshot is written under a temporary name, synced, verified
 * and then renamed. A crash at any point therefore leaves the older snapshots intact, and no
 * partial file has the name of a snapshot. Only one thread may use this class at a time, except for
 * {@link #write}.
 */
public final class SnapshotDirectory {

  private static final String PREFIX = "snapshot-";
  private static final String SUFFIX = ".synod";
  private static final String PART_SUFFIX = ".part";
  private static final Pattern NAME = Pattern.compile(PREFIX + "[0-9]{19}\\" + SUFFIX);

  private final Path directory;
  private final long clusterId;
  private final int kept;
  private final SnapshotDisk disk;
  private final List<SnapshotMetadata> verified = new ArrayList<>();
  private long newestLength;
  private int count;

  /**
   * Opens the directory, creating it if necessary, and deletes any partly written local snapshot.
   *
   * @param directory a directory that holds only snapshots.
   * @param kept the number of snapshots to retain, at least 1.
   * @throws SnapshotException if the directory cannot be opened.
   */
  public SnapshotDirectory(final Path directory, final long clusterId, final int kept) {
    this(directory, clusterId, kept, SnapshotDisk.SYSTEM);
  }

  /** Like {@link #SnapshotDirectory(Path, long, int)}, but on the given disk. */
  public SnapshotDirectory(
      final Path directory, final long clusterId, final int kept, final SnapshotDisk disk) {
    this.directory = directory;
    this.clusterId = clusterId;
    this.kept = kept;
    this.disk = disk;
    try {
      if (!disk.exists(directory)) {
        disk.createDirectory(directory);
        disk.sync(directory.toAbsolutePath().getParent());
      }
      disk.delete(outgoing());
      // An earlier process may have died after renaming a snapshot and before syncing the
      // directory.
      disk.sync(directory);
    } catch (final IOException ex) {
      throw new SnapshotException(
          "the snapshot directory cannot be opened: directory=" + directory, ex);
    }
  }

  /**
   * Returns the snapshot files in a directory, newest first, without reading them. A missing
   * directory is empty.
   */
  public static List<Path> list(final Path directory) throws IOException {
    return list(SnapshotDisk.SYSTEM, directory);
  }

  /** Returns the snapshot files of a data directory, including its history, newest first. */
  public static List<Path> listWithHistory(final Path dataDirectory) throws IOException {
    // A running node may move a file between the two listings.
    final Map<Path, Path> byName = new TreeMap<>(Comparator.reverseOrder());
    list(dataDirectory.resolve(SnapshotManager.DIRECTORY))
        .forEach(file -> byName.put(file.getFileName(), file));
    HistoryFiles.list(dataDirectory)
        .snapshots()
        .forEach(old -> byName.put(old.file().getFileName(), old.file()));
    return List.copyOf(byName.values());
  }

  private static List<Path> list(final SnapshotDisk disk, final Path directory) throws IOException {
    return disk.list(directory).stream()
        .filter(file -> NAME.matcher(file.getFileName().toString()).matches())
        .sorted(Comparator.reverseOrder())
        .toList();
  }

  /**
   * Finds the newest snapshot that passes full verification. Snapshots that fail are reported to
   * {@code warnings} and skipped, but not deleted.
   *
   * @return true if one was found, which {@link #newest()} then returns.
   */
  public boolean findNewest(final Consumer<String> warnings) {
    try {
      final List<Path> files = list(disk, directory);
      count = files.size();
      for (final Path file : files) {
        try {
          final SnapshotMetadata head = SnapshotReader.verify(disk, file, clusterId);
          if (!file.equals(file(head.instance()))) {
            throw new SnapshotException(
                "a snapshot's file name does not match its instance: file="
                    + file
                    + " instance="
                    + head.instance());
          }
          newestLength = length(file);
          verified.add(head);
          return true;
        } catch (final SnapshotException ex) {
          warnings.accept(ex.getMessage() + "; falling back to an older snapshot");
        }
      }
      return false;
    } catch (final IOException ex) {
      throw new SnapshotException("the snapshots cannot be listed: directory=" + directory, ex);
    }
  }

  /**
   * After {@link #findNewest} has found one, verifies older snapshots until the retained number is
   * reached.
   */
  void verifyOlder() {
    try {
      for (final Path file : list(disk, directory)) {
        if (verified.size() < kept && file.compareTo(file(verified.get(0).instance())) < 0) {
          final SnapshotMetadata head = SnapshotReader.verify(disk, file, clusterId);
          if (file.equals(file(head.instance()))) {
            verified.add(0, head);
          }
        }
      }
    } catch (final IOException | SnapshotException ignored) {
      // The node then keeps its log until it has newer snapshots.
    }
  }

  /**
   * Returns the metadata of the newest verified snapshot.
   *
   * @throws IllegalStateException if there is none.
   */
  public SnapshotMetadata newest() {
    if (verified.isEmpty()) {
      throw new IllegalStateException("no snapshot was verified: directory=" + directory);
    }
    return verified.get(verified.size() - 1);
  }

  /** Returns the number of snapshots to retain, which is at least 1. */
  public int kept() {
    return kept;
  }

  /** Returns the instance of the newest verified snapshot, or 0 if there is none. */
  public long newestInstance() {
    return verified.isEmpty() ? 0 : newest().instance();
  }

  /**
   * Returns the instance through which the log may be deleted: that of the oldest retained
   * snapshot. It is 0 until the full number of snapshots is on disk and verified.
   */
  public long coveredThrough() {
    return verified.size() < kept ? 0 : verified.get(0).instance();
  }

  /** Returns the number of snapshot files. After a start, only the newest has been verified. */
  public int count() {
    return count;
  }

  /** Returns the application version of the oldest snapshot that a start may fall back on. */
  int oldestApplicationVersion() {
    try {
      if (count > verified.size()) {
        final List<Path> files = list(disk, directory);
        if (!files.isEmpty()) {
          return SnapshotReader.head(disk, files.get(files.size() - 1)).applicationVersion();
        }
      }
    } catch (final IOException | SnapshotException ignored) {
      // A start could not load that snapshot either.
    }
    return verified.get(0).applicationVersion();
  }

  /** Returns the path of the snapshot at an instance. The file need not exist. */
  public Path file(final long instance) {
    return file(directory, instance);
  }

  /** Returns the path of the snapshot at an instance in a directory. The file need not exist. */
  public static Path file(final Path directory, final long instance) {
    return directory.resolve(String.format(Locale.ROOT, "%s%019d%s", PREFIX, instance, SUFFIX));
  }

  /**
   * Returns the temporary path of a snapshot that is being fetched. The file survives a restart, so
   * that the transfer can resume.
   */
  public Path incoming() {
    return directory.resolve("incoming" + PART_SUFFIX);
  }

  /** Returns the temporary path of a snapshot that this node is writing. A restart deletes it. */
  public Path outgoing() {
    return directory.resolve("own" + PART_SUFFIX);
  }

  /**
   * Writes a snapshot to {@link #outgoing}. Call {@link #admit} to publish it. This method touches
   * no other state, so it may run concurrently with any method except itself.
   *
   * @param state writes the state machine's bytes. Its exceptions propagate to the caller.
   * @param sessions writes the system state: sessions, timers and the event sequence.
   * @throws SnapshotException if the file cannot be written. The partial file is then deleted,
   *     because the disk may be full and only a later snapshot can free space.
   */
  public void write(
      final SnapshotMetadata head,
      final Consumer<SnapshotOutput> state,
      final Consumer<SnapshotOutput> sessions) {
    write(head, true, state, sessions);
  }

  /** Unless it is paced, this only fills the page cache, which {@link #admit} then writes back. */
  void write(
      final SnapshotMetadata head,
      final boolean isPaced,
      final Consumer<SnapshotOutput> state,
      final Consumer<SnapshotOutput> sessions) {
    boolean isWritten = false;
    try {
      SnapshotWriter.write(disk, outgoing(), head, isPaced, state, sessions);
      isWritten = true;
    } catch (final IOException ex) {
      throw failed(outgoing(), ex);
    } finally {
      if (!isWritten) {
        CloseHelper.quietClose(() -> disk.delete(outgoing()));
      }
    }
  }

  /**
   * Calls {@link #write} and then {@link #admit}.
   *
   * @throws SnapshotException if that fails. The older snapshots are then still intact.
   */
  public void save(
      final SnapshotMetadata head,
      final Consumer<SnapshotOutput> state,
      final Consumer<SnapshotOutput> sessions) {
    write(head, state, sessions);
    admit(outgoing(), head.instance());
  }

  /**
   * Syncs a complete snapshot, verifies it, gives it its final name and retires the snapshots
   * beyond the retained number. The snapshot is durable when this returns.
   *
   * @param part either {@link #outgoing} or {@link #incoming}.
   * @param instance the instance that the snapshot must have.
   * @throws SnapshotException if the snapshot is corrupt or has another instance, or if the disk
   *     fails. After a disk failure the file is deleted, because the page cache would keep showing
   *     data that the disk has lost.
   */
  public SnapshotMetadata admit(final Path part, final long instance) {
    try {
      disk.writeBack(part);
      disk.sync(part);
      final SnapshotMetadata head = SnapshotReader.verify(disk, part, clusterId);
      if (head.instance() != instance) {
        throw new SnapshotException(
            "a snapshot has an unexpected instance: instance="
                + head.instance()
                + " expected= "
                + instance);
      }
      final long length = length(part);
      publish(part, instance);
      verified.removeIf(each -> each.instance() == instance);
      verified.add(head);
      verified.sort(Comparator.comparingLong(SnapshotMetadata::instance));
      if (instance == newestInstance()) {
        newestLength = length;
      }
      deleteOldest();
      return head;
    } catch (final IOException ex) {
      CloseHelper.quietClose(() -> disk.delete(part));
      throw failed(part, ex);
    }
  }

  /**
   * Syncs the events that a snapshot covers, and then calls {@link #admit}. If the events cannot be
   * stored, the snapshot is deleted, because it may occupy the space that they need.
   */
  SnapshotMetadata admitWithEvents(final Path part, final long instance, final EventSink events) {
    try {
      events.sync();
    } catch (final UncheckedIOException ex) {
      CloseHelper.quietClose(() -> disk.delete(part));
      throw new SnapshotException(
          "a snapshot was discarded because its events are not stored: " + ex.getMessage(), ex);
    }
    return admit(part, instance);
  }

  SnapshotDisk disk() {
    return disk;
  }

  /** Returns the length in bytes of the newest verified snapshot. */
  long newestLength() {
    return newestLength;
  }

  /** A name whose sync has failed must not stay, because the next start would believe it. */
  private void publish(final Path part, final long instance) throws IOException {
    final boolean isNew = !disk.exists(file(instance));
    disk.move(part, file(instance));
    try {
      disk.sync(directory);
    } catch (final IOException ex) {
      if (isNew) {
        CloseHelper.quietClose(() -> disk.delete(file(instance)));
      }
      throw ex;
    }
  }

  private long length(final Path file) throws IOException {
    try (SeekableByteChannel channel = disk.open(file, StandardOpenOption.READ)) {
      return channel.size();
    }
  }

  /** This must not fail, or the caller would keep offering a snapshot that has been deleted. */
  private void deleteOldest() {
    while (verified.size() > kept) {
      verified.remove(0);
    }
    try {
      final List<Path> files = list(disk, directory);
      count = files.size();
      for (final Path file : files) {
        if (file.compareTo(file(coveredThrough())) < 0) {
          disk.retire(file);
          count--;
        }
      }
    } catch (final IOException ex) {
      // The next snapshot deletes the remaining files.
    }
  }

  private static SnapshotException failed(final Path file, final IOException ex) {
    return new SnapshotException(
        "a snapshot cannot be written: file=" + file + " reason=" + ex.getMessage(), ex);
  }
}
