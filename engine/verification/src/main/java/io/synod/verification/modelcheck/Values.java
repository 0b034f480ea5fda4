package io.synod.verification.modelcheck;

import io.synod.codec.internal.frame.Bytes;
import io.synod.paxos.internal.ConfigurationCodec;
import java.nio.charset.StandardCharsets;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/** Converts values to and from strings that have one character for each byte. */
final class Values {
  private Values() {}

  static String text(final DirectBuffer buffer, final int offset, final int length) {
    return text(Bytes.copy(buffer, offset, length));
  }

  static String text(final byte[] value) {
    return new String(value, StandardCharsets.ISO_8859_1);
  }

  static byte[] bytes(final String text) {
    return text.getBytes(StandardCharsets.ISO_8859_1);
  }

  static boolean isChange(final String text) {
    return ConfigurationCodec.isChange(new UnsafeBuffer(bytes(text)), 0, text.length());
  }
}
