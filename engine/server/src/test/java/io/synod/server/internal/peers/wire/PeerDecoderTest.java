package io.synod.server.internal.peers.wire;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.synod.codec.frame.DropReason;
import io.synod.codec.peer.AcceptEncoder;
import io.synod.codec.peer.Durability;
import io.synod.codec.peer.HeartbeatEncoder;
import io.synod.codec.peer.MessageHeaderEncoder;
import io.synod.codec.peer.PromiseEncoder;
import io.synod.codec.peer.SenderEncoder;
import io.synod.paxos.Configuration;
import io.synod.paxos.VoteRanges;
import java.nio.ByteOrder;
import java.util.Arrays;
import java.util.EnumSet;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.function.Consumer;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Decodes hostile messages from buffers of exactly their length, so that any read beyond the end
 * throws. For a longer fuzzing run, set {@code -Dsynod.test.fuzzMessages=10000000}.
 */
class PeerDecoderTest {
  private static final int SENDER_INDEX = 0;
  private static final int BODY = MessageHeaderEncoder.ENCODED_LENGTH;
  private static final int FIELDS = BODY + SenderEncoder.ENCODED_LENGTH;
  private static final int HEARTBEAT_GROUP = BODY + HeartbeatEncoder.BLOCK_LENGTH;
  private static final int MAX_VALUE_BYTES = 1_024;
  private static final int FUZZ_RUNS = Integer.getInteger("synod.test.fuzzMessages", 400_000);

  private static final int LEVEL = BODY + SenderEncoder.durabilityEncodingOffset();

  private final Messages messages = new Messages();
  private final CheckingHandler handler = new CheckingHandler();
  private final CountingListener counts = new CountingListener();
  private final PeerDecoder decoder =
      new PeerDecoder(
          new WireConfig(
              Messages.CLUSTER_ID,
              Configuration.servers(1, 2, 3),
              2,
              Durability.REPLICATED,
              MAX_VALUE_BYTES),
          handler,
          handler,
          handler,
          handler,
          counts);

  PeerDecoderTest() {
    decoder.memberHandler(handler);
    decoder.portUnreachableHandler(handler::onPortUnreachable);
    decoder.dissentHandler(handler::onDissent);
  }

  @ParameterizedTest
  @EnumSource(MessageKind.class)
  void shouldTakeEveryValidMessageWhenTheBufferEndsWithIt(final MessageKind kind) {
    final byte[] bytes = messages.message(kind);
    deliver(bytes, 0);
    deliver(bytes, 5);
    assertEquals(2, counts.received(kind));
    assertEquals(2, handler.calls());
    assertEquals(2L * bytes.length, counts.bytes());
    assertEquals(0, counts.allDropped());
  }

  @ParameterizedTest
  @EnumSource(MessageKind.class)
  void shouldDropAMessageWhenItIsTruncated(final MessageKind kind) {
    final byte[] bytes = messages.message(kind);
    for (int length = 0; length < bytes.length; length++) {
      deliver(Messages.withChecksum(Arrays.copyOf(bytes, length)), 0);
    }

    assertEquals(bytes.length, counts.dropped(DropReason.MALFORMED));
    assertEquals(0, handler.calls());
  }

  @ParameterizedTest
  @EnumSource(MessageKind.class)
  void shouldDropAMessageWhenAnyOneBitOfItIsFlipped(final MessageKind kind) {
    final byte[] bytes = messages.message(kind);
    for (int bit = 0; bit < 8 * bytes.length; bit++) {
      final byte[] flipped = bytes.clone();
      flipped[bit / 8] ^= (byte) (1 << bit % 8);
      deliver(flipped, bit % 3);
    }
    assertEquals(8 * bytes.length, counts.dropped(DropReason.CORRUPTED));
    assertEquals(0, handler.calls());
  }

