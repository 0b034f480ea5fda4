package io.synod.cli.migration;

import io.synod.aeron.internal.RequestList;
import io.synod.cli.MessageText;
import io.synod.codec.frame.Bytes;
import java.io.DataInput;
import java.io.DataOutput;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Comparator;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * One thing that a callback has done.
 *
 * @param id the session or the timer.
 * @param bytes a message, or the text of a deadline or of an exception's class.
 */
record CallOutput(Kind kind, long id, DirectBuffer bytes) {
  /** A broadcast may follow the order of a hash table, which no single client can see. */
  static final Comparator<CallOutput> BY_RECIPIENT =
      Comparator.comparingLong(output -> output.kind == Kind.MESSAGE ? output.id : Long.MAX_VALUE);

  private static final int SHOWN_LENGTH = 64;
  private static final Kind[] KINDS = Kind.values();

  enum Kind {
    MESSAGE("sends session %d %s"),
    OWN_MESSAGE("offers itself %2$s"),
    SCHEDULE("sets timer %d to %s"),
    CANCEL("cancels timer %d"),
    CLOSE("closes session %d"),
    FAILURE("throws %2$s");

    private final String format;

    Kind(final String format) {
      this.format = format;
    }
  }

  static CallOutput of(
      final Kind kind,
      final long id,
      final DirectBuffer buffer,
      final int offset,
      final int length) {
    return new CallOutput(kind, id, new UnsafeBuffer(Bytes.copy(buffer, offset, length)));
  }

  static CallOutput of(final Kind kind, final long id, final String text) {
    return new CallOutput(kind, id, new UnsafeBuffer(text.getBytes(StandardCharsets.UTF_8)));
  }

  /** Converts the request at a position of a list. */
  static CallOutput of(final RequestList list, final long at) {
    return switch (list.kind(at)) {
      case SCHEDULE_TIMER -> of(Kind.SCHEDULE, list.id(at), Long.toString(list.value(at)));
      case CANCEL_TIMER -> of(Kind.CANCEL, list.id(at), "");
      case CLOSE_SESSION -> of(Kind.CLOSE, list.id(at), "");
      default ->
          of(Kind.OWN_MESSAGE, 0, list.buffer(), list.payloadOffset(at), list.payloadLength(at));
    };
  }

  static CallOutput read(final DataInput input) throws IOException {
    final Kind kind = KINDS[input.readByte()];
    final long id = input.readLong();
    final byte[] bytes = new byte[input.readInt()];
    input.readFully(bytes);
    return new CallOutput(kind, id, new UnsafeBuffer(bytes));
  }

  /** Shows a part of a message around an index, as text if it is printable. */
  static String show(final DirectBuffer message, final int index) {
    final int from = index < SHOWN_LENGTH ? 0 : index - SHOWN_LENGTH / 2;
    final int length = Math.min(SHOWN_LENGTH, message.capacity() - from);
    final String text = MessageText.ascii(message, from, length);
    final String part =
        text.equals(message.getStringWithoutLengthAscii(from, length))
            ? '"' + text + '"'
            : "0x" + MessageText.hex(message, from, length);
    return length == message.capacity()
        ? part
        : part + " (from byte " + from + " of " + message.capacity() + ")";
  }

  void write(final DataOutput output) throws IOException {
    output.writeByte(kind.ordinal());
    output.writeLong(id);
    output.writeInt(bytes.capacity());
    output.write(bytes.byteArray());
  }

  /**
   * Describes this output, and shows the bytes in which it first differs from another, which may be
   * null.
   */
  String describe(final CallOutput other) {
    final int index =
        other == null ? 0 : Arrays.mismatch(bytes.byteArray(), other.bytes.byteArray());
    return String.format(kind.format, id, show(bytes, index));
  }
}
