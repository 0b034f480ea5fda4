package io.synod.acceptance.chaos;

import io.synod.codec.frame.Bytes;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import org.agrona.DirectBuffer;

/**
 * A command as it is sent: the client's id, the text of a key-value command, and padding. The
 * padding makes some commands span several datagrams, and fills journals, without bloating the
 * history.
 */
record Payload(int client, String text) {
  /** Replaces the text of a command whose padding is corrupt. No client sends this text. */
  static final String CORRUPT = "corrupt";

  /** The client of the commands that only fill links. They are neither applied nor recorded. */
  static final int FILLER = 0;

  private static final int HEADER_LENGTH = 2;
  private static final int PADDED_ONE_IN = 6;
  private static final int MAX_PADDING = 16 * 1024;

  /** The bytes depend only on the arguments, so a restarted client resends the same ones. */
  byte[] encode(final long sequence) {
    final int padding = sequence % PADDED_ONE_IN == 0 ? (int) (sequence * 7919 % MAX_PADDING) : 0;
    final byte[] bytes = new byte[HEADER_LENGTH + text.length() + padding];
    for (int i = 0; i < bytes.length; i++) {
      bytes[i] = (byte) (sequence + i % 251);
    }
    bytes[0] = (byte) client;
    bytes[1] = (byte) text.length();
    System.arraycopy(
        text.getBytes(StandardCharsets.ISO_8859_1), 0, bytes, HEADER_LENGTH, text.length());
    return bytes;
  }

  static Payload decode(
      final DirectBuffer buffer, final int offset, final int length, final long sequence) {
    final byte[] bytes = Bytes.copy(buffer, offset, length);
    final int textLength = Math.min(Byte.toUnsignedInt(bytes[1]), length - HEADER_LENGTH);
    final Payload payload =
        new Payload(
            bytes[0], new String(bytes, HEADER_LENGTH, textLength, StandardCharsets.ISO_8859_1));
    return Arrays.equals(bytes, payload.encode(sequence))
        ? payload
        : new Payload(payload.client, CORRUPT);
  }
}
