package io.synod.server.internal.statemachine;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.synod.api.SnapshotInput;
import java.io.BufferedInputStream;
import java.io.DataInputStream;
import java.util.HexFormat;
import java.util.List;
import java.util.Random;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;

class TypedSnapshotTest {
  @Test
  void shouldKeepTheFormatOfTypedValues() {
    final byte[] snapshot =
        SnapshotBytes.save(
            output -> {
              output.writeByte((byte) -1);
              output.writeInt(2);
              output.writeLong(-3);
              output.writeString("\u00e9");
              output.writeString("");
              output.writeStream(stream -> stream.write(0x80));
            });
    assertEquals(
        "ff02000000fdffffffffffffff02000000c3a9000000000100000080",
        HexFormat.of().formatHex(snapshot));
    SnapshotBytes.load(
        input -> {
          assertEquals(-1, input.readByte());
          assertEquals(2, input.readInt());
          assertEquals(-3, input.readLong());
          assertEquals("\u00e9", input.readString());
          assertEquals("", input.readString());
          input.readStream(stream -> assertEquals(0x80, stream.read()));
        },
        snapshot);
  }

  @Test
  void shouldEndAStreamBeforeTheBytesThatFollowIt() {
    for (final int length : new int[] {0, 1, 8191, 8192, 8193, 16384, 50_000}) {
      final byte[] bytes = new byte[length];
      new Random(length).nextBytes(bytes);
      final String text = "x".repeat(length);
      final byte[] snapshot =
          SnapshotBytes.save(
              output -> {
                output.writeStream(stream -> stream.write(bytes));
                output.writeStream(stream -> stream.write(bytes));
                output.writeString(text);
              });
      SnapshotBytes.load(
          input -> {
            input.readStream(
                stream -> assertArrayEquals(bytes, new BufferedInputStream(stream).readAllBytes()));
            input.readStream(stream -> {});
            assertEquals(text, input.readString());
          },
          snapshot);
    }
  }

  /** A restored node would otherwise hold other strings than a node that has kept running. */
  @Test
  void shouldRestoreAStringThatWasCutWithinASurrogatePair() {
    final String whole = "a\ud83d\ude00b";
    for (final String text : List.of(whole, whole.substring(0, 2), whole.substring(2))) {
      final byte[] snapshot = SnapshotBytes.save(output -> output.writeString(text));
      SnapshotBytes.load(input -> assertEquals(text, input.readString()), snapshot);
    }
  }

  @Test
  void shouldExplainAReadThatDoesNotMatchTheWrite() {
    assertFails(0, SnapshotInput::readLong, "past the end");
    assertFails(Integer.MAX_VALUE, SnapshotInput::readString, "past the end");
    assertFails(-1, SnapshotInput::readString, "no valid length");
    assertFails(10_000, input -> input.readStream(stream -> {}), "no valid length");
    assertFails(
        0,
        input -> input.readStream(stream -> new DataInputStream(stream).readLong()),
        "EOFException");
  }

  private static void assertFails(
      final int written, final Consumer<SnapshotInput> reader, final String expected) {
    final byte[] snapshot = SnapshotBytes.save(output -> output.writeInt(written));
    final String message =
        assertThrows(IllegalArgumentException.class, () -> SnapshotBytes.load(reader, snapshot))
            .getMessage();
    assertTrue(message.contains(expected), message);
  }
}
