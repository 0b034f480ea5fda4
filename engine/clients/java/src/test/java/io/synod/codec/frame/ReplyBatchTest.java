package io.synod.codec.frame;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.synod.client.internal.core.EgressAdapter;
import io.synod.client.internal.core.EgressHandler;
import io.synod.codec.client.MessageHeaderEncoder;
import io.synod.codec.client.RepliesEncoder;
import io.synod.codec.client.ReplyKind;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Test;

class ReplyBatchTest {

  private static final String THROWING = "throws";
  private static final int BATCH_LENGTH = 256;
  private static final int MAX_REPLY_LENGTH = 1024;
  private static final int COUNT_OFFSET =
      MessageHeaderEncoder.ENCODED_LENGTH + RepliesEncoder.replyCountEncodingOffset();
  private static final int PAYLOAD_LENGTH_OFFSET = ReplyBuilder.HEADER_LENGTH + 8;

  private final ReplyBuilder builder = new ReplyBuilder(BATCH_LENGTH);
  private final EgressAdapter adapter = new EgressAdapter();
  private final UnsafeBuffer payload = new UnsafeBuffer(new byte[MAX_REPLY_LENGTH]);
  private final List<String> received = new ArrayList<>();

  @Test
  void shouldReadABatchOfRepliesWithDifferentLengths() {
    builder.begin(9, ReplyKind.COMMAND);
    assertTrue(append(1, "a"));
    assertTrue(append(2, ""));
    assertTrue(append(3, "three"));
    assertEquals(3, builder.count());
    assertTrue(read(copy(builder.length())));
    assertEquals(List.of("1@9 a", "2@9 ", "3@9 three"), received);
  }

  @Test
  void shouldSendAReplyAloneIfItIsLongerThanABatch() {
    builder.begin(9, ReplyKind.COMMAND);
    assertTrue(builder.append(1, payload, 0, MAX_REPLY_LENGTH));
    assertFalse(append(2, "b"));
    assertEquals(ReplyBuilder.lengthOf(MAX_REPLY_LENGTH), builder.length());
    assertTrue(read(copy(builder.length())));
    assertEquals(1, received.size());
  }

  @Test
  void shouldForgetTheLastMessageWhenANewOneBegins() {
    builder.begin(9, ReplyKind.COMMAND);
    append(1, "a");
    builder.begin(10, ReplyKind.COMMAND);
    append(2, "b");
    assertTrue(read(copy(builder.length())));
    assertEquals(List.of("2@10 b"), received);
  }

  @Test
  void shouldLeaveNoOldByteInThePaddingWhenTheBufferIsUsedAgain() {
    builder.begin(9, ReplyKind.COMMAND);
    append(1, "xxxxxxxx");
    builder.begin(9, ReplyKind.COMMAND);
    append(1, "a");
    assertEquals(
        'a', builder.buffer().getInt(ReplyBuilder.HEADER_LENGTH + ReplyBuilder.ENTRY_OVERHEAD));
  }

  @Test
  void shouldDeliverTheRemainingRepliesIfTheListenerThrows() {
    builder.begin(9, ReplyKind.COMMAND);
    append(1, "a");
    append(2, THROWING);
    append(3, "c");
    final UnsafeBuffer message = copy(builder.length());
    assertThrows(IllegalStateException.class, () -> read(message));
    assertEquals(List.of("1@9 a", "2@9 " + THROWING, "3@9 c"), received);
  }

  @Test
  void shouldIgnoreBytesAfterTheLastReply() {
    builder.begin(9, ReplyKind.COMMAND);
    append(1, "a");
    assertTrue(read(copy(builder.length() + 20)));
    assertEquals(List.of("1@9 a"), received);
  }

  @Test
  void shouldRejectWrongCountsAndLengths() {
    builder.begin(9, ReplyKind.COMMAND);
    append(1, "a");
    append(2, "b");
    final int length = builder.length();
    for (final int count : new int[] {Integer.MIN_VALUE, -1, 3, Integer.MAX_VALUE}) {
      final UnsafeBuffer message = copy(length);
      message.putInt(COUNT_OFFSET, count);
      assertFalse(read(message), "replyCount=" + count);
    }
    for (final int lie : new int[] {Integer.MIN_VALUE, -1, 5, 1000, Integer.MAX_VALUE}) {
      final UnsafeBuffer message = copy(length);
      message.putInt(PAYLOAD_LENGTH_OFFSET, lie);
      assertFalse(read(message), "payloadLength=" + lie);
    }
  }

  @Test
  void shouldNeverReadPastTheEndOfATruncatedOrRandomBatch() {
    builder.begin(9, ReplyKind.COMMAND);
    append(1, "first");
    append(2, "second");
    for (int length = 0; length < builder.length(); length++) {
      assertFalse(read(copy(length)), "length=" + length);
    }
    final Random random = new Random(3);
    for (int i = 0; i < 100_000; i++) {
      final UnsafeBuffer message = copy(builder.length());
      for (int k = random.nextInt(3); k >= 0; k--) {
        message.putByte(random.nextInt(message.capacity()), (byte) random.nextInt());
      }
      read(message);
    }
  }

  private boolean append(final long sequence, final String text) {
    final int length = payload.putStringWithoutLengthAscii(0, text);
    return builder.append(sequence, payload, 0, length);
  }

  /** Returns a copy of exactly the given length, so that a read past its end throws. */
  private UnsafeBuffer copy(final int length) {
    final UnsafeBuffer copy = new UnsafeBuffer(new byte[length]);
    copy.putBytes(0, builder.buffer(), 0, length);
    return copy;
  }

  private boolean read(final UnsafeBuffer message) {
    received.clear();
    return adapter.onFrame(message, 0, message.capacity(), new Handler());
  }

  private final class Handler implements EgressHandler {
    @Override
    public void onReply(
        final ReplyKind kind,
        final long sequence,
        final long instance,
        final DirectBuffer buffer,
        final int offset,
        final int length) {
      final String text = buffer.getStringWithoutLengthAscii(offset, length);
      received.add(sequence + "@" + instance + " " + text);
      if (text.equals(THROWING)) {
        throw new IllegalStateException("thrown by the test");
      }
    }
  }
}
