package io.synod.examples.exchange.fix;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import quickfix.Message;

/** Sends every supported message through QuickFIX/J, and malformed ones through a socket. */
@Timeout(120)
class FixGatewayTest {
  private static final String BUY = "55=ACME 54=1 40=2 38=10 44=60 ";

  @TempDir private static Path directory;
  @AutoClose private static Venue venue;

  @BeforeAll
  static void startVenue() throws IOException {
    venue = new Venue(1, directory);
  }

  @Test
  @Tag("thorough")
  void shouldTradeWithAValidatingClient() throws Exception {
    venue.list("IBM");
    try (FixGateway gateway = start(venue.open());
        Trader trader = new Trader(gateway.clientSettings())) {
      enterOrders(trader);
      amendOrders(trader);
      rejectOrders(trader);
      cancelAllOrders(trader);
    }
  }

  private static void enterOrders(final Trader trader) throws InterruptedException {
    trader.send("D", "11=a 55=IBM 54=2 40=2 38=10 44=100.01");
    trader.expect("35=8 17=1 11=a 150=0 39=0 55=IBM 54=2 38=10 44=100.01 151=10 14=0 6=0");
    trader.send("D", "11=b 55=IBM 54=2 40=2 38=20 44=100.04 59=1 18=6");
    trader.expect("11=b 150=0");
    trader.send("D", "11=c 55=IBM 54=1 40=2 38=1 44=101 18=6");
    trader.expect("11=c 150=8 39=8 37=NONE 103=99 58=WOULD_TRADE");
    trader.send("D", "11=d 55=IBM 54=1 40=2 38=31 44=101 59=4");
    trader.expect("11=d 150=0");
    trader.expect("11=d 150=4 14=0 58=NO_LIQUIDITY");
    trader.send("D", "11=e 55=IBM 54=1 40=1 38=15");
    trader.expect("11=e 150=0 40=1");
    final Map<String, Message> fills = new HashMap<>();
    for (int i = 0; i < 4; i++) {
      final Message fill = trader.expect("150=F");
      fills.put(fill.getOptionalString(11).orElseThrow(), fill);
    }
    Trader.check(fills.get("a"), "39=2 31=100.01 32=10 151=0 851=1 527=1");
    Trader.check(fills.get("b"), "39=1 31=100.04 32=5 151=15 851=1 527=2");
    Trader.check(fills.get("e"), "39=2 31=100.04 32=5 14=15 6=100.02 851=2 527=2");
    trader.send("D", "11=f 55=IBM 54=1 40=2 38=1 44=99 59=3");
    trader.expect("11=f 150=0");
    trader.expect("11=f 150=4 39=4");
    trader.send("D", "11=g 55=IBM 54=1 40=2 38=1 44=99 59=6 126=99991231-00:00:00");
    trader.expect("11=g 150=0");
    trader.send("D", "11=h 55=IBM 54=1 40=2 38=1 44=99 59=6 432=20000101");
    trader.expect("11=h 150=8 58=INVALID_TIME_IN_FORCE");
  }

  private static void amendOrders(final Trader trader) throws InterruptedException {
    trader.send("G", "11=b2 41=b 55=IBM 54=2 40=2 38=30 44=102 18=6");
    trader.expect("11=b2 41=b 150=5 39=1 38=30 44=102 151=25");
    trader.send("G", "11=b3 41=b2 55=IBM 54=1 40=2 38=30 44=102");
    trader.expect("35=9 11=b3 41=b2 434=2 102=99 39=1");
    trader.send("G", "11=b5 41=b2 55=IBM 54=2 40=2 38=30 44=999 18=6");
    trader.expect("35=9 434=2 102=99 58=PRICE_BAND");
    trader.send("H", "11=b2 55=IBM 54=2 790=why");
    trader.expect("150=I 17=0 39=1 14=5 151=25 790=why");
    trader.send("H", "11=nobody 55=IBM 54=2");
    trader.expect("150=I 39=8 103=5 11=nobody");
    trader.send("F", "11=a 41=b2 55=IBM 54=2");
    trader.expect("35=9 434=1 102=6");
    trader.send("F", "11=b4 41=b2 55=IBM 54=2");
    trader.expect("35=8 11=b4 41=b2 150=4 39=4 151=0");
    trader.send("F", "11=a2 41=a 55=IBM 54=2");
    trader.expect("35=9 11=a2 41=a 434=1 102=0 39=2");
    trader.send("F", "11=x 41=nobody 55=IBM 54=2");
    trader.expect("35=9 37=NONE 434=1 102=1 39=8");
  }

