package io.synod.server.internal.statemachine;

import io.synod.codec.log.BatchEncoder;
import io.synod.codec.log.EntryEncoder;
import io.synod.codec.log.EntryKind;
import io.synod.codec.log.MessageHeaderEncoder;
import io.synod.codec.log.OriginEncoder;
import io.synod.codec.log.RecordedHashEncoder;
import io.synod.codec.log.SessionEventEncoder;
import io.synod.codec.log.SessionOpenEncoder;
import io.synod.paxos.StateOrigin;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import org.agrona.BitUtil;
import org.agrona.BufferUtil;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Encodes commands and session entries into a batch, which the leader proposes as the value of one
 * log instance. The buffer is allocated once. Entries share a batch up to the batch length; a
 * longer command gets a batch of its own.
 *
 * <p>An entry always fits into an empty batch, so a caller whose append fails can propose the
 * batch, clear it and append again.
 */
public final class BatchBuilder {
  /** The length in bytes of the headers that precede the first entry. */
  public static final int HEADER_LENGTH =
      MessageHeaderEncoder.ENCODED_LENGTH + BatchEncoder.BLOCK_LENGTH;

  /** The bytes that precede the payload of a command that continues the previous entry's run. */
  static final int NEXT_COMMAND_OVERHEAD = EntryEncoder.BLOCK_LENGTH;

  /** The bytes that precede the payload of any other command, which must also name its session. */
  static final int COMMAND_OVERHEAD = EntryEncoder.BLOCK_LENGTH + OriginEncoder.BLOCK_LENGTH;

  /** The length in bytes of a session-open entry, without the principal. */
  static final int SESSION_OPEN_LENGTH =
      EntryEncoder.BLOCK_LENGTH + SessionOpenEncoder.BLOCK_LENGTH;

  /** The length in bytes of a session's close, keep-alive or expiry entry. */
  static final int SESSION_EVENT_LENGTH =
      EntryEncoder.BLOCK_LENGTH + SessionEventEncoder.BLOCK_LENGTH;

  /** The length in bytes of an entry that only advances cluster time. */
  static final int TIME_LENGTH = EntryEncoder.BLOCK_LENGTH;

  /** The length in bytes of an entry that records the hashes of a checkpoint. */
  static final int RECORDED_HASH_LENGTH =
      EntryEncoder.BLOCK_LENGTH + RecordedHashEncoder.BLOCK_LENGTH;

  /** Every entry starts at a multiple of this many bytes from the first entry. */
  static final int ENTRY_ALIGNMENT = 8;

  /** The maximum length in bytes of a principal and of the reason for a rejection. */
  static final int MAX_TEXT_LENGTH = 256;

  private static final int MAX_LENGTH_WITH_TEXT =
      HEADER_LENGTH + entryLength(Math.max(COMMAND_OVERHEAD, SESSION_OPEN_LENGTH), MAX_TEXT_LENGTH);

  private static final int ALIGNMENT = 64;
  private static final int MAX_ENTRIES = 1 << SessionTable.INDEX_BITS;

  private final MessageHeaderEncoder header = new MessageHeaderEncoder();
  private final BatchEncoder batch = new BatchEncoder();
  private final EntryEncoder entry = new EntryEncoder();
  private final OriginEncoder origin = new OriginEncoder();
  private final SessionOpenEncoder open = new SessionOpenEncoder();
  private final SessionEventEncoder sessionEvent = new SessionEventEncoder();
  private final RecordedHashEncoder recordedHash = new RecordedHashEncoder();
  private final UnsafeBuffer text = new UnsafeBuffer(0, 0);
  private final UnsafeBuffer buffer;
  private final int maxCommandLength;
  private int batchLength;
  private int length = HEADER_LENGTH;
  private int count;

  /** True if the last entry is a command, whose run the next command may continue. */
  private boolean isRun;

  private long lastSessionId;
  private long lastEpoch;
  private long lastSequence;
  private long replyCacheBytes = ReplyCache.DEFAULT_LIMIT;

  /**
   * Creates an empty batch.
   *
   * @param batchLength the length in bytes up to which several entries share a batch.
   * @param maxCommandLength the maximum length of a command in bytes.
   */
  public BatchBuilder(final int batchLength, final int maxCommandLength) {
    this.batchLength = batchLength;
    this.maxCommandLength = maxCommandLength;
    buffer =
        new UnsafeBuffer(
            BufferUtil.allocateDirectAligned(maxLength(batchLength, maxCommandLength), ALIGNMENT)
                .order(ByteOrder.LITTLE_ENDIAN));
  }

