package io.synod.net.protocol;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class FrameChannelTest {
  private static final int MAX_LENGTH = 20_000;

  private final BufferBudget budget = new BufferBudget(32 << 10, null);
  private final FrameChannel.Scratch scratch = new FrameChannel.Scratch(ByteBuffer.allocate(4096));
  private final MemoryStream stream = new MemoryStream();
  private final FrameChannel sender = sender(stream);
  private final FrameChannel receiver = receiver(stream);

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void shouldDeliverEveryFrameOnceDespiteShortTransfersAndBackPressure(final boolean isScarce) {
    budget.add(isScarce ? 17 << 10 : 0);
    final Random random = new Random(1);
    final ArrayDeque<byte[]> sent = new ArrayDeque<>();
    for (int i = 0; i < 500; i++) {
      sent.add(new byte[random.nextInt(1 << random.nextInt(13))]);
      random.nextBytes(sent.getLast());
      send(sender, sent.getLast());
    }
    for (int i = 0; i < 100_000 && !sent.isEmpty(); i++) {
      stream.writeCredit = random.nextInt(3000);
      stream.other().maxRead = random.nextInt(3000);
      sender.flush();
      receiver.receive(
          (buffer, offset, length) -> {
            assertEquals(new UnsafeBuffer(sent.peek()), new UnsafeBuffer(buffer, offset, length));
            return random.nextInt(4) > 0 && sent.remove() != null;
          });
    }
    assertEquals(0, sent.size());
  }

  @ParameterizedTest
  @ValueSource(ints = {-1, Integer.MIN_VALUE, MAX_LENGTH + 1, Integer.MAX_VALUE})
  void shouldRefuseALengthWithoutAllocatingForIt(final int length) {
    stream.write(ByteBuffer.allocate(4).order(ByteOrder.LITTLE_ENDIAN).putInt(0, length));
    assertEquals(FrameChannel.TOO_LONG, receiver.receive((buffer, offset, size) -> true));
    assertEquals(0, budget.used());
  }

  @Test
  void shouldKeepTheFollowingFramesIfTheHandlerThrows() {
    send(sender, new byte[1]);
    send(sender, new byte[2]);
    sender.flush();
    assertThrows(
        ArithmeticException.class,
        () -> receiver.receive((buffer, offset, length) -> 1 / (length - 1) == 0));

    final List<Integer> lengths = new ArrayList<>();
    receiver.receive((buffer, offset, length) -> lengths.add(length));
    assertEquals(List.of(2), lengths);
  }

  @Test
  void shouldCompleteTheFramesOfManySendersWithinTheBudget() {
    final List<FrameChannel> receivers = new ArrayList<>();
    for (int i = 0; i < 20; i++) {
      final MemoryStream each = new MemoryStream();
      final FrameChannel channel = sender(each);
      send(channel, new byte[15_000]);
      channel.flush();
      receivers.add(receiver(each));
    }
    final List<Integer> lengths = new ArrayList<>();
    for (int round = 0; round < 200; round++) {
      for (final FrameChannel each : receivers) {
        each.receive((buffer, offset, length) -> lengths.add(length));
        assertTrue(budget.allows(0));
      }
    }
    assertEquals(receivers.size(), lengths.size());
    receivers.forEach(FrameChannel::close);
    assertEquals(0, budget.used());
  }

  private FrameChannel receiver(final MemoryStream from) {
    return new FrameChannel(from.other(), scratch, MAX_LENGTH, budget, budget);
  }

  private FrameChannel sender(final MemoryStream to) {
    final BufferBudget unlimited = new BufferBudget(Long.MAX_VALUE, null);
    return new FrameChannel(to, scratch, MAX_LENGTH, unlimited, unlimited);
  }

  private static void send(final FrameChannel channel, final byte[] frame) {
    channel.send(new UnsafeBuffer(frame), frame.length);
  }
}
