package io.synod.cli.internal;

import io.synod.server.internal.config.EnvironmentSettings;
import io.synod.server.internal.config.NodeConfig;
import io.synod.server.internal.config.NodeSettings;
import java.nio.file.Path;
import java.util.stream.Stream;

/**
 * Combines a node's settings file with the {@code SYNOD_} environment variables. Every command
 * reads settings through this class, so a command that runs in a node's container sees the same
 * settings as the node.
 */
public final class SettingsSources {
  private SettingsSources() {}

  /**
   * Reads a file and then the environment, which overrides the file.
   *
   * @param file may be null.
   * @throws IllegalArgumentException if the file cannot be read.
   */
  public static NodeConfig.Builder read(final Path file) {
    final NodeConfig.Builder builder = NodeConfig.builder();
    return (file == null ? builder : builder.load(file)).environment(System.getenv());
  }

  /** Returns true if the environment names a cluster, so that a command needs no settings file. */
  public static boolean isClusterInEnvironment() {
    return Stream.of(NodeSettings.MEMBERS, NodeSettings.JOIN)
        .map(EnvironmentSettings::variableOf)
        .anyMatch(variable -> !System.getenv().getOrDefault(variable, "").isBlank());
  }
}
