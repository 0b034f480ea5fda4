package io.synod.net.tls;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class PrivateFileTest {
  @Test
  void shouldLetTheGroupReadOnlyAFileOfRoot(@TempDir final Path directory) throws IOException {
    final Path file = Files.writeString(directory.resolve("secret"), "text");
    assertRefused(file, "rw-rw----");
    assertRefused(file, "r--r--r--");
    if (Files.getAttribute(file, "unix:uid").equals(0)) {
      Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("r--r-----"));
      assertEquals(List.of("text"), PrivateFile.lines(file));
      Files.setAttribute(file, "unix:uid", 10001);
    }
    assertRefused(file, "r--r-----");
  }

  @Test
  void shouldReadATokenAsWindowsSavesIt(@TempDir final Path directory) throws IOException {
    final Path file = Files.writeString(directory.resolve("token"), "\uFEFF0123456789abcdef\r\n");
    Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rw-------"));
    assertEquals("0123456789abcdef", PrivateFile.token(file));
  }

  private static void assertRefused(final Path file, final String mode) throws IOException {
    Files.setPosixFilePermissions(file, PosixFilePermissions.fromString(mode));
    assertThrows(IllegalArgumentException.class, () -> PrivateFile.lines(file));
  }
}
