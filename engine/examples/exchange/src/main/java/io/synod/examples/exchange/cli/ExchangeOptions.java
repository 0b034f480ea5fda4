package io.synod.examples.exchange.cli;

import io.synod.client.ClientContext;
import java.io.IOException;
import java.io.Reader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Properties;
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
    final ClientContext context = needsSettings ? readSettings() : new ClientContext().clusterId(1);
    if (nodes != null) {
      context.ingressEndpoints(nodes.toArray(String[]::new));
    }
    if (clusterId != null) {
      context.clusterId(clusterId);
    }
    return context;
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

  private ClientContext readSettings() {
    final Path file = identity.resolve("cluster.properties");
    final Properties settings = new Properties();
    try (Reader reader = Files.newBufferedReader(file)) {
      settings.load(reader);
      // A member has the form ID=HOST:PORT[/ROLE].
      final String members = settings.getProperty("members", "").replaceAll("\\d+=|/\\w+|\\s", "");
      return new ClientContext()
          .clusterId(Long.parseLong(settings.getProperty("cluster.id", "").strip()))
          .ingressEndpoints(members.split(",", -1));
    } catch (final IOException | NumberFormatException e) {
      throw new IllegalArgumentException(
          "cannot read the cluster's id from "
              + file
              + ": name a directory from synod init, or give --nodes and --cluster",
          e);
    }
  }
}
