package io.synod.cli.members;

import io.synod.cli.AdminOptions;
import io.synod.cli.ClusterOptions;
import io.synod.cli.IdentityOption;
import io.synod.cli.SettingsSources;
import io.synod.cli.status.ClusterFinder;
import java.nio.file.Path;
import java.util.List;
import picocli.CommandLine.ArgGroup;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/**
 * The options that name a cluster, for commands whose positional arguments mean something else.
 * Without them, it is found as {@link ClusterOptions} describes.
 */
public final class SeedOptions {
  @Spec(Spec.Target.MIXEE)
  private CommandSpec spec;

  @Mixin private AdminOptions admin;

  @ArgGroup(multiplicity = "0..1")
  private Source source;

  /** The two mutually exclusive alternatives. */
  private static final class Source {
    @Option(
        names = "--nodes",
        paramLabel = "HOST:PORT",
        split = ",",
        description = "The addresses of any members. One of them must be running.")
    private List<String> nodes;

    @Option(
        names = "--config",
        paramLabel = "FILE",
        description = "The settings file of one node, instead of --nodes.")
    private Path config;
  }

  /** Returns the id of the node that the settings file or the environment describes. */
  int nodeId() {
    if (source == null ? IdentityOption.settingsOf(spec) != null : source.nodes != null) {
      throw new ParameterException(
          spec.commandLine(), "specify the ID, or the node's --config=FILE");
    }
    return cluster().nodeId();
  }

  /**
   * Returns true if an option or the environment names a cluster. The installed node does not
   * count.
   */
  public boolean isGiven() {
    return source != null
        || SettingsSources.isClusterInEnvironment()
        || IdentityOption.settingsOf(spec) != null;
  }

  public ClusterFinder finder() {
    checkKnown();
    if (source == null || source.nodes == null) {
      final Path config = source == null ? IdentityOption.impliedSettings(spec) : source.config;
      return new ClusterFinder(admin.client(config), ClusterOptions.of(config).adminEndpoints());
    }
    return new ClusterFinder(admin.client(null), admin.adminApis(source.nodes));
  }

  /** Returns the cluster, for a command that calls the nodes' own ports. */
  public ClusterOptions cluster() {
    checkKnown();
    return source == null
        ? ClusterOptions.of(spec, null, null)
        : ClusterOptions.of(spec, source.nodes, source.config);
  }

  public IdentityOption identity() {
    return admin.identity();
  }

  private void checkKnown() {
    if (source == null && IdentityOption.impliedSettings(spec) == null) {
      checkGiven();
    }
  }

  /** Throws a usage error unless {@link #isGiven()}. */
  public void checkGiven() {
    if (!isGiven()) {
      throw new ParameterException(
          spec.commandLine(),
          "specify the cluster with --nodes=HOST:PORT, --config=FILE or an --identity that has a "
              + IdentityOption.SETTINGS_FILE);
    }
  }
}
