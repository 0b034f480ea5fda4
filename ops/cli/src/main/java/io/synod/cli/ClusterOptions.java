package io.synod.cli;

import io.synod.client.ClientContext;
import io.synod.net.protocol.Endpoint;
import io.synod.server.internal.config.ClusterMember;
import io.synod.server.internal.config.NodeConfig;
import io.synod.server.internal.config.NodeSettings;
import io.synod.server.internal.config.Setting;
import io.synod.server.internal.node.startup.EndpointCheck;
import io.synod.server.internal.storage.datadir.JournalException;
import io.synod.server.internal.storage.datadir.StoredMembership;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import picocli.CommandLine.ArgGroup;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/**
 * The options that identify a cluster, either by the addresses of its nodes or by the settings file
 * of one node. Without either, the {@code SYNOD_} environment variables, the {@link IdentityOption}
 * or the installed node identify it, in that order.
 */
public sealed class ClusterOptions {
  /** The cluster id that is assumed without a configuration file. The demo uses it. */
  public static final int DEFAULT_CLUSTER_ID = 1;

  @Spec(Spec.Target.MIXEE)
  private CommandSpec spec;

  @ArgGroup(multiplicity = "0..1")
  private Source options;

  /** The same as {@link #options}, from positional arguments. */
  private Source arguments;

  /** The two mutually exclusive alternatives. */
  private static final class Source {
    @Option(
        names = "--nodes",
        paramLabel = "HOST:PORT",
        split = ",",
        description = "The nodes' addresses, separated by commas.")
    private List<String> nodes;

    @Option(
        names = "--config",
        paramLabel = "FILE",
        description = "The settings file of one node, instead of --nodes.")
    private Path config;
  }

  /** The options of a command that has no other positional argument, so it may omit --config. */
  public static final class Positional extends ClusterOptions {
    @Parameters(paramLabel = "CONFIG", arity = "0..1", description = "The same as --config.")
    void setConfig(final Path config) {
      setArguments(null, config);
    }
  }

  /** Returns the options as if the user had given this settings file, or none if it is null. */
  public static ClusterOptions of(final Path config) {
    final ClusterOptions cluster = new ClusterOptions();
    cluster.setArguments(null, config);
    return cluster;
  }

  /**
   * Takes the nodes or the settings file from a command's positional arguments. Both may be null.
   */
  public final void setArguments(final List<String> nodes, final Path config) {
    if (nodes != null || config != null) {
      arguments = new Source();
      arguments.nodes = nodes;
      arguments.config = config;
    }
  }

  /** Returns the addresses as the user has given them, or none if settings name the cluster. */
  public List<String> nodes() {
    return source() == null || source().nodes == null ? List.of() : source().nodes;
  }

  /** Throws a usage error unless something names the cluster, even if only the installed node. */
  public void checkKnown() {
    if (!hasSettings()) {
      checkGiven();
    }
  }

  /** Throws a usage error unless {@link #isGiven()}. */
  public void checkGiven() {
    if (!isGiven()) {
      throw new ParameterException(
          spec.commandLine(),
          "specify the cluster with --nodes=HOST:PORT[,HOST:PORT...], with an --identity that has a "
              + IdentityOption.SETTINGS_FILE
              + ", or with --config=FILE, the settings file of one of its nodes");
    }
  }

  /**
   * Returns a new context for a client of this cluster.
   *
   * @param clusterId the override for {@link #clusterId}.
   */
  public ClientContext client(final Long clusterId, final IdentityOption identity) {
    final ClientContext client =
        new ClientContext()
            .clusterId(clusterId(clusterId))
            .ingressEndpoints(endpoints().stream().map(Endpoint::toString).toArray(String[]::new));
    return identity.secure(client, config());
  }

  /** Returns the nodes' addresses, of which there is at least one. */
  public List<Endpoint> endpoints() {
    checkKnown();
    if (hasSettings()) {
      return configuredEndpoints();
    }
    try {
      final List<Endpoint> endpoints = nodes().stream().map(Endpoint::parse).toList();
      final Set<Endpoint> seen = new HashSet<>();
      for (final Endpoint endpoint : endpoints) {
        Arguments.check(spec, seen.add(endpoint), "--nodes names " + endpoint + " twice");
      }
      return endpoints;
    } catch (final IllegalArgumentException e) {
      throw new ParameterException(spec.commandLine(), "--nodes: " + e.getMessage(), e);
    }
  }

  /**
   * Returns the seeds for admin requests. These are the {@link #httpEndpoints}, unless the settings
   * restrict the admin API to one address, which is then the only one that is known.
   */
  public List<Endpoint> adminEndpoints() {
    final List<Endpoint> all = httpEndpoints();
    final String host = hasSettings() ? setting(NodeSettings.ADMIN_BIND_ADDRESS) : "";
    if (host.isEmpty() || host.equals("0.0.0.0") || host.equals("[::]")) {
      return all;
    }
    return stored()
        .map(node -> List.of(new Endpoint(host, EndpointCheck.httpPort(node))))
        .orElseGet(
            () -> all.stream().map(each -> new Endpoint(host, each.port())).distinct().toList());
  }

