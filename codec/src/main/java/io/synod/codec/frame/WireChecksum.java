package io.synod.codec.frame;

import io.synod.codec.peer.MessageHeaderDecoder;
import io.synod.codec.peer.SenderDecoder;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.zip.CRC32C;
import org.agrona.DirectBuffer;
import org.agrona.MutableDirectBuffer;

/**
 * Computes and verifies the CRC32C of a peer or client message. The checksum follows the SBE header
 * and covers all other bytes. It is computed in place with the JDK's intrinsic, without allocation.
 */
public final class WireChecksum {
  private static final int OFFSET =
      MessageHeaderDecoder.ENCODED_LENGTH + SenderDecoder.checksumEncodingOffset();
  private static final int END = OFFSET + SenderDecoder.checksumEncodingLength();

  private final CRC32C crc = new CRC32C();

  /**
   * Writes the checksum of a message, which may be split between two buffers. {@code rest} may be
   * null if {@code message} holds all of it.
   */
  public void write(
      final MutableDirectBuffer message,
      final int offset,
      final int length,
      final DirectBuffer rest,
      final int restOffset,
      final int restLength) {
    compute(message, offset, length);
    if (rest != null) {
      update(rest, restOffset, restLength);
    }
    message.putInt(offset + OFFSET, (int) crc.getValue(), ByteOrder.LITTLE_ENDIAN);
  }

  /** Returns true if a message's checksum matches its contents. */
  public boolean matches(final DirectBuffer message, final int offset, final int length) {
    compute(message, offset, length);
    return message.getInt(offset + OFFSET, ByteOrder.LITTLE_ENDIAN) == (int) crc.getValue();
  }

  private void compute(final DirectBuffer message, final int offset, final int length) {
    crc.reset();
    update(message, offset, OFFSET);
    update(message, offset + END, length - END);
  }

  private void update(final DirectBuffer buffer, final int offset, final int length) {
    final byte[] array = buffer.byteArray();
    final int at = buffer.wrapAdjustment() + offset;
    if (array != null) {
      crc.update(array, at, length);
    } else {
      final ByteBuffer bytes = buffer.byteBuffer();
      bytes.limit(at + length).position(at);
      crc.update(bytes);
    }
  }
}
