package io.synod.bench.run;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import io.synod.bench.process.LoopbackCluster;
import io.synod.cli.CommandRun;
import io.synod.cli.IdentityOption;
import io.synod.net.protocol.Endpoint;
import io.synod.net.tls.Identity.Role;
import io.synod.test.TestPorts;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Timeout(300)
@Tag("slow")
class FeedCommandTest {
  private static final int MANY = 2000;

  @TempDir private Path directory;

  @Test
  void shouldPrintEveryEventOnceWhenANodeIsKilled() throws Exception {
    try (LoopbackCluster cluster =
        LoopbackCluster.processes(
            directory, TestPorts.cluster(), Map.of("feed.max.bytes", "268435456"), List.of())) {
      final String nodes =
          "--nodes="
              + cluster.endpoints().stream()
                  .map(Endpoint::toString)
                  .collect(Collectors.joining(","));
      final CompletableFuture<CommandRun> live =
          CompletableFuture.supplyAsync(
              () -> CommandRun.of("feed", nodes, "--from=1", "--limit=" + MANY, "--json"));
      CommandRun load = load(nodes);
      cluster.kill(1);
      while (!live.isDone()) {
        assertFalse(Thread.currentThread().isInterrupted(), "the subscriber did not finish");
        load = load(nodes);
      }
      assertEquals(0, load.exitCode(), load.err());

      final List<JsonObject> events =
          live.join()
              .out()
              .lines()
              .map(line -> JsonParser.parseString(line).getAsJsonObject())
              .toList();
      assertEquals(MANY, events.size(), live.join().err());
      for (int i = 0; i < MANY; i++) {
        assertEquals(i + 1, events.get(i).get("number").getAsLong());
      }
      final List<String> kinds =
          events.stream().map(event -> event.get("event").getAsString()).distinct().toList();
      assertTrue(kinds.containsAll(List.of("AddOrder", "OrderExecuted")), kinds::toString);
      assertTrue(live.join().err().contains("number 1 to " + MANY + ", lost 0"));

      final CommandRun text = CommandRun.of("feed", nodes, "--from=3", "--limit=2");
      assertEquals(0, text.exitCode(), text.err());
      assertTrue(text.out().matches("3 2\\S+Z \\w+ .*=.*\n4 2\\S+Z \\w+ .*=.*\n"), text.out());
      assertTrue(text.err().matches("(?s)to continue: --history \\d+ --from 5\n.*"), text.err());
      final CommandRun foreign = CommandRun.of("feed", nodes, "--from=5", "--history=77");
      assertTrue(foreign.err().contains("the last safe event is 0"), foreign.err());
      assertEquals("", foreign.out());
    }
  }

  @Test
  void shouldDescribeEventsWithTheNodesAddressesAndAnIdentity() throws Exception {
    try (LoopbackCluster cluster =
        LoopbackCluster.processesWithTls(
            directory, TestPorts.cluster(), Map.of("feed.max.bytes", "268435456"), List.of())) {
      final Path client = cluster.identity(Role.CLIENT, "operator");
      final CommandRun load = load("--identity=" + client);
      assertEquals(0, load.exitCode(), load.err());
      // An operator can ask the nodes, but a client has only its settings.
      Files.writeString(
          client.resolve(IdentityOption.SETTINGS_FILE),
          "application.name=exchange\n",
          StandardOpenOption.APPEND);
      for (final Path party : List.of(client, cluster.identity(Role.OPERATOR, "olga"))) {
        final CommandRun text =
            CommandRun.of(
                "feed",
                "--nodes=" + cluster.endpoints().get(0),
                "--identity=" + party,
                "--from=3",
                "--limit=1");
        assertTrue(text.out().matches("3 2\\S+Z \\w+ .*=.*\n"), text.toString());
      }
    }
  }

  private static CommandRun load(final String nodes) {
    return CommandRun.of("load", nodes, "--rate=2000", "--warm-up=0", "--duration=2s");
  }
}
