package io.synod.server.internal.statemachine;

import io.synod.codec.frame.CommandEntry;
import io.synod.codec.log.EntryKind;
import java.nio.ByteOrder;
import org.agrona.DirectBuffer;

/**
 * A flyweight over consecutive commands, or queries, of one session in a client's message. The
 * client encodes them exactly as the log stores them, so the leader can copy them into its batch in
 * bulk. A cursor marks the next command to accept.
 */
public final class CommandRun {
  /** The second word of each entry's header: the entry kind, followed by zeros. */
  private static final int KIND = EntryKind.NEXT_COMMAND.value();

  private DirectBuffer buffer;
  private int cursor;
  private int end;
  private long sessionId;
  private long epoch;
  private long confirmedThrough;
  private long sequence;
  private int count;
  private int maxLength;
  private int payloadBytes;

  /**
   * Wraps the commands of a message and validates every length.
   *
   * @param buffer the message, which must remain valid while this run is in use.
   * @param offset the offset of the first entry.
   * @param end the offset after the last entry.
   * @return false unless the bytes are one or more complete entries.
   */
  public boolean wrap(final DirectBuffer buffer, final int offset, final int end) {
    int next = offset;

    count = 0;
    maxLength = 0;
    payloadBytes = 0;
    while (next < end) {
      if (end - next < BatchBuilder.NEXT_COMMAND_OVERHEAD
          || buffer.getInt(next + Integer.BYTES, ByteOrder.LITTLE_ENDIAN) != KIND) {
        return false;
      }
      final int length = buffer.getInt(next, ByteOrder.LITTLE_ENDIAN);
      if (length < 0 || length > end - next - BatchBuilder.NEXT_COMMAND_OVERHEAD) {
        return false;
      }
      maxLength = Math.max(maxLength, length);
      payloadBytes += length;
      count++;
      next += CommandEntry.lengthOf(length);
    }
    this.buffer = buffer;
    this.cursor = offset;
    this.end = end;
    return next == end && end > offset;
  }

  /**
   * Assigns the session and the sequence numbers. Call this method after {@link #wrap}.
   *
   * @param epoch the epoch of the connection on which the commands arrived.
   * @param confirmedThrough the sequence number through which the client has received all replies.
   * @param acceptedThrough the last command that was accepted before this message was
   *     back-pressured. The cursor skips the commands up to that one.
   */
  public void identify(
      final long sessionId,
      final long epoch,
      final long firstSequence,
      final long confirmedThrough,
      final long acceptedThrough) {
    this.sessionId = sessionId;
    this.epoch = epoch;
    this.confirmedThrough = confirmedThrough;
    sequence = firstSequence;

    while (cursor < end && sequence <= acceptedThrough) {
      advance();
    }
  }

  /** Returns the number of all commands of the message. */
  public int count() {
    return count;
  }

  /** Returns the length of the longest command in bytes. */
  public int maxLength() {
    return maxLength;
  }

  /** Returns the total length of all commands in bytes, without entry headers and padding. */
  public int payloadBytes() {
    return payloadBytes;
  }

  /** Returns true if the cursor is past the last command. */
  public boolean isEmpty() {
    return cursor == end;
  }

  /** Returns the sequence number of the next command. */
  public long sequence() {
    return sequence;
  }

  long sessionId() {
    return sessionId;
  }

  long epoch() {
    return epoch;
  }

  long confirmedThrough() {
    return confirmedThrough;
  }

  public DirectBuffer buffer() {
    return buffer;
  }

  /** Returns the offset of the next command's payload. */
  public int commandOffset() {
    return cursor + BatchBuilder.NEXT_COMMAND_OVERHEAD;
  }

  /** Returns the offset of the next command's entry header. */
  int offset() {
    return cursor;
  }

  /** Returns the length in bytes of the next command, including its entry header and padding. */
  int entryLength() {
    return CommandEntry.lengthOf(length());
  }

  /** Returns the length of the next command's payload in bytes. */
  public int length() {
    return buffer.getInt(cursor, ByteOrder.LITTLE_ENDIAN);
  }

  /** Moves the cursor past the next command. */
  public void advance() {
    cursor += entryLength();
    sequence++;
  }
}
