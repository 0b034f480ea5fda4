package io.synod.bench.latency;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import io.synod.bench.process.LoopbackCluster;
import io.synod.cli.CommandRun;
import io.synod.net.protocol.Endpoint;
import io.synod.test.TestPorts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Collectors;
import javax.imageio.ImageIO;
import javax.xml.parsers.DocumentBuilderFactory;
import org.HdrHistogram.EncodableHistogram;
import org.HdrHistogram.Histogram;
import org.HdrHistogram.HistogramLogReader;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Timeout(300)
@Tag("slow")
class LatencyCommandTest {
  @TempDir private Path directory;

  @Test
  void shouldShowWriteAndCompareWhenAClusterWorks() throws Exception {
    final String a = directory.resolve("a").toString();
    final String b = directory.resolve("b").toString();
    try (LoopbackCluster cluster =
        LoopbackCluster.processes(directory, TestPorts.cluster(), Map.of(), List.of())) {
      final String nodes =
          "--nodes="
              + cluster.endpoints().stream()
                  .map(Endpoint::toString)
                  .collect(Collectors.joining(","));
      // Starting nodes do not answer yet. A short load waits until they do.
      succeed("load", nodes, "--rate=500", "--warm-up=0", "--duration=500ms");
      final AtomicBoolean isEnough = new AtomicBoolean();
      final CompletableFuture<Void> load = CompletableFuture.runAsync(() -> load(nodes, isEnough));
      awaitCommits(nodes);
      final CommandRun json =
          succeed(
              "latency",
              nodes,
              "--duration=2s",
              "--interval=500ms",
              "--json",
              "--hlog=" + a,
              "--plot=" + directory.resolve("plot"));
      checkLogs(JsonParser.parseString(json.out()).getAsJsonObject(), Path.of(a));
      final CommandRun table = awaitCommits(nodes);
      succeed("latency", nodes, "--duration=1s", "--hlog=" + b);
      assertTrue(CommandRun.of("latency", nodes, "--hlog=" + a).err().contains("earlier run"));
      assertEquals(1, count(table.out(), "node \\d leads: .* instances.*"), table.out());
      assertEquals(2, count(table.out(), "node \\d follows: .* instances.*"), table.out());
      assertEquals(1, count(table.out(), " +first-accepted .*█.*"), table.out());
      isEnough.set(true);
      load.join();
    }
    for (final String plot : List.of("plot-percentiles", "plot-votes", "plot-time")) {
      assertNotNull(ImageIO.read(directory.resolve(plot + ".png").toFile()));
      assertEquals(
          "svg",
          DocumentBuilderFactory.newInstance()
              .newDocumentBuilder()
              .parse(withoutDoctype(directory.resolve(plot + ".svg")))
              .getDocumentElement()
              .getTagName());
    }
    final CommandRun compared =
        succeed("latency", "compare", a, b, "--plot=" + directory.resolve("both.png"));
    assertEquals(1, count(compared.out(), "commit .* \\d+\\.\\d\\d"), compared.out());
    assertEquals(1, count(compared.out(), "machine-pause .* \\d+\\.\\d\\d"), compared.out());
    assertNotNull(ImageIO.read(directory.resolve("both-percentiles.png").toFile()));
    assertNotNull(ImageIO.read(directory.resolve("both-time.png").toFile()));
  }

  @Test
  void shouldSayWhatIsWrongWhenThereIsNothingToShow() throws IOException {
    final CommandRun down = CommandRun.of("latency", "--nodes=127.0.0.1:1");
    assertEquals(1, down.exitCode());
    assertTrue(down.err().contains("no node reports latencies: 127.0.0.1:2 down"), down.err());
    final Path text = Files.writeString(directory.resolve("text"), "hello\n");
    final CommandRun strange = CommandRun.of("latency", "compare", text.toString(), "none");
    assertEquals(1, strange.exitCode());
    assertTrue(strange.err().contains(text + " "), strange.err());
  }

  /** Checks that HdrHistogram's own reader finds the figures that the command reported. */
  private static void checkLogs(final JsonObject reported, final Path logs) throws IOException {
    final JsonObject cluster = reported.getAsJsonObject("cluster");
    final Histogram commits = new Histogram(3);
    int votes = 0;
    try (HistogramLogReader reader =
        new HistogramLogReader(logs.resolve("cluster.hlog").toFile())) {
      // Read from the start of the log, as ordinary tools do.
      for (EncodableHistogram next = reader.nextIntervalHistogram(0, Double.MAX_VALUE);
          next != null;
          next = reader.nextIntervalHistogram(0, Double.MAX_VALUE)) {
        if (next.getTag() == null) {
          commits.add((Histogram) next);
        } else if (next.getTag().equals("vote")) {
          votes += (int) ((Histogram) next).getTotalCount();
        }
      }
    }
    final JsonObject whole = cluster.getAsJsonObject("commit");
    assertTrue(commits.getTotalCount() > 0);
    assertEquals(whole.get("count").getAsLong(), commits.getTotalCount());
    // The command reports the upper end of a bucket, and a node's buckets have two digits.
    final double p50Us = whole.get("p50Us").getAsDouble();
    assertEquals(p50Us, commits.getValueAtPercentile(50) / 1e3, p50Us / 100);
    assertEquals(cluster.getAsJsonObject("vote").get("count").getAsInt(), votes);
    for (final JsonElement node : reported.getAsJsonArray("nodes")) {
      final String id = node.getAsJsonObject().get("node").getAsString();
      assertTrue(Files.size(logs.resolve("node-" + id + ".hlog")) > 0);
    }
    assertEquals(LoopbackCluster.NODES, reported.getAsJsonArray("nodes").size());
  }

  private static void load(final String nodes, final AtomicBoolean isEnough) {
    while (!isEnough.get()) {
      succeed("load", nodes, "--rate=500", "--warm-up=0", "--duration=2s");
    }
  }

  /** Repeats the command until every node has taken part in commits. */
  private static CommandRun awaitCommits(final String nodes) {
    CommandRun run;
    do {
      run = succeed("latency", nodes, "--duration=1s");
    } while (count(run.out(), "node .* instances in .*") < LoopbackCluster.NODES);
    return run;
  }

  private static java.io.InputStream withoutDoctype(final Path svg) throws IOException {
    // The DOCTYPE refers to a DTD on the web, which a test must not fetch.
    return new java.io.ByteArrayInputStream(
        Files.readString(svg)
            .replaceFirst("(?s)<!DOCTYPE.*?>", "")
            .getBytes(java.nio.charset.StandardCharsets.UTF_8));
  }

  private static long count(final String text, final String line) {
    return text.lines().filter(each -> each.matches(line)).count();
  }

  private static CommandRun succeed(final String... arguments) {
    final CommandRun run = CommandRun.of(arguments);
    assertEquals(0, run.exitCode(), run.out() + run.err());
    return run;
  }
}