  private static void rejectOrders(final Trader trader) throws InterruptedException {
    final Map<String, String> reasons = new LinkedHashMap<>();

    reasons.put("55=NOSUCH", "103=1");
    reasons.put("55=MUCHTOOLONG", "103=1 55=MUCHTOOLONG");
    reasons.put("38=1.5", "103=13");
    reasons.put("38=-1", "103=13");
    reasons.put("38=" + "9".repeat(300), "103=13");
    reasons.put("44=60.00001", "103=99 58=INVALID_PRICE");
    reasons.put("54=5", "103=11 54=5");
    for (final String field : List.of("40=3", "59=2", "18=G", "110=5", "111=5")) {
      reasons.put(field, "103=11");
    }
    for (final Map.Entry<String, String> entry : reasons.entrySet()) {
      trader.send("D", "11=r " + BUY + entry.getKey());
      trader.expect("35=8 150=8 39=8 " + entry.getValue());
    }
  }

  private static void cancelAllOrders(final Trader trader) throws InterruptedException {
    trader.send("q", "11=m1 530=1 55=NOSUCH");
    trader.expect("35=r 11=m1 531=0 532=1");
    trader.send("q", "11=m2 530=3");
    trader.expect("35=r 11=m2 531=0 532=0");
    trader.send("q", "11=m3 530=1 55=IBM 54=2");
    trader.expect("35=r 11=m3 531=1");
    trader.send("q", "11=m4 530=7");
    trader.expect("35=8 11=g 150=4");
    trader.expect("35=r 11=m4 531=7");
  }

  @Test
  @Tag("slow")
  void shouldRejectMalformedMessagesAsTheStandardPrescribes() throws Exception {
    final String name = venue.open();
    final String order = "11=a 60=NOW " + BUY;
    final String[][] cases = {
      {"D", order.replace("54=1 ", ""), "35=3 371=54 372=D 373=1"},
      {"D", order + "112=x", "35=3 371=112 373=2"},
      {"D", order + "4999=x", "35=3 371=4999 373=0"},
      {"D", order + "58=", "35=3 371=58 373=4"},
      {"D", order.replace("54=1", "54=Z"), "35=3 371=54 373=5"},
      {"D", order.replace("11=a", "11=" + "x".repeat(41)), "35=3 371=11 373=5"},
      {"D", order.replace("44=60", "44=1e999999"), "35=3 371=44 373=6"},
      {"D", order + "59=6 432=tomorrow", "35=3 371=432 373=6"},
      {"D", order + "59=6 432=20301345", "35=3 371=432 373=6"},
      {"D", order + "59=6 126=20301345-99:00:00", "35=3 371=126 373=6"},
      {"ZZ", "", "35=3 373=11"},
      {"D", order + "38=11", "35=3 371=38 373=13"},
      {"D", order + "453=2 448=x", "35=3 371=453 373=16"},
      {"D", order.replace("44=60 ", ""), "35=j 372=D 380=5"},
      {"D", order.replace("38=10 ", ""), "35=j 372=D 380=5"},
      {"D", order + "59=6", "35=j 372=D 380=5"},
      {"q", "11=m 530=1 60=NOW", "35=j 372=q 380=5"},
      {"AF", "584=x 585=7", "35=j 372=AF 380=3"},
    };
    try (FixGateway gateway = start(name);
        RawClient client = new RawClient(gateway, name, 1).logOn("")) {
      client.expect("35=A 34=1");
      for (final String[] test : cases) {
        client.send(test[0], test[1]);
        client.expect(test[2] + " 45=" + (client.next - 1));
      }
      // A garbled message is ignored, and does not use up its sequence number.
      client.write(client.encode("D", order).replace("11=a", "11=b"));
      client.next--;
      client.send("D", order);
      client.expect("35=8 11=a 150=0 17=1");

      client.write("8=FIX.4.4\0019=2000000000\001" + "x".repeat(5000));
      assertTrue(client.expect("35=5").getString(58).contains("longer than 4096 bytes"));
      client.expectClosed();
    }
  }

  @Test
  @Tag("slow")
  void shouldLimitTheMessagesThatWaitBehindAGap() throws Exception {
    final String name = venue.open();
    try (FixGateway gateway = start(name);
        RawClient client = new RawClient(gateway, name, 1).logOn("")) {
      client.expect("35=A");
      client.next = 1_000_000;
      final String first = client.encode("0", "");
      client.write(first);
      client.expect("35=2 7=2");
      for (int i = 0; i < FixConnection.MAX_AHEAD_BYTES / first.length(); i++) {
        client.send("0", "");
      }
      assertTrue(client.expect("35=5").getString(58).contains("sequence gap"));
    }
  }

