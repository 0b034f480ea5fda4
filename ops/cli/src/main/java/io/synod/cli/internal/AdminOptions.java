package io.synod.cli.internal;

import io.synod.client.internal.tls.Pem;
import io.synod.codec.internal.frame.PrivateFile;
import io.synod.server.internal.config.NodeConfig;
import io.synod.server.internal.config.NodeSettings;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import javax.net.ssl.SSLContext;
import picocli.CommandLine.Option;

/**
 * The options of every command that calls the admin API. If an option is not given, it is derived
 * from the node's settings, so a command on a node's host usually needs none.
 */
public final class AdminOptions {
  @Option(
      names = "--token",
      paramLabel = "FILE",
      defaultValue = "${env:SYNOD_TOKEN_FILE}",
      description =
          "File with the nodes' admin token or read token (default: SYNOD_TOKEN_FILE, or else the"
              + " token files in the settings).")
  private Path token;

  @Option(
      names = "--ca-cert",
      paramLabel = "FILE",
      defaultValue = "${env:SYNOD_CA_FILE}",
      description =
          "Use TLS, and trust only the certificates in this PEM file (default: SYNOD_CA_FILE).")
  private Path authorities;

  @Option(
      names = "--tls",
      description =
          "Use TLS, and trust the JVM's certificate authorities. The setting"
              + " admin.tls.certificate.file implies this, and adds its certificates.")
  private boolean isTls;

  /**
   * Reads the files and creates the client.
   *
   * @param config a node's settings file, or null to consult only the environment.
   * @throws IllegalArgumentException if a file is not valid.
   */
  public AdminClient client(final Path config) {
    final NodeConfig.Builder settings = SettingsSources.read(config);
    final SSLContext tls = tls(settings.parse(NodeSettings.ADMIN_TLS_CERTIFICATE_FILE));
    if (isGiven(token)) {
      final String given = PrivateFile.token(token);
      return new AdminClient(tls, given, given);
    }
    final String admin = tokenIfReadable(settings.parse(NodeSettings.ADMIN_TOKEN_FILE));
    final String readFile = settings.parse(NodeSettings.ADMIN_READ_TOKEN_FILE);
    final String read = tokenIfReadable(readFile);
    // The admin token crosses the network only if a request needs it.
    return new AdminClient(tls, read == null && !readFile.isEmpty() ? admin : read, admin);
  }

  private SSLContext tls(final String nodeCertificate) {
    if (isGiven(authorities)) {
      return AdminClient.trusting(Pem.certificates(authorities), false);
    }
    if (isReadable(nodeCertificate)) {
      return AdminClient.trusting(Pem.certificates(Path.of(nodeCertificate)), true);
    }
    return isTls || !nodeCertificate.isEmpty() ? AdminClient.trusting(List.of(), true) : null;
  }

  /** A variable that is set but empty arrives as the empty path. */
  private static boolean isGiven(final Path file) {
    return file != null && !file.toString().isEmpty();
  }

  /** The settings may belong to another host or user. The node then explains what is missing. */
  private static boolean isReadable(final String file) {
    return !file.isEmpty() && Files.isReadable(Path.of(file));
  }

  private static String tokenIfReadable(final String file) {
    return isReadable(file) ? PrivateFile.token(Path.of(file)) : null;
  }
}
