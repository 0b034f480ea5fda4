package io.synod.bench.demo;

import static io.synod.test.Await.polling;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import io.synod.cli.ChildProcess;
import io.synod.cli.CommandRun;
import io.synod.server.internal.runtime.OwnedDirectory;
import io.synod.test.TestPorts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import javax.imageio.ImageIO;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("slow")
class DemoTest {
  private static final int NODES = 3;

  @TempDir private Path directory;

  @Test
  void shouldEndWithEqualStatesWhenTheLeaderIsKilledHalfWay() throws IOException {
    final Path json = directory.resolve("figures.json");
    final CommandRun run =
        CommandRun.of(
            "demo",
            "--kill-leader",
            "--warm-up=1s",
            "--duration=5s",
            "--window=16",
            "--port=" + TestPorts.cluster(),
            "--json=" + json,
            "--data=" + directory);
    assertEquals(0, run.exitCode(), run.out() + run.err());
    final JsonObject figures = JsonParser.parseString(Files.readString(json)).getAsJsonObject();
    assertTrue(figures.get("stateHashesEqual").getAsBoolean());
    final JsonObject failover = figures.getAsJsonObject("failover");
    assertTrue(failover.get("killed").getAsInt() != failover.get("successor").getAsInt());
    assertTrue(failover.get("gapMs").getAsDouble() > 0);
    assertTrue(figures.getAsJsonObject("latency").get("commands").getAsLong() > 0);
    assertNotNull(ImageIO.read(Path.of(figures.get("plot").getAsString()).toFile()));
    assertTrue(run.out().contains("equal on all nodes"), run.out());
    assertTrue(run.out().contains("(durability=durable)"), run.out());
  }

  @Test
  void shouldPrintAShortReportOfBothLoadsAndWarnOfAColdJit() throws IOException {
    final Path json = directory.resolve("figures.json");
    final CommandRun run =
        CommandRun.of(
            "demo",
            "--warm-up=0",
            "--port=" + TestPorts.cluster(),
            "--json=" + json,
            "--data=" + directory);
    assertEquals(0, run.exitCode(), run.out() + run.err());
    final List<String> lines = run.out().lines().toList();
    assertTrue(lines.size() <= 32, run.out());
    for (final String start : List.of("1 in flight ", "64 in flight ", "symbol ", "Plot: ")) {
      assertEquals(1, lines.stream().filter(line -> line.startsWith(start)).count(), run.out());
    }
    final JsonObject figures = JsonParser.parseString(Files.readString(json)).getAsJsonObject();
    assertEquals(3, figures.get("durationSeconds").getAsDouble());
    final JsonObject single = figures.getAsJsonObject("singleCommandLatency");
    assertEquals("closed loop, 1 in flight", single.get("pacing").getAsString());
    assertTrue(single.get("commands").getAsLong() > 0);
    assertEquals(
        figures.get("compilerShare").getAsDouble() > 0.1,
        run.out().contains("not steady-state figures"),
        run.out());
  }

  @Test
  void shouldLeaveNothingBehindWhenStopped() throws IOException {
    final Path log = directory.resolve("demo.log");
    final ChildProcess demo = start(log);
    final List<ProcessHandle> nodes = awaitNodes(demo, log);
    demo.close();
    nodes.forEach(node -> assertTrue(!node.isAlive(), "a node is still running"));
    assertTrue(Files.notExists(dataOf(log)), "data is left in " + dataOf(log));
    assertTrue(read(log).contains("synod: stopped"), read(log));
  }

  @Test
  void shouldLeaveNoProcessAndNothingForEverWhenKilled() throws IOException {
    final Path log = directory.resolve("demo.log");
    final ChildProcess demo = start(log);
    final List<ProcessHandle> nodes = awaitNodes(demo, log);
    demo.kill();
    polling(20)
        .alias("the nodes end")
        .until(() -> nodes.stream().noneMatch(ProcessHandle::isAlive));
    assertTrue(Files.exists(dataOf(log)), "it had no time to remove its data");
    OwnedDirectory.unique(directory, "next").close();
    assertTrue(Files.notExists(dataOf(log)), "data is left in " + dataOf(log));
  }

  private ChildProcess start(final Path log) {
    return ChildProcess.start(
        "demo",
        log,
        List.of("-Djava.io.tmpdir=" + directory),
        List.of("demo", "--duration=5m", "--port=" + TestPorts.cluster()));
  }

  private static List<ProcessHandle> awaitNodes(final ChildProcess demo, final Path log) {
    polling(20)
        .alias("a leader")
        .until(
            () -> {
              demo.checkAlive();
              return read(log).contains(" leads;");
            });
    final List<ProcessHandle> nodes =
        ProcessHandle.of(demo.pid()).orElseThrow().children().toList();
    assertEquals(NODES, nodes.size());
    return nodes;
  }

  private static Path dataOf(final Path log) {
    final String text = read(log);
    final String before = "data and logs in ";
    final int from = text.indexOf(before) + before.length();
    return Path.of(text.substring(from, text.indexOf('\n', from)).strip());
  }

  private static String read(final Path log) {
    try {
      return Files.readString(log);
    } catch (final IOException e) {
      return "";
    }
  }
}
