package io.synod.client.internal;

import io.synod.net.text.NameValueLines;
import io.synod.net.text.TextFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/**
 * The settings in a client's directory, as client-protocol.md defines them.
 *
 * @param endpoints the {@code host:port} of the members.
 * @param tlsFiles the certificate, the key and the authorities; empty without TLS.
 */
public record ClientDirectory(long clusterId, List<String> endpoints, List<Path> tlsFiles) {
  /** The name of the file with the settings. */
  public static final String FILE = "cluster.properties";

  private static final List<String> TLS_NAMES =
      List.of("tls.certificate.file", "tls.key.file", "tls.ca.file");

  /**
   * Reads a directory's settings.
   *
   * @throws IllegalArgumentException if the file cannot be read, or lacks a setting.
   */
  public static ClientDirectory read(final Path directory) {
    final Path file = directory.resolve(FILE);
    final Map<String, String> settings;
    try {
      // Like the other clients, this one skips a malformed line, and takes a name's last value.
      settings = NameValueLines.parse(file.toString(), TextFile.lines(file), new ArrayList<>());
    } catch (final IllegalArgumentException e) {
      final String remedy = "; name a client's directory from synod init or synod cert issue";
      throw Files.exists(file) ? e : new IllegalArgumentException(e.getMessage() + remedy, e);
    }
    final UnaryOperator<String> setting =
        name -> {
          if (settings.getOrDefault(name, "").isEmpty()) {
            throw new IllegalArgumentException(
                file + " lacks " + name + ": copy it from the nodes' settings");
          }
          return settings.get(name);
        };
    final List<String> endpoints =
        Stream.of(setting.apply("members").split(",", -1))
            .map(member -> member.replaceAll("^[^=]*=|/.*", "").strip())
            .toList();
    final List<Path> tlsFiles =
        TLS_NAMES.stream().anyMatch(settings::containsKey)
            ? TLS_NAMES.stream().map(setting).map(directory::resolve).toList()
            : List.of();
    try {
      return new ClientDirectory(Long.parseLong(setting.apply("cluster.id")), endpoints, tlsFiles);
    } catch (final NumberFormatException e) {
      throw new IllegalArgumentException(file + ": cluster.id must be a whole number", e);
    }
  }
}
