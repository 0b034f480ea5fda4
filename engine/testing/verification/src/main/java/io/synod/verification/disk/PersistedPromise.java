package io.synod.verification.disk;

import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.zip.CRC32C;

/**
 * Reads the promise in a node's sync watermark. It parses the file itself, because the journal is
 * the code under test.
 */
final class PersistedPromise {
  private static final Path FILE = Path.of("data", "sync-watermark");
  private static final int PLACE_LENGTH = 4096;
  private static final int LENGTH = 40;

  private PersistedPromise() {}

  /** Returns the promise that would survive a host crash, or 0 if there is none. */
  static long onStableStorage(final SimulatedFiles files) {
    final FileImage file = files.reachable().get(FILE);
    long sequence = -1;
    long promised = 0;
    if (file != null) {
      final ByteBuffer bytes = ByteBuffer.wrap(file.stable());
      for (int at = 0; at + LENGTH <= bytes.limit(); at += PLACE_LENGTH) {
        final CRC32C crc = new CRC32C();
        crc.update(bytes.slice(at + 4, LENGTH - 4));
        if (bytes.getInt(at) == (int) crc.getValue() && bytes.getLong(at + 8) > sequence) {
          sequence = bytes.getLong(at + 8);
          promised = bytes.getLong(at + 32);
        }
      }
    }
    return promised;
  }
}
