package io.synod.net.tls;

import io.synod.net.text.TextFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermission;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Locale;
import java.util.Set;

/**
 * Reads secrets from a file that only its owner may read. If root owns the file, its group may read
 * it too, as PostgreSQL allows for its TLS key. Kubernetes and systemd pass secrets in such files.
 */
public final class PrivateFile {
  private static final Set<PosixFilePermission> OWNER_ONLY =
      PosixFilePermissions.fromString("rwx------");

  private static final Set<PosixFilePermission> GROUP_READS =
      PosixFilePermissions.fromString("rwxr-----");

  private PrivateFile() {}

  /**
   * Returns the stripped lines of a file, omitting empty lines and lines that start with #.
   *
   * @throws IllegalArgumentException if the file cannot be read, or users other than its owner can
   *     access it.
   */
  public static List<String> lines(final Path file) {
    try {
      if (file.getFileSystem().supportedFileAttributeViews().contains("posix")) {
        final Set<PosixFilePermission> permissions = Files.getPosixFilePermissions(file);
        if (!OWNER_ONLY.containsAll(permissions) && !isSharedByRoot(file, permissions)) {
          throw new IllegalArgumentException(
              String.format(
                  Locale.ROOT,
                  "%s holds a secret, but users other than its owner can access it (%s):"
                      + " chmod 600 %s",
                  file,
                  PosixFilePermissions.toString(permissions),
                  file));
        }
      }
      return TextFile.lines(file).stream()
          .map(String::strip)
          .filter(line -> !line.isEmpty() && !line.startsWith("#"))
          .toList();
    } catch (final IOException e) {
      throw new IllegalArgumentException(TextFile.problem(file, e), e);
    }
  }

  /**
   * Reads a file that holds one bearer token.
   *
   * @param file with one line of 16 to 256 printable ASCII characters, without spaces.
   * @return the token.
   * @throws IllegalArgumentException as {@link #lines} does, or if the file holds anything else.
   */
  public static String token(final Path file) {
    final List<String> lines = lines(file);
    if (lines.size() != 1 || !lines.get(0).matches("\\p{Graph}{16,256}")) {
      throw new IllegalArgumentException(
          file
              + " must hold one line of 16 to 256 printable ASCII characters without spaces;"
              + " openssl rand -hex 32 prints such a token");
    }
    return lines.get(0);
  }

  /**
   * Returns true if users other than the owner can access a file or directory. Returns false if it
   * does not exist or the file system has no POSIX permissions.
   */
  public static boolean isOpenToOthers(final Path path) {
    try {
      return Files.exists(path)
          && path.getFileSystem().supportedFileAttributeViews().contains("posix")
          && !OWNER_ONLY.containsAll(Files.getPosixFilePermissions(path));
    } catch (final IOException e) {
      return false;
    }
  }

  private static boolean isSharedByRoot(final Path file, final Set<PosixFilePermission> permissions)
      throws IOException {
    // The number is compared, because a container may have no user database.
    return GROUP_READS.containsAll(permissions)
        && file.getFileSystem().supportedFileAttributeViews().contains("unix")
        && Files.getAttribute(file, "unix:uid").equals(0);
  }
}
