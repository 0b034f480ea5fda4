package io.synod.cli.status;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import io.synod.admin.internal.AdminServer;
import io.synod.cli.CommandRun;
import io.synod.cli.Synod;
import io.synod.server.common.Membership;
import io.synod.server.common.StateHash;
import io.synod.server.internal.node.admin.AdminSource;
import io.synod.server.internal.replica.membership.ChangeRequest;
import io.synod.server.internal.runtime.metrics.Metric;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests how the commands present the responses of the admin API. */
class StatusTest {
  private static final String REASON = "the journal cannot be synced to disk: reason=\"I/O\" error";

  @Test
  void shouldTellWhyWhenANodeHasFailed() {
    try (AdminServer server = serve(source(REASON, List.of()))) {
      final String endpoint = "127.0.0.1:" + (server.port() - 1);
      final CommandRun text = CommandRun.of("status", "--nodes", endpoint);
      assertEquals(4, text.exitCode(), text.out());
      assertTrue(
          text.out().contains("7     has failed and no longer votes: " + REASON), text.out());

      final CommandRun json = CommandRun.of("status", "--json", "--nodes", endpoint);
      assertEquals(4, json.exitCode());
      assertTrue(json.out().contains("\"verdict\": \"unavailable\""), json.out());
      final JsonObject node = node(json);
      assertEquals(false, node.get("up").getAsBoolean());
      assertTrue(node.get("problem").getAsString().contains(REASON), json.out());
    }
  }

  @Test
  void shouldShowItsWarningsWhenANodeRuns() {
    final String warning = "other users have access to data.dir";
    try (AdminServer server = serve(source("", List.of(warning)))) {
      final String endpoint = "127.0.0.1:" + (server.port() - 1);
      final CommandRun text = CommandRun.of("status", "--nodes", endpoint);
      assertEquals(0, text.exitCode(), text.out());
      assertTrue(text.out().contains(warning), text.out());
      final CommandRun json = CommandRun.of("status", "--json", "--nodes", endpoint);
      assertEquals(warning, node(json).getAsJsonArray("warnings").get(0).getAsString(), json.out());
    }
  }

  @Test
  @Tag("slow")
  void shouldWatchUntilTheReaderHasGone() {
    final StringWriter text = new StringWriter();
    final PrintWriter out =
        new PrintWriter(text) {
          @Override
          public boolean checkError() {
            return text.toString().lines().count() == 2;
          }
        };
    try (AdminServer server = serve(source("", List.of()))) {
      assertEquals(
          0,
          Synod.run(
              out, out, "status", "--watch", "--json", "--nodes=127.0.0.1:" + (server.port() - 1)));
    }
    text.toString()
        .lines()
        .forEach(
            line ->
                assertEquals(
                    "healthy",
                    JsonParser.parseString(line).getAsJsonObject().get("verdict").getAsString()));
  }

  @Test
  void shouldAskAtThePortThatTheSettingsName(@TempDir final Path directory) throws IOException {
    try (AdminServer server = serve(source("", List.of()))) {
      final Path config = directory.resolve("node.properties");
      final String members =
          "cluster.id=1\nnode.id=1\ndata.dir=none\nmembers=1=127.0.0.1:1100\nhttp.port=";
      Files.writeString(config, members + server.port());
      final CommandRun run = CommandRun.of("status", config.toString());
      assertEquals(0, run.exitCode(), run.out() + run.err());

      Files.writeString(config, members + "off");
      final CommandRun off = CommandRun.of("status", config.toString());
      assertTrue(off.err().contains("http.port=off"), off.err());
    }
  }

  @Test
  void shouldNameTheSettingIfANodeDropsMessages() {
    final Map<String, Long> counters =
        Map.of(
            Metric.LEADER_ID.key(), -1L, Metric.PEER_MESSAGES_DROPPED.key("foreign_cluster"), 12L);
    try (AdminServer server = serve(source("", List.of(), counters))) {
      final CommandRun text =
          CommandRun.of("status", "--nodes", "127.0.0.1:" + (server.port() - 1));
      assertTrue(text.out().contains("dropped 12 messages from nodes"), text.out());
      assertTrue(text.out().contains("different cluster.id"), text.out());
    }
  }

