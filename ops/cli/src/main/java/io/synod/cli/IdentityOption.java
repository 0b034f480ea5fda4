package io.synod.cli;

import io.synod.client.ClientContext;
import io.synod.client.internal.ClientDirectory;
import io.synod.net.tls.Identity;
import io.synod.net.tls.TlsContext;
import io.synod.server.internal.config.NodeConfig;
import io.synod.server.internal.config.NodeSettings;
import java.nio.file.Files;
import java.nio.file.Path;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Option;

/** The option that names the directory with which a command authenticates. */
public final class IdentityOption {
  /** The file in that directory that names the cluster's id and its members. */
  public static final String SETTINGS_FILE = ClientDirectory.FILE;

  private static final String NAME = "--identity";

  @Option(
      names = NAME,
      paramLabel = "DIR",
      defaultValue = "${env:SYNOD_IDENTITY}",
      description =
          "A directory with tls.crt, tls.key and ca.crt: a client's to open a session, and"
              + " otherwise an operator's (default: SYNOD_IDENTITY). It also names the cluster if nothing else does.")
  private Path directory;

  private Path directory() {
    return checked(directory);
  }

  /** A variable that is set but empty arrives as the empty path. */
  private static Path checked(final Path given) {
    if (given == null || given.toString().isEmpty()) {
      return null;
    }
    if (Files.isRegularFile(given) || Files.notExists(given.resolve(TlsContext.CERTIFICATE_FILE))) {
      throw new UserException(
          NAME
              + "="
              + given
              + " is not a directory with a tls.crt: name that of one party, such as operator or client-app inside the directory that synod init has created"
              + (Files.exists(given.resolve(SETTINGS_FILE))
                  ? ", or give --config=" + given + " instead if the cluster has no TLS"
                  : ""));
    }
    return given;
  }

  /**
   * Throws a {@link UserException} if the nodes would refuse a certificate for an admin command.
   *
   * @param tls may be null.
   * @param hasToken a token gives access whatever the certificate's role is.
   */
  public static void checkAdmin(final TlsContext tls, final boolean hasToken) {
    if (tls != null && !tls.refusal().isEmpty()) {
      throw new UserException(tls.refusal());
    }
    if (tls != null && !hasToken && tls.own().role() == Identity.Role.CLIENT) {
      throw new UserException(
          "a client's certificate does not allow this command: name an operator's directory with "
              + NAME);
    }
  }

  /**
   * Gives a client the certificate in {@link #directory(Path)}, or else that of the settings, if
   * there is one.
   */
  public ClientContext secure(final ClientContext client, final Path config) {
    final Path party = directory(config);
    if (party != null) {
      return client.tls(party);
    }
    final NodeConfig.Builder settings;
    try {
      settings = SettingsSources.read(config);
    } catch (final IllegalArgumentException e) {
      throw new UserException(e.getMessage(), e);
    }
    final String certificate = settings.get(NodeSettings.TLS_CERTIFICATE_FILE.name());
    return certificate.isEmpty()
        ? client
        : client.tls(
            Path.of(certificate),
            Path.of(settings.get(NodeSettings.TLS_KEY_FILE.name())),
            Path.of(settings.get(NodeSettings.TLS_CA_FILE.name())));
  }

  /**
   * Returns the directory with the certificate, or null.
   *
   * @param config may be null. The settings file in a party's directory stands for that directory.
   */
  public Path directory(final Path config) {
    return directory() == null
            && config != null
            && config.endsWith(SETTINGS_FILE)
            && Files.exists(config.resolveSibling(TlsContext.CERTIFICATE_FILE))
        ? config.toAbsolutePath().getParent()
        : directory();
  }

  /** Replaces the TLS files of some settings with the directory's, if there is a directory. */
  public NodeConfig.Builder secure(final NodeConfig.Builder settings) {
    return directory() == null
        ? settings
        : settings
            .set(
                NodeSettings.TLS_CERTIFICATE_FILE,
                directory.resolve(TlsContext.CERTIFICATE_FILE).toString())
            .set(NodeSettings.TLS_KEY_FILE, directory.resolve(TlsContext.KEY_FILE).toString())
            .set(
                NodeSettings.TLS_CA_FILE,
                directory.resolve(TlsContext.AUTHORITIES_FILE).toString());
  }

  /**
   * Returns the settings file in the directory that a command has been given, or null if there is
   * none or the environment names the cluster.
   */
  public static Path settingsOf(final CommandSpec command) {
    final Path given = given(command);
    if (given == null || !Files.exists(given.resolve(SETTINGS_FILE))) {
      return null;
    }
    if (!given.equals(Path.of(System.getenv().getOrDefault("SYNOD_IDENTITY", "")))) {
      SettingsSources.checkSameCluster(given.resolve(SETTINGS_FILE));
    }
    return SettingsSources.isClusterInEnvironment() ? null : given.resolve(SETTINGS_FILE);
  }

  /**
   * Returns the settings file for a command whose arguments name no cluster: that of its identity,
   * or without an identity that of the installed node. Returns null if there is none.
   */
  public static Path impliedSettings(final CommandSpec command) {
    return command == null || given(command) != null
        ? settingsOf(command)
        : SettingsSources.installed();
  }

  private static Path given(final CommandSpec command) {
    final OptionSpec option = command == null ? null : command.findOption(NAME);
    return option == null ? null : checked(option.getValue());
  }

  /**
   * Loads the directory's certificate, or else that of the settings. Returns null without TLS.
   *
   * @param config a node's settings file, or null to consult only the environment.
   */
  public TlsContext tls(final Path config) {
    try {
      final TlsContext tls = tls(secure(SettingsSources.read(config)));
      if (tls != null && !tls.refusal().isEmpty()) {
        throw new UserException(tls.refusal());
      }
      return tls;
    } catch (final IllegalArgumentException e) {
      throw new UserException(e.getMessage(), e);
    }
  }

  static TlsContext tls(final NodeConfig.Builder settings) {
    final String certificate = settings.parse(NodeSettings.TLS_CERTIFICATE_FILE);
    return certificate.isEmpty()
        ? null
        : new TlsContext(
            Path.of(certificate),
            Path.of(settings.parse(NodeSettings.TLS_KEY_FILE)),
            Path.of(settings.parse(NodeSettings.TLS_CA_FILE)));
  }
}
