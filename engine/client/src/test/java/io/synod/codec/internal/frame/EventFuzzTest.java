package io.synod.codec.internal.frame;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.synod.client.internal.feed.EventOrder;
import io.synod.client.internal.feed.EventRequests;
import io.synod.client.internal.feed.FeedNodes;
import java.io.ByteArrayOutputStream;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Test;

/**
 * Passes corrupted events to the decoder and the sequencer. The default run is short; {@code
 * -Dsynod.test.fuzzMessages=10000000} runs 10 million messages.
 */
class EventFuzzTest {
  private static final int MESSAGES = Integer.getInteger("synod.test.fuzzMessages", 400_000);
  private static final long CLUSTER_ID = 7;
  private static final int LONGEST = 200;
  private static final int EVENTS_PER_RESPONSE = 8;

  private final long seed = System.nanoTime();
  private final Random random = new Random(seed);
  private final EventMessage message = new EventMessage(CLUSTER_ID);
  private int accepted;

  @Test
  void shouldRejectEveryModifiedMessage() {
    for (int i = 0; i < MESSAGES; i++) {
      final byte[] whole = event();
      final byte[] spoiled = corrupt(whole.clone());
      if (!Arrays.equals(whole, Arrays.copyOf(spoiled, whole.length))) {
        assertEquals(0, wrap(spoiled), () -> "seed=" + seed);
      }
    }
  }

  /** The checksum protects against accidents, but an attacker can compute a valid one. */
  @Test
  void shouldNeverReadOutsideAMessage() {
    for (int i = 0; i < MESSAGES; i++) {
      final byte[] spoiled = corrupt(event());
      final UnsafeBuffer buffer = new UnsafeBuffer(spoiled);
      if (spoiled.length >= EventMessage.lengthOf(0)) {
        message.seal(buffer, 0, spoiled.length);
      }
      accepted += wrap(spoiled) > 0 ? 1 : 0;
    }
    assertTrue(accepted > 0, () -> "no message was accepted: seed=" + seed);
  }

  /** A node's response holds several events, any of which may be corrupt or out of order. */
  @Test
  void shouldKeepTheOrderForAnyResponse() {
    final long[] last = new long[1];
    final EventOrder order =
        new EventOrder(
            CLUSTER_ID,
            1,
            new EventRequests(CLUSTER_ID, new FeedNodes(List.of("127.0.0.1:1", "127.0.0.1:2"))),
            0,
            new EventOrder.EventConsumer() {
              @Override
              public void onEvent(final EventMessage event) {
                assertEquals(last[0] + 1, event.number(), () -> "seed=" + seed);
                last[0] = event.number();
              }

              @Override
              public void onLost(final long from, final long through) {
                assertTrue(from == last[0] + 1 && through >= from, () -> "seed=" + seed);
                last[0] = through;
              }
            });
    int taken = 0;
    for (int i = 0; i < MESSAGES / EVENTS_PER_RESPONSE; i++) {
      final ByteArrayOutputStream events = new ByteArrayOutputStream();
      for (int k = 0; k < EVENTS_PER_RESPONSE; k++) {
        // Some events are skipped, and some are duplicated.
        final int shift = random.nextInt(20) == 0 ? random.nextInt(5) - 3 : 0;
        final byte[] event = event(order.next() + k + shift);
        events.writeBytes(random.nextInt(20) == 0 ? corrupt(event) : event);
      }
      final long before = order.next();
      final long next = random.nextInt(9) == 0 ? random.nextLong() >>> 2 : before + 1;
      order.onAnswer(
          new EventRequests.Answer(
              Math.min(next, before + LONGEST), events.toByteArray(), "", "", random.nextBoolean()),
          i);
      assertTrue(order.next() >= before, () -> "seed=" + seed);
      taken += order.next() > before ? 1 : 0;
    }
    assertTrue(taken > 0);
  }

  private int wrap(final byte[] bytes) {
    final int before = random.nextInt(9);
    final byte[] among = new byte[before + bytes.length];
    System.arraycopy(bytes, 0, among, before, bytes.length);
    final int length = message.wrap(new UnsafeBuffer(among), before, bytes.length);
    if (length > 0) {
      assertTrue(length <= bytes.length, () -> "seed=" + seed);
      assertTrue(
          message.payloadLength() >= 0
              && message.payloadOffset() >= before
              && message.payloadOffset() + message.payloadLength() <= among.length,
          () -> "seed=" + seed);
    }
    return length;
  }

  private byte[] event() {
    return event(random.nextLong());
  }

  private byte[] event(final long number) {
    final byte[] payload = new byte[random.nextInt(LONGEST)];
    random.nextBytes(payload);
    final byte[] bytes = new byte[EventMessage.lengthOf(payload.length)];
    final UnsafeBuffer buffer = new UnsafeBuffer(bytes);
    message.encode(
        buffer, 0, number, random.nextLong(), new UnsafeBuffer(payload), 0, payload.length);
    message.seal(buffer, 0, bytes.length);
    return bytes;
  }

  private byte[] corrupt(final byte[] bytes) {
    switch (random.nextInt(4)) {
      case 0 -> bytes[random.nextInt(bytes.length)] ^= (byte) (1 << random.nextInt(8));
      case 1 -> bytes[random.nextInt(Math.min(bytes.length, 60))] = (byte) random.nextInt();
      case 2 -> {
        return Arrays.copyOf(bytes, random.nextInt(bytes.length));
      }
      default -> {
        for (int i = random.nextInt(8); i >= 0; i--) {
          bytes[random.nextInt(bytes.length)] = (byte) random.nextInt();
        }
      }
    }
    return bytes;
  }
}
