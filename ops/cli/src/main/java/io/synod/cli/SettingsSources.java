package io.synod.cli;

import io.synod.server.internal.config.EnvironmentSettings;
import io.synod.server.internal.config.NodeConfig;
import io.synod.server.internal.config.NodeSettings;
import io.synod.server.internal.config.Setting;
import io.synod.server.internal.node.startup.NodeEntry;
import io.synod.server.internal.storage.datadir.StoredMembership;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import picocli.CommandLine.Model.CommandSpec;

/**
 * Combines a node's settings file with the {@code SYNOD_} environment variables. Every command
 * reads settings through this class, so a command that runs in a node's container sees the same
 * settings as the node.
 */
public final class SettingsSources {
  /** Overrides /etc/synod, the directory of the node that is installed on this host. */
  static final String DIRECTORY_PROPERTY = "synod.etc";

  private static final String NODE_FILE = "node.properties";
  private static final String VARIABLES_FILE = "synod.env";
  private static final String CLASS_PATH = "SYNOD_CLASS_PATH";

  private SettingsSources() {}

  /**
   * Reads a file and then the environment, which overrides the file. The installed node also has
   * the variables that its unit gives it.
   *
   * @param file may be null.
   * @throws IllegalArgumentException if the file cannot be read.
   */
  public static NodeConfig.Builder read(final Path file) {
    final NodeConfig.Builder builder = NodeConfig.builder();
    if (file != null) {
      builder.load(file);
    }
    if (isInstalled(file)) {
      builder.environment(unitVariables());
    }
    return builder.environment(System.getenv());
  }

  /** Returns true if the environment names a cluster, so that a command needs no settings file. */
  public static boolean isClusterInEnvironment() {
    return Stream.of(NodeSettings.MEMBERS, NodeSettings.JOIN)
        .map(EnvironmentSettings::variableOf)
        .anyMatch(variable -> !System.getenv().getOrDefault(variable, "").isBlank());
  }

  /**
   * Returns the settings of a node with the identity in its data directory, if it has one.
   *
   * @param file may be null.
   * @throws IllegalArgumentException if the settings are not valid.
   */
  public static NodeConfig ofNode(final Path file) {
    final NodeConfig.Builder builder = read(file);
    final Path data = Path.of(builder.parse(NodeSettings.DATA_DIR));
    if (!Files.isExecutable(data)) {
      // The directory is missing, or belongs to another user. A tool can still use the settings.
      return builder.build();
    }
    if ((file == null || isInstalled(file)) && StoredMembership.exists(data)) {
      // A supervised node's settings have no id, or that of the node that it has replaced. Only a
      // joining node's settings may omit the id.
      builder.unset(NodeSettings.NODE_ID).unset(NodeSettings.BOOTSTRAP);
      if (builder.parse(NodeSettings.JOIN).isEmpty()) {
        builder.set(NodeSettings.JOIN, builder.parseMembers().get(0).endpoint().toString());
      }
      builder.unset(NodeSettings.MEMBERS);
    }
    return NodeEntry.withStoredIdentity(builder.build());
  }

  /**
   * Returns the settings file of the node that is installed on this host, or null if there is none
   * or the environment names a cluster.
   *
   * @throws UserException if this user may not read the node's settings.
   */
  public static Path installed() {
    final Path file = installedFile(NODE_FILE);
    if (file == null
        || isClusterInEnvironment()
        || !Files.isDirectory(file.getParent())
        || Files.notExists(file)) {
      return null;
    }
    for (final Path each : List.of(file, file.resolveSibling(VARIABLES_FILE))) {
      if (!Files.notExists(each) && !Files.isReadable(each)) {
        throw new UserException(
            each
                + " cannot be read: permission denied. Run the command as root or in the node's group, or name the cluster with --identity");
      }
    }
    return file;
  }

  /** Returns the given path, or if it is null the data directory of the node on this host. */
  public static Path orDataDirectory(final Path given, final CommandSpec command) {
    if (given != null) {
      return given;
    }
    Arguments.check(
        command, hasLocalNode(), "no node is installed on this host: name a data directory");
    return Path.of(read(installed()).parse(NodeSettings.DATA_DIR));
  }

  /** Returns true if a node is installed on this host, or the environment describes one. */
  public static boolean hasLocalNode() {
    return isClusterInEnvironment() || installed() != null;
  }

  /** Returns the installed node's class path, or an empty string if the JVM already has one. */
  static String installedClassPath() {
    return launchedClassPath().isEmpty() ? unitVariables().getOrDefault(CLASS_PATH, "") : "";
  }

  /** Returns what the launcher has added to the JVM's class path, or an empty string. */
  static String launchedClassPath() {
    return System.getenv().getOrDefault(CLASS_PATH, "");
  }

  /**
   * Throws a {@link UserException} if the environment would turn a file that the user has named
   * into another cluster's.
   */
  static void checkSameCluster(final Path file) {
    if (file == null || isInstalled(file) || !isClusterInEnvironment()) {
      return;
    }
    for (final Setting<?> setting : List.of(NodeSettings.CLUSTER_ID, NodeSettings.MEMBERS)) {
      final String named = NodeConfig.builder().load(file).get(setting.name());
      if (named != null && !named.equals(read(file).get(setting.name()))) {
        throw new UserException(
            file
                + " and "
                + EnvironmentSettings.variableOf(setting)
                + " name different clusters: unset the SYNOD_ variables, or omit the option");
      }
    }
  }

  private static boolean isInstalled(final Path file) {
    return file != null && file.toAbsolutePath().normalize().equals(installedFile(NODE_FILE));
  }

  /**
   * Only the release's launcher sets synod.home, so a checkout and its tests never reach an
   * installed node.
   */
  private static Path installedFile(final String name) {
    final String directory =
        System.getProperty(
            DIRECTORY_PROPERTY, System.getProperty("synod.home") == null ? null : "/etc/synod");
    return directory == null ? null : Path.of(directory, name);
  }

  /**
   * Reads the unit's EnvironmentFile. The node itself need not be able to, because systemd does.
   */
  private static Map<String, String> unitVariables() {
    final Path file = installedFile(VARIABLES_FILE);
    final Map<String, String> variables = new HashMap<>();
    if (file != null && Files.isReadable(file)) {
      try {
        for (final String line : Files.readString(file).replace("\\\n", "").lines().toList()) {
          final String[] pair = line.split("=", 2);
          if (pair.length == 2) {
            variables.put(pair[0].strip(), pair[1].strip().replaceFirst("^([\"'])(.*)\\1$", "$2"));
          }
        }
      } catch (final IOException e) {
        throw new UserException(file + " cannot be read: " + FileProblem.describe(e), e);
      }
    }
    return variables;
  }
}
