package io.synod.admin.internal;

import io.synod.pki.TemporaryAuthority;
import java.nio.file.Path;
import java.util.Map;

/** Writes tokens to private files. */
public record TestSecrets(Path directory) {
  public static final String ADMIN_TOKEN = "0123456789abcdef";
  public static final String READ_TOKEN = "fedcba9876543210";

  /** The address that {@link #settings} gives to the admin API. */
  public static final String ADMIN_HOST = "127.0.0.2";

  /** Returns the settings of a node with both tokens and its own admin address. */
  public Map<String, String> settings() {
    return Map.of(
        "admin.bind.address", ADMIN_HOST,
        "admin.token.file", write("admin.token", ADMIN_TOKEN).toString(),
        "admin.read.token.file", write("read.token", READ_TOKEN).toString());
  }

  public Path write(final String name, final String text) {
    return TemporaryAuthority.write(directory, name, text);
  }
}
