package io.synod.examples.exchange.fix;

import static io.synod.test.Await.await;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.synod.examples.exchange.codec.Side;
import io.synod.examples.exchange.log.Warnings;
import io.synod.examples.exchange.protocol.AccountLimits;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import quickfix.Message;
import quickfix.Session;
import quickfix.SessionID;
import quickfix.field.MsgSeqNum;

/** Sends pipelined requests, and floods the gateway while another member trades. */
@Tag("slow")
@Timeout(180)
class FixLoadTest {
  private static final String BUY = " 60=NOW 55=ACME 54=1 40=2 38=1 44=60 59=1";
  private static final String LONG = "x".repeat(3800);
  private static final String LONG_STATUS = "11=a 55=ACME 54=1 790=" + LONG;

  @TempDir private static Path directory;
  @AutoClose private static Venue venue;

  @BeforeAll
  static void startVenue() throws IOException {
    venue = new Venue(1, directory);
  }

  @Test
  void shouldAnswerPipelinedRequestsInOrder() throws Exception {
    final String name = venue.open();
    try (FixGateway gateway = start(venue.settings(name).set(GatewaySettings.SYNC, "Y"));
        RawClient client = logOn(gateway, name)) {
      final StringBuilder requests = new StringBuilder();
      final List<String> responses = new ArrayList<>();
      for (int i = 0; i < 200; i++) {
        requests.append(client.encode("D", "11=a" + i + BUY));
        responses.add("150=0 11=a" + i);
        if (i % 2 == 1) {
          requests.append(
              client.encode("F", "11=c" + i + " 41=a" + (i - 1) + " 60=NOW 55=ACME 54=1"));
          responses.add("150=4 11=c" + i);
        }
        final String[][] others = {
          {"H", "11=a" + i + " 55=ACME 54=1", "150=I 39=0 11=a" + i},
          {"D", "11=r" + BUY + " 110=5", "150=8 11=r"},
          {"D", "11=r" + BUY + " 4999=x", "35=3 45=" + client.next},
          {"AF", "584=x 585=7", "35=j 45=" + client.next},
          {"q", "11=m 530=7 54=2 60=NOW", "35=r 11=m"}
        };
        if (i % 20 == 10) {
          final String[] other = others[i / 20 % others.length];
          requests.append(client.encode(other[0], other[1]));
          responses.add(other[2]);
        }
      }
      client.write(requests + client.encode("5", ""));
      for (final String response : responses) {
        client.expect(response);
      }
      client.expect("35=5");
      assertEquals(100, venue.state(name).openOrders());
    }
  }

  @Test
  void shouldRejectAFloodBeforeTheLogAndLetTheCancelsThrough() throws Exception {
    final long max = Long.MAX_VALUE;
    final String name = venue.open(new AccountLimits(max, max, max, 512, max, 5));
    try (FixGateway gateway = start(venue.settings(name).set(GatewaySettings.SYNC, "Y"));
        RawClient client = logOn(gateway, name)) {
      final StringBuilder flood = new StringBuilder();
      for (int i = 0; i < 3_000; i++) {
        // The chain of these resent replaces leads through rejected ids.
        flood.append(
            i == 0
                ? client.encode("D", "11=0" + BUY)
                : client.encode("G", "43=Y 122=NOW 11=" + i + " 41=" + (i - 1) + BUY));
      }
      client.write(flood + client.encode("F", "11=c 41=2999 60=NOW 55=ACME 54=1"));

      int entered = 0;
      for (int i = 0; i < 3_000; i++) {
        final Message answer = client.expect("49=SYNOD");
        if (answer.isSetField(150)) {
          entered++;
        }
        Trader.check(answer, answer.isSetField(150) ? "39=0 11=" + i : "58=RATE_LIMIT 379=" + i);
      }
      client.expect("150=4 11=c");
      assertTrue(entered >= 5 && entered < 300, "entered=" + entered);
      assertEquals(entered + 1, venue.state(name).lastSequence());
    }
  }

  @Test
  void shouldStreamLongOutputOverTls() throws Exception {
    final String name = venue.open();
    final String keys = directory.resolve("keys.p12").toString();
    final List<String> command =
        new ArrayList<>(
            List.of(System.getProperty("java.home") + "/bin/keytool", "-keystore", keys));
    command.addAll(
        List.of("-genkeypair -keyalg EC -dname CN=localhost -storepass secret".split(" ", -1)));
    assertEquals(0, new ProcessBuilder(command).start().waitFor());
    final GatewaySettings settings =
        venue
            .settings(name)
            .set("SocketUseSSL", "Y")
            .set("SocketKeyStore", keys)
            .set("SocketKeyStorePassword", "secret");
    final String tls =
        "SocketUseSSL=Y\nSocketTrustStore=" + keys + "\nSocketTrustStorePassword=secret\n";
    try (FixGateway gateway = start(settings);
        Trader trader = new Trader(gateway.clientSettings() + tls)) {
      for (int i = 0; i < 500; i++) {
        trader.send("H", "11=" + i + " 55=ACME 54=1 790=" + LONG);
      }
      for (int i = 0; i < 499; i++) {
        trader.expect("150=I 11=" + i);
      }
      final int last = trader.expect("150=I 11=499").getHeader().getInt(MsgSeqNum.FIELD);
      // The client counts a message after it has delivered it.
      await(() -> trader.session().getExpectedTargetNum() > last);
      trader.session().setNextTargetMsgSeqNum(2);
      trader.send("H", "11=last 55=ACME 54=1");
      for (int i = 0; i < 500; i++) {
        trader.expect("43=Y 11=" + i);
      }
      trader.expect("11=last");
    }
  }

