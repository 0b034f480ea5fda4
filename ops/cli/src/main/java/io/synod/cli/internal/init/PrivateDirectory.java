package io.synod.cli.internal.init;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.FileAttribute;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Set;

/**
 * A new directory of secrets that only its owner can access. Each entry gets its mode when it is
 * created, so there is no moment at which another user could open it.
 */
record PrivateDirectory(Path path) {
  /** Creates a directory with a unique hidden name beside a path. */
  static PrivateDirectory beside(final Path sibling) throws IOException {
    return new PrivateDirectory(
        Files.createTempDirectory(sibling.getParent(), ".synod-init-", mode("rwx------")));
  }

  PrivateDirectory createDirectory(final String name) throws IOException {
    return new PrivateDirectory(Files.createDirectory(path.resolve(name), mode("rwx------")));
  }

  /** Writes a new file and syncs it, because a lost secret cannot be generated again. */
  void write(final String name, final String text) throws IOException {
    try (FileChannel file =
        FileChannel.open(
            path.resolve(name),
            Set.of(StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE),
            mode("rw-------"))) {
      final ByteBuffer bytes = StandardCharsets.UTF_8.encode(text);
      while (bytes.hasRemaining()) {
        file.write(bytes);
      }
      file.force(true);
    }
  }

  private static FileAttribute<?> mode(final String permissions) {
    return PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString(permissions));
  }
}
