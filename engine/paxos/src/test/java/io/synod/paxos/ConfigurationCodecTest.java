package io.synod.paxos;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.synod.codec.log.ChangeDecoder;
import io.synod.codec.log.MessageHeaderDecoder;
import io.synod.codec.peer.Durability;
import java.nio.ByteOrder;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.Set;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Test;

/**
 * Decodes configurations from arrays of exactly their length, so that a read past the end fails.
 */
class ConfigurationCodecTest {
  private static final int GROUP = MessageHeaderDecoder.ENCODED_LENGTH + ChangeDecoder.BLOCK_LENGTH;
  private static final Configuration CHANGE =
      Configuration.servers(1, 2, 3)
          .next(
              41,
              List.of(
                  Member.server(1).withAddress("[::1]:9000").withDiskId(-7),
                  new Member(3, Set.of(Role.ACCEPTOR, Role.LEARNER), 2, "b:9000", 0),
                  new Member(65_535, Set.of(Role.LEARNER), 31, "c.example:9000", 9)
                      .withPredecessor(new Predecessor(2, Set.of(Role.ACCEPTOR)))),
              new Quorums(2, 1, 2),
              new AgreedSettings(
                  new LeaseSettings(5_000, 3),
                  Durability.DURABLE,
                  100,
                  200,
                  4,
                  5,
                  List.of(9L, -3L)),
              Long.MIN_VALUE);

  private final byte[] bytes = ConfigurationCodec.encode(CHANGE);

  @Test
  void shouldRestoreEveryFieldFromTheMiddleOfABuffer() {
    final UnsafeBuffer buffer = new UnsafeBuffer(new byte[bytes.length + 10]);
    buffer.putBytes(3, bytes);
    final Configuration decoded = ConfigurationCodec.decode(buffer, 3, bytes.length);
    assertEquals(CHANGE, decoded);
    assertArrayEquals(bytes, ConfigurationCodec.encode(decoded));
  }

  @Test
  void shouldRefuseEveryTruncationEvenIfTheBufferContinues() {
    for (int i = 0; i < bytes.length; i++) {
      final int length = i;
      assertThrows(
          IllegalArgumentException.class,
          () -> ConfigurationCodec.decode(new UnsafeBuffer(bytes), 0, length));
    }
  }

  @Test
  void shouldRefuseHostileLengthsAndCounts() {
    final int entry = ChangeDecoder.NodesDecoder.sbeBlockLength();
    final int address = GROUP + ChangeDecoder.NodesDecoder.sbeHeaderSize() + entry;
    final int[][] hostile = {
      {0, 0}, {0, ChangeDecoder.BLOCK_LENGTH - 1}, {0, 0xFFFF}, {GROUP, 0}, {GROUP, entry - 1},
      {GROUP, 0xFFFF}, {GROUP + 2, 0}, {GROUP + 2, 5}, {GROUP + 2, 0xFFFF}, {address, 0xFFFF}
    };
    for (final int[] each : hostile) {
      final byte[] copy = bytes.clone();
      new UnsafeBuffer(copy).putShort(each[0], (short) each[1], ByteOrder.LITTLE_ENDIAN);
      assertThrows(
          IllegalArgumentException.class,
          () -> ConfigurationCodec.decode(copy),
          Arrays.toString(each));
    }
  }

  @Test
  void shouldRefuseOrUnderstandRandomCorruption() {
    final Random random = new Random(1);
    int refused = 0;
    for (int i = 0; i < 10_000; i++) {
      final byte[] copy = bytes.clone();
      for (int j = random.nextInt(3); j >= 0; j--) {
        copy[random.nextInt(copy.length)] = (byte) random.nextInt();
      }
      final Configuration decoded;
      try {
        decoded = ConfigurationCodec.decode(copy);
      } catch (final IllegalArgumentException e) {
        refused++;
        continue;
      }
      assertEquals(decoded, ConfigurationCodec.decode(ConfigurationCodec.encode(decoded)));
    }
    assertTrue(refused > 1_000 && refused < 9_000, "refused=" + refused);
  }
}