  @Test
  void shouldNameTheSettingThatDiffersBetweenNodes() {
    final Map<String, Long> alone =
        Map.of(
            Metric.LEADER_ID.key(),
            -1L,
            Metric.PEER_MESSAGES_DROPPED.key("foreign_configuration"),
            3L);
    try (AdminServer first = serve(source(alone, Map.of("max.command.length", "1024")));
        AdminServer second = serve(source(Map.of(), Map.of("max.command.length", "65536")))) {
      final CommandRun text =
          CommandRun.of(
              "status",
              "--nodes",
              "127.0.0.1:" + (first.port() - 1) + ",127.0.0.1:" + (second.port() - 1));
      assertTrue(text.out().contains("different max.command.length"), text.out());
    }
  }

  @Test
  @Tag("slow")
  void shouldWaitForTheSnapshotAndSaySoWhenTheNodeTakesLong() {
    try (AdminServer server = serve(source("", List.of()))) {
      final CommandRun run = CommandRun.of("snapshot", "take", "127.0.0.1:" + (server.port() - 1));
      assertEquals(0, run.exitCode(), run.err());
      assertTrue(run.err().contains("is taking a snapshot"), run.err());
      assertEquals("snapshot of instance 7 is on disk\n", run.out());
    }
  }

  private static JsonObject node(final CommandRun json) {
    return JsonParser.parseString(json.out())
        .getAsJsonObject()
        .getAsJsonArray("nodes")
        .get(0)
        .getAsJsonObject();
  }

  private static AdminSource source(final String failure, final List<String> warnings) {
    return source(
        failure, warnings, Map.of(Metric.IS_LEADER.key(), 1L, Metric.LEADER_ID.key(), 7L));
  }

  private static AdminSource source(
      final String failure, final List<String> warnings, final Map<String, Long> counters) {
    return source(failure, warnings, counters, Map.of("node.id", "7"));
  }

  private static AdminSource source(
      final Map<String, Long> counters, final Map<String, String> settings) {
    return source("", List.of(), counters, settings);
  }

  private static AdminSource source(
      final String failure,
      final List<String> warnings,
      final Map<String, Long> counters,
      final Map<String, String> settings) {
    return new AdminSource() {
      @Override
      public Map<String, String> settings() {
        return settings;
      }

      @Override
      public Map<String, Long> metrics() {
        return counters;
      }

      @Override
      public List<String> warnings() {
        return warnings;
      }

      @Override
      public String failure() {
        return failure;
      }

      @Override
      public CompletableFuture<StateHash> stateHash() {
        return new CompletableFuture<>();
      }

      @Override
      public CompletableFuture<StateHash> fullStateHash() {
        throw new AssertionError("the full hash pauses a node");
      }

      @Override
      public CompletableFuture<Long> takeSnapshot() {
        // Longer than the admin API waits before it answers 202.
        return new CompletableFuture<Long>().completeOnTimeout(7L, 6, TimeUnit.SECONDS);
      }

      @Override
      public CompletableFuture<Integer> transferLeadership(final int successor) {
        return new CompletableFuture<>();
      }

      @Override
      public Membership knownMembership() {
        final List<Membership.Member> members =
            settings.containsKey("node.id")
                ? List.of(new Membership.Member(7, Membership.Role.SERVER, "127.0.0.1:1100"))
                : List.of();
        return new Membership(1, -1, members, 1, 1, 1, 1, Map.of(), List.of(), Map.of());
      }

      @Override
      public String notReadyReason() {
        return counters.containsKey(Metric.IS_LEADER.key()) ? failure : "has no quorum";
      }

      @Override
      public CompletableFuture<Membership> membership() {
        return new CompletableFuture<>();
      }

      @Override
      public CompletableFuture<Membership> changeMembership(final ChangeRequest request) {
        return new CompletableFuture<>();
      }
    };
  }

  private static AdminServer serve(final AdminSource source) {
    return AdminServer.onLoopback(source);
  }
}
