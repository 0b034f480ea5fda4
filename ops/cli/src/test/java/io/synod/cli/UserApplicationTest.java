package io.synod.cli;

import static io.synod.test.Await.polling;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import io.synod.client.ClientContext;
import io.synod.client.SynodClient;
import io.synod.server.NodeContext;
import io.synod.server.SynodNode;
import io.synod.test.TestPorts;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.FutureTask;
import java.util.function.Predicate;
import java.util.spi.ToolProvider;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Runs the commands with an application that is not on the test's own class path. */
@Timeout(180)
@Tag("thorough")
class UserApplicationTest {
  private static final String MACHINE =
      """
      package com.acme;
      import io.synod.api.*;
      import org.agrona.DirectBuffer;
      import org.agrona.concurrent.UnsafeBuffer;
      public class LedgerMachine implements StateMachine {
        private final UnsafeBuffer balance = new UnsafeBuffer(new byte[8]);
        public void onCommand(CommandContext context, DirectBuffer buffer, int offset, int length) {
          balance.putLong(0, balance.getLong(0) + buffer.getLong(offset));
          context.reply(balance, 0, 8);
          context.publish(balance, 0, 8);
        }
        public void saveSnapshot(SnapshotOutput output) { output.write(balance, 0, 8); }
        public void loadSnapshot(SnapshotInput input) { input.read(balance, 0, 8); }
        public long stateHash() { return balance.getLong(0); }
      }
      """;
  private static final String PROVIDER =
      """
      package com.acme;
      import io.synod.api.*;
      import org.agrona.DirectBuffer;
      public class Ledger implements Application, ApplicationFormatter {
        public String name() { return "ledger"; }
        public StateMachine createStateMachine() { return new LedgerMachine(); }
        public ApplicationFormatter formatter() { return this; }
        public String formatCommand(DirectBuffer buffer, int offset, int length) {
          if (buffer.getLong(offset) == 2) return "Leak " + buffer.getByte(offset - 1);
          return "Deposit amount=" + buffer.getLong(offset);
        }
        public String formatReply(DirectBuffer buffer, int offset, int length) {
          return "Ok balance=" + buffer.getLong(offset);
        }
        public String formatEvent(DirectBuffer buffer, int offset, int length) {
          return "Changed balance=" + buffer.getLong(offset) + " currency=EUR";
        }
        public String formatState(StateMachine machine, java.util.Map<String, String> options) {
          if (options.containsKey("bug")) throw new IllegalStateException("a bug");
          return "total " + machine.stateHash() + options;
        }
      }
      """;
  private static final String SUM = "--application=" + SumMachine.class.getName();

  @TempDir private static Path build;
  @TempDir private static Path shared;
  @TempDir private Path temp;

  private static String classes;
  private static String jar;
  private static String data;
  private static String backup;
  private static JsonObject snapshot;
  private static String settings;
  private static CommandRun nodeRun;
  private static CommandRun formattedFeed;
  private static CommandRun hexFeed;
  private static CommandRun status;

  /** Compiles the application, and runs one node with it. The directory has no service file. */
  @BeforeAll
  @Timeout(180)
  static void runLedger() throws Exception {
    final Path output = build.resolve("classes");
    tool(
        "javac",
        "-proc:none",
        "-cp",
        System.getProperty("java.class.path"),
        "-d",
        output.toString(),
        Files.writeString(build.resolve("LedgerMachine.java"), MACHINE).toString(),
        Files.writeString(build.resolve("Ledger.java"), PROVIDER).toString());
    final Path services = Files.createDirectories(build.resolve("META-INF/services"));
    Files.writeString(services.resolve("io.synod.api.Application"), "com.acme.Ledger\n");
    tool(
        "jar",
        "-cf",
        build + "/ledger.jar",
        "-C",
        output.toString(),
        ".",
        "-C",
        build.toString(),
        "META-INF");
    classes = "--class-path=" + output;
    jar = "--class-path=" + build.resolve("ledger.jar");

    final String endpoint = TestPorts.endpoint();
    final String nodes = "--nodes=" + endpoint;
    data = shared.resolve("node-1").toString();
    backup = shared.resolve("backup").toString();
    settings = writeSettings(shared, 1, "1=" + endpoint);
    final Node node =
        new Node(settings, jar, "--set=bootstrap=true", "--set=feed.max.bytes=67108864");
    try (SynodClient client = connect(endpoint)) {
      for (int amount = 1; amount <= 3; amount++) {
        client.call(SumMachine.command(amount), 0, Long.BYTES, Duration.ofSeconds(60));
      }
      formattedFeed = CommandRun.of("feed", nodes, "--from=3", "--limit=1", "--json", jar);
      hexFeed = CommandRun.of("feed", nodes, "--from=3", "--limit=1");
      status = CommandRun.of("status", "--json", nodes);
      snapshot = json(succeed("backup", backup, nodes, "--json"));
    } finally {
      nodeRun = node.stop();
    }
  }

