package io.synod.server.internal.storage.datadir;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Arrays;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class SlottedFileTest {
  private static final int SLOT_LENGTH = 4096;

  @TempDir private Path directory;

  private SlottedFile file;
  private byte[] bytes;

  @ParameterizedTest
  @ValueSource(ints = {1, 2, 3})
  void shouldFindTheNewestRevisionIfAnyOneSlotIsUnreadable(final int writes) throws IOException {
    write(writes);
    for (int slot = 0; slot < 4; slot++) {
      assertEquals(writes, readWithout(slot));
    }
  }

  @Test
  void shouldNotFallBackIfTheTwinIsUnreadableOrCorrupt() throws IOException {
    write(2);
    assertThrows(IOException.class, () -> readWithout(0, 2));
    bytes[0]++;
    assertThrows(IOException.class, () -> readWithout(2));
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 3})
  void shouldNotTakeAnErasedTwinForAnUnusedOne(final int writes) throws IOException {
    write(writes);
    Arrays.fill(bytes, SLOT_LENGTH, 2 * SLOT_LENGTH, (byte) 0);
    assertThrows(IOException.class, () -> readWithout(3));
  }

  private void write(final int writes) throws IOException {
    file = new SlottedFile(directory.resolve("file"), SLOT_LENGTH);
    file.create(Disk.SYSTEM);
    try (FileChannel channel = FileChannel.open(file.path(), StandardOpenOption.WRITE)) {
      for (int sequence = 1; sequence <= writes; sequence++) {
        file.write(Disk.SYSTEM, channel, sequence, new byte[1]);
      }
    }
    bytes = Files.readAllBytes(file.path());
  }

  private long readWithout(final int... unreadable) throws IOException {
    final SlottedFile.Source source =
        (target, position) -> {
          if (Arrays.stream(unreadable).anyMatch(slot -> slot == position / SLOT_LENGTH)) {
            throw new IOException("Input/output error");
          }
          target.put(bytes, (int) position, SLOT_LENGTH);
        };
    return file.read(source).sequence();
  }
}
