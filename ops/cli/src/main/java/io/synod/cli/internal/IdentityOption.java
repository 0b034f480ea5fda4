package io.synod.cli.internal;

import io.synod.client.ClientContext;
import java.nio.file.Files;
import java.nio.file.Path;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Option;

/** The option that names the directory with which a command authenticates. */
public final class IdentityOption {
  /** The file in that directory that names the cluster's id and its members. */
  public static final String SETTINGS_FILE = "cluster.properties";

  private static final String NAME = "--identity";

  @Option(
      names = NAME,
      paramLabel = "DIR",
      defaultValue = "${env:SYNOD_IDENTITY}",
      description =
          "An operator's or a client's directory, with tls.crt, tls.key and ca.crt (default:"
              + " SYNOD_IDENTITY). It also names the cluster if nothing else does.")
  private Path directory;

  /** Returns the directory, or null. A variable that is set but empty arrives as the empty path. */
  public Path directory() {
    return directory == null || directory.toString().isEmpty() ? null : directory;
  }

  /** Gives a client the directory's certificate, if there is a directory. */
  public ClientContext secure(final ClientContext client) {
    return directory() == null ? client : client.tls(directory);
  }

  /**
   * Returns the settings file in the directory that a command has been given, or null if there is
   * none or the environment names the cluster.
   */
  public static Path settingsOf(final CommandSpec command) {
    final OptionSpec option = command == null ? null : command.findOption(NAME);
    final Path given = option == null ? null : option.getValue();
    if (given == null || given.toString().isEmpty() || SettingsSources.isClusterInEnvironment()) {
      return null;
    }
    return Files.exists(given.resolve(SETTINGS_FILE)) ? given.resolve(SETTINGS_FILE) : null;
  }
}