  @Test
  void shouldRunTheOnlyProviderOnTheClassPath() {
    assertEquals(0, nodeRun.exitCode(), nodeRun.err());
    assertContains(status.out(), "\"application.name\": \"ledger\"");
  }

  /** The sample is not public. */
  @Test
  void shouldTryAClusteredServiceWithoutSettings() throws Exception {
    final Closeable lock = TestPorts.lock(TestPorts.DEFAULT);
    final Node node = new Node("--application=io.aeron.samples.cluster.EchoService");
    final CommandRun run;
    try (SynodClient client =
        SynodClient.connect(
            new ClientContext().clusterId(1).ingressEndpoints("127.0.0.1:" + TestPorts.DEFAULT))) {
      assertEquals(
          7, client.call(SumMachine.command(7), 0, Long.BYTES, Duration.ofSeconds(60)).getLong(0));
    } finally {
      try (lock) {
        run = node.stop();
      }
    }
    assertContains(run.err(), "this is a trial");
  }

  @Test
  void shouldFormatEventsIfTheClustersApplicationIsAvailable() {
    assertContains(formattedFeed.out(), "\"event\":\"Changed\",\"balance\":6,\"currency\":\"EUR\"");
    assertContains(hexFeed.out(), "Z 0600000000000000");
  }

  @Test
  void shouldReplayWithTheRecordedApplication() {
    final String text = succeed("journal", "replay", data, jar, "--from=1", "--show=a=b");
    assertContains(text, "application   ledger", "total 6{a=b}");
    assertContains(succeed("journal", "replay", data, jar, "--show=bug=1"), "full hash", "a bug");
    assertContains(
        succeed("journal", "print", data, jar),
        "sequence=3 Deposit amount=3\n  reply ",
        "sequence=3 Ok balance=6\n  event number=3 Changed balance=6");

    for (final List<String> options :
        List.of(
            List.of("--class-path=" + build + "/*"),
            List.of(classes, "--application=com.acme.Ledger"),
            List.of(classes, "--application=ledger=com.acme.LedgerMachine"))) {
      final List<String> arguments =
          new ArrayList<>(List.of("journal", "replay", data, "--from=1", "--json"));
      arguments.add("--to=" + snapshot.get("instance"));
      arguments.addAll(options);
      assertEquals(
          snapshot.get("stateHash"),
          json(succeed(arguments.toArray(String[]::new))).get("stateHash"));
    }
  }

  @Test
  void shouldNeverReplayThroughAnotherStateMachine() {
    assertFails("application ledger, which was not found", "journal", "replay", data);
    assertFails(
        "application ledger, but --application is SumMachine", "journal", "replay", data, SUM);
    assertFails(
        "application ledger, but --application is SumMachine", "journal", "dump", data, SUM);
  }

  @Test
  void shouldDumpInHexIfTheFormatterIsMissingOrFails() {
    assertContains(
        succeed("journal", "dump", data, jar),
        "Deposit amount=1\n",
        "payload=0200000000000000",
        "Deposit amount=3\n");
    assertContains(succeed("journal", "dump", data), "payload=0300000000000000");
  }

  @Test
  void shouldLoadASnapshotOnlyIntoItsOwnApplication() {
    assertContains(succeed("snapshot", "list", data, "--json"), "\"application\": \"ledger\"");
    assertContains(
        succeed("snapshot", "verify", data, jar, "--application=ledger"), "rehearsed a restart");
    assertContains(succeed("snapshot", "verify", data, "--json"), "\"checked\": \"bytes\"");
    for (final CommandRun run :
        List.of(
            CommandRun.of("snapshot", "verify", data, SUM),
            CommandRun.of("archive", "verify", backup, SUM))) {
      assertEquals(1, run.exitCode());
      assertContains(run.err(), "application ledger, but --application is SumMachine");
    }
  }

  @Test
  void shouldRefuseTheDataDirectoryOfAnotherApplicationWithoutChangingIt() throws IOException {
    final String manifest = Files.readString(Path.of(data, "manifest"));
    assertFails(
        "belongs to application ledger, but this node runs SumMachine", "node", settings, SUM);
    assertFails(
        "this node runs LedgerMachine",
        "node",
        settings,
        classes,
        "--application=com.acme.LedgerMachine");
    assertEquals(manifest, Files.readString(Path.of(data, "manifest")));
  }

  @Test
  void shouldRestoreABackupUnderItsRecordedName() throws IOException {
    final String file = writeSettings(temp, 1, "1=" + TestPorts.endpoint());
    succeed("restore", "--from=" + backup, file, "--set=cluster.id=2");
    assertContains(succeed("journal", "replay", temp + "/node-1", jar), "total 6{}");
    assertFails("belongs to application ledger", "node", file, "--set=cluster.id=2", SUM);
  }

