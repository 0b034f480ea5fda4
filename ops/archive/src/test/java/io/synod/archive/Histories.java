package io.synod.archive;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.synod.paxos.Configuration;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Random;
import java.util.concurrent.atomic.AtomicLong;
import org.agrona.concurrent.UnsafeBuffer;

/** Writes and checks archives whose values follow from their instances. */
final class Histories {
  static final long CLUSTER = 7;
  static final Configuration ORIGIN = Configuration.servers(1, 2, 3);

  private Histories() {}

  static Archive create(final ObjectStore store) {
    return Archive.create(store, CLUSTER, "ledger", ORIGIN);
  }

  /** Every fifth value is a no-op. */
  static byte[] value(final long instance, final long history) {
    final byte[] bytes = new byte[(int) (instance % 5) * 9];
    new Random(instance + (history << 40)).nextBytes(bytes);
    return bytes;
  }

  /** Writes a range in chunks of a size, with the digest of a writer that began after 0. */
  static void write(
      final Archive archive,
      final long first,
      final long last,
      final int size,
      final long history) {
    Chunk chunk = new Chunk(0);
    for (long instance = 1; instance <= last; instance++) {
      final byte[] value = value(instance, history);
      chunk.append(new UnsafeBuffer(value), 0, value.length);
      if (instance == first - 1 || instance == last || (instance - first + 1) % size == 0) {
        if (instance >= first) {
          final Chunk.Encoded encoded = chunk.encode(archive.clusterId());
          archive.store().put(encoded.entry().name(), encoded.bytes());
        }
        chunk = chunk.next();
      }
    }
    archive.markEnd(last);
  }

  static SnapshotEntry snapshot(final Archive archive, final Path directory, final long instance)
      throws IOException {
    final byte[] bytes = new byte[100];
    new Random(instance).nextBytes(bytes);
    return archive.addSnapshot(
        Files.write(directory.resolve("snapshot"), bytes), instance, 1000 * instance, done -> {});
  }

  static void assertReads(final Archive archive, final long after, final long through) {
    final AtomicLong position = new AtomicLong(after);
    archive.read(
        after,
        through,
        (instance, buffer, offset, length) -> {
          assertEquals(position.incrementAndGet(), instance);
          final byte[] bytes = new byte[length];
          buffer.getBytes(offset, bytes);
          assertArrayEquals(value(instance, 0), bytes);
          return true;
        });
    assertEquals(through, position.get());
  }

  static List<String> names(final Archive archive, final String folder) {
    return archive.store().pages(folder, "").flatMap(List::stream).toList();
  }

  /** Returns the verifier's lines, followed by the number of problems. */
  static String verify(final Archive archive) {
    final StringBuilder text = new StringBuilder();
    final Verifier verifier = new Verifier(archive, line -> text.append(line).append('\n'));
    verifier.verify(archive.snapshots(), done -> {});
    verifier.verify(archive.startInstance(), archive.lastInstance(), done -> {});
    return text.toString() + verifier.problems();
  }

  static void merge(final Archive archive, final long through) {
    new ChunkMerger(archive, 0, warning -> {}).mergeThrough(through);
  }

  static ArchiveException assertFails(final String part, final Runnable action) {
    final ArchiveException e = assertThrows(ArchiveException.class, action::run);
    assertTrue(e.getMessage().contains(part), e.getMessage());
    return e;
  }
}
