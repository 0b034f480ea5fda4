package io.synod.cli.cert;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.FileAttribute;
import java.nio.file.attribute.PosixFilePermissions;

/**
 * A directory of secrets that only its owner can access. Each entry gets its mode when it is
 * created, so there is no moment at which another user could open it.
 */
public record PrivateDirectory(Path path) {
  /** Creates a directory with a unique hidden name beside a path. */
  public static PrivateDirectory beside(final Path sibling) throws IOException {
    return new PrivateDirectory(
        Files.createTempDirectory(sibling.getParent(), ".synod-init-", mode("rwx------")));
  }

  /** Returns a subdirectory, which is created if it does not exist. */
  public PrivateDirectory directory(final String name) throws IOException {
    return new PrivateDirectory(Files.createDirectories(path.resolve(name), mode("rwx------")));
  }

  /**
   * Replaces a file atomically, because a process may be reading it. The file is synced, because a
   * lost secret cannot be generated again.
   */
  public void write(final String name, final String text) throws IOException {
    final Path temporary = Files.createTempFile(path, "." + name, ".tmp", mode("rw-------"));
    try (FileChannel file = FileChannel.open(temporary, StandardOpenOption.WRITE)) {
      final ByteBuffer bytes = StandardCharsets.UTF_8.encode(text);
      while (bytes.hasRemaining()) {
        file.write(bytes);
      }
      file.force(true);
    }
    Files.move(temporary, path.resolve(name), StandardCopyOption.ATOMIC_MOVE);
  }

  private static FileAttribute<?> mode(final String permissions) {
    return PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString(permissions));
  }
}