  /**
   * Returns the addresses of the nodes' HTTP servers: each node's host with {@code --http-port} or
   * the {@code http.port} of the settings file.
   *
   * @throws UserException if the settings file disables the admin API.
   */
  private List<Endpoint> httpEndpoints() {
    final String port =
        hasSettings()
            ? setting(NodeSettings.HTTP_PORT)
            : Objects.toString(
                spec.findOption(AdminOptions.HTTP_PORT).getValue(), NodeSettings.AUTO);
    if (port.equals(NodeSettings.OFF)) {
      throw new UserException(
          "the admin API is disabled: http.port=off in " + origin() + "; set it to auto or a port");
    }
    return port.equals(NodeSettings.AUTO)
        ? endpoints().stream().map(Endpoint::adminApi).toList()
        : endpoints().stream()
            .map(each -> new Endpoint(each.host(), Integer.parseInt(port)))
            .distinct()
            .toList();
  }

  /**
   * Returns the cluster id: the override if it is not null, or else that of the settings file, that
   * of the {@link IdentityOption} or the default.
   */
  public long clusterId(final Long override) {
    if (override != null) {
      return override;
    }
    if (!hasSettings()) {
      final Path party = IdentityOption.settingsOf(spec);
      return party == null ? DEFAULT_CLUSTER_ID : of(party).clusterId(null);
    }
    return stored().map(NodeConfig::clusterId).orElseGet(() -> setting(NodeSettings.CLUSTER_ID));
  }

  /** Returns true if an option or the environment names a cluster, and not just the host. */
  public boolean isGiven() {
    return source() != null
        || SettingsSources.isClusterInEnvironment()
        || IdentityOption.settingsOf(spec) != null;
  }

  /** Whether the settings or the identity name the cluster's id. */
  public boolean hasClusterId() {
    return hasSettings() || IdentityOption.settingsOf(spec) != null;
  }

  /**
   * Returns the id of the node that the settings describe. Its data directory decides, because a
   * replaced node has a new id.
   */
  public int nodeId() {
    if (source() == null ? IdentityOption.settingsOf(spec) != null : !nodes().isEmpty()) {
      throw new ParameterException(
          spec.commandLine(), "specify the ID, or the node's --config=FILE");
    }
    final int id = stored().orElseGet(() -> read(NodeConfig.Builder::build)).nodeId();
    if (id <= 0) {
      throw new UserException(
          origin() + " names no node.id, and its data.dir cannot be read: specify the ID");
    }
    return id;
  }

  /** After the bootstrap, the data directory knows the members better than the settings do. */
  private List<Endpoint> configuredEndpoints() {
    if (isWaitingToJoin()) {
      return Arrays.stream(setting(NodeSettings.JOIN).split(","))
          .map(seed -> Endpoint.parse(seed.strip()))
          .toList();
    }
    return stored()
        .map(NodeConfig::clusterMembers)
        .orElseGet(() -> read(NodeConfig.Builder::parseMembers))
        .stream()
        .map(ClusterMember::endpoint)
        .toList();
  }

  private boolean isWaitingToJoin() {
    return !setting(NodeSettings.JOIN).isEmpty() && stored().isEmpty();
  }

  /** Returns the settings with the identity in the node's data directory, if both can be read. */
  private Optional<NodeConfig> stored() {
    try {
      return Optional.of(SettingsSources.ofNode(config()))
          .filter(node -> StoredMembership.exists(node.dataDirectory()));
    } catch (final IllegalArgumentException | JournalException e) {
      // The file may belong to another host, or the directory to another user.
      return Optional.empty();
    }
  }

  private boolean hasSettings() {
    return config() != null || (source() == null && SettingsSources.isClusterInEnvironment());
  }

  private String origin() {
    return config() == null ? "the environment" : config().toString();
  }

  /** Returns the settings file that was given or is implied, or null. */
  public Path config() {
    if (source() == null) {
      return IdentityOption.impliedSettings(spec);
    }
    // A client's directory, such as that of synod dev, stands for its settings file.
    final Path given = source().config;
    return given != null && Files.isRegularFile(given.resolve(IdentityOption.SETTINGS_FILE))
        ? given.resolve(IdentityOption.SETTINGS_FILE)
        : given;
  }

  private Source source() {
    if (arguments != null && options != null) {
      throw new ParameterException(
          spec.commandLine(),
          "the cluster is named twice: omit the argument, or --nodes and --config");
    }
    return arguments == null ? options : arguments;
  }

  private <T> T setting(final Setting<T> setting) {
    return read(file -> file.parse(setting));
  }

  /** Reads only what the caller needs, so a file that all nodes share need not have a node id. */
  private <T> T read(final Function<NodeConfig.Builder, T> part) {
    try {
      SettingsSources.checkSameCluster(config());
      return part.apply(SettingsSources.read(config()));
    } catch (final IllegalArgumentException e) {
      throw new UserException(
          (config() == null
                  ? "the SYNOD_ environment variables are not valid: "
                  : "CONFIG=" + config() + " is not a valid settings file: ")
              + e.getMessage(),
          e);
    }
  }
}
