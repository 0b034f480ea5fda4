package io.synod.server.internal.statemachine;

import io.synod.api.EventContext;
import io.synod.codec.log.BatchDecoder;
import io.synod.codec.log.EntryDecoder;
import io.synod.codec.log.EntryKind;
import io.synod.codec.log.MessageHeaderDecoder;
import io.synod.codec.log.OriginDecoder;
import io.synod.codec.log.RecordedHashDecoder;
import io.synod.codec.log.SessionEventDecoder;
import io.synod.codec.log.SessionOpenDecoder;
import io.synod.paxos.Configuration;
import io.synod.paxos.ConfigurationCodec;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import org.agrona.BitUtil;
import org.agrona.DirectBuffer;

/**
 * Decodes a chosen value that {@link BatchBuilder} encoded, and passes its entries to a handler.
 * Every length is checked before the bytes that it describes are read.
 */
public final class BatchReader {
  /** The oldest supported schema version. */
  private static final int OLDEST_VERSION = 4;

  private final MessageHeaderDecoder header = new MessageHeaderDecoder();
  private final BatchDecoder batch = new BatchDecoder();
  private final EntryDecoder entry = new EntryDecoder();
  private final OriginDecoder origin = new OriginDecoder();
  private final SessionOpenDecoder open = new SessionOpenDecoder();
  private final SessionEventDecoder sessionEvent = new SessionEventDecoder();
  private final RecordedHashDecoder recordedHash = new RecordedHashDecoder();
  private long instance;
  private boolean hasOrigin;
  private long sessionId;
  private long sequence;

  /**
   * Passes the entries of a batch to a handler, in order.
   *
   * @param instance the instance in which the batch was chosen.
   * @param length the length of the batch in bytes, greater than 0.
   * @return the number of entries.
   * @throws MalformedBatchException if the value is not a valid batch. The handler has already
   *     received the entries before the malformed one.
   */
  public int read(
      final long instance,
      final DirectBuffer buffer,
      final int offset,
      final int length,
      final EntryHandler handler) {
    this.instance = instance;
    require(length >= BatchBuilder.HEADER_LENGTH, "the header is truncated: length=", length);
    header.wrap(buffer, offset);
    require(
        header.schemaId() == BatchDecoder.SCHEMA_ID,
        "unknown schema: schemaId=",
        header.schemaId());
    require(
        header.templateId() == BatchDecoder.TEMPLATE_ID,
        "unknown template: templateId=",
        header.templateId());
    require(header.version() >= OLDEST_VERSION, "unknown version: version=", header.version());
    require(
        header.blockLength() >= BatchDecoder.BLOCK_LENGTH
            && header.blockLength() <= length - MessageHeaderDecoder.ENCODED_LENGTH,
        "unexpected block length: blockLength=",
        header.blockLength());
    batch.wrapAndApplyHeader(buffer, offset, header);
    final int entryCount = batch.entryCount();
    require(
        batch.length() == length,
        "the batch is truncated or has trailing bytes: batch length=",
        batch.length());
    require(entryCount >= 1, "the batch has no entries: entryCount=", entryCount);
    final long clusterTimeNs = batch.clusterTimeNs();
    final int end = offset + length;
    // A later version may have a longer block.
    int at = batch.limit();
    hasOrigin = false;
    for (int i = 0; i < entryCount; i++) {
      at = readEntry(clusterTimeNs, i, buffer, at, end, handler);
    }
    require(at == end, "bytes follow the last entry: bytes=", end - at);
    return entryCount;
  }

  /**
   * Decodes a value for which {@link ConfigurationCodec#isChange} is true.
   *
   * @throws MalformedBatchException if it is not a valid configuration.
   */
  public static Configuration readChange(
      final long instance, final DirectBuffer buffer, final int offset, final int length) {
    try {
      return ConfigurationCodec.decode(buffer, offset, length);
    } catch (final IllegalArgumentException e) {
      throw new MalformedBatchException(instance, e.getMessage());
    }
  }

