package io.synod.examples.exchange.protocol;

import static java.nio.ByteOrder.LITTLE_ENDIAN;

import java.nio.charset.StandardCharsets;
import java.security.SecureRandom;
import java.util.Arrays;
import org.agrona.DirectBuffer;
import org.agrona.MutableDirectBuffer;
import org.agrona.collections.Hashing;
import org.agrona.concurrent.UnsafeBuffer;

/** A mutable client order id of up to {@value #LENGTH} ASCII characters. */
public final class ClientOrderId {
  /** The encoded length in bytes. Shorter ids are padded with zero bytes. */
  public static final int LENGTH = 40;

  private static final long[] HASH_KEY = new SecureRandom().longs(10).toArray();

  // Fields instead of an array save an object and an indirection for each order.
  private long word0;
  private long word1;
  private long word2;
  private long word3;
  private long word4;

  /**
   * Creates an id from text. An empty text gives the empty id.
   *
   * @throws IllegalArgumentException if the text is not {@linkplain #isValid valid}.
   */
  public static ClientOrderId of(final String text) {
    if (!isValid(text)) {
      throw new IllegalArgumentException(
          "a client order id must have at most " + LENGTH + " printable ASCII characters: " + text);
    }
    final byte[] padded = Arrays.copyOf(text.getBytes(StandardCharsets.US_ASCII), LENGTH);
    return new ClientOrderId().read(new UnsafeBuffer(padded), 0);
  }

  /** Returns true if the text has at most {@value #LENGTH} printable ASCII characters. */
  public static boolean isValid(final String text) {
    return text.length() <= LENGTH && text.chars().allMatch(c -> c >= ' ' && c <= '~');
  }

  /** Sets this id to the 16 hexadecimal digits of a number, without allocating. */
  public ClientOrderId set(final long number) {
    clear();
    word0 = hexDigits((int) (number >>> Integer.SIZE));
    word1 = hexDigits((int) number);
    return this;
  }

  /** Copies another id into this one. */
  public ClientOrderId set(final ClientOrderId other) {
    word0 = other.word0;
    word1 = other.word1;
    word2 = other.word2;
    word3 = other.word3;
    word4 = other.word4;
    return this;
  }

  /** Makes this id empty. */
  public ClientOrderId clear() {
    word0 = word1 = word2 = word3 = word4 = 0;
    return this;
  }

  /** Reads this id from {@value #LENGTH} bytes. */
  public ClientOrderId read(final DirectBuffer buffer, final int offset) {
    word0 = buffer.getLong(offset, LITTLE_ENDIAN);
    word1 = buffer.getLong(offset + 8, LITTLE_ENDIAN);
    word2 = buffer.getLong(offset + 16, LITTLE_ENDIAN);
    word3 = buffer.getLong(offset + 24, LITTLE_ENDIAN);
    word4 = buffer.getLong(offset + 32, LITTLE_ENDIAN);
    return this;
  }

  /** Writes this id as {@value #LENGTH} bytes. */
  public void write(final MutableDirectBuffer buffer, final int offset) {
    buffer.putLong(offset, word0, LITTLE_ENDIAN);
    buffer.putLong(offset + 8, word1, LITTLE_ENDIAN);
    buffer.putLong(offset + 16, word2, LITTLE_ENDIAN);
    buffer.putLong(offset + 24, word3, LITTLE_ENDIAN);
    buffer.putLong(offset + 32, word4, LITTLE_ENDIAN);
  }

  /** Returns the number of bytes before the padding. */
  public int length() {
    if (word4 != 0 || word3 != 0) {
      return word4 != 0 ? 32 + significantBytes(word4) : 24 + significantBytes(word3);
    }
    if (word2 != 0 || word1 != 0) {
      return word2 != 0 ? 16 + significantBytes(word2) : 8 + significantBytes(word1);
    }
    return significantBytes(word0);
  }

  /** Replaces everything after the first {@code length} bytes with padding. */
  public ClientOrderId truncate(final int length) {
    word0 &= mask(length);
    word1 &= mask(length - 8);
    word2 &= mask(length - 16);
    word3 &= mask(length - 24);
    word4 &= mask(length - 32);
    return this;
  }

  /** Returns true if the id has no characters. */
  public boolean isEmpty() {
    return (byte) word0 == 0;
  }

  @Override
  public boolean equals(final Object other) {
    return other instanceof ClientOrderId id
        && word0 == id.word0
        && word1 == id.word1
        && word2 == id.word2
        && word3 == id.word3
        && word4 == id.word4;
  }

  /**
   * Hashes the id with a key that is secret and differs in each JVM, so that a client cannot choose
   * ids that collide. The function is pair-multiply-shift from Thorup, "High Speed Hashing for
   * Integers and Strings". No result of a state machine may depend on the value.
   */
  @Override
  public int hashCode() {
    return Hashing.hash(
        term(word0, 0) + term(word1, 2) + term(word2, 4) + term(word3, 6) + term(word4, 8));
  }

  /** Returns the id's text, in which '?' replaces unprintable bytes. */
  @Override
  public String toString() {
    final byte[] bytes = new byte[LENGTH];
    write(new UnsafeBuffer(bytes), 0);
    final StringBuilder text = new StringBuilder();
    for (int i = 0; i < LENGTH && bytes[i] != 0; i++) {
      text.append(Symbols.printable(bytes[i]));
    }
    return text.toString();
  }

  private static int significantBytes(final long word) {
    return Long.BYTES - Long.numberOfLeadingZeros(word) / Byte.SIZE;
  }

  private static long mask(final int bytes) {
    return bytes >= Long.BYTES ? -1 : (1L << (Math.max(0, bytes) * Byte.SIZE)) - 1;
  }

  private static long term(final long word, final int key) {
    return (HASH_KEY[key] + (word >>> Integer.SIZE)) * (HASH_KEY[key + 1] + (word & 0xFFFF_FFFFL));
  }

  private static long hexDigits(final int value) {
    long digits = 0;
    for (int shift = 0; shift < Integer.SIZE; shift += 4) {
      digits = digits << Byte.SIZE | "0123456789abcdef".charAt(value >>> shift & 0xF);
    }
    return digits;
  }
}
