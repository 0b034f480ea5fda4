package io.synod.examples.exchange.cli;

import io.synod.client.ClientContext;
import java.nio.file.Path;
import java.util.List;
import picocli.CommandLine.Option;

/** The options that identify the exchange's cluster. */
final class ClusterOptions {
  @Option(
      names = "--nodes",
      paramLabel = "HOST:PORT",
      split = ",",
      required = true,
      description = "The nodes' addresses, separated by commas.")
  private List<String> nodes;

  @Option(
      names = "--cluster",
      paramLabel = "ID",
      defaultValue = "1",
      description = "The cluster's id (default: ${DEFAULT-VALUE}).")
  private long clusterId;

  @Option(
      names = "--key",
      paramLabel = "FILE",
      description = "The nodes' key.file, if they have one.")
  private Path key;

  /** Returns a new context without credentials. */
  ClientContext context() {
    return new ClientContext()
        .clusterId(clusterId)
        .ingressEndpoints(nodes.toArray(String[]::new))
        .keyFile(key);
  }
}
