package io.synod.simulator.internal.history;

import java.nio.charset.StandardCharsets;

/** Helpers for workloads whose commands and replies are ASCII words separated by single spaces. */
public final class Text {
  public static final String OK = "ok";
  public static final String NO = "no";
  public static final String NIL = "nil";
  public static final String UNKNOWN_COMMAND = "unknown command";

  private Text() {}

  public static String decode(final byte[] bytes) {
    return new String(bytes, StandardCharsets.US_ASCII);
  }

  public static byte[] encode(final String text) {
    return text.getBytes(StandardCharsets.US_ASCII);
  }

  /**
   * Splits a command into words. The number of arguments is appended to the first word, as in
   * {@code put/2}, so that one comparison identifies a command. Unprintable bytes make an unknown
   * command.
   */
  public static String[] words(final byte[] command) {
    for (final byte b : command) {
      if (b < ' ' || b > '~') {
        return new String[] {UNKNOWN_COMMAND};
      }
    }
    final String[] words = decode(command).split(" ", -1);
    words[0] = words[0] + "/" + (words.length - 1);
    return words;
  }
}
