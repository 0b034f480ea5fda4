package io.synod.codec.frame;

import io.synod.codec.log.EntryEncoder;
import io.synod.codec.log.EntryKind;
import java.nio.ByteOrder;
import org.agrona.BitUtil;
import org.agrona.DirectBuffer;
import org.agrona.MutableDirectBuffer;

/**
 * Encodes a command in the format of a log entry. Clients send commands in this format, so the
 * leader can copy many of them into a batch at once.
 */
public final class CommandEntry {
  private static final int ALIGNMENT = 8;

  private CommandEntry() {}

  /** Returns the length in bytes of a command's entry, including its header and padding. */
  public static int lengthOf(final int commandLength) {
    return BitUtil.align(EntryEncoder.BLOCK_LENGTH + commandLength, ALIGNMENT);
  }

  /** Returns the offset of the command in the entry that starts at {@code entry}. */
  public static int commandOffset(final int entry) {
    return entry + EntryEncoder.BLOCK_LENGTH;
  }

  /** Returns the length in bytes of the command in an entry. */
  public static int commandLength(final DirectBuffer buffer, final int entry) {
    return buffer.getInt(entry, ByteOrder.LITTLE_ENDIAN);
  }

  /** Writes a complete entry for a command at offset {@code at}. */
  public static void write(
      final MutableDirectBuffer to,
      final int at,
      final DirectBuffer command,
      final int offset,
      final int length) {
    begin(to, at, length);
    to.putBytes(commandOffset(at), command, offset, length);
  }

  /** Writes an entry's header and padding. The caller writes the command afterwards. */
  public static void begin(final MutableDirectBuffer to, final int at, final int length) {
    // Zero the padding first. The header and the command overwrite the rest of this word.
    to.putLong(at + lengthOf(length) - Long.BYTES, 0);
    to.putInt(at, length, ByteOrder.LITTLE_ENDIAN);
    // Write the kind and zero the reserved bytes.
    to.putInt(at + Integer.BYTES, EntryKind.NEXT_COMMAND.value(), ByteOrder.LITTLE_ENDIAN);
  }
}