  /** Returns the leader's timestamp of a value, or 0 if the value is not a batch. */
  public long clusterTimeNs(final DirectBuffer buffer, final int offset, final int length) {
    return length < BatchBuilder.HEADER_LENGTH
            || header.wrap(buffer, offset).schemaId() != BatchDecoder.SCHEMA_ID
            || header.templateId() != BatchDecoder.TEMPLATE_ID
        ? 0
        : batch.wrapAndApplyHeader(buffer, offset, header).clusterTimeNs();
  }

  private int readEntry(
      final long clusterTimeNs,
      final int index,
      final DirectBuffer buffer,
      final int at,
      final int end,
      final EntryHandler handler) {
    require(
        end - at >= BatchBuilder.NEXT_COMMAND_OVERHEAD, "an entry is truncated: bytes=", end - at);
    entry.wrap(buffer, at, EntryDecoder.BLOCK_LENGTH, EntryDecoder.SCHEMA_VERSION);
    final int kind = entry.kindRaw();
    final int payloadAt = at + overhead(kind);
    final int payloadLength = entry.payloadLength();
    require(
        payloadLength >= 0 && payloadLength <= end - payloadAt,
        "an entry extends past the end of the batch: payloadLength=",
        payloadLength);
    final int next =
        at + BitUtil.align(payloadAt - at + payloadLength, BatchBuilder.ENTRY_ALIGNMENT);
    require(next <= end, "an entry's padding is missing: bytes=", end - at);
    if (kind == EntryKind.LEADER_MESSAGE.value()) {
      hasOrigin = false;
      handler.onLeaderMessage(instance, clusterTimeNs, buffer, payloadAt, payloadLength);
      return next;
    }
    if (kind == EntryKind.TIMER_LIMIT.value()) {
      hasOrigin = false;
      handler.onTimerLimit(clusterTimeNs, readTimerLimit(buffer, payloadAt, payloadLength));
      return next;
    }
    if (kind > EntryKind.NEXT_COMMAND.value() && kind != EntryKind.REJECTED_COMMAND.value()) {
      final int maxLength =
          kind == EntryKind.SESSION_OPEN.value() ? BatchBuilder.MAX_TEXT_LENGTH : 0;
      require(
          payloadLength <= maxLength,
          "an entry's payload is too long for its kind: payloadLength=",
          payloadLength);
      hasOrigin = false;
      readEvent(clusterTimeNs, index, buffer, at, payloadLength, handler);
      return next;
    }
    readOrigin(buffer, at, payloadAt, handler);
    if (kind == EntryKind.REJECTED_COMMAND.value()) {
      handler.onRejectedCommand(
          instance, clusterTimeNs, sessionId, sequence, buffer, payloadAt, payloadLength);
    } else {
      handler.onCommand(
          instance, clusterTimeNs, sessionId, sequence, buffer, payloadAt, payloadLength);
    }
    return next;
  }

  private int readTimerLimit(final DirectBuffer buffer, final int offset, final int length) {
    require(length == Integer.BYTES, "a limit on timers has the wrong length: bytes=", length);
    final int limit = buffer.getInt(offset, ByteOrder.LITTLE_ENDIAN);
    require(limit >= 0 && limit <= EventContext.MAX_TIMERS, "invalid limit on timers: ", limit);
    return limit;
  }

  private int overhead(final int kind) {
    if (kind == EntryKind.NEXT_COMMAND.value()) {
      require(
          hasOrigin,
          "a command continues a run, but the previous entry names no session: kind=",
          kind);
      return BatchBuilder.NEXT_COMMAND_OVERHEAD;
    }
    if (kind == EntryKind.COMMAND.value() || kind == EntryKind.REJECTED_COMMAND.value()) {
      return BatchBuilder.COMMAND_OVERHEAD;
    }
    if (kind == EntryKind.SESSION_OPEN.value()) {
      return BatchBuilder.SESSION_OPEN_LENGTH;
    }
    if (kind == EntryKind.RECORDED_HASH.value()) {
      return BatchBuilder.RECORDED_HASH_LENGTH;
    }
    if (kind == EntryKind.TIME.value()
        || kind == EntryKind.CHECKPOINT.value()
        || kind == EntryKind.TIMER_LIMIT.value()
        || kind == EntryKind.LEADER_MESSAGE.value()) {
      return EntryDecoder.BLOCK_LENGTH;
    }
    require(
        kind == EntryKind.SESSION_CLOSE.value()
            || kind == EntryKind.SESSION_KEEP_ALIVE.value()
            || kind == EntryKind.SESSION_EXPIRE.value(),
        "unknown entry kind: kind=",
        kind);
    return BatchBuilder.SESSION_EVENT_LENGTH;
  }

