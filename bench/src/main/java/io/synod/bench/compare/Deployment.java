package io.synod.bench.compare;

import io.synod.bench.aeroncluster.AeronClusterNode;
import io.synod.bench.aeroncluster.AeronClusterSettings;
import io.synod.bench.baseline.BaselineNode;
import io.synod.bench.baseline.BaselineSettings;
import io.synod.bench.baseline.TcpEchoServer;
import io.synod.bench.orders.OrderMap;
import io.synod.bench.process.Hosts;
import io.synod.bench.process.LoopbackCluster;
import io.synod.client.ClientContext;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/**
 * Everything that the nodes and the client of a system under test must agree on.
 *
 * @param port the first port.
 */
record Deployment(SystemUnderTest system, Setup setup, Tuning tuning, int port, Hosts hosts) {
  /** The principal of all clients if there is TLS. */
  static final String CLIENT = "bench";

  static final int MIN_PORT = 1024;

  /** Leaves space for the ports of all nodes. */
  static final int MAX_PORT = 0xFFFF - LoopbackCluster.NODES * LoopbackCluster.PORT_STRIDE;

  static final int MIN_PAYLOAD = 8;
  static final int MAX_PAYLOAD = 64 * 1024;
  static final int MIN_MTU = 1408;
  static final int MAX_MTU = 65504;

  /** The file in which node 0 of Aeron Cluster or of the baseline describes its settings. */
  static final String SETTINGS_FILE = "settings.txt";

  List<Integer> nodeIds() {
    return system.isEcho() ? List.of(1) : List.of(1, 2, 3);
  }

  /** Returns the ports at one end of all UDP datagrams between the client and the nodes. */
  List<Integer> clientPorts() {
    return switch (system) {
      case AERON_CLUSTER -> aeronClusterSettings().clientPorts();
      case BASELINE -> baselineSettings().clientPorts();
      // The round trip measures the distance between two nodes, wherever the client is.
      default -> List.of();
    };
  }

  /** Returns a new context for a client of Synod's nodes, whose files are in a directory. */
  ClientContext client(final Path directory) {
    final ClientContext client = LoopbackCluster.client(hosts, port);
    return system == SystemUnderTest.SYNOD_TLS
        ? client.tls(directory.resolve("client-" + CLIENT))
        : client;
  }

  /** Returns the flags of a node's JVM, which are the same for all systems. */
  List<String> jvmFlags() {
    final List<String> flags = new ArrayList<>(tuning.collector().jvmFlags());
    if (setup.stateMb() > 0) {
      flags.add("-Xms" + setup.heapMib() + "m");
      flags.add("-Xmx" + setup.heapMib() + "m");
      flags.add("-D" + OrderMap.CAPACITY_PROPERTY + "=" + setup.orders());
    }
    return flags;
  }

  AeronClusterSettings aeronClusterSettings() {
    return new AeronClusterSettings(
        new BaselineSettings(hosts, port, setup.length(), tuning.mtu(), tuning.idle()),
        tuning.threads(),
        setup.isDurable() ? 1 : 0);
  }

  BaselineSettings baselineSettings() {
    return new BaselineSettings(hosts, port, setup.length(), tuning.mtu(), tuning.otherIdle());
  }

  Map<String, String> synodSettings() {
    return Map.of(
        "preferred.leaders",
        hosts.isLoopback() ? "" : "1",
        "tls.required",
        Boolean.toString(system == SystemUnderTest.SYNOD_TLS),
        "durability",
        setup.isDurable() ? "durable" : "replicated",
        // The nodes share a disk, and the new node of a large state must need a snapshot.
        "history.max.bytes",
        setup.stateMb() > 0 ? "1MiB" : "256MiB",
        "mtu",
        Integer.toString(tuning.mtu()),
        "idle.strategy",
        switch (tuning.otherIdle()) {
          case AUTO -> "auto";
          case BUSY_SPIN -> "busy-spin";
          case YIELD, YIELD_ONLY -> "yield";
          case BACK_OFF -> "back-off";
        });
  }

  /** Starts a node of Aeron Cluster or of the baseline in this JVM. */
  AutoCloseable startNode(final int index, final Path directory) throws IOException {
    final Path data = directory.resolve("node-" + index);
    final AutoCloseable node;
    if (system == SystemUnderTest.AERON_CLUSTER) {
      node = new AeronClusterNode(aeronClusterSettings(), index, data);
    } else if (system == SystemUnderTest.ROUND_TRIP) {
      node = BaselineNode.echo(baselineSettings());
    } else if (system == SystemUnderTest.TCP_ECHO) {
      node = TcpEchoServer.start(baselineSettings());
    } else {
      node = new BaselineNode(baselineSettings(), index, setup.isDurable() ? data : null);
    }
    if (index == 0) {
      Files.writeString(directory.resolve(SETTINGS_FILE), node.toString());
    }
    return node;
  }
}
