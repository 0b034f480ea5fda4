package io.synod.codec.internal.frame;

import java.nio.file.Path;
import java.security.MessageDigest;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * The shared keys that sign messages between nodes. The first key signs, and all keys are accepted,
 * so keys can be rotated one node at a time.
 */
public final class MessageKeys {
  /** The minimum key length in bytes. */
  public static final int MIN_LENGTH = 32;

  private final List<byte[]> keys = new ArrayList<>();

  /**
   * Parses keys from hexadecimal strings. The first key is the signing key.
   *
   * @throws IllegalArgumentException if the list is empty, or a key is malformed or has an invalid
   *     length.
   */
  public MessageKeys(final List<String> keys) {
    for (final String each : keys) {
      // Do not include the key in the message, because it may be almost correct.
      if (!each.matches("([0-9A-Fa-f]{2}){" + MIN_LENGTH + "," + Hmac.BLOCK_LENGTH + "}")) {
        throw new IllegalArgumentException(
            "a key must have from "
                + 2 * MIN_LENGTH
                + " to "
                + 2 * Hmac.BLOCK_LENGTH
                + " hexadecimal digits; generate one with: openssl rand -hex 32");
      }
      this.keys.add(HexFormat.of().parseHex(each));
    }
    if (keys.isEmpty()) {
      throw new IllegalArgumentException(
          "there is no key; generate one with: openssl rand -hex 32");
    }
  }

  /**
   * Reads keys from a file that has one key per line and that only its owner may access. The file
   * is read only once.
   *
   * @throws IllegalArgumentException if the file cannot be read, is not private or holds an invalid
   *     key.
   */
  public static MessageKeys load(final Path file) {
    final List<String> lines = PrivateFile.lines(file);
    try {
      return new MessageKeys(lines);
    } catch (final IllegalArgumentException e) {
      throw new IllegalArgumentException(file + ": " + e.getMessage(), e);
    }
  }

  /** Returns the HMAC of a document, such as an HTTP response, under the signing key. */
  public byte[] sign(final byte[] document) {
    return sign(signing(), document);
  }

  /** Returns true if {@link #sign(byte[])} returns this signature with any accepted key. */
  public boolean isAuthentic(final byte[] document, final byte[] signature) {
    return Arrays.stream(accepted())
        .anyMatch(hmac -> MessageDigest.isEqual(sign(hmac, document), signature));
  }

  private static byte[] sign(final Hmac hmac, final byte[] document) {
    // No cluster id is negative, so the result is never the signature of a message.
    hmac.begin(-1, 0, 0);
    hmac.update(new UnsafeBuffer(document), 0, document.length);
    return hmac.end();
  }

  /** Returns a new HMAC for the signing key. */
  Hmac signing() {
    return new Hmac(keys.get(0));
  }

  /** Returns a new HMAC for each accepted key. */
  Hmac[] accepted() {
    return keys.stream().map(Hmac::new).toArray(Hmac[]::new);
  }
}
