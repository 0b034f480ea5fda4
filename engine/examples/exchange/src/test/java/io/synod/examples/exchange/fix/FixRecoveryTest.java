package io.synod.examples.exchange.fix;

import static io.synod.test.Await.await;
import static io.synod.test.Await.polling;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.synod.client.AsyncClient;
import io.synod.examples.exchange.cli.ExchangeCommand;
import io.synod.examples.exchange.client.ExchangeCommands;
import io.synod.examples.exchange.codec.Side;
import io.synod.test.ChildJvm;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;
import quickfix.field.MsgType;

/** Fails the leader, the cluster, the gateway, its store and the client's connection. */
@Tag("slow")
class FixRecoveryTest {
  private static final String BUY = " 55=ACME 54=1 40=2 38=1 44=60 59=1";
  private static final String RESENT = "43=Y 122=20000101-00:00:00 ";

  @TempDir private static Path directory;
  @AutoClose private static Venue venue;

  /** Runs {@code synod exchange} in a child process, which exits with its parent. */
  static final class Child {
    public static void main(final String[] arguments) {
      final var unused =
          ProcessHandle.current().parent().orElseThrow().onExit().thenRun(() -> System.exit(1));
      System.exit(new CommandLine(new ExchangeCommand()).execute(arguments));
    }

    private Child() {}
  }

  @BeforeAll
  static void startVenue() throws IOException {
    venue = new Venue(3, directory);
  }

  @Test
  void shouldSurviveAFailoverWithoutALogout() throws Exception {
    final String name = venue.open();
    try (FixGateway gateway = start(name, Map.of("ClusterTimeout", "60"));
        Trader trader = new Trader(gateway.clientSettings())) {
      final int leader = venue.cluster.awaitLeader();
      trader.send("D", "11=1" + BUY);
      trader.expect("11=1 17=1 150=0");
      for (int i = 2; i <= 20; i++) {
        trader.send("D", "11=" + i + BUY);
      }
      venue.cluster.isolate(leader);
      try {
        // The gateway reads these while the orders wait for the next leader.
        trader.send("D", "11=21" + BUY);
        for (int i = 0; i < 2000; i++) {
          trader.session().generateHeartbeat();
        }
        trader.send("D", "11=22" + BUY);
        for (int i = 2; i <= 22; i++) {
          trader.expect("11=" + i + " 17=" + i + " 150=0");
        }
      } finally {
        venue.cluster.reconnect(leader);
      }
      assertEquals(0, trader.logouts.get());
      assertEquals(22, venue.state(name).openOrders());
    }
  }

  /** An order that is entered twice would get a second report, with the next ExecID. */
  @Test
  void shouldResumeAfterTheGatewayIsKilledUnderLoad() throws Exception {
    final String name = venue.open();
    final Path log = directory.resolve("gateway.log");
    Process gateway = spawn(name, 0, log);
    try {
      final String printed = Files.readString(log);
      final int port = Integer.parseInt(printed.replaceAll("(?s).*Port=(\\d+).*", "$1"));
      try (Trader trader = new Trader(printed)) {
        int sent = 0;
        for (int kill = 1; kill <= 3; kill++) {
          for (int i = 0; i < 100; i++) {
            trader.send("D", "11=" + ++sent + BUY);
          }
          final int target = sent - 90;
          await(() -> trader.received.size() >= target);
          gateway.destroyForcibly().waitFor();
          gateway = spawn(name, port, log);
        }
        for (int i = 1; i <= sent; i++) {
          trader.expect("11=" + i + " 17=" + i + " 150=0");
        }
        trader.send("H", "11=1 55=ACME 54=1");
        trader.expect("150=I");
        assertEquals(sent, venue.state(name).lastSequence());
      }
    } finally {
      gateway.destroy();
      gateway.waitFor();
    }
  }

  @Test
  void shouldNotRepeatAnOrderThatWasCommittedJustBeforeACrash() throws Exception {
    final String name = venue.open();
    try (FixGateway gateway = start(name, Map.of());
        RawClient client = new RawClient(gateway, name, 1).logOn("")) {
      client.expect("35=A 34=1");
      client.send("D", "11=a 60=NOW" + BUY);
      client.expect("34=2 11=a 17=1");
      logOut(client);
    }
    // The gateway committed message 4, and died before it stored anything.
    venue.order(name, "b", Side.BUY, 1L << 32 | 4);
    try (FixGateway gateway = start(name, Map.of());
        RawClient client = new RawClient(gateway, name, 5).logOn("")) {
      client.expect("35=A 34=4");
      final Set<String> types = new HashSet<>();
      for (int i = 0; i < 2; i++) {
        types.add(client.expect("49=SYNOD").getHeader().getString(MsgType.FIELD));
      }
      assertEquals(Set.of("2", "8"), types);
      client.next = 4;
      client.send("D", RESENT + "11=b 60=NOW" + BUY);
      client.next = 6;
      client.send("2", "7=2 16=2");
      client.expect("34=2 43=Y 11=a 17=1");
      client.send("D", "11=c 60=NOW" + BUY);
      client.expect("11=c 17=3 150=0");
      venue.order(name, "d", Side.BUY, 1L << 32 | 100);
      client.expect("11=d 17=4");
      client.send("D", "11=e 60=NOW" + BUY);
      assertTrue(client.expect("35=5").getString(58).contains("has used this request id"));
      client.expectClosed();
      // If the session resumed, the resent order would be dropped as a duplicate.
      try (RawClient again = new RawClient(gateway, name, client.next).logOn("")) {
        assertTrue(again.expect("35=5").getString(58).contains("ResetSeqNumFlag=Y"));
      }
    }
  }

