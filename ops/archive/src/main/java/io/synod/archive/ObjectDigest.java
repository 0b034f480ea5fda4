package io.synod.archive;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.HexFormat;
import java.util.function.LongConsumer;

/**
 * The first 64 bits of an object's SHA-256, with which its name ends. Objects of one name are
 * therefore equal, so even a store that ignores conditional writes cannot lose data to a second
 * writer.
 */
final class ObjectDigest {
  private ObjectDigest() {}

  static String of(final byte[] bytes) {
    return text(sha256().digest(bytes));
  }

  /** Copies a stream and returns its checksum. */
  static String copy(
      final InputStream input, final OutputStream output, final LongConsumer progress)
      throws IOException {
    final MessageDigest digest = sha256();
    final byte[] part = new byte[1 << 16];
    long copied = 0;
    for (int length = input.read(part); length >= 0; length = input.read(part)) {
      digest.update(part, 0, length);
      try {
        output.write(part, 0, length);
      } catch (final IOException e) {
        // The store is not to blame.
        throw new ArchiveException("cannot write the copy of a snapshot: " + e.getMessage());
      }
      copied += length;
      progress.accept(copied);
    }
    return text(digest.digest());
  }

  private static String text(final byte[] digest) {
    return HexFormat.of().formatHex(digest, 0, Long.BYTES);
  }

  private static MessageDigest sha256() {
    try {
      return MessageDigest.getInstance("SHA-256");
    } catch (final NoSuchAlgorithmException e) {
      throw new IllegalStateException(e);
    }
  }
}