  @Test
  @Tag("slow")
  void shouldNotLetAnUnauthenticatedClientChangeASession() throws Exception {
    final String name = venue.open();
    final String other = venue.open();
    final GatewaySettings settings = venue.settings(name, other);
    settings.session(other, Map.of("Password", "other"));
    try (FixGateway gateway = start(name, settings)) {
      try (RawClient client = new RawClient(gateway, name, 1).logOn("")) {
        client.expect("35=A 34=1");
        client.send("5", "");
        client.expect("35=5 34=2");
        client.expectClosed();
      }
      final String[][] attempts = {
        {name, "A", "98=0 108=30 141=Y 554=wrong"},
        {name, "A", "98=0 108=30 141=Y"},
        {name, "4", "36=100 554=" + Venue.PASSWORD},
        {other, "A", "49=" + name + " 98=0 108=30 141=Y 554=other"},
        {"nobody", "A", "98=0 108=30"}
      };
      for (final String[] attempt : attempts) {
        try (RawClient client = new RawClient(gateway, attempt[0], 1)) {
          client.send(attempt[1], attempt[2]);
          client.expectClosed();
        }
      }
      try (RawClient client = new RawClient(gateway, name, 3).logOn("")) {
        client.expect("35=A 34=3");
      }
    }
  }

  @Test
  @Tag("slow")
  void shouldCloseAConnectionWhoseBodyLengthOverflows() throws Exception {
    try (FixGateway gateway = start("t19");
        RawClient client = new RawClient(gateway, "nobody", 1)) {
      // As an int, this length is -26, which leads the decoder back to the same header.
      client.write("x".repeat(40) + "8=FIX.4.4\0019=4294967270\001xxxxxxxx");
      client.expectClosed();
    }
  }

  @Test
  @Tag("slow")
  void shouldResetASessionWithoutEndingItsConnection() throws Exception {
    final String name = venue.open();
    try (FixGateway gateway = start(name, venue.settings(name).set("CancelOnDisconnect", "Y"));
        RawClient client = new RawClient(gateway, name, 1)) {
      for (final String id : List.of("a", "b", "c")) {
        client.next = 1;
        client.logOn("141=Y").send("D", "11=" + id + " 60=NOW " + BUY);
        client.expect("35=A 34=1 141=Y");
        client.expect("35=8 34=2 150=0 11=" + id);
      }
      client.send("2", "7=2 16=2");
      client.expect("34=2 43=Y 11=c");
      assertEquals(3, venue.state(name).openOrders());
    }
  }

  @Test
  @Tag("slow")
  void shouldAcceptOnlyOneLogonOnAConnection() throws Exception {
    final String name = venue.open();
    try (FixGateway gateway = start(name)) {
      try (RawClient client = new RawClient(gateway, name, 1).logOn("")) {
        client.expect("35=A 34=1");
        client.logOn("").expect("35=5 34=2");
        client.expectClosed();
      }
      try (RawClient client = new RawClient(gateway, name, 0)) {
        final String guess = "98=0 108=30 141=Y 554=";
        client.write(client.encode("A", guess + "x") + client.encode("A", guess + Venue.PASSWORD));
        client.expectClosed();
      }
      try (RawClient client = new RawClient(gateway, name, 2).logOn("")) {
        client.expect("35=A 34=3");
      }
    }
  }

  /** QuickFIX/J alone would count to two billion for each of these messages. */
  @Test
  void shouldSkipAHugeGapAtOnceAndForgetItsMessages() throws Exception {
    final String name = venue.open();
    try (FixGateway gateway = start(name);
        RawClient client = new RawClient(gateway, name, 1).logOn("")) {
      client.expect("35=A");
      client.next = 3;
      client.send("D", "11=skipped 60=NOW " + BUY);
      client.expect("35=2 7=2");
      for (int i = 0; i < 1000; i++) {
        client.send("4", "36=" + (2_000_000_000 + i));
      }
      client.next = 1;
      client.logOn("141=Y").expect("35=A 34=1");
      for (final String id : List.of("a", "b")) {
        client.send("D", "11=" + id + " 60=NOW " + BUY);
        client.expect("150=0 11=" + id);
      }
    }
  }

