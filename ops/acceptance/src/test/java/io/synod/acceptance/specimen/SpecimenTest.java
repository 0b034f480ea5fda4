package io.synod.acceptance.specimen;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertIterableEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import io.synod.cli.CommandRun;
import io.synod.client.AsyncClient;
import io.synod.client.ClientContext;
import io.synod.examples.exchange.engine.ExchangeMachine;
import io.synod.examples.exchange.fix.FixGateway;
import io.synod.examples.exchange.fix.GatewaySettings;
import io.synod.server.NodeContext;
import io.synod.server.SynodNode;
import io.synod.server.internal.storage.datadir.Host;
import io.synod.test.Await;
import io.synod.test.TestPorts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import org.agrona.CloseHelper;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Opens every {@link Specimen} with this build. If one of these tests fails, the build has broken
 * its users' data: fix the build, and never the specimen.
 */
@Tag("thorough")
class SpecimenTest {
  /** This build precedes release 0.1.0. It has another snapshot layout and records no hashes. */
  private static final String EARLIER_LAYOUT = "b4028def4/replicated";

  private final List<SynodNode> nodes = new ArrayList<>();
  private final Deque<AutoCloseable> resources = new ArrayDeque<>();
  @TempDir private Path directory;

  @AfterEach
  void close() {
    CloseHelper.closeAll(resources);
  }

  /** Only a durable cluster is promised to survive the reboot of all its hosts. */
  @ParameterizedTest
  @CsvSource({
    "0.1.0/durable, true",
    "0.1.0/replicated, false",
    "0.2.0/durable, true",
    "0.2.0/replicated, false",
    EARLIER_LAYOUT + ", false"
  })
  void shouldContinueTheKilledCluster(final String name, final boolean hasRebooted)
      throws Exception {
    final Specimen specimen = new Specimen(name, directory);
    specimen.bootId(hasRebooted ? new UUID(0, 0).toString() : Host.systemBootId());
    resources.push(TestPorts.lock(TestPorts.RECORDED));
    try (Market market = new Market(specimen::client)) {
      for (int id = 1; id <= Specimen.NODES; id++) {
        launch(specimen.node(id));
      }
      // A node becomes ready only after its replay has matched the recorded hashes.
      Await.await("ready nodes", () -> nodes.stream().allMatch(n -> n.notReadyReason().isEmpty()));
      assertContents(specimen, market);
      assertIterableEquals(specimen.lines(Specimen.EVENTS), market.events());
      assertSessionResumes(specimen);
      assertFixSessionResumes(specimen);
      for (final SynodNode node : nodes) {
        assertTrue(name.endsWith(node.settings().get("durability")), node.settings()::toString);
      }
    }
  }

  /** The full hash covers the bytes of a new snapshot, so it also guards that layout. */
  @ParameterizedTest
  @ValueSource(
      strings = {
        "0.1.0/durable",
        "0.1.0/replicated",
        "0.2.0/durable",
        "0.2.0/replicated",
        EARLIER_LAYOUT
      })
  void shouldReplayEverySourceLikeItsRelease(final String name) throws Exception {
    final Specimen specimen = new Specimen(name, directory);
    final List<String> keys = new ArrayList<>(List.of("instance", "state", "stateHash"));
    if (!name.equals(EARLIER_LAYOUT)) {
      keys.add("fullHash");
    }
    for (final String source : Specimen.SOURCES) {
      final JsonObject expected = json(Files.readString(specimen.path(Specimen.replay(source))));
      final String path = specimen.path(source).toString();
      for (final JsonObject actual :
          List.of(
              json(synod("journal", "replay", "--json", path)),
              json(synod("journal", "replay", "--json", "--from-beginning", path)))) {
        keys.forEach(key -> assertEquals(expected.get(key), actual.get(key), source + " " + key));
        if (!name.equals(EARLIER_LAYOUT)) {
          assertEquals(actual.get("commands"), actual.get("confirmedCommands"), source);
        }
      }
    }
  }

  @ParameterizedTest
  @CsvSource({"0.1.0/durable, 1", "0.2.0/durable, 2", EARLIER_LAYOUT + ", 1"})
  void shouldRestoreTheArchiveAsANewCluster(final String name, final int formatVersion)
      throws Exception {
    final Specimen specimen = new Specimen(name, directory);
    final String address = TestPorts.endpoint();
    final Path settings = specimen.path("restored.properties");
    Files.write(
        settings,
        List.of(
            "cluster.id=1",
            "node.id=1",
            "members=1=" + address,
            "data.dir=" + specimen.path("restored"),
            "application.name=exchange",
            "profile=small"));
    synod("restore", "--from=" + specimen.path("archive"), settings.toString());

    launch(specimen.soonAfterTheKill(NodeContext.load(settings)));
    try (Market market =
        new Market(each -> new ClientContext().clusterId(1).ingressEndpoints(address).name(each))) {
      assertContents(specimen, market);
    }
    assertEquals(
        formatVersion, nodes.get(0).membership().join().formatVersion(), "that of the source");
  }

  private static void assertContents(final Specimen specimen, final Market market)
      throws IOException {
    assertIterableEquals(
        specimen.lines(Specimen.CONTENTS), market.contents(specimen.number("ids")));
  }

  private static void assertSessionResumes(final Specimen specimen) {
    final ClientContext context = specimen.client(Market.TRADERS.get(0));
    try (AsyncClient client = AsyncClient.launch(context.resume(specimen.fact("sessionToken")))) {
      assertTrue(client.awaitConnected(Duration.ofMinutes(2)), client::connectionProblem);
      assertEquals(specimen.number("nextSequence"), client.nextSequence());
    }
  }

  private static void assertFixSessionResumes(final Specimen specimen) throws IOException {
    final String trader = Market.FIX_TRADER;
    final String identity = specimen.path("cluster/client-" + trader).toString();
    final GatewaySettings settings =
        GatewaySettings.load(specimen.path(Specimen.SESSIONS))
            .set(GatewaySettings.PORT, 0)
            .session(trader, Map.of(GatewaySettings.IDENTITY, identity));
    try (FixGateway gateway =
            FixGateway.start(settings, specimen.path("fix"), () -> specimen.client(trader));
        FixClient client =
            new FixClient(gateway.address().getPort(), specimen.number("fixSequence"))) {
      client.send("2", "7=1", "16=0");
      assertEquals(specimen.lines(Specimen.REPORTS), List.of(client.await("8"), client.await("8")));
      final String next = client.buy("three");
      assertTrue(next.contains("|11=three|") && next.contains("|150=0|"), next);
    }
  }

  private void launch(final NodeContext context) {
    final SynodNode node =
        SynodNode.launch(
            context.eventFilter(ExchangeMachine.eventFilter()),
            new ExchangeMachine(ExchangeMachine.DEFAULT_HEAP_BYTES));
    resources.push(node);
    nodes.add(node);
  }

  private static String synod(final String... arguments) {
    final CommandRun run = CommandRun.of(arguments);
    assertEquals(0, run.exitCode(), run::toString);
    return run.out();
  }

  private static JsonObject json(final String text) {
    return JsonParser.parseString(text).getAsJsonObject();
  }
}
