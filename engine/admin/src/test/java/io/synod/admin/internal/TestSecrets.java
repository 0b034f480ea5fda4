package io.synod.admin.internal;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Map;

/** Writes tokens and the certificates of {@code src/test/resources/tls} to private files. */
public record TestSecrets(Path directory) {
  public static final String ADMIN_TOKEN = "0123456789abcdef";
  public static final String READ_TOKEN = "fedcba9876543210";

  /** The address that {@link #settings} gives to the admin API. */
  public static final String ADMIN_HOST = "127.0.0.2";

  /** Returns the settings of a node with TLS, both tokens and its own admin address. */
  public Map<String, String> settings() {
    return Map.of(
        "admin.bind.address", ADMIN_HOST,
        "admin.token.file", write("admin.token", ADMIN_TOKEN).toString(),
        "admin.read.token.file", write("read.token", READ_TOKEN).toString(),
        "admin.tls.certificate.file", copy("ec.crt", "tls.crt").toString(),
        "admin.tls.key.file", copy("ec.key", "tls.key").toString());
  }

  public Path copy(final String resource, final String name) {
    try (InputStream input = TestSecrets.class.getResourceAsStream("/tls/" + resource)) {
      return write(name, new String(input.readAllBytes(), StandardCharsets.US_ASCII));
    } catch (final IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  public Path write(final String name, final String text) {
    try {
      final Path file = Files.writeString(directory.resolve(name), text);
      return Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rw-------"));
    } catch (final IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
