package io.synod.cli.internal.members;

import io.synod.cli.internal.AdminClient;
import io.synod.cli.internal.AdminOptions;
import io.synod.cli.internal.ClusterOptions;
import io.synod.cli.internal.status.ClusterFinder;
import io.synod.client.internal.protocol.Endpoint;
import java.nio.file.Path;
import java.util.List;
import picocli.CommandLine.ArgGroup;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** The options that name a cluster, for commands whose positional arguments mean something else. */
final class SeedOptions {
  @Spec(Spec.Target.MIXEE)
  private CommandSpec spec;

  @Mixin private AdminOptions admin;

  @ArgGroup(multiplicity = "1")
  private Source source;

  /** The two mutually exclusive alternatives. */
  private static final class Source {
    @Option(
        names = "--nodes",
        paramLabel = "HOST:PORT",
        split = ",",
        description = "The admin APIs of any members. One of them must be running.")
    private List<String> nodes;

    @Option(
        names = "--config",
        paramLabel = "FILE",
        description = "The settings file of one node, instead of --nodes.")
    private Path config;
  }

  ClusterFinder finder() {
    if (source.nodes == null) {
      final List<Endpoint> seeds = ClusterOptions.of(source.config).adminEndpoints();
      return new ClusterFinder(admin.client(source.config), seeds);
    }
    final AdminClient client = admin.client(null);
    try {
      return new ClusterFinder(client, source.nodes.stream().map(Endpoint::parse).toList());
    } catch (final IllegalArgumentException e) {
      throw new ParameterException(spec.commandLine(), "--nodes: " + e.getMessage(), e);
    }
  }
}