  @ParameterizedTest
  @EnumSource(MessageKind.class)
  void shouldDropAMessageWhenItsEndIsMissingAndItsChecksumIsThatOfTheWhole(final MessageKind kind) {
    final byte[] bytes = messages.message(kind);
    for (int length = 0; length < bytes.length; length++) {
      deliver(Arrays.copyOf(bytes, length), 0);
    }
    assertEquals(
        bytes.length, counts.dropped(DropReason.CORRUPTED) + counts.dropped(DropReason.MALFORMED));
    assertEquals(0, handler.calls());
  }

  @ParameterizedTest
  @ValueSource(longs = {1, 20261123})
  void shouldPassNothingOnWhenBytesAreCorruptedAtRandomAfterTheChecksum(final long seed) {
    final Random random = new Random(seed);
    final MessageKind[] kinds = MessageKind.values();
    int spoiled = 0;
    for (int i = 0; i < FUZZ_RUNS; i++) {
      final byte[] whole = messages.message(kinds[random.nextInt(kinds.length)]);
      final byte[] bytes = corrupt(whole.clone(), random);
      if (!Arrays.equals(whole, bytes)) {
        spoiled++;
        deliver(bytes, random.nextInt(9));
      }
    }
    assertEquals(spoiled, counts.allDropped());
    assertEquals(0, handler.calls());
  }

  @Test
  void shouldDropAMessageWhenItIsOfAnotherClusterOrConfigurationOrNode() {
    final int cluster = BODY + SenderEncoder.clusterIdEncodingOffset();
    final int configuration = BODY + SenderEncoder.fingerprintEncodingOffset();
    final int nodeId = BODY + SenderEncoder.nodeIdEncodingOffset();
    for (final MessageKind kind : MessageKind.values()) {
      deliverSpoiled(kind, buffer -> buffer.putLong(cluster, 78, ByteOrder.LITTLE_ENDIAN));
      deliverSpoiled(kind, buffer -> buffer.putInt(configuration, 2, ByteOrder.LITTLE_ENDIAN));
      deliverSpoiled(kind, buffer -> buffer.putShort(nodeId, (short) 3, ByteOrder.LITTLE_ENDIAN));
      deliverSpoiled(kind, buffer -> buffer.putShort(nodeId, (short) 999, ByteOrder.LITTLE_ENDIAN));
      deliverSpoiled(kind, buffer -> new MessageHeaderEncoder().wrap(buffer, 0).version(0));
      deliverSpoiled(
          kind, buffer -> buffer.putByte(BODY + SenderEncoder.groupIdEncodingOffset(), (byte) 5));
      deliverSpoiled(kind, buffer -> new MessageHeaderEncoder().wrap(buffer, 0).templateId(900));
    }
    final int kinds = MessageKind.values().length;
    assertEquals(kinds, counts.dropped(DropReason.FOREIGN_CLUSTER));
    assertEquals(kinds, counts.dropped(DropReason.FOREIGN_CONFIGURATION));
    assertEquals(2L * kinds, counts.dropped(DropReason.UNKNOWN_SENDER));
    assertEquals(kinds, counts.dropped(DropReason.UNSUPPORTED_VERSION));
    assertEquals(0, counts.dropped(DropReason.MALFORMED));
    assertEquals(0, handler.calls());
    assertEquals(kinds, counts.dropped(DropReason.FOREIGN_GROUP));
    assertEquals(kinds, counts.dropped(DropReason.UNKNOWN_TYPE));
    assertEquals(List.of(78L, 2L, 3L, 999L, 0L, 5L, 900L), counts.found().subList(0, 7));
  }

  @ParameterizedTest
  @EnumSource(MessageKind.class)
  void shouldCountVotesOnlyAtTheAgreedLevelOrAbove(final MessageKind kind) {
    deliverSpoiled(kind, buffer -> buffer.putByte(LEVEL, (byte) Durability.DURABLE.value()));
    assertEquals(1, counts.received(kind));

    decoder.agreedDurability(Durability.DURABLE);
    deliver(messages.message(kind), 0);
    assertEquals(kind == MessageKind.ACCEPTED ? 1 : 0, counts.dropped(DropReason.OTHER_DURABILITY));

    deliverSpoiled(kind, buffer -> buffer.putByte(LEVEL, (byte) 3));
    deliverSpoiled(kind, buffer -> buffer.putByte(LEVEL, (byte) 0));
    assertEquals(2, counts.dropped(DropReason.MALFORMED));
  }

