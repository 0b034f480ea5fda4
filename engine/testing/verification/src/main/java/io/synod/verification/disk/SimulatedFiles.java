package io.synod.verification.disk;

import io.synod.server.internal.storage.datadir.Directories;
import io.synod.simulator.internal.plan.SeededRandom;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;

/**
 * The files of one node in a scratch directory, with a model of their stable storage. Stable
 * storage holds each file's bytes and each directory's entries as of their last fsync. A crash
 * creates a new scratch directory with the surviving data.
 */
final class SimulatedFiles implements AutoCloseable {
  /** How much unsynced data a host crash loses. */
  enum Loss {
    /** All of it is lost. */
    ALL,
    /** None of it is lost. */
    NONE,
    /** A random subset of directory entries and pages is lost, and pages may tear. */
    ANY;

    static Loss draw(final SeededRandom random) {
      return switch (random.nextInt(6)) {
        case 0 -> ALL;
        case 1 -> NONE;
        default -> ANY;
      };
    }
  }

  /** Marks a directory entry as a subdirectory. */
  private static final Object DIRECTORY = "directory";

  private final Path root;
  private final Map<Object, FileImage> images = new LinkedHashMap<>();
  private final Map<Path, Map<String, Object>> syncedNames = new HashMap<>();
  private final Map<Path, Long> newestSyncs = new HashMap<>();
  private long syncsBegun;

  SimulatedFiles(final Path root) {
    this.root = root;
    try {
      Files.createDirectories(root);
    } catch (final IOException ex) {
      throw new UncheckedIOException(ex);
    }
  }

  Path root() {
    return root;
  }

  FileImage image(final Path file) throws IOException {
    final Object key = Files.readAttributes(file, BasicFileAttributes.class).fileKey();
    FileImage image = images.get(key);
    if (image == null) {
      // Keep the file open while it is tracked, so that the file system does not reuse its inode
      // number.
      image = FileImage.blank(open(file), isReplaced(file));
      images.put(key, image);
    }
    return image;
  }

  /**
   * Returns the files that a process would find, by relative path. This excludes deleted files,
   * which a syncer may still have open.
   */
  Map<Path, FileImage> named() {
    final Map<Path, FileImage> found = new LinkedHashMap<>();
    try {
      addNamed(root, found);
    } catch (final IOException ex) {
      throw new UncheckedIOException(ex);
    }
    return found;
  }

  /** Returns the current entries of a directory. */
  Map<String, Object> names(final Path directory) throws IOException {
    final Map<String, Object> names = new TreeMap<>();
    if (Files.isDirectory(directory)) {
      try (Stream<Path> paths = Files.list(directory)) {
        // Every crash loses the links for Chronicle readers, which the journal never syncs.
        for (final Path path : paths.filter(each -> !Files.isSymbolicLink(each)).toList()) {
          names.put(
              path.getFileName().toString(), Files.isDirectory(path) ? DIRECTORY : image(path));
        }
      }
    }
    return names;
  }

  /** Returns the entries of a directory that are on stable storage. */
  Map<String, Object> syncedNames(final Path directory) {
    return syncedNames.getOrDefault(root.relativize(directory), Map.of());
  }

  /** Starts an fsync and returns its sequence number. */
  long beginSync() {
    return ++syncsBegun;
  }

  /**
   * Completes the fsync of a directory, unless one that began later has already completed.
   *
   * @param names the directory's entries when the fsync began.
   * @param begin the fsync's sequence number.
   */
  void syncNames(final Path directory, final Map<String, Object> names, final long begin) {
    final Path path = root.relativize(directory);
    if (begin > newestSyncs.getOrDefault(path, 0L)) {
      newestSyncs.put(path, begin);
      syncedNames.put(path, names);
    }
  }

  /** Returns the files whose entire path is on stable storage, by relative path. */
  Map<Path, FileImage> reachable() {
    final Map<Path, FileImage> found = new LinkedHashMap<>();
    addReachable(Path.of(""), found);
    return found;
  }

  /** Returns the files after a process crash, which loses nothing. */
  SimulatedFiles afterProcess(final Path newRoot) {
    try {
      final SimulatedFiles files = new SimulatedFiles(newRoot);
      final Map<Object, Object> moved = new HashMap<>();
      moved.put(DIRECTORY, DIRECTORY);
      copy(root, files, moved);
      for (final Map.Entry<Path, Map<String, Object>> entry : syncedNames.entrySet()) {
        final Map<String, Object> names = new TreeMap<>();
        entry
            .getValue()
            .forEach(
                (name, file) ->
                    names.put(
                        name, moved.computeIfAbsent(file, each -> ((FileImage) each).at(null))));
        files.syncedNames.put(entry.getKey(), names);
      }
      return files;
    } catch (final IOException ex) {
      throw new UncheckedIOException(ex);
    }
  }

  /** Returns the files after a host crash and reboot. */
  SimulatedFiles afterHost(final Path newRoot, final Loss loss, final long seed) {
    try {
      final SimulatedFiles files = new SimulatedFiles(newRoot);
      leave(Path.of(""), files, loss, seed);
      return files;
    } catch (final IOException ex) {
      throw new UncheckedIOException(ex);
    }
  }

