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

  public static boolean explains(
      final String expected, final Operation operation, final boolean isReplyKnown) {
    return !isReplyKnown || operation.reply() == null || expected.equals(decode(operation.reply()));
  }

  /**
   * Returns true for reads and, if the reply is known, for a failed compare-and-set or the deletion
   * of an absent key.
   */
  public static boolean isRead(final Operation operation, final boolean isReplyKnown) {
    final String command = decode(operation.command());
    if (command.startsWith("read") || command.startsWith("get")) {
      return true;
    }
    if (!isReplyKnown || !operation.isCompleted()) {
      return false;
    }
    final String reply = decode(operation.reply());
    return command.startsWith("cas") ? reply.equals(NO) : reply.equals(NIL);
  }

  /**
   * Returns true if the value that {@code open} leaves is consistent with what {@code next}
   * observed.
   */
  public static boolean mayMatter(
      final Operation open, final Operation next, final boolean isReplyKnown) {
    final String command = decode(open.command());
    final String left =
        command.startsWith("delete") ? NIL : command.substring(command.lastIndexOf(' ') + 1);
    final String[] words = words(next.command());
    if (words[0].startsWith("cas/")) {
      final boolean isFound = left.equals(words[words.length - 2]);
      return isReplyKnown ? isFound == decode(next.reply()).equals(OK) : isFound;
    }
    final boolean isTold = words[0].matches("(read|get|delete)/.*");
    return isTold && isReplyKnown && left.equals(decode(next.reply()));
  }

  /** Returns true if {@code open} ends with the value that {@code completed} observed. */
  public static boolean mayExplain(final Operation open, final Operation completed) {
    final String command = decode(open.command());
    final String value = command.substring(command.lastIndexOf(' ') + 1);
    if (value.equals(decode(completed.reply()))) {
      return true;
    }
    final String[] words = words(completed.command());
    return words[0].startsWith("cas/") && value.equals(words[words.length - 2]);
  }
}