  @Test
  void shouldDeliverReportsFromWhileLoggedOutEvenAfterAReset() throws Exception {
    final String name = venue.open();
    final Map<String, String> options =
        Map.of("CancelOnDisconnect", "Y", "SelfTradePrevention", "CANCEL_INCOMING");
    try (FixGateway gateway = start(name, options)) {
      try (RawClient client = new RawClient(gateway, name, 1).logOn("")) {
        client.expect("35=A");
        client.send("D", "11=a 60=NOW 55=ACME 54=1 40=2 38=1 44=140");
        client.expect("11=a 17=1 150=0");
        client.send("D", "11=b 60=NOW 55=ACME 54=2 40=2 38=1 44=140");
        client.expect("11=b 17=2 150=0");
        client.expect("11=b 17=3 150=4 58=SELF_TRADE");
      }
      await(() -> venue.state(name).openOrders() == 0);
      try (RawClient client = new RawClient(gateway, name, 1).logOn("141=Y")) {
        client.expect("35=A 34=1 141=Y");
        client.expect("34=2 11=a 17=4 150=4 58=DISCONNECTED");
        final Instant soon = Instant.now().plusSeconds(1);
        client.send("D", "11=c 60=NOW" + BUY.replace("59=1", "59=6 126=" + RawClient.time(soon)));
        // A slow host may be too late to enter the order.
        if (client.expect("11=c 17=5").getChar(150) == '0') {
          client.expect("11=c 17=6 150=C 39=C");
        }
      }
    }
  }

  /** Otherwise a late command could enter a resent order that the gateway has rejected. */
  @Test
  void shouldEndTheSessionOfACrashedGatewayAtTheLogon() throws Exception {
    final String name = venue.open();
    final ExchangeCommands commands = new ExchangeCommands();
    commands.supersede();
    try (AsyncClient crashed = AsyncClient.launch(venue.cluster.clientContext(name));
        FixGateway gateway = start(name, Map.of())) {
      crashed.call(commands.buffer(), 0, commands.length(), Duration.ofSeconds(60));
      try (RawClient client = new RawClient(gateway, name, 1).logOn("")) {
        client.expect("35=A");
        await(crashed::isPermanentlyRejected);
      }
    }
  }

  @Test
  void shouldDemandAResetIfTheStoreIsLost() throws Exception {
    final String name = venue.open();
    venue.order(name, "a", Side.BUY, 1L << 32 | 2);
    try (FixGateway gateway = start(name, Map.of())) {
      try (RawClient client = new RawClient(gateway, name, 3).logOn("")) {
        assertTrue(client.expect("35=5").getString(58).contains("ResetSeqNumFlag=Y"));
        client.expectClosed();
      }
      try (RawClient client = new RawClient(gateway, name, 1).logOn("141=Y")) {
        client.expect("35=A");
        client.expect("11=a 17=1 97=Y");
        client.send("D", "11=b 60=NOW" + BUY);
        client.expect("11=b 17=2 150=0");
      }
    }
  }

  @Test
  void shouldSaySoOnlyIfTheFeedHasLostReportsOfTheAccount() throws Exception {
    final List<String> names = List.of(venue.open(), venue.open());
    for (final String name : names) {
      try (FixGateway gateway = start(name, Map.of());
          RawClient client = new RawClient(gateway, name, 1).logOn("")) {
        client.expect("35=A");
        client.send("D", "11=a 60=NOW" + BUY);
        client.expect("11=a 17=1");
        logOut(client);
      }
    }
    venue.order(names.get(0), "lost", Side.BUY, 0);
    venue.overflowTheFeed();
    names.forEach(name -> venue.order(name, "kept", Side.BUY, 0));

    try (FixGateway gateway = start(names.get(0), Map.of())) {
      try (RawClient client = new RawClient(gateway, names.get(0), 4).logOn("")) {
        client.expect("35=A");
        assertTrue(client.expect("35=5").getString(58).contains("ExecID 2 to 2: reconcile"));
        client.expectClosed();
      }
      try (RawClient client = new RawClient(gateway, names.get(0), 1).logOn("141=Y")) {
        client.expect("35=A");
        client.expect("11=kept 17=3");
      }
    }
    try (FixGateway gateway = start(names.get(1), Map.of());
        RawClient client = new RawClient(gateway, names.get(1), 4).logOn("")) {
      client.expect("35=A");
      client.expect("11=kept 17=2");
    }
  }

