package io.synod.examples.exchange.protocol;

/** Converts symbols to and from eight bytes of ASCII that are padded with spaces, as in ITCH. */
public final class Symbols {
  /** The value that stands for no symbol, or for all symbols in a mass cancel. */
  public static final long NONE = 0;

  private Symbols() {}

  /**
   * Packs a symbol into a little-endian {@code long}.
   *
   * @throws IllegalArgumentException unless the symbol has 1 to 8 visible ASCII characters.
   */
  public static long pack(final String symbol) {
    if (!isValid(symbol)) {
      throw new IllegalArgumentException(
          "a symbol must have 1 to 8 visible ASCII characters: " + symbol);
    }
    long packed = 0;
    for (int i = Long.BYTES - 1; i >= 0; i--) {
      packed = packed << Byte.SIZE | (i < symbol.length() ? symbol.charAt(i) : ' ');
    }
    return packed;
  }

  /** Returns the text of a symbol, in which '?' replaces unprintable bytes. NONE has no text. */
  public static String unpack(final long symbol) {
    final StringBuilder text = new StringBuilder();
    for (long rest = symbol; rest != 0; rest >>>= Byte.SIZE) {
      text.append(printable((byte) rest));
    }
    return text.toString().stripTrailing();
  }

  /** Returns true if {@link #pack} accepts the text. */
  public static boolean isValid(final String symbol) {
    return symbol.matches("[!-~]{1,8}");
  }

  /** Returns true if the value is a result of {@link #pack}. */
  public static boolean isValid(final long symbol) {
    final String text = unpack(symbol);
    return isValid(text) && pack(text) == symbol;
  }

  static char printable(final byte character) {
    return character >= ' ' && character <= '~' ? (char) character : '?';
  }
}
