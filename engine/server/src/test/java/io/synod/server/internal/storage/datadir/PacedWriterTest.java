package io.synod.server.internal.storage.datadir;

import static io.synod.server.internal.storage.datadir.PacedWriter.PIECE_LENGTH;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.channels.Channels;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class PacedWriterTest {
  private final byte[] bytes = new byte[3 * PIECE_LENGTH + 17];
  private final ByteArrayOutputStream written = new ByteArrayOutputStream();
  private final List<Integer> syncedAt = new ArrayList<>();

  @ParameterizedTest
  @ValueSource(ints = {1_000, PIECE_LENGTH, 4 * PIECE_LENGTH})
  void shouldSyncEachPieceBeforeItWritesTheNext(final int step) throws IOException {
    new Random(1).nextBytes(bytes);
    try (PacedWriter writer = writer(() -> syncedAt.add(written.size()))) {
      for (int at = 0; at < bytes.length; at += step) {
        writer.write(bytes, at, Math.min(step, bytes.length - at));
      }
    }

    assertEquals(List.of(PIECE_LENGTH, 2 * PIECE_LENGTH, 3 * PIECE_LENGTH), syncedAt);
    assertArrayEquals(bytes, written.toByteArray());
  }

  @Test
  void shouldNeverRepeatAFailedSync() throws IOException {
    try (PacedWriter writer =
        writer(
            () -> {
              syncedAt.add(written.size());
              throw new IOException("expected");
            })) {
      assertThrows(IOException.class, () -> writer.write(bytes));
      assertThrows(IOException.class, () -> writer.write(1));
      assertThrows(IOException.class, writer::sync);
    }

    assertEquals(List.of(PIECE_LENGTH), syncedAt);
  }

  @Test
  void shouldLeaveAFileIntactThatItWritesBack(@TempDir final Path temp) throws IOException {
    new Random(1).nextBytes(bytes);
    final Path file = Files.write(temp.resolve("file"), bytes);

    PacedWriter.writeBack(file);
    Fallocate.evict(file);

    assertArrayEquals(bytes, Files.readAllBytes(file));
  }

  private PacedWriter writer(final PacedWriter.Sync sync) {
    return new PacedWriter(Channels.newChannel(written), sync, true);
  }
}
