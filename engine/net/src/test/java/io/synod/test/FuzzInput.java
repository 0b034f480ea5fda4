package io.synod.test;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.zip.CRC32C;
import org.agrona.DirectBuffer;

/** Packs several messages into one input. Each follows its length, which takes two bytes. */
public final class FuzzInput {
  private FuzzInput() {}

  /** Packs messages. */
  public static byte[] join(final List<byte[]> messages) {
    final ByteBuffer input =
        ByteBuffer.allocate(messages.stream().mapToInt(each -> Short.BYTES + each.length).sum());
    messages.forEach(each -> input.putShort((short) each.length).put(each));
    return input.array();
  }

  /** Unpacks any input. Each message gets an array of its own, so a read past its end fails. */
  public static List<byte[]> split(final byte[] input) {
    final ByteBuffer bytes = ByteBuffer.wrap(input);
    final List<byte[]> messages = new ArrayList<>();
    while (bytes.remaining() >= Short.BYTES) {
      final int length = Short.toUnsignedInt(bytes.getShort());
      final byte[] message = new byte[Math.min(length, bytes.remaining())];
      bytes.get(message);
      messages.add(message);
    }
    return messages;
  }

  /** Copies the start of a buffer. */
  public static byte[] copy(final DirectBuffer buffer, final int length) {
    final byte[] bytes = new byte[length];
    buffer.getBytes(0, bytes);
    return bytes;
  }

  /** Computes the CRC32C of a range. */
  public static int checksum(final byte[] bytes, final int offset, final int length) {
    final CRC32C crc = new CRC32C();
    crc.update(bytes, offset, length);
    return (int) crc.getValue();
  }
}
