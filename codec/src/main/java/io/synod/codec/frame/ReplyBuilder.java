package io.synod.codec.frame;

import io.synod.codec.client.MessageHeaderEncoder;
import io.synod.codec.client.RepliesEncoder;
import io.synod.codec.client.ReplyEncoder;
import io.synod.codec.client.ReplyKind;
import java.util.Arrays;
import org.agrona.BitUtil;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Batches the replies to one session's commands in one instance into a single message, in a buffer
 * that grows only for a long reply. Replies share a message up to the batch length, and a longer
 * reply is sent alone.
 */
public final class ReplyBuilder {
  static final int HEADER_LENGTH =
      MessageHeaderEncoder.ENCODED_LENGTH + RepliesEncoder.BLOCK_LENGTH;
  public static final int ENTRY_OVERHEAD = ReplyEncoder.BLOCK_LENGTH;
  public static final int ENTRY_ALIGNMENT = 4;

  private final MessageHeaderEncoder header = new MessageHeaderEncoder();
  private final RepliesEncoder replies = new RepliesEncoder();
  private final ReplyEncoder reply = new ReplyEncoder();

  private final UnsafeBuffer buffer;

  private final int batchLength;
  private int length;
  private int count;

  /**
   * Allocates the buffer.
   *
   * @param batchLength the maximum length in bytes of a message that holds several replies.
   */
  public ReplyBuilder(final int batchLength) {
    this.batchLength = batchLength;
    buffer = new UnsafeBuffer(new byte[Math.max(batchLength, HEADER_LENGTH)]);
  }

  /** Returns the length in bytes of a message that holds one reply of the given length. */
  public static int lengthOf(final int replyLength) {
    return HEADER_LENGTH + entryLength(replyLength);
  }

  /**
   * Starts an empty message.
   *
   * @param instance the instance that holds the commands or, for queries, the last applied
   *     instance.
   */
  public void begin(final long instance, final ReplyKind kind) {
    length = HEADER_LENGTH;
    count = 0;
    replies.wrapAndApplyHeader(buffer, 0, header).instance(instance).kind(kind);
  }

  /**
   * Appends a copy of a reply.
   *
   * @param sequence the command's sequence number in its session, or the query's number.
   * @return false if the reply does not fit. A reply always fits in an empty message.
   */
  public boolean append(
      final long sequence, final DirectBuffer payload, final int offset, final int payloadLength) {
    final int entryLength = entryLength(payloadLength);
    if (count > 0 && length + entryLength > batchLength) {
      return false;
    }
    if (length + entryLength > buffer.capacity()) {
      buffer.wrap(
          Arrays.copyOf(
              buffer.byteArray(), BitUtil.findNextPositivePowerOfTwo(length + entryLength)));
    }
    // Zero the padding first. The payload overwrites the rest of this word.
    buffer.putInt(length + entryLength - Integer.BYTES, 0);
    reply.wrap(buffer, length).sequence(sequence).payloadLength(payloadLength);
    buffer.putBytes(length + ENTRY_OVERHEAD, payload, offset, payloadLength);
    length += entryLength;
    count++;
    replies.replyCount(count);
    return true;
  }

  public int count() {
    return count;
  }

  /** Returns the message's length in bytes, which is undefined if it holds no reply. */
  public int length() {
    return length;
  }

  /** Returns the buffer that holds the message at offset 0. */
  public DirectBuffer buffer() {
    return buffer;
  }

  private static int entryLength(final int payloadLength) {
    return BitUtil.align(ENTRY_OVERHEAD + payloadLength, ENTRY_ALIGNMENT);
  }
}
