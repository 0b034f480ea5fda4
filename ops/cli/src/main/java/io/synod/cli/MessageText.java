package io.synod.cli;

import java.util.HexFormat;
import org.agrona.DirectBuffer;

/** Prints the bytes of an application's commands, replies and events. */
public final class MessageText {
  private static final HexFormat HEX = HexFormat.of();

  private MessageText() {}

  /** Replaces control characters, because the text may quote a client's bytes. */
  public static String oneLine(final String text) {
    for (int i = 0; i < text.length(); i++) {
      // This runs for every message, and a regular expression is many times slower than the scan.
      if (Character.isISOControl(text.charAt(i))) {
        return text.replaceAll("\\p{Cntrl}", " ");
      }
    }
    return text;
  }

  public static String hex(final DirectBuffer buffer, final int offset, final int length) {
    return appendHex(new StringBuilder(2 * length), buffer, offset, length).toString();
  }

  /** Appends two digits for each byte, and returns the line. */
  public static StringBuilder appendHex(
      final StringBuilder line, final DirectBuffer buffer, final int offset, final int length) {
    for (int i = 0; i < length; i++) {
      final byte each = buffer.getByte(offset + i);
      line.append(HEX.toHighHexDigit(each)).append(HEX.toLowHexDigit(each));
    }
    return line;
  }

  /** Returns the bytes as text, with a dot for each byte that is not printable. */
  public static String ascii(final DirectBuffer buffer, final int offset, final int length) {
    return buffer.getStringWithoutLengthAscii(offset, length).replaceAll("[^ -~]", ".");
  }
}