  private void readEvent(
      final long clusterTimeNs,
      final int index,
      final DirectBuffer buffer,
      final int at,
      final int payloadLength,
      final EntryHandler handler) {
    final int block = at + EntryDecoder.BLOCK_LENGTH;
    final EntryKind kind = entry.kind();
    switch (kind) {
      case TIME -> handler.onTime(clusterTimeNs);
      case CHECKPOINT -> handler.onCheckpoint(clusterTimeNs);
      case RECORDED_HASH -> {
        recordedHash.wrap(
            buffer, block, RecordedHashDecoder.BLOCK_LENGTH, RecordedHashDecoder.SCHEMA_VERSION);
        handler.onRecordedHash(clusterTimeNs, recordedHash);
      }
      case SESSION_OPEN -> readOpen(clusterTimeNs, index, buffer, at, payloadLength, handler);
      default -> {
        sessionEvent.wrap(
            buffer, block, SessionEventDecoder.BLOCK_LENGTH, SessionEventDecoder.SCHEMA_VERSION);
        if (kind == EntryKind.SESSION_EXPIRE && sessionEvent.sessionId() < 0) {
          handler.onHistory(-sessionEvent.sessionId(), sessionEvent.epoch());
        } else {
          handler.onSessionEvent(
              clusterTimeNs, kind, sessionEvent.sessionId(), sessionEvent.epoch());
        }
      }
    }
  }

  private void readOpen(
      final long clusterTimeNs,
      final int index,
      final DirectBuffer buffer,
      final int at,
      final int payloadLength,
      final EntryHandler handler) {
    final int block = at + EntryDecoder.BLOCK_LENGTH;
    require(index < 1 << SessionTable.INDEX_BITS, "too many entries: index=", index);
    open.wrap(buffer, block, SessionOpenDecoder.BLOCK_LENGTH, SessionOpenDecoder.SCHEMA_VERSION);
    require(open.window() >= 1, "invalid session window: window=", open.window());
    final long cacheBytes = open.replyCacheBytes();
    require(ReplyCache.isLimit(cacheBytes), "invalid reply cache limit: bytes=", cacheBytes);
    final String principal =
        buffer.getStringWithoutLengthUtf8(at + BatchBuilder.SESSION_OPEN_LENGTH, payloadLength);
    // Decoding replaces invalid bytes with longer ones, which a snapshot might be unable to hold.
    require(
        principal.getBytes(StandardCharsets.UTF_8).length == payloadLength,
        "a principal is not UTF-8: bytes=",
        payloadLength);
    handler.onReplyCacheLimit(cacheBytes);
    handler.onSessionOpen(
        clusterTimeNs,
        SessionTable.idOf(instance, index),
        open.clientId(),
        open.nonce(),
        open.timeoutNs(),
        open.window(),
        open.maxSessions(),
        principal);
  }

  private void readOrigin(
      final DirectBuffer buffer, final int at, final int payloadAt, final EntryHandler handler) {
    if (payloadAt - at == BatchBuilder.NEXT_COMMAND_OVERHEAD) {
      sequence++;
      return;
    }
    origin.wrap(
        buffer,
        at + EntryDecoder.BLOCK_LENGTH,
        OriginDecoder.BLOCK_LENGTH,
        OriginDecoder.SCHEMA_VERSION);
    hasOrigin = true;
    sessionId = origin.sessionId();
    sequence = origin.sequence();
    handler.onOrigin(sessionId, origin.epoch(), origin.confirmedThrough());
  }

  private void require(final boolean condition, final String problem, final long value) {
    if (!condition) {
      throw new MalformedBatchException(instance, problem + value);
    }
  }
}
