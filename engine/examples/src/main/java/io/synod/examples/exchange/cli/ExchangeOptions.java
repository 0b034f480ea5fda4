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
      names = "--client",
      paramLabel = "DIR",
      description =
          "A client's directory from synod init, which has the cluster's id, nodes and key, and"
              + " the client's secret.")
  private Path client;

  @Option(
      names = "--nodes",
      paramLabel = "HOST:PORT",
      split = ",",
      description = "The nodes' addresses, separated by commas.")
  private List<String> nodes;

  @Option(
      names = "--cluster",
      paramLabel = "ID",
      description = "The cluster's id (default: that of --client, or else 1).")
  private Long clusterId;

  @Option(
      names = "--key",
      paramLabel = "FILE",
      description = "The nodes' key.file, if they have one.")
  private Path key;

  /** Returns a new context without credentials. The other options override {@code --client}. */
  ClientContext context() {
    final ClientContext context = client == null ? new ClientContext().clusterId(1) : readClient();
    if (nodes != null) {
      context.ingressEndpoints(nodes.toArray(String[]::new));
    } else if (client == null) {
      throw new ParameterException(
          spec.commandLine(), "specify the cluster with --client=DIR or --nodes=HOST:PORT,...");
    }
    if (clusterId != null) {
      context.clusterId(clusterId);
    }
    return context;
  }

  /** Returns the file with the secret of {@code --client}, or null without that option. */
  Path clientSecret() {
    return client == null ? null : client.resolve("client.secret");
  }

  private ClientContext readClient() {
    final Path file = client.resolve("cluster.properties");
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
              + ": --client needs a directory from synod init",
          e);
    }
  }
}