  @Test
  void shouldLimitTheWarningsThatAClientCauses() throws Exception {
    final String name = venue.open();
    final PrintStream original = System.err;
    final ByteArrayOutputStream log = new ByteArrayOutputStream();
    try (FixGateway gateway = start(venue.settings(name));
        RawClient client = logOn(gateway, name)) {
      System.setErr(new PrintStream(log, true, UTF_8));
      for (int i = 0; i < 1000; i++) {
        client.send("D", "11=a");
        client.expect("35=3");
      }
    } finally {
      System.setErr(original);
    }
    final long lines = log.toString(UTF_8).lines().filter(line -> line.contains("Reject")).count();
    assertTrue(lines >= Warnings.BURST && lines < 1000, "lines=" + lines);
  }

  /** The input exceeds the gateway's queues, so it has to suspend and resume reading. */
  @Test
  void shouldKeepUnreadOutputAndResendsInTheStore() throws Exception {
    final String name = venue.open();
    final String other = venue.open();
    try (FixGateway gateway = start(venue.settings(name, other));
        RawClient client = logOn(gateway, name);
        RawClient bystander = logOn(gateway, other)) {
      final int count = 3000;
      for (int i = 0; i < count; i++) {
        client.send(
            i % 3 == 0 ? "1" : "H", i % 3 == 0 ? "112=" + LONG : "11=a 55=ACME 54=1 790=" + LONG);
      }
      client.send("2", "7=1499 16=0");
      client.send("1", "112=end");
      trade(bystander);
      // A Heartbeat overtakes the reports for which the cluster takes too long.
      final BitSet heartbeats = new BitSet();
      for (int i = 2; i < count + 2; i++) {
        heartbeats.set(i, client.expect("34=" + i).isAdmin());
      }
      assertEquals(count / 3, heartbeats.cardinality());
      for (int i = 1499; i < count + 2; ) {
        final boolean isGap = heartbeats.get(i);
        final int next = isGap ? heartbeats.nextClearBit(i) : i + 1;
        client.expect("43=Y 34=" + i + (isGap ? " 35=4 123=Y 36=" + next : " 150=I"));
        i = next;
      }
      client.expect("112=end");

      for (int i = 0; i < 2 * StoreSender.MAX_RESENDS; i++) {
        client.send("2", "7=1 16=0");
      }
      await(() -> !engine(name).hasResponder());
      trade(bystander);
      // The old connection still has unread output, and its end must not affect the new one.
      try (RawClient again = logOn(gateway, name)) {
        client.disconnect();
        trade(again);
      }
    }
  }

  @Test
  void shouldEvictAnonymousConnectionsOfTheAddressThatHasTheMost() throws Exception {
    final String name = venue.open();
    final List<Socket> flood = new ArrayList<>();
    try (FixGateway gateway = start(venue.settings(name));
        RawClient early = new RawClient(gateway, name, 1)) {
      final InetAddress attacker = InetAddress.getByName("127.0.0.2");
      for (int i = 0; i < ConnectionGuard.MAX_ANONYMOUS + 100; i++) {
        flood.add(
            new Socket(gateway.address().getAddress(), gateway.address().getPort(), attacker, 0));
        if (i % 25 == 0) {
          // The end of this connection shows that the listener's backlog is empty.
          try (RawClient garbage = new RawClient(gateway, name, 1)) {
            garbage.write("x".repeat(ConnectionGuard.MAX_MESSAGE_LENGTH + 1));
            garbage.expectClosed();
          }
        }
      }
      assertEquals(-1, flood.get(0).getInputStream().read());
      // Without the eviction, the older connection would have timed out by now.
      early.logOn("").expect("35=A");
      trade(early);
      final Socket last = flood.get(flood.size() - 1);
      last.getOutputStream().write('8');
      assertEquals(-1, last.getInputStream().read());
    } finally {
      for (final Socket socket : flood) {
        socket.close();
      }
    }
  }

  @Test
  void shouldServeALogonStormWithOneThread() throws Exception {
    final String name = venue.open();
    final String other = venue.open();
    try (FixGateway gateway = start(venue.settings(name, other));
        RawClient bystander = logOn(gateway, other)) {
      for (int i = 0; i < 200; i++) {
        try (RawClient client = new RawClient(gateway, name, 1)) {
          client.send("A", "98=0 108=30 141=Y 554=" + (i % 2 == 0 ? Venue.PASSWORD : "wrong"));
        }
      }
      trade(bystander);
      assertEquals(
          1,
          Thread.getAllStackTraces().keySet().stream()
              .filter(thread -> thread.getName().equals("fix-" + name))
              .count());
    }
  }

