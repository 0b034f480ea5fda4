package io.synod.server.internal.storage.datadir;

import io.synod.server.internal.runtime.NativeLibraries;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * Distinguishes a file from its copies by its inode number and birth time. The number alone is not
 * enough, because the file system reuses the inode numbers of deleted files.
 */
final class FileFingerprint {
  private static final int AT_FDCWD = -100;
  private static final int BIRTH_TIME = 0x800;
  private static final int STATX_LENGTH = 256;
  private static final int SECONDS_OFFSET = 80;
  private static final int NANOS_OFFSET = 88;
  private static final String BIRTH_TIME_SEPARATOR = " of ";

  private FileFingerprint() {}

  static String of(final Path file) throws IOException {
    return Files.getAttribute(file, "unix:ino") + birthTime(file);
  }

  /**
   * Whether two fingerprints can belong to the same file. The birth time is compared only if both
   * have one, because a sandbox or an older kernel may hide it.
   */
  static boolean matches(final String one, final String other) {
    return one.equals(other)
        || one.startsWith(other + BIRTH_TIME_SEPARATOR)
        || other.startsWith(one + BIRTH_TIME_SEPARATOR);
  }

  /**
   * Returns the birth time from {@code statx}, or an empty string if it is unavailable. Java does
   * not expose it before version 22.
   */
  private static String birthTime(final Path file) {
    final byte[] statx = new byte[STATX_LENGTH];
    final String path = file.toAbsolutePath().toString();
    try {
      if (NativeLibraries.load().statx(AT_FDCWD, path, 0, BIRTH_TIME, statx) != 0) {
        return "";
      }
    } catch (final UnsatisfiedLinkError ex) {
      return "";
    }
    final ByteBuffer fields = ByteBuffer.wrap(statx).order(ByteOrder.nativeOrder());
    return (fields.getInt(0) & BIRTH_TIME) == 0
        ? ""
        : BIRTH_TIME_SEPARATOR + fields.getLong(SECONDS_OFFSET) + "." + fields.getInt(NANOS_OFFSET);
  }
}