  /** Returns the length in bytes of a batch that holds a single command of the given length. */
  public static int lengthOf(final int commandLength) {
    return HEADER_LENGTH + entryLength(COMMAND_OVERHEAD, commandLength);
  }

  /**
   * Returns a batch without an effect that has the length of a configuration change. It pads the
   * block of its header, which readers allow for the sake of later versions.
   */
  public static DirectBuffer filler(final int length) {
    final BatchBuilder empty = new BatchBuilder(0, 0);
    empty.appendTime();
    empty.finish(0);
    empty.header.blockLength(BatchEncoder.BLOCK_LENGTH + length - empty.length);
    empty.batch.length(length);
    final UnsafeBuffer padded = new UnsafeBuffer(new byte[length]);
    padded.putBytes(0, empty.buffer, 0, HEADER_LENGTH);
    padded.putBytes(length - TIME_LENGTH, empty.buffer, HEADER_LENGTH, TIME_LENGTH);
    return padded;
  }

  /**
   * Returns a batch that only starts a history, and does not advance cluster time. Release 0.1
   * reads it as the expiry of a session that does not exist, so it needs no new format version.
   *
   * @param salt a positive number. {@link Histories#next} describes both parameters.
   */
  public static DirectBuffer startOfHistory(final long salt, final long lastSafeEvent) {
    final BatchBuilder start = new BatchBuilder(0, 0);
    start.appendSessionEvent(EntryKind.SESSION_EXPIRE, -salt, lastSafeEvent);
    start.finish(0);
    return new UnsafeBuffer(start.buffer, 0, start.length);
  }

  /** Returns the length in bytes of the longest batch that the given limits allow. */
  public static int maxLength(final int batchLength, final int maxCommandLength) {
    return Math.max(Math.max(batchLength, lengthOf(maxCommandLength)), MAX_LENGTH_WITH_TEXT);
  }

  /**
   * Appends a copy of a command.
   *
   * @param epoch the epoch of the connection on which the command arrived.
   * @param confirmedThrough the sequence number through which the client has received all replies.
   *     It is not encoded if the command continues the previous entry's run.
   * @return false if the command does not fit into this batch.
   * @throws IllegalArgumentException if the command is longer than the maximum.
   */
  public boolean append(
      final long sessionId,
      final long epoch,
      final long sequence,
      final long confirmedThrough,
      final DirectBuffer payload,
      final int offset,
      final int payloadLength) {
    if (payloadLength < 0 || payloadLength > maxCommandLength) {
      throw new IllegalArgumentException(
          "command too long: length=" + payloadLength + " maxCommandLength=" + maxCommandLength);
    }
    return append(
        follows(sessionId, epoch, sequence) ? EntryKind.NEXT_COMMAND : EntryKind.COMMAND,
        sessionId,
        epoch,
        sequence,
        confirmedThrough,
        payload,
        offset,
        payloadLength);
  }

  /**
   * Appends a rejection in place of the next command of a run. The run's cursor does not move.
   *
   * @param reason the text for the client, which is converted to US-ASCII and truncated.
   * @return false if the rejection does not fit into this batch.
   */
  public boolean appendRejection(final CommandRun run, final String reason) {
    final byte[] ascii = reason.getBytes(StandardCharsets.US_ASCII);
    text.wrap(ascii);
    return append(
        EntryKind.REJECTED_COMMAND,
        run.sessionId(),
        run.epoch(),
        run.sequence(),
        run.confirmedThrough(),
        text,
        0,
        Math.min(ascii.length, MAX_TEXT_LENGTH));
  }

  private boolean append(
      final EntryKind kind,
      final long sessionId,
      final long epoch,
      final long sequence,
      final long confirmedThrough,
      final DirectBuffer payload,
      final int offset,
      final int payloadLength) {
    final boolean isNext = kind == EntryKind.NEXT_COMMAND;
    final int overhead = isNext ? NEXT_COMMAND_OVERHEAD : COMMAND_OVERHEAD;
    final int entryLength = entryLength(overhead, payloadLength);
    if (!hasCapacity(entryLength)) {
      return false;
    }
    begin(kind, entryLength, payloadLength);
    if (!isNext) {
      origin
          .wrap(buffer, length + EntryEncoder.BLOCK_LENGTH)
          .sessionId(sessionId)
          .sequence(sequence)
          .confirmedThrough(confirmedThrough)
          .epoch(epoch);
    }
    buffer.putBytes(length + overhead, payload, offset, payloadLength);
    lastSessionId = sessionId;
    lastEpoch = epoch;
    lastSequence = sequence;
    end(entryLength, true);
    return true;
  }