  @Test
  void shouldDemandAResetBeforeTheStoreIsFull() throws Exception {
    final String name = venue.open();
    try (FixGateway gateway = start(venue.settings(name).set("MaxStoreMiB", 1))) {
      int next = 1;
      for (int connection = 0; connection < 2; connection++) {
        try (RawClient client = new RawClient(gateway, name, next).logOn("")) {
          client.expect("35=A");
          String text = "";
          while (!text.contains("ResetSeqNumFlag=Y")) {
            client.send("1", "112=" + LONG);
            text = client.expect("49=SYNOD").getOptionalString(58).orElse("");
          }
          await(() -> !engine(name).hasResponder());
          next = engine(name).getExpectedTargetNum();
        }
      }
      try (RawClient client = new RawClient(gateway, name, next).logOn("")) {
        client.expectClosed();
      }
      assertTrue(Files.size(directory.resolve("store").resolve(name + ".fix")) < 1.1 * (1 << 20));
      try (RawClient client = logOn(gateway, name)) {
        trade(client);
      }
    }
  }

  /**
   * The resend exceeds the socket's buffers, and the new responses exceed the rest of the store.
   */
  @Test
  void shouldCompleteAResendBeforeNewMessagesFillTheStore() throws Exception {
    final String name = venue.open();
    try (FixGateway gateway = start(venue.settings(name).set("MaxStoreMiB", 16))) {
      final Message last = fillTheStore(gateway, name);
      try (RawClient client =
          new RawClient(gateway, name, engine(name).getExpectedTargetNum()).logOn("")) {
        client.expect("35=A");
        client.send("2", "7=2 16=0");
        client.send("D", "11=meanwhile" + BUY);
        await(() -> venue.state(name).openOrders() == 1);
        final Thread flood = new Thread(() -> sendUntilClosed(client, "H", LONG_STATUS));
        flood.start();
        flood.join(3_000);

        for (int i = 2; i < last.getHeader().getInt(MsgSeqNum.FIELD); i++) {
          client.expect("43=Y 34=" + i);
        }
        client.expect("35=4 123=Y");
        client.expect("150=0 11=meanwhile");
      }
      assertTrue(last.getString(58).contains("first log on without a reset"), last::toString);
    }
  }

  @Test
  void shouldAwaitTheResendRequestBeforeItAddsReportsToANearlyFullStore() throws Exception {
    final String name = venue.open();
    try (FixGateway gateway = start(venue.settings(name).set("MaxStoreMiB", 1))) {
      final int logout = fillTheStore(gateway, name).getHeader().getInt(MsgSeqNum.FIELD);
      venue.order(name, "backlog", Side.BUY, 0);
      try (RawClient client =
          new RawClient(gateway, name, engine(name).getExpectedTargetNum()).logOn("")) {
        client.expect("35=A");
        // This gives the gateway the time to send the report too early.
        Thread.sleep(2_000);
        client.send("2", "7=" + (logout - 1) + " 16=0");

        client.expect("43=Y 34=" + (logout - 1));
        client.expect("35=4 123=Y");
        client.expect("150=0 11=backlog");
      }
    }
  }

  /** Sends requests until the gateway warns of a nearly full store, and returns its Logout. */
  private static Message fillTheStore(final FixGateway gateway, final String name)
      throws Exception {
    try (RawClient client = logOn(gateway, name)) {
      Message last;
      do {
        client.send("H", LONG_STATUS);
        last = client.expect("49=SYNOD");
      } while (last.isSetField(150));
      // If the gateway has read the unanswered request, it expects it again only after lingering.
      final int unanswered = client.next - 1;
      await(
          () -> !engine(name).hasResponder() && engine(name).getExpectedTargetNum() == unanswered);
      return last;
    }
  }

  private static void sendUntilClosed(
      final RawClient client, final String type, final String fields) {
    try {
      while (true) {
        client.send(type, fields);
      }
    } catch (final IOException expected) {
      // The test or the gateway has closed the connection.
    }
  }

  private static void trade(final RawClient client) throws Exception {
    client.send("D", "11=t" + client.next + BUY);
    client.expect("150=0");
  }

  private static Session engine(final String name) {
    return Session.lookupSession(new SessionID("FIX.4.4", "SYNOD", name));
  }

  private static RawClient logOn(final FixGateway gateway, final String name) throws Exception {
    final RawClient client = new RawClient(gateway, name, 1).logOn("141=Y");
    client.expect("35=A");
    return client;
  }

  private static FixGateway start(final GatewaySettings settings) throws IOException {
    return FixGateway.start(settings, directory.resolve("store"), venue::context);
  }
}
