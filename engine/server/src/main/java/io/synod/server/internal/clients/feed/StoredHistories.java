package io.synod.server.internal.clients.feed;

import io.synod.server.internal.statemachine.Histories;
import io.synod.server.internal.storage.datadir.Directories;
import io.synod.server.internal.storage.datadir.Disk;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HexFormat;
import java.util.function.LongSupplier;

/**
 * The histories to which the events in a node's queue belong. They have a file of their own,
 * because the queue is ahead of the state while the node replays its log. Without that file, the
 * events belong to the cluster's first history. The feed's thread writes, and any thread may read.
 */
final class StoredHistories {
  private static final String FILE_NAME = "histories";

  private final Path file;
  private final LongSupplier foundingId;
  private volatile Histories first = Histories.NONE;

  /** Null if there is no file. */
  private volatile Histories histories;

  StoredHistories(final Path directory, final LongSupplier foundingId) throws IOException {
    file = directory.resolve(FILE_NAME);
    this.foundingId = foundingId;
    if (Directories.exists(file)) {
      final String text = Files.readString(file, StandardCharsets.ISO_8859_1);
      histories = Histories.decode(ByteBuffer.wrap(HexFormat.of().parseHex(text)));
    }
  }

  Histories get() {
    return histories != null ? histories : first();
  }

  /** Replaces the histories. They are on disk before any thread can see them. */
  void set(final Histories latest) {
    if (!latest.equals(get())) {
      try {
        Directories.replace(Disk.SYSTEM, file, HexFormat.of().formatHex(latest.encode()));
      } catch (final IOException e) {
        throw new UncheckedIOException(file + " cannot be written: " + Directories.reason(e), e);
      }
      histories = latest;
    }
  }

  private Histories first() {
    final long id = foundingId.getAsLong();
    Histories cached = first;
    if (cached.foundingId() != id) {
      cached = Histories.NONE.withFoundingId(id);
      first = cached;
    }
    return cached;
  }
}
