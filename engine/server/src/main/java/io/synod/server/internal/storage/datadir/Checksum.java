package io.synod.server.internal.storage.datadir;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.HexFormat;
import java.util.zip.CRC32C;

/** Computes CRC32C checksums of buffer ranges, hardware-accelerated and without allocation. */
public final class Checksum {
  private final CRC32C crc = new CRC32C();

  /**
   * Returns the checksum of a range, whose bounds the caller must have checked. Changes the
   * position and limit of the buffer.
   */
  public int compute(final ByteBuffer bytes, final int offset, final int length) {
    crc.reset();
    bytes.limit(offset + length).position(offset);
    crc.update(bytes);
    return (int) crc.getValue();
  }

  /** Returns the CRC-32C of ISO 8859-1 text as eight hexadecimal digits. */
  public static String of(final String text) {
    final CRC32C crc = new CRC32C();
    crc.update(text.getBytes(StandardCharsets.ISO_8859_1));
    return HexFormat.of().toHexDigits((int) crc.getValue());
  }
}