  /**
   * Appends as many commands of a run as fit, and moves the run's cursor past them.
   *
   * @param run a run that is not empty and has no oversized command.
   * @return the number of commands appended, which is 0 if the next one does not fit.
   */
  public int append(final CommandRun run) {
    final int before = count;
    final boolean isNext = follows(run.sessionId(), run.epoch(), run.sequence());
    if (!isNext) {
      if (!append(
          run.sessionId(),
          run.epoch(),
          run.sequence(),
          run.confirmedThrough(),
          run.buffer(),
          run.commandOffset(),
          run.length())) {
        return 0;
      }
      run.advance();
    }
    // The remaining commands are already in the log's encoding, so they are copied in bulk.
    final int from = run.offset();
    int taken = 0;
    while (!run.isEmpty()
        && count < MAX_ENTRIES
        && length + taken + run.entryLength() <= batchLength) {
      run.advance();
      count++;
      taken = run.offset() - from;
    }
    buffer.putBytes(length, run.buffer(), from, taken);
    length += taken;
    lastSequence = run.sequence() - 1;
    return count - before;
  }

  /** Sets the length up to which entries share a batch, at most that given to the constructor. */
  void batchLength(final int limit) {
    batchLength = limit;
  }

  /** Sets the reply cache limit, in bytes, that {@link #appendOpen} writes into the log. */
  public void replyCacheBytes(final long bytes) {
    replyCacheBytes = bytes;
  }

  /**
   * Appends an entry that opens a session.
   *
   * @param clientId one half of the client's random id.
   * @param nonce the other half.
   * @param timeoutNs the inactivity, in cluster time, after which the session may expire.
   * @param window the maximum number of in-flight commands of the client, at least 1.
   * @param limit the maximum number of open sessions.
   * @param principal the client's name, at most {@link #MAX_TEXT_LENGTH} bytes.
   * @return false if the entry does not fit into this batch.
   */
  public boolean appendOpen(
      final long clientId,
      final long nonce,
      final long timeoutNs,
      final int window,
      final int limit,
      final String principal) {
    final byte[] name = principal.getBytes(StandardCharsets.UTF_8);
    final int entryLength = entryLength(SESSION_OPEN_LENGTH, name.length);
    if (!hasCapacity(entryLength)) {
      return false;
    }
    begin(EntryKind.SESSION_OPEN, entryLength, name.length);
    open.wrap(buffer, length + EntryEncoder.BLOCK_LENGTH)
        .clientId(clientId)
        .nonce(nonce)
        .timeoutNs(timeoutNs)
        .window(window)
        .maxSessions(limit)
        .replyCacheBytes(replyCacheBytes);
    buffer.putBytes(length + SESSION_OPEN_LENGTH, name);
    end(entryLength, false);
    return true;
  }

  /**
   * Appends an entry that closes a session, keeps it alive or expires it.
   *
   * @param kind SESSION_CLOSE, SESSION_KEEP_ALIVE or SESSION_EXPIRE.
   * @param epoch the epoch of the client's connection, or 0 if no connection caused the entry.
   * @return false if the entry does not fit into this batch.
   */
  public boolean appendSessionEvent(final EntryKind kind, final long sessionId, final long epoch) {
    if (!hasCapacity(SESSION_EVENT_LENGTH)) {
      return false;
    }
    begin(kind, SESSION_EVENT_LENGTH, 0);
    sessionEvent.wrap(buffer, length + EntryEncoder.BLOCK_LENGTH).sessionId(sessionId).epoch(epoch);
    end(SESSION_EVENT_LENGTH, false);
    return true;
  }

  /**
   * Appends a copy of a message of the leader's state machine.
   *
   * @param payloadLength at most the length of the longest command or {@link #MAX_TEXT_LENGTH}.
   * @return false if the message does not fit into this batch.
   */
  public boolean appendLeaderMessage(
      final DirectBuffer payload, final int offset, final int payloadLength) {
    final int entryLength = entryLength(EntryEncoder.BLOCK_LENGTH, payloadLength);
    if (!hasCapacity(entryLength)) {
      return false;
    }
    begin(EntryKind.LEADER_MESSAGE, entryLength, payloadLength);
    buffer.putBytes(length + EntryEncoder.BLOCK_LENGTH, payload, offset, payloadLength);
    end(entryLength, false);
    return true;
  }

