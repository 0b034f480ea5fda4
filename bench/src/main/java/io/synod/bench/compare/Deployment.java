package io.synod.bench.compare;

import io.synod.bench.aeroncluster.AeronClusterNode;
import io.synod.bench.aeroncluster.AeronClusterSettings;
import io.synod.bench.baseline.BaselineNode;
import io.synod.bench.baseline.BaselineSettings;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;

/**
 * Everything that the nodes and the client of a system under test must agree on.
 *
 * @param port the first port on loopback.
 */
public record Deployment(SystemUnderTest system, Setup setup, Tuning tuning, int port) {
  /** The file in which node 0 of Aeron Cluster or of the baseline describes its settings. */
  static final String SETTINGS_FILE = "settings.txt";

  AeronClusterSettings aeronClusterSettings() {
    return new AeronClusterSettings(
        new BaselineSettings(port, setup.length(), tuning.mtu(), tuning.idle(), false),
        tuning.threads(),
        setup.isDurable() ? 1 : 0);
  }

  BaselineSettings baselineSettings() {
    return new BaselineSettings(
        port, setup.length(), tuning.mtu(), tuning.otherIdle(), system != SystemUnderTest.BASELINE);
  }

  Map<String, String> synodSettings() {
    return Map.of(
        "durability",
        setup.isDurable() ? "durable" : "replicated",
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
    } else {
      final BaselineNode.Storage replicated =
          system == SystemUnderTest.JOURNAL
              ? BaselineNode.Storage.JOURNAL
              : BaselineNode.Storage.NONE;
      node =
          new BaselineNode(
              baselineSettings(),
              index,
              setup.isDurable() ? BaselineNode.Storage.SYNCED : replicated,
              data);
    }
    if (index == 0) {
      Files.writeString(directory.resolve(SETTINGS_FILE), node.toString());
    }
    return node;
  }
}
