package io.synod.examples.exchange.cli;

import io.synod.client.ClientContext;
import java.nio.file.Path;
import java.util.List;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** The options that identify the exchange's cluster. */
final class ExchangeOptions {
  @Spec(Spec.Target.MIXEE)
  private CommandSpec spec;

  @Option(
      names = "--identity",
      paramLabel = "DIR",
      defaultValue = "${env:SYNOD_IDENTITY}",
      description =
          "A client's directory from synod init, with its certificate and the cluster's id and nodes (default: SYNOD_IDENTITY).")
  private Path identity;

  @Option(
      names = "--nodes",
      paramLabel = "HOST:PORT",
      split = ",",
      description = "The nodes' addresses, separated by commas.")
  private List<String> nodes;

  @Option(
      names = "--cluster",
      paramLabel = "ID",
      description = "The cluster's id (default: that of --identity, or else 1).")
  private Long clusterId;

  /** Returns a new context, with the certificate of {@code --identity} if there is one. */
  ClientContext context() {
    return hasIdentity() ? baseContext().tls(identity) : baseContext();
  }

  /** The options override the settings of {@code --identity}, or else those of this host's node. */
  ClientContext baseContext() {
    if (nodes == null && !hasIdentity()) {
      return clusterId == null ? localContext() : localContext().clusterId(clusterId);
    }
    final boolean needsSettings = hasIdentity() && (nodes == null || clusterId == null);
    final ClientContext stored =
        needsSettings ? ClientContext.load(identity) : new ClientContext().clusterId(1);
    return new ClientContext()
        .clusterId(clusterId == null ? stored.clusterId() : clusterId)
        .ingressEndpoints((nodes == null ? stored.endpoints() : nodes).toArray(String[]::new));
  }

  private ClientContext localContext() {
    final ClientContext context;
    try {
      context = spec.commandLine().getFactory().create(ClientContext.class);
    } catch (final Exception e) {
      throw new IllegalArgumentException(e.getMessage(), e);
    }
    if (context == null) {
      throw new ParameterException(
          spec.commandLine(), "specify the cluster with --identity=DIR or --nodes=HOST:PORT,...");
    }
    return context;
  }

  /** A variable that is set but empty arrives as the empty path. */
  private boolean hasIdentity() {
    return identity != null && !identity.toString().isEmpty();
  }
}