  @ParameterizedTest
  @EnumSource(MessageKind.class)
  void shouldDropAMessageWhoseBlockIsTooShortOrPassesItsEnd(final MessageKind kind) {
    final int available = messages.message(kind).length - BODY;
    for (final int length : new int[] {0, kind.blockLength() - 1, available + 1, 0xFFFF}) {
      deliverSpoiled(
          kind, buffer -> new MessageHeaderEncoder().wrap(buffer, 0).blockLength(length));
    }
    assertEquals(4, counts.dropped(DropReason.MALFORMED));
  }

  @ParameterizedTest
  @ValueSource(longs = {0, -1, Long.MIN_VALUE, Long.MAX_VALUE, PeerDecoder.MAX_INSTANCE + 1})
  void shouldDropAnAcceptWhenAnInstanceIsImpossible(final long instance) {
    for (final int field :
        new int[] {
          AcceptEncoder.baseInstanceEncodingOffset(), AcceptEncoder.instanceEncodingOffset()
        }) {
      deliverSpoiled(
          MessageKind.ACCEPT,
          buffer -> buffer.putLong(BODY + field, instance, ByteOrder.LITTLE_ENDIAN));
    }
    assertEquals(2, counts.dropped(DropReason.MALFORMED));
  }

  @Test
  void shouldDropAnAcceptWhenItsBallotBelongsToAnotherNode() {
    final int ballot = BODY + AcceptEncoder.ballotEncodingOffset();
    deliverSpoiled(
        MessageKind.ACCEPT,
        buffer -> buffer.putLong(ballot, Messages.BALLOT + 1, ByteOrder.LITTLE_ENDIAN));
    assertEquals(1, counts.dropped(DropReason.MALFORMED));
  }

  @Test
  void shouldDropAValueWhenItIsLongerThanTheLongest() {
    deliver(messages.acceptOf(MAX_VALUE_BYTES), 0);
    deliver(messages.acceptOf(MAX_VALUE_BYTES + 1), 0);
    assertEquals(1, handler.calls());
    assertEquals(1, counts.dropped(DropReason.MALFORMED));
  }

  @Test
  void shouldDropAPromiseWhenItHasTooManyRangesOrTheyOverlap() {
    deliver(messages.promiseOf(VoteRanges.MAX_PER_PAGE), 0);
    assertEquals(1, handler.calls());
    deliver(messages.promiseOf(VoteRanges.MAX_PER_PAGE + 1), 0);
    final int second =
        BODY
            + PromiseEncoder.BLOCK_LENGTH
            + PromiseEncoder.RangesEncoder.sbeHeaderSize()
            + PromiseEncoder.RangesEncoder.sbeBlockLength();
    deliverSpoiled(
        MessageKind.PROMISE, buffer -> buffer.putLong(second, 2, ByteOrder.LITTLE_ENDIAN));
    final int page = BODY + PromiseEncoder.pageEncodingOffset();
    deliverSpoiled(
        MessageKind.PROMISE, buffer -> buffer.putShort(page, (short) 1, ByteOrder.LITTLE_ENDIAN));
    assertEquals(1, handler.calls());
    assertEquals(3, counts.dropped(DropReason.MALFORMED));
  }

  @Test
  void shouldDropAHeartbeatWhenItsIncarnationsAreImpossible() {
    final int group = HEARTBEAT_GROUP;
    for (final int count : new int[] {4, 0xFFFF}) {
      deliverSpoiled(
          MessageKind.HEARTBEAT,
          buffer -> buffer.putShort(group + 2, (short) count, ByteOrder.LITTLE_ENDIAN));
    }
    for (final int entryLength : new int[] {0, 7, 9, 0xFFFF}) {
      deliverSpoiled(
          MessageKind.HEARTBEAT,
          buffer -> buffer.putShort(group, (short) entryLength, ByteOrder.LITTLE_ENDIAN));
    }
    deliverSpoiled(
        MessageKind.HEARTBEAT, buffer -> buffer.putLong(group + 4, -1, ByteOrder.LITTLE_ENDIAN));
    assertEquals(0, handler.calls());
    assertEquals(7, counts.dropped(DropReason.MALFORMED));
  }

