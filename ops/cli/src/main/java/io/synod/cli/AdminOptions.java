package io.synod.cli;

import io.synod.net.protocol.Endpoint;
import io.synod.net.tls.PrivateFile;
import io.synod.net.tls.TlsContext;
import io.synod.server.internal.config.NodeConfig;
import io.synod.server.internal.config.NodeSettings;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/**
 * The options of every command that calls the admin API. If an option is not given, it is derived
 * from the node's settings, so a command on a node's host needs none to read the status.
 */
public final class AdminOptions {
  static final String HTTP_PORT = "--http-port";

  @Spec(Spec.Target.MIXEE)
  private CommandSpec spec;

  @Mixin private IdentityOption identity;

  @Option(
      names = "--token",
      paramLabel = "FILE",
      defaultValue = "${env:SYNOD_TOKEN_FILE}",
      description =
          "File with the admin token or read token of a cluster without TLS (default:"
              + " SYNOD_TOKEN_FILE, or else the token files in the settings).")
  private Path token;

  @Option(
      names = HTTP_PORT,
      paramLabel = "PORT",
      description = "The http.port of the nodes that you name (default: each node's port plus 1).")
  private Integer httpPort;

  /** Returns the admin APIs of the nodes at the addresses that the user has given. */
  public List<Endpoint> adminApis(final List<String> nodes) {
    try {
      return nodes.stream()
          .map(Endpoint::parse)
          .map(node -> httpPort == null ? node.adminApi() : new Endpoint(node.host(), httpPort))
          .distinct()
          .toList();
    } catch (final IllegalArgumentException e) {
      throw new ParameterException(spec.commandLine(), "--nodes: " + e.getMessage(), e);
    }
  }

  public IdentityOption identity() {
    return identity;
  }

  /**
   * Reads the files and creates the client.
   *
   * @param config a node's settings file, or null to consult only the environment.
   * @throws UserException if a file is not valid.
   */
  public AdminClient client(final Path config) {
    try {
      final NodeConfig.Builder settings = identity.secure(SettingsSources.read(config));
      final TlsContext tls = IdentityOption.tls(settings);
      // A variable that is set but empty arrives as the empty path.
      if (token != null && !token.toString().isEmpty()) {
        IdentityOption.checkAdmin(tls, true);
        final String given = PrivateFile.token(token);
        return new AdminClient(tls, given, given);
      }
      final String admin = tokenIfReadable(settings.parse(NodeSettings.ADMIN_TOKEN_FILE));
      final String readFile = settings.parse(NodeSettings.ADMIN_READ_TOKEN_FILE);
      final String read = tokenIfReadable(readFile);
      IdentityOption.checkAdmin(tls, admin != null || read != null);
      // The admin token crosses the network only if a request needs it.
      return new AdminClient(tls, read == null && !readFile.isEmpty() ? admin : read, admin);
    } catch (final IllegalArgumentException e) {
      throw new UserException(e.getMessage(), e);
    }
  }

  /** The settings may belong to another host or user. The node then explains what is missing. */
  private static String tokenIfReadable(final String file) {
    return !file.isEmpty() && Files.isReadable(Path.of(file))
        ? PrivateFile.token(Path.of(file))
        : null;
  }
}