  /** Appends a limit on timers, and returns false if it does not fit into this batch. */
  public boolean appendTimerLimit(final int limit) {
    final int entryLength = entryLength(EntryEncoder.BLOCK_LENGTH, Integer.BYTES);
    if (!hasCapacity(entryLength)) {
      return false;
    }
    begin(EntryKind.TIMER_LIMIT, entryLength, Integer.BYTES);
    buffer.putInt(length + EntryEncoder.BLOCK_LENGTH, limit, ByteOrder.LITTLE_ENDIAN);
    end(entryLength, false);
    return true;
  }

  /** Appends a checkpoint, and returns false if it does not fit into this batch. */
  public boolean appendCheckpoint() {
    if (!hasCapacity(EntryEncoder.BLOCK_LENGTH)) {
      return false;
    }
    begin(EntryKind.CHECKPOINT, EntryEncoder.BLOCK_LENGTH, 0);
    end(EntryEncoder.BLOCK_LENGTH, false);
    return true;
  }

  /**
   * Appends an entry that records the hashes of a checkpoint.
   *
   * @param hashVersion the version of the machine hash, or 0 if no replay may compare that hash.
   * @return false if the entry does not fit into this batch.
   */
  public boolean appendHash(
      final Checkpoint checkpoint, final int hashVersion, final StateOrigin origin) {
    if (!hasCapacity(RECORDED_HASH_LENGTH)) {
      return false;
    }
    begin(EntryKind.RECORDED_HASH, RECORDED_HASH_LENGTH, 0);
    recordedHash
        .wrap(buffer, length + EntryEncoder.BLOCK_LENGTH)
        .instance(checkpoint.instance)
        .logBytes(checkpoint.logBytes)
        .systemHash(checkpoint.systemHash)
        .machineHash(checkpoint.machineHash)
        .hashVersion(hashVersion)
        .build(origin.build())
        .snapshot(origin.snapshot());
    end(RECORDED_HASH_LENGTH, false);
    return true;
  }

  /** Appends an entry that only advances cluster time. The batch must be empty. */
  public void appendTime() {
    begin(EntryKind.TIME, TIME_LENGTH, 0);
    end(TIME_LENGTH, false);
  }

  /**
   * Writes the header, after which the batch can be proposed. If the proposal is back-pressured,
   * this method may be called again with a later time.
   *
   * @param clusterTimeNs the leader's timestamp, in nanoseconds since 1970-01-01T00:00:00Z.
   */
  public void finish(final long clusterTimeNs) {
    batch
        .wrapAndApplyHeader(buffer, 0, header)
        .clusterTimeNs(clusterTimeNs)
        .entryCount(count)
        .length(length);
  }

  /** Discards all entries. */
  public void clear() {
    length = HEADER_LENGTH;
    count = 0;
    isRun = false;
  }

  public int count() {
    return count;
  }

  /** Returns the length of the batch in bytes, including its header. */
  public int length() {
    return length;
  }

  /** Returns the buffer that holds the batch at offset 0. */
  public DirectBuffer buffer() {
    return buffer;
  }

  private boolean follows(final long sessionId, final long epoch, final long sequence) {
    return isRun
        && sessionId == lastSessionId
        && epoch == lastEpoch
        && sequence == lastSequence + 1;
  }

  private boolean hasCapacity(final int entryLength) {
    return count == 0 || (length + entryLength <= batchLength && count < MAX_ENTRIES);
  }

  private void begin(final EntryKind kind, final int entryLength, final int payloadLength) {
    // The padding is part of the value, and equal values must have equal bytes. Zero the last word
    // before the entry overwrites its leading bytes.
    buffer.putLong(length + entryLength - Long.BYTES, 0);
    entry
        .wrap(buffer, length)
        .payloadLength(payloadLength)
        .kind(kind)
        .reserved1((short) 0)
        .reserved2(0);
  }

  private void end(final int entryLength, final boolean isCommand) {
    length += entryLength;
    isRun = isCommand;
    count++;
  }

  private static int entryLength(final int overhead, final int payloadLength) {
    return BitUtil.align(overhead + payloadLength, ENTRY_ALIGNMENT);
  }
}
