package io.synod.cli.message;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.synod.api.Application;
import io.synod.api.ApplicationFormatter;
import io.synod.api.StateMachine;
import io.synod.cli.CommandRun;
import io.synod.cli.SumCluster;
import io.synod.client.SynodClient;
import io.synod.test.PublishingMachine;
import io.synod.test.TestPorts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.agrona.DirectBuffer;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Prints the feed and the journal of a node that publishes each command as an event. */
@Timeout(120)
class MessageOutputTest {
  private static final String MACHINE = "--application=" + PublishingMachine.class.getName();
  private static final String FORMATTED = "--application=" + Formatted.class.getName();
  private static final List<String> TEXTS =
      List.of("Set a=1 b=-0 a=-7 c=007 d= e=\"x=", "Set number=1", "plain  words");

  @TempDir private static Path temp;
  private static SumCluster cluster;
  private static String nodes;
  private static String data;
  private static String jar;

  /** Has a text for each command of one byte, and an Error for the others. */
  public static final class Formatted implements Application, ApplicationFormatter {
    @Override
    public String name() {
      return "PublishingMachine";
    }

    @Override
    public StateMachine createStateMachine() {
      return new PublishingMachine();
    }

    @Override
    public ApplicationFormatter formatter() {
      return this;
    }

    @Override
    public String formatCommand(final DirectBuffer buffer, final int offset, final int length) {
      return formatEvent(buffer, offset, length);
    }

    @Override
    public String formatEvent(final DirectBuffer buffer, final int offset, final int length) {
      if (length > 1) {
        throw new NoClassDefFoundError("com/acme/Missing");
      }
      return TEXTS.get(buffer.getByte(offset));
    }
  }

  @BeforeAll
  @Timeout(120)
  static void publish() throws IOException {
    final int port = TestPorts.cluster();
    nodes = "--nodes=127.0.0.1:" + port;
    jar = "-cp=" + OrderSchema.jar(temp.resolve("app.jar"), Map.of("a.xml", OrderSchema.xml()));
    cluster = new SumCluster(1, temp, port, 1);
    cluster.start(
        1,
        cluster.settings(1),
        Map.of(
            "bootstrap",
            "true",
            "feed.max.bytes",
            "64MiB",
            "application.name",
            "PublishingMachine"),
        new PublishingMachine());
    data = cluster.settings(1).get("data.dir");
    try (SynodClient client = SynodClient.connect(cluster.clientContext(1))) {
      for (final String hex : List.of(OrderSchema.TRADE, "00", "01", "02")) {
        final DirectBuffer command = OrderSchema.bytes(hex);
        client.call(command, 0, command.capacity(), Duration.ofSeconds(60));
      }
    }
  }

  @AfterAll
  static void stop() {
    cluster.close();
  }

  @Test
  void shouldPrintTheFeedByASchemaOnTheClassPathOrInAFile() throws IOException {
    final Path schema = Files.writeString(temp.resolve("orders.xml"), OrderSchema.xml());
    assertPrints(
        CommandRun.of("feed", nodes, "--from=1", "--limit=2", jar), "Z Trade number=5\n", "Z 00\n");
    assertPrints(
        CommandRun.of("feed", nodes, "--from=1", "--limit=2", "--json", "--schema=" + schema),
        "{'number':1,'clusterTimeNs':",
        ",'event':'Trade','Trade.number':5}\n",
        ",'payload':'00'}\n");
  }

  @Test
  void shouldSplitAFormattersTextIntoFields() {
    assertPrints(
        CommandRun.of("feed", nodes, "--from=2", "--limit=3", "--json", FORMATTED),
        ",'event':'Set','b':'-0','a':-7,'c':'007','d':'','e':'\\'x='}\n",
        ",'event':'Set number=1'}\n",
        ",'event':'plain  words'}\n");
  }

  @Test
  void shouldPrintTheJournalByTheSchema() {
    assertPrints(
        CommandRun.of("journal", "print", data, jar, MACHINE),
        " sequence=1 Trade number=5\n",
        "  event number=1 Trade number=5\n");
    assertPrints(CommandRun.of("journal", "dump", data, jar), " Trade number=5\n");
    for (final String command : List.of("print", "dump")) {
      assertPrints(
          CommandRun.of("journal", command, data, jar, MACHINE, "--json"),
          ",'message':'Trade','fields':{'number':5}");
      assertPrints(
          CommandRun.of("journal", command, data, jar, MACHINE, "--no-schema"),
          " payload=08000100");
    }
  }

  @Test
  void shouldPrintWholeLinesAndWarnOnceIfAFormatterThrowsAnError() {
    final CommandRun run = CommandRun.of("journal", "print", data, FORMATTED);
    assertPrints(
        run, " sequence=1 payload=" + OrderSchema.TRADE.replace(" ", "") + "\n", " plain  words\n");
    assertEquals(1, run.err().lines().filter(line -> line.contains("com/acme/Missing")).count());
  }

  private static void assertPrints(final CommandRun run, final String... parts) {
    assertEquals(0, run.exitCode(), run.err());
    for (final String part : parts) {
      assertTrue(run.out().replace('"', '\'').contains(part), part + " is not in " + run.out());
    }
  }
}