  /** The waiting Logon would take the place of the third message after the reset. */
  @Test
  void shouldForgetALogonThatWaitsBehindAGapInAReset() throws Exception {
    final String name = venue.open();
    try (FixGateway gateway = start(name);
        RawClient client = new RawClient(gateway, name, 3).logOn("")) {
      client.expect("35=A");
      client.expect("35=2 7=1");
      client.next = 1;
      client.logOn("141=Y").expect("35=A 34=1");
      for (final String id : List.of("a", "b", "c")) {
        client.send("D", "11=" + id + " 60=NOW " + BUY);
        client.expect("150=0 11=" + id);
      }
    }
  }

  @Test
  void shouldRequireHeartbeatsForCancelOnDisconnectAndSetTheDayEnd() throws Exception {
    final String name = venue.open();
    final GatewaySettings settings =
        venue.settings(name).set("CancelOnDisconnect", "Y").set("DayEnd", "00:01");
    try (FixGateway gateway = start(name, settings)) {
      for (final int interval : List.of(0, 61, 60)) {
        try (RawClient client = new RawClient(gateway, name, 1)) {
          client.send("A", "98=0 141=Y 108=" + interval + " 554=" + Venue.PASSWORD);
          client.expect(interval == 60 ? "35=A" : "35=5");
        }
      }
    }
    assertEquals(60, venue.state(name).dayEndNs() / 1_000_000_000 % 86_400);
  }

  @Test
  void shouldNotCountARefusedLogonInPlaceOfAMissingRequest() throws Exception {
    final String name = venue.open();
    try (FixGateway gateway = start(name)) {
      try (RawClient client = new RawClient(gateway, name, 3).logOn("4999=x")) {
        client.expect("35=5");
        client.expectClosed();
      }
      try (RawClient client = new RawClient(gateway, name, 4).logOn("")) {
        client.expect("35=A");
        client.expect("35=2 7=1");
      }
    }
  }

  @Test
  void shouldResendARejectBecauseItIsTheResponseToARequest() throws Exception {
    final String name = venue.open();
    try (FixGateway gateway = start(name);
        RawClient client = new RawClient(gateway, name, 1).logOn("")) {
      client.expect("35=A");
      client.send("D", "11=a");
      client.expect("35=3 34=2");
      client.send("2", "7=2 16=0");
      client.expect("35=3 34=2 43=Y 45=2");
    }
  }

  @Test
  void shouldResendFromTheFirstMessageIfBeginSeqNoIsZero() throws Exception {
    final String name = venue.open();
    try (FixGateway gateway = start(name);
        RawClient client = new RawClient(gateway, name, 1).logOn("")) {
      client.expect("35=A");
      client.send("2", "7=0 16=0");
      client.expect("35=4 34=1 36=2");
      client.send("1", "112=end");
      client.expect("35=0 34=2");
    }
  }

  @Test
  void shouldNameTheSettingThatIsWrong() throws IOException {
    final Map<String, String> values =
        Map.of(
            "PersistMessages", "N",
            "RejectMessageOnUnhandledException", "Y",
            "ResendRequestChunkSize", "100",
            "DayEnd", "5pm",
            "DisableHeartBeatCheck", "Y",
            "ClusterTimeout", "10s",
            "CancelOnDisconnect", "yes",
            "CheckLatency", "no");
    values.forEach((key, value) -> assertRefused(venue.settings("t19").set(key, value), key));
    assertRefused(venue.settings("t19").session("t19", Map.of("Identity", "absent")), "Identity");
    assertRefused(venue.settings("t19").session("twin", venue.session("t19")), "own account");
    final Path file = venue.privateFile("malformed", "[session]\nTargetCompID ann\n");
    assertThrows(IllegalArgumentException.class, () -> GatewaySettings.load(file));
  }

  private static void assertRefused(final GatewaySettings settings, final String text) {
    final String message =
        assertThrows(IllegalArgumentException.class, () -> start("t19", settings).close(), text)
            .getMessage();
    assertTrue(message.contains(text), message);
  }

  @Test
  void shouldRefuseSettingsThatLeaveAnAccountUnprotected() throws IOException {
    assertRefused(venue.settings("t19").session("t19", Map.of("Password", "")), "needs a Password");
    final Path file = Files.writeString(directory.resolve("readable"), "");
    Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rw-r--r--"));
    assertThrows(IllegalArgumentException.class, () -> GatewaySettings.load(file));
  }

  private static FixGateway start(final String name) throws IOException {
    return start(name, venue.settings(name));
  }

  private static FixGateway start(final String name, final GatewaySettings settings)
      throws IOException {
    return FixGateway.start(settings, directory.resolve("store-" + name), venue::context);
  }
}
