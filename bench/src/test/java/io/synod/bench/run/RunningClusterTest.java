package io.synod.bench.run;

import static io.synod.test.Await.polling;
import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import io.synod.bench.process.LoopbackCluster;
import io.synod.cli.CommandRun;
import io.synod.net.protocol.Endpoint;
import io.synod.test.TestPorts;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.agrona.CloseHelper;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Tag("slow")
class RunningClusterTest {
  private static final int VICTIM = 3;

  @TempDir private Path directory;

  @Test
  @Timeout(20)
  void shouldNotLoadTheInstalledNodeUnlessItIsNamed() throws Exception {
    Files.writeString(
        directory.resolve("node.properties"), "cluster.id=1\nmembers=1=127.0.0.1:7\n");
    System.setProperty("synod.etc", directory.toString());
    try {
      final CommandRun load = CommandRun.of("load");
      assertEquals(2, load.exitCode(), load.err());
      assertTrue(load.err().contains("never defaults to the installed node"), load.err());
    } finally {
      System.clearProperty("synod.etc");
    }
  }

  @Test
  void shouldLoadAndShowEveryNodeWhenOneIsDown() throws Exception {
    try (LoopbackCluster cluster =
        LoopbackCluster.processes(directory, TestPorts.cluster(), Map.of(), List.of())) {
      final String nodes =
          cluster.endpoints().stream().map(Endpoint::toString).collect(Collectors.joining(","));
      final Path json = directory.resolve("load.json");
      final CommandRun load =
          CommandRun.of(
              "load",
              "--nodes",
              nodes,
              "--rate=500",
              "--warm-up=0",
              "--duration=2s",
              "--reads=4",
              "--json=" + json);
      assertEquals(0, load.exitCode(), load.out() + load.err());
      assertTrue(load.out().contains("results       " + json), load.out());
      final JsonObject figures = JsonParser.parseString(Files.readString(json)).getAsJsonObject();
      assertTrue(figures.getAsJsonObject("latency").get("commands").getAsLong() > 0);
      assertEquals(500, figures.get("ratePerSecond").getAsInt());
      assertTrue(figures.getAsJsonObject("reads").get("commands").getAsLong() > 0);
      assertEquals(2, figures.get("durationSeconds").getAsInt());
      assertTrue(figures.getAsJsonArray("progress").size() > 0);

      final Path plot = directory.resolve("knee.png");
      final CommandRun ramp =
          CommandRun.of(
              "load",
              "--nodes",
              nodes,
              "--ramp",
              "--sessions=3",
              "--warm-up=0",
              "--duration=300ms",
              "--plot=" + plot,
              "--json=" + json);
      assertEquals(0, ramp.exitCode(), ramp.out() + ramp.err());
      assertTrue(ramp.out().contains("knee"), ramp.out());
      assertTrue(Files.size(plot) > 0);
      final JsonObject loads = JsonParser.parseString(Files.readString(json)).getAsJsonObject();
      // The ramp may add up to two loads around the knee.
      assertTrue(loads.getAsJsonArray("loads").size() >= 8, loads::toString);

      final CommandRun all = awaitStatus(0, nodes);
      assertEquals(0, all.exitCode(), all.out());
      assertEquals(1, all.out().lines().skip(1).filter(line -> line.contains(" leader ")).count());

      assertAnswersBesideHalfRequests(cluster.endpoints().get(0));

      final CommandRun other = CommandRun.of("load", "--nodes", nodes, "--cluster=77");
      assertEquals(1, other.exitCode(), other.out());
      assertTrue(
          other.err().contains("check --cluster")
              && other.err().contains("the node belongs to cluster 1, not to cluster 77"),
          other.err());

      int taken = 0;
      for (final Endpoint endpoint : cluster.endpoints()) {
        final CommandRun take = CommandRun.of("snapshot", "take", endpoint.toString());
        taken += take.exitCode() == 0 ? 1 : 0;
        assertTrue(take.exitCode() == 0 || take.err().contains("is the leader"), take.err());
      }
      assertEquals(LoopbackCluster.NODES - 1, taken);

      final List<Endpoint> pages = cluster.endpoints();
      final String separated = pages.get(0) + "," + pages.get(1) + "," + pages.get(2);
      for (final String words : List.of("node 1 leads", "node 1 leads already")) {
        final CommandRun transfer = CommandRun.of("leader", "transfer", separated, "--to=1");
        assertEquals(0, transfer.exitCode(), transfer.err());
        assertTrue(transfer.out().contains(words), transfer.out());
      }
      final String config = directory.resolve("node-2.properties").toString();
      final CommandRun byFile = CommandRun.of("leader", "transfer", config, "--to=1");
      assertTrue(byFile.out().contains("node 1 leads"), byFile.err());

      cluster.kill(VICTIM);
      final CommandRun some =
          CommandRun.of("status", directory.resolve("node-1.properties").toString());
      assertEquals(3, some.exitCode(), some.out());
      assertTrue(
          some.out().startsWith("degraded: node 1 leads, and 2 of 3 members are ready"),
          some.out());
      assertEquals(1, some.out().lines().filter(line -> line.endsWith(" down")).count());

      cluster.kill(2);
      final CommandRun none = awaitStatus(4, nodes);
      assertTrue(
          none.out().startsWith("unavailable: no leader, and 1 of 3 members are running"),
          none.out());
    }
  }

  /**
   * Clients that never complete their requests may block the admin API for a few seconds, but not
   * indefinitely.
   */
  private static void assertAnswersBesideHalfRequests(final Endpoint node) throws IOException {
    final List<Socket> unfinished = new ArrayList<>();
    try {
      for (int i = 0; i < 8; i++) {
        final Socket socket = new Socket(InetAddress.getLoopbackAddress(), node.adminApi().port());
        unfinished.add(socket);
        socket.getOutputStream().write("GET /v1/status HTTP/1.1\r\nHost".getBytes(US_ASCII));
      }
      int exitCode = 1;
      for (int attempt = 0; attempt < 5 && exitCode != 0; attempt++) {
        exitCode = CommandRun.of("status", "--nodes", node.toString()).exitCode();
      }
      assertEquals(0, exitCode);
    } finally {
      CloseHelper.closeAll(unfinished);
    }
  }

  private static CommandRun awaitStatus(final int exitCode, final String nodes) {
    return polling(100)
        .until(() -> CommandRun.of("status", "--nodes", nodes), run -> run.exitCode() == exitCode);
  }
}
