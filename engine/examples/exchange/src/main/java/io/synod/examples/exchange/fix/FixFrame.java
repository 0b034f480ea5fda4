package io.synod.examples.exchange.fix;

/**
 * The bounds of one FIX message in a text, as its header states them.
 *
 * @param end the index after the message, which may be beyond the text.
 */
record FixFrame(int start, int end) {
  static final int TRAILER_LENGTH = "10=000\001".length();

  private static final String BEGIN_STRING = "8=FIX";
  private static final String BODY_LENGTH = "\0019=";

  /** A greater BodyLength counts as this one, so that it cannot overflow. */
  private static final int MAX_BODY_LENGTH = 1 << 26;

  /** Returns the first message that has a complete header at or after an index, or null. */
  static FixFrame find(final String text, final int from) {
    int start = text.indexOf(BEGIN_STRING, from);
    for (; start >= 0; start = text.indexOf(BEGIN_STRING, start + 1)) {
      final int field =
          start + (text.startsWith("8=FIXT", start) ? "8=FIXT.1.1" : "8=FIX.4.4").length();
      final int digits = field + BODY_LENGTH.length();
      int at = digits;
      int length = 0;
      while (at < text.length() && text.charAt(at) >= '0' && text.charAt(at) <= '9') {
        length = Math.min(10 * length + text.charAt(at++) - '0', MAX_BODY_LENGTH);
      }
      if (text.startsWith(BODY_LENGTH, field) && at > digits && text.startsWith("\001", at)) {
        return new FixFrame(start, at + 1 + length + TRAILER_LENGTH);
      }
    }
    return null;
  }

  /** Returns true if the CheckSum field is where the header says. The message must be complete. */
  boolean hasTrailer(final String text) {
    return text.startsWith("\00110=", end - TRAILER_LENGTH - 1) && text.charAt(end - 1) == '\001';
  }
}