  @ParameterizedTest
  @ValueSource(longs = {1, 20261123})
  @Tag("thorough")
  void shouldNeverThrowNorPassOnTheImpossibleWhenMessagesAreCorruptedAtRandomBeforeTheChecksum(
      final long seed) {
    final Random random = new Random(seed);
    final MessageKind[] kinds = MessageKind.values();
    for (int i = 0; i < FUZZ_RUNS; i++) {
      final byte[] whole = messages.message(kinds[random.nextInt(kinds.length)]);
      decoder.agreedDurability(i % 2 == 0 ? Durability.REPLICATED : Durability.DURABLE);
      deliver(Messages.withChecksum(corrupt(whole, random)), random.nextInt(9));
    }
    for (final MessageKind kind : kinds) {
      assertTrue(counts.received(kind) > 0, kind + " never passed: seed=" + seed);
    }
    // The checksums are correct, and signatures are verified before this stage.
    final Set<DropReason> others = EnumSet.of(DropReason.CORRUPTED);
    for (final DropReason reason : DropReason.values()) {
      assertEquals(!others.contains(reason), counts.dropped(reason) > 0, reason + ": seed=" + seed);
    }
    assertEquals(FUZZ_RUNS, counts.allReceived() + counts.allDropped());
    assertEquals(counts.allReceived(), handler.calls());
    assertTrue(handler.sum() != 0);
  }

  private static byte[] corrupt(final byte[] whole, final Random random) {
    byte[] bytes = whole;
    final int corrupts = 1 + random.nextInt(3);
    for (int i = 0; i < corrupts && bytes.length > 0; i++) {
      bytes = spoilOnce(bytes, random);
    }
    return bytes;
  }

  private static byte[] spoilOnce(final byte[] bytes, final Random random) {
    final int at = random.nextInt(bytes.length);
    switch (random.nextInt(6)) {
      case 0 -> bytes[at] ^= (byte) (1 << random.nextInt(8));
      case 1 -> bytes[at] = (byte) random.nextInt();
      case 2 -> {
        return Arrays.copyOf(bytes, at);
      }
      case 3 -> {
        return Arrays.copyOf(bytes, bytes.length + random.nextInt(70));
      }
      case 4 -> putExtreme(bytes, at, random);
      default -> {
        if (bytes.length > FIELDS) {
          bytes[FIELDS + random.nextInt(bytes.length - FIELDS)] = (byte) random.nextInt();
        }
      }
    }
    return bytes;
  }

  private static void putExtreme(final byte[] bytes, final int at, final Random random) {
    final long[] extremes = {
      0, 1, -1, Long.MAX_VALUE, Long.MIN_VALUE, Integer.MAX_VALUE, 0xFFFF, 1L << 56
    };
    final long extreme = extremes[random.nextInt(extremes.length)];
    final int width = 2 << random.nextInt(3);
    final int aligned = at & -width;
    for (int i = 0; i < width && aligned + i < bytes.length; i++) {
      bytes[aligned + i] = (byte) (extreme >> (8 * i));
    }
  }

  private void deliverSpoiled(final MessageKind kind, final Consumer<UnsafeBuffer> corrupt) {
    final byte[] bytes = messages.message(kind);
    corrupt.accept(new UnsafeBuffer(bytes));
    deliver(Messages.withChecksum(bytes), 0);
  }

  private void deliver(final byte[] bytes, final int offset) {
    final byte[] padded = new byte[offset + bytes.length];
    System.arraycopy(bytes, 0, padded, offset, bytes.length);
    decoder.onMessage(SENDER_INDEX, new UnsafeBuffer(padded), offset, bytes.length);
  }
}
