package io.synod.server.internal.storage.journal;

import io.synod.server.internal.storage.datadir.DataDirectory;
import io.synod.server.internal.storage.datadir.Disk;
import io.synod.server.internal.storage.datadir.NodeManifest;
import io.synod.server.internal.storage.journal.tools.JournalCorruption;
import io.synod.server.internal.storage.journal.tools.JournalReader;
import io.synod.server.internal.storage.journal.tools.JournalRecord;
import io.synod.server.internal.storage.journal.tools.JournalVisitor;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileVisitResult;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.SimpleFileVisitor;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/** Helpers that copy, search and corrupt the files of a data directory. */
final class JournalFiles {
  private JournalFiles() {}

  static void copy(final Path from, final Path to) throws IOException {
    final List<Path> found = new ArrayList<>();
    Files.walkFileTree(
        from,
        new SimpleFileVisitor<>() {
          @Override
          public FileVisitResult preVisitDirectory(
              final Path directory, final BasicFileAttributes attributes) {
            if (directory.endsWith("spare")
                || directory.equals(from.resolve(DataDirectory.QUEUE_VIEW))) {
              // Recovery never reads this directory, and a running node modifies it.
              return FileVisitResult.SKIP_SUBTREE;
            }
            found.add(directory);
            return FileVisitResult.CONTINUE;
          }

          @Override
          public FileVisitResult visitFile(final Path file, final BasicFileAttributes attributes) {
            found.add(file);
            return FileVisitResult.CONTINUE;
          }
        });
    for (final Path file : found) {
      final Path target = to.resolve(from.relativize(file));
      if (file.endsWith("lock")) {
        // A copied lock file would reveal the copy, but this simulates a restart in place.
        continue;
      }
      if (file.toString().endsWith(".cq4")) {
        copyUsed(file, target);
      } else {
        Files.copy(file, target);
      }
    }
  }

  /** Copies the used part of a segment and leaves the rest, which is most of the file, sparse. */
  private static void copyUsed(final Path file, final Path target) throws IOException {
    try (FileChannel from = FileChannel.open(file);
        FileChannel to =
            FileChannel.open(target, StandardOpenOption.CREATE, StandardOpenOption.WRITE)) {
      from.transferTo(0, 2L * Held.SMALL_SEGMENT, to);
      if (from.size() > to.size()) {
        to.write(ByteBuffer.allocate(1), from.size() - 1);
      }
    }
  }

  /** Rewrites the manifest as if the directory had last been used under another boot id. */
  static void setBootId(final Path directory, final String bootId) {
    final NodeManifest found = NodeManifest.read(directory);
    new NodeManifest(
            found.clusterId(),
            found.nodeId(),
            found.membership(),
            found.salt(),
            found.incarnation(),
            bootId,
            found.durability(),
            found.mayHaveLostVotes(),
            found.segment(),
            found.isCleanShutdown(),
            found.nextRecord(),
            found.highestInstance(),
            found.promised(),
            "")
        .write(Disk.SYSTEM, directory);
  }

  /** Returns the segments, oldest first, except one that is only preallocated. */
  static List<Path> segments(final Path directory) throws IOException {
    return files(directory).stream().filter(file -> !isBlank(file)).toList();
  }

  /** Returns the segment that is only preallocated. */
  static Path blank(final Path directory) throws IOException {
    return files(directory).stream().filter(JournalFiles::isBlank).findFirst().orElseThrow();
  }

  private static List<Path> files(final Path directory) throws IOException {
    final Path segments = directory.resolve(DataDirectory.SEGMENTS);
    try (Stream<Path> files = Files.walk(Files.exists(segments) ? segments : directory)) {
      return files.filter(file -> file.toString().endsWith(".cq4")).sorted().toList();
    }
  }

  /** Describes a segment file inside a data directory. */
  static Segment segment(final Path file) {
    final Path directory = file.getParent().getParent().getParent();
    return new Segment(1, 1, NodeManifest.read(directory).salt(), file, new BlockIndex(0));
  }

  private static boolean isBlank(final Path file) {
    final SegmentScanner scanner = new SegmentScanner();
    try (SegmentMaps maps = new SegmentMaps()) {
      final SegmentMemory memory = maps.map(segment(file));
      scanner.wrap(memory, 0, memory.capacity());
      return memory.capacity() > 0
          && scanner.next() == SegmentScanner.Found.END
          && scanner.position() > 0
          && !scanner.resync();
    }
  }

  /** Returns the offset of a text in a segment. */
  static int offsetOf(final Path file, final String text) throws IOException {
    return new String(Files.readAllBytes(file), StandardCharsets.ISO_8859_1).indexOf(text);
  }

  static void flip(final Path file, final int offset, final int bit) throws IOException {
    try (FileChannel channel =
        FileChannel.open(file, StandardOpenOption.READ, StandardOpenOption.WRITE)) {
      final ByteBuffer one = ByteBuffer.allocate(1);
      channel.read(one, offset);
      one.put(0, (byte) (one.get(0) ^ 1 << bit)).flip();
      channel.write(one, offset);
    }
  }

  static void write(final Path file, final int offset, final byte[] bytes) throws IOException {
    try (FileChannel channel = FileChannel.open(file, StandardOpenOption.WRITE)) {
      channel.write(ByteBuffer.wrap(bytes), offset);
    }
  }

  static void truncate(final Path file, final int length) throws IOException {
    try (FileChannel channel = FileChannel.open(file, StandardOpenOption.WRITE)) {
      channel.truncate(length);
    }
  }

  /** Returns the problems that {@link JournalReader} reports. */
  static List<JournalCorruption> corruptions(final Path directory) {
    final List<JournalCorruption> found = new ArrayList<>();
    try (JournalReader reader = new JournalReader(directory)) {
      reader.read(
          new JournalVisitor() {
            @Override
            public boolean onRecord(final JournalRecord record) {
              return true;
            }

            @Override
            public void onCorruption(final JournalCorruption corruption) {
              found.add(corruption);
            }
          });
    }
    return found;
  }
}
