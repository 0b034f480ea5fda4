package io.synod.simulator.internal.cluster;

import io.synod.codec.client.CommandsDecoder;
import io.synod.codec.client.ConnectDecoder;
import io.synod.codec.client.ConnectedDecoder;
import io.synod.codec.client.MessageHeaderDecoder;
import io.synod.codec.client.QueriesDecoder;
import io.synod.codec.client.RepliesDecoder;
import io.synod.codec.client.ReplyDecoder;
import io.synod.codec.client.ReplyKind;
import io.synod.codec.frame.Bytes;
import io.synod.codec.log.EntryDecoder;
import org.agrona.BitUtil;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Parses the messages between clients and nodes for the checkers and traces. It uses only the SBE
 * schema, so it is independent of the production adapters.
 */
public final class ClientMessages {
  /** Receives the commands, queries or replies of a message, in order. */
  @FunctionalInterface
  public interface Visitor {
    void onEntry(long sequence, int offset, int length);
  }

  private static final int HEADER = MessageHeaderDecoder.ENCODED_LENGTH;
  private static final int COMMAND_ALIGNMENT = 8;
  private static final int REPLY_ALIGNMENT = 4;

  private final UnsafeBuffer buffer = new UnsafeBuffer(0, 0);
  private final MessageHeaderDecoder header = new MessageHeaderDecoder();
  private final ConnectedDecoder connected = new ConnectedDecoder();
  private final RepliesDecoder replies = new RepliesDecoder();
  private final ReplyDecoder reply = new ReplyDecoder();
  private final CommandsDecoder commands = new CommandsDecoder();
  private final EntryDecoder entry = new EntryDecoder();
  private final QueriesDecoder queries = new QueriesDecoder();

  private final ConnectDecoder connect = new ConnectDecoder();

  /** Wraps a message, which must be intact. */
  public ClientMessages read(final byte[] message) {
    buffer.wrap(message);
    header.wrap(buffer, 0);
    return this;
  }

  public int templateId() {
    return header.templateId();
  }

  /** Returns the epoch of the message, which must be a Connect. */
  public long connectEpoch() {
    return connect.wrapAndApplyHeader(buffer, 0, header).epoch();
  }

  /** Returns the last reply that the message confirms, or 0 if it is not a Commands message. */
  public long confirmedThrough() {
    return header.templateId() == CommandsDecoder.TEMPLATE_ID
        ? commands.wrapAndApplyHeader(buffer, 0, header).confirmedThrough()
        : 0;
  }

  /** Returns the message as a Connected message, or null if it is of another type. */
  public ConnectedDecoder connected() {
    return header.templateId() == ConnectedDecoder.TEMPLATE_ID
        ? connected.wrapAndApplyHeader(buffer, 0, header)
        : null;
  }

  /** Returns the message as replies to commands or queries, or null if it is of another type. */
  public RepliesDecoder replies() {
    return header.templateId() == RepliesDecoder.TEMPLATE_ID
        ? replies.wrapAndApplyHeader(buffer, 0, header)
        : null;
  }

  /** Visits each of the {@link #replies}. */
  public void forEachReply(final Visitor visitor) {
    int at = HEADER + RepliesDecoder.BLOCK_LENGTH;
    for (int i = replies.replyCount(); i > 0; i--) {
      reply.wrap(buffer, at, ReplyDecoder.BLOCK_LENGTH, ReplyDecoder.SCHEMA_VERSION);
      final int offset = at + ReplyDecoder.BLOCK_LENGTH;
      visitor.onEntry(reply.sequence(), offset, reply.payloadLength());
      at = BitUtil.align(offset + reply.payloadLength(), REPLY_ALIGNMENT);
    }
  }

  /** Visits each command or query in a client's message. */
  public void forEachRequest(final Visitor visitor) {
    if (header.templateId() == QueriesDecoder.TEMPLATE_ID) {
      queries.wrapAndApplyHeader(buffer, 0, header);
      forEachRequest(queries.number(), queries.limit(), visitor);
    } else if (header.templateId() == CommandsDecoder.TEMPLATE_ID) {
      commands.wrapAndApplyHeader(buffer, 0, header);
      forEachRequest(commands.sequence(), commands.limit(), visitor);
    }
  }

  private void forEachRequest(final long first, final int start, final Visitor visitor) {
    long sequence = first;
    int at = start;
    while (at < buffer.capacity()) {
      entry.wrap(buffer, at, EntryDecoder.BLOCK_LENGTH, EntryDecoder.SCHEMA_VERSION);
      final int offset = at + EntryDecoder.BLOCK_LENGTH;
      visitor.onEntry(sequence, offset, entry.payloadLength());
      sequence++;
      at = BitUtil.align(offset + entry.payloadLength(), COMMAND_ALIGNMENT);
    }
  }

  /** Returns true if the message holds queries or their results. */
  public boolean isOfQueries() {
    final ReplyKind kind = replies() == null ? null : replies.kind();
    return header.templateId() == QueriesDecoder.TEMPLATE_ID
        || kind == ReplyKind.QUERY
        || kind == ReplyKind.REJECTED_QUERY;
  }

  public byte[] bytes(final int offset, final int length) {
    return Bytes.copy(buffer, offset, length);
  }
}