  @Override
  public void close() {
    try {
      for (final FileImage image : images.values()) {
        if (image.channel() != null) {
          image.channel().close();
        }
      }
      Directories.delete(root);
    } catch (final IOException ex) {
      throw new UncheckedIOException(ex);
    }
  }

  /** Returns the content of a file, or null if it does not exist. */
  static byte[] read(final Path file) {
    try {
      return Files.exists(file) ? Files.readAllBytes(file) : null;
    } catch (final IOException ex) {
      throw new UncheckedIOException(ex);
    }
  }

  private void addNamed(final Path directory, final Map<Path, FileImage> found) throws IOException {
    for (final Map.Entry<String, Object> entry : names(directory).entrySet()) {
      final Path path = directory.resolve(entry.getKey());
      if (entry.getValue() == DIRECTORY) {
        addNamed(path, found);
      } else {
        found.put(root.relativize(path), (FileImage) entry.getValue());
      }
    }
  }

  private void addReachable(final Path directory, final Map<Path, FileImage> found) {
    syncedNames
        .getOrDefault(directory, Map.of())
        .forEach(
            (name, file) -> {
              if (file == DIRECTORY) {
                addReachable(directory.resolve(name), found);
              } else {
                found.put(directory.resolve(name), (FileImage) file);
              }
            });
  }

  private void copy(
      final Path directory, final SimulatedFiles files, final Map<Object, Object> moved)
      throws IOException {
    for (final Map.Entry<String, Object> entry : names(directory).entrySet()) {
      final Path from = directory.resolve(entry.getKey());
      final Path to = files.root.resolve(root.relativize(from));
      if (entry.getValue() == DIRECTORY) {
        Files.createDirectory(to);
        copy(from, files, moved);
      } else {
        final FileImage image = (FileImage) entry.getValue();
        final FileImage other = image.at(write(to, image.content()));
        files.images.put(key(to), other);
        moved.put(image, other);
      }
    }
  }

  private void leave(
      final Path directory, final SimulatedFiles files, final Loss loss, final long seed)
      throws IOException {
    final Map<String, Object> synced = syncedNames.getOrDefault(directory, Map.of());
    final Map<String, Object> current = names(root.resolve(directory));
    final Map<String, Object> left = new TreeMap<>();
    final Set<String> all = new TreeSet<>(synced.keySet());
    all.addAll(current.keySet());
    for (final String name : all) {
      final Path path = directory.resolve(name);
      final long drawn = SeededRandom.mix(seed ^ path.toString().hashCode());
      final Object file = (isKept(loss, drawn) ? current : synced).get(name);
      if (file == DIRECTORY) {
        left.put(name, DIRECTORY);
        Files.createDirectory(files.root.resolve(path));
        leave(path, files, loss, seed);
      } else if (file != null) {
        final byte[] content =
            ((FileImage) file).left(sector -> isKept(loss, sectorSeed(drawn, sector)));
        final Path to = files.root.resolve(path);
        final FileImage image = FileImage.synced(write(to, content), isReplaced(to), content);
        files.images.put(key(to), image);
        left.put(name, image);
      }
    }
    files.syncedNames.put(directory, left);
  }

  private static boolean isKept(final Loss loss, final long drawn) {
    return switch (loss) {
      case ALL -> false;
      case NONE -> true;
      case ANY -> (SeededRandom.mix(drawn) & 1) == 0;
    };
  }

  /**
   * Returns the seed that decides a sector's fate. Half of the pages are written or lost as a
   * whole, and the others tear.
   */
  private static long sectorSeed(final long seed, final int sector) {
    final int page = sector / (FileImage.PAGE_LENGTH / FileImage.SECTOR_LENGTH);
    final long ofPage = SeededRandom.mix(seed + page);
    return (ofPage & 2) == 0 ? ofPage + sector : ofPage;
  }

  private static FileChannel write(final Path file, final byte[] content) throws IOException {
    final FileChannel channel =
        FileChannel.open(
            file, StandardOpenOption.CREATE_NEW, StandardOpenOption.READ, StandardOpenOption.WRITE);
    for (int at = 0; at < content.length; at += FileImage.PAGE_LENGTH) {
      final int length = Math.min(FileImage.PAGE_LENGTH, content.length - at);
      // Leave zero pages as holes, except the last, which sets the file's length.
      if (at + length == content.length || FileImage.zeros(content, at) < length) {
        channel.write(ByteBuffer.wrap(content, at, length), at);
      }
    }
    return channel;
  }

  /**
   * Whether the file is rewritten from scratch. A file that is written in place keeps its old
   * bytes. A segment has another name in the history and in the pool, from where it may be reused.
   */
  private static boolean isReplaced(final Path file) {
    final String name = file.getFileName().toString();
    return !name.endsWith(".cq4")
        && !name.startsWith("segment-")
        && !name.endsWith(".spare")
        && !name.equals("sync-watermark")
        && !name.equals("redo")
        && !name.equals("seal");
  }

  private static FileChannel open(final Path file) throws IOException {
    return FileChannel.open(file, StandardOpenOption.READ, StandardOpenOption.WRITE);
  }

  private static Object key(final Path file) throws IOException {
    return Files.readAttributes(file, BasicFileAttributes.class).fileKey();
  }
}