  @Test
  void shouldLogOutDuringAnOutageAndEnterTheResentOrderOnce() throws Exception {
    final String name = venue.open();
    try (FixGateway gateway = start(name, Map.of("ClusterTimeout", "2"));
        Trader trader = new Trader(gateway.clientSettings())) {
      venue.cluster.nodeIds().forEach(venue.cluster::isolate);
      try {
        final int logouts = trader.logouts.get();
        trader.send("D", "11=a" + BUY);
        await(() -> trader.logouts.get() > logouts);
      } finally {
        venue.cluster.nodeIds().forEach(venue.cluster::reconnect);
      }
      trader.expect("11=a 17=1 150=0");
      trader.send("D", "11=b" + BUY);
      trader.expect("11=b 17=2 150=0");
    }
  }

  @Test
  void shouldReadHeartbeatsWhileARequestWaits() throws Exception {
    final String name = venue.open();
    try (FixGateway gateway = start(name, Map.of("ClusterTimeout", "60"));
        RawClient client = new RawClient(gateway, name, 1).logOn("")) {
      client.expect("35=A");
      venue.cluster.nodeIds().forEach(venue.cluster::isolate);
      try {
        client.send("D", "11=a 60=NOW" + BUY);
        client.send("H", "11=a 55=ACME 54=1");
        client.send("1", "112=alive");
        client.expect("35=0 112=alive");
      } finally {
        venue.cluster.nodeIds().forEach(venue.cluster::reconnect);
      }
      client.expect("11=a 150=0");
      client.expect("11=a 150=I");
    }
  }

  /** The numbers in the store fit the exchange, so only their history shows that they are void. */
  @Test
  void shouldLogOutAClientWhoseReportsBelongToAnotherHistory() throws Exception {
    final String name = venue.open();
    try (FixGateway gateway = start(name, Map.of());
        RawClient client = new RawClient(gateway, name, 1).logOn("")) {
      client.expect("35=A");
      client.send("D", "11=a 60=NOW" + BUY);
      client.expect("11=a 150=0");
      logOut(client);
    }
    final Path history = directory.resolve("store-" + name).resolve(name + ".fix.history");
    Files.writeString(history, Files.readString(history).replaceAll("history=\\d+", "history=77"));

    try (FixGateway gateway = start(name, Map.of())) {
      try (RawClient client = new RawClient(gateway, name, 4).logOn("")) {
        client.expect("35=A");
        client.expect("35=5");
        client.expectClosed();
      }
      try (RawClient client = new RawClient(gateway, name, 1).logOn("141=Y")) {
        client.expect("35=A");
        client.expect("11=a 150=0 97=Y");
      }
    }
  }

  private static void logOut(final RawClient client) throws Exception {
    client.send("5", "");
    client.expect("35=5");
    client.expectClosed();
  }

  private static FixGateway start(final String name, final Map<String, String> options)
      throws IOException {
    final GatewaySettings settings = venue.settings(name).session(name, options);
    return FixGateway.start(settings, directory.resolve("store-" + name), venue::context);
  }

  /** Starts the gateway's command, and waits until it has printed the client's settings. */
  private static Process spawn(final String name, final int port, final Path log) throws Exception {
    final StringBuilder sessions = new StringBuilder("[session]\nTargetCompID=" + name + "\n");
    venue.session(name).forEach((key, value) -> sessions.append(key + "=" + value + "\n"));
    final List<String> command = ChildJvm.command(List.of("-Xmx256m"), Child.class);
    command.addAll(List.of("gateway", "--port=" + port, "--set=FileStoreSync=N"));
    command.add("--sessions=" + venue.privateFile("sessions", sessions.toString()));
    command.add("--store=" + directory.resolve("store-" + name));

    command.add("--cluster=" + venue.cluster.clusterId());
    venue.cluster.nodeIds().forEach(id -> command.add("--nodes=" + venue.cluster.endpoint(id)));
    final Path errors = directory.resolve("gateway.err");
    final Process process =
        new ProcessBuilder(command)
            .redirectOutput(log.toFile())
            .redirectError(errors.toFile())
            .start();
    polling(10)
        .until(
            () -> {
              final boolean isDone = Files.readString(log).contains("LogonTag");
              if (!isDone) {
                assertTrue(process.isAlive(), Files.readString(errors));
              }
              return isDone;
            });
    return process;
  }
}