  @Test
  void shouldRefuseASnapshotThatWasCopiedFromAnotherApplication() throws IOException {
    final Path file = Path.of(writeSettings(temp, 1, "1=" + TestPorts.endpoint()));
    SynodNode.launch(NodeContext.load(file).bootstrap(true), new SumMachine()).close();
    try (Stream<Path> snapshots = Files.list(Path.of(data, "snapshots"))) {
      final Path snapshot = snapshots.findFirst().orElseThrow();
      Files.copy(snapshot, temp.resolve("node-1/snapshots").resolve(snapshot.getFileName()));
    }
    final RuntimeException error =
        assertThrows(
            RuntimeException.class,
            () -> SynodNode.launch(NodeContext.load(file), new SumMachine()).close());
    assertContains(
        error.getMessage(), "the snapshot ", "application ledger, but this node runs SumMachine");
    assertFails(
        "application ledger, not to SumMachine", "journal", "replay", temp + "/node-1", SUM);
  }

  @Test
  void shouldExplainWhyAnApplicationCannotBeLoaded() {
    assertFails(
        "select the application with --class-path and --application", "node", settings, classes);
    assertFails(
        "no application or class nope (available: ledger)",
        "node",
        settings,
        jar,
        "--application=nope");
    assertFails("implements none", "node", settings, "--application=java.lang.String");
    assertFails("public constructor", "node", settings, "--application=io.synod.api.StateMachine");
    assertFails("--class-path: missing.jar cannot be read", "node", settings, "-cp", "missing.jar");
    assertFails(
        "--application is ledger, but application.name=other",
        "node",
        settings,
        jar,
        "--application=ledger",
        "--set=application.name=other");
  }

  @Test
  @Tag("slow")
  void shouldRejectAndNameAPeerThatRunsAnotherApplication() throws Exception {
    final int port = TestPorts.cluster();
    final List<String> endpoints =
        Stream.of(0, 100, 200).map(each -> "127.0.0.1:" + (port + each)).toList();
    final String members = String.format("1=%s,2=%s,3=%s", endpoints.toArray());
    final List<Node> nodes = new ArrayList<>();
    try {
      for (int id = 1; id <= 3; id++) {
        nodes.add(
            new Node(
                writeSettings(temp, id, members), id == 3 ? SUM : jar, "--set=bootstrap=true"));
      }
      awaitStatus(
          endpoints.get(0),
          text -> text.contains("runs application SumMachine, but this node runs ledger"));
      awaitStatus(
          endpoints.get(2),
          text -> text.contains("runs application ledger, but this node runs SumMachine"));
      assertFalse(succeed("journal", "dump", temp + "/node-3").contains("instance="));
    } finally {
      for (final Node node : nodes) {
        node.stop();
      }
    }
  }

  private static void awaitStatus(final String endpoint, final Predicate<String> condition)
      throws InterruptedException {
    polling(100).until(() -> CommandRun.of("status", "--nodes=" + endpoint).out(), condition);
  }

  private static SynodClient connect(final String endpoint) {
    return SynodClient.connect(new ClientContext().clusterId(1).ingressEndpoints(endpoint));
  }

  private static String writeSettings(final Path directory, final int id, final String members)
      throws IOException {
    return Files.write(
            directory.resolve(id + ".properties"),
            List.of(
                "cluster.id=1",
                "node.id=" + id,
                "members=" + members,
                "segment.length=8388608",
                "data.dir=" + directory.resolve("node-" + id)))
        .toString();
  }

  private static void tool(final String name, final String... arguments) {
    assertEquals(
        0, ToolProvider.findFirst(name).orElseThrow().run(System.out, System.err, arguments));
  }

  private static String succeed(final String... arguments) {
    final CommandRun run = CommandRun.of(arguments);
    assertEquals(0, run.exitCode(), run.err());
    return run.out();
  }

  private static void assertFails(final String expected, final String... arguments) {
    final CommandRun run = CommandRun.of(arguments);
    assertEquals(1, run.exitCode(), run.out() + run.err());
    assertContains(run.err(), expected);
    assertEquals("", run.out());
  }

  private static void assertContains(final String text, final String... parts) {
    for (final String part : parts) {
      assertTrue(text.contains(part), () -> "no '" + part + "' in: " + text);
    }
  }

  private static JsonObject json(final String text) {
    return JsonParser.parseString(text).getAsJsonObject();
  }

  /** Runs {@code synod node} on a thread. An interrupt stops it, as a signal would. */
  private static final class Node {
    private final FutureTask<CommandRun> run;
    private final Thread thread;

    Node(final String... options) {
      final String[] arguments =
          Stream.concat(Stream.of("node"), Stream.of(options)).toArray(String[]::new);
      run = new FutureTask<>(() -> CommandRun.of(arguments));
      thread = new Thread(run);
      thread.start();
    }

    CommandRun stop() throws Exception {
      thread.interrupt();
      return run.get();
    }
  }
}
