package io.synod.client.internal.core;

import io.synod.codec.internal.client.RejectCode;
import io.synod.codec.internal.client.RepliesDecoder;
import io.synod.codec.internal.client.ReplyDecoder;
import io.synod.codec.internal.client.ReplyKind;
import io.synod.codec.internal.frame.ClientFrame;
import io.synod.codec.internal.frame.ReplyBuilder;
import java.nio.ByteOrder;
import org.agrona.BitUtil;
import org.agrona.DirectBuffer;

/** Decodes a batch of replies. It checks every length before it reads the bytes described. */
public final class ReplyReader {
  private final RepliesDecoder replies = new RepliesDecoder();
  private final ReplyDecoder reply = new ReplyDecoder();

  /**
   * Passes each reply of a message to the handler.
   *
   * @return false if the message is malformed or belongs to another session. The replies before a
   *     malformed one have been delivered.
   * @throws RuntimeException the first that the handler threw. It is thrown after all replies have
   *     been delivered, because the node does not send them again.
   */
  public boolean read(
      final ClientFrame frame,
      final DirectBuffer buffer,
      final int offset,
      final int length,
      final long sessionId,
      final EgressHandler handler) {
    if (!frame.hasBlock(RepliesDecoder.BLOCK_LENGTH)
        || replies.wrapAndApplyHeader(buffer, offset, frame.header()).sessionId() != sessionId) {
      return false;
    }
    final long instance = replies.instance();
    final int count = replies.replyCount();
    final short kind = replies.kindRaw();
    if (kind > ReplyKind.TOO_LONG_REPLY.value()) {
      return false;
    }
    final int minLength = kind == ReplyKind.TOO_LONG_REPLY.value() ? Integer.BYTES : 0;
    final int end = offset + length;
    int at = replies.limit();
    RuntimeException failure = null;
    for (int i = 0; i < count; i++) {
      final int remaining = end - at - ReplyBuilder.ENTRY_OVERHEAD;
      if (remaining < 0) {
        return finish(failure, false);
      }
      reply.wrap(buffer, at, ReplyDecoder.BLOCK_LENGTH, ReplyDecoder.SCHEMA_VERSION);
      final int payloadLength = reply.payloadLength();
      if (payloadLength < minLength || payloadLength > remaining) {
        return finish(failure, false);
      }
      try {
        final int payload = at + ReplyBuilder.ENTRY_OVERHEAD;
        if (kind == ReplyKind.COMMAND.value()) {
          handler.onReply(reply.sequence(), instance, buffer, payload, payloadLength);
        } else if (kind == ReplyKind.REJECTED_COMMAND.value()) {
          final String reason = buffer.getStringWithoutLengthAscii(payload, payloadLength);
          handler.onCommandRejected(reply.sequence(), RejectCode.NOT_AUTHORISED, reason);
        } else if (kind == ReplyKind.EVICTED_COMMAND.value()) {
          handler.onReplyEvicted(reply.sequence());
        } else if (kind == ReplyKind.TOO_LONG_REPLY.value()) {
          handler.onReplyTooLong(reply.sequence(), buffer.getInt(payload, ByteOrder.LITTLE_ENDIAN));
        } else {
          handler.onQueryResult(
              reply.sequence(),
              kind == ReplyKind.QUERY.value(),
              instance,
              buffer,
              payload,
              payloadLength);
        }
      } catch (final RuntimeException ex) {
        failure = failure == null ? ex : failure;
      }
      at +=
          BitUtil.align(ReplyBuilder.ENTRY_OVERHEAD + payloadLength, ReplyBuilder.ENTRY_ALIGNMENT);
    }
    return finish(failure, count > 0 && at == end);
  }

  private static boolean finish(final RuntimeException failure, final boolean isValid) {
    if (failure != null) {
      throw failure;
    }
    return isValid;
  }
}
