package io.synod.examples.exchange.fix;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.io.TempDir;
import quickfix.Message;

/** Runs the scenarios in order-states.txt through a gateway, and tries the fields of a Logon. */
@Tag("slow")
class OrderStatesTest {
  @TempDir private static Path directory;
  private static Venue venue;
  private static FixGateway gateway;
  private static RawClient member;
  private static RawClient rival;
  private static String newcomer;
  private static int scenarios;

  @BeforeAll
  static void start() throws Exception {
    venue = new Venue(1, directory);
    final List<String> names = List.of(venue.open(), venue.open(), venue.open());
    final GatewaySettings settings = venue.settings(names.toArray(String[]::new));
    gateway = FixGateway.start(settings, directory.resolve("store"), venue::context);
    member = new RawClient(gateway, names.get(0), 1).logOn("");
    rival = new RawClient(gateway, names.get(1), 1).logOn("");
    newcomer = names.get(2);
    member.expect("35=A");
    rival.expect("35=A");
  }

  @AfterAll
  static void stop() throws IOException {
    member.close();
    rival.close();
    gateway.close();
    venue.close();
  }

  @TestFactory
  Stream<DynamicTest> shouldFollowTheScenarios() throws IOException {
    try (InputStream file = OrderStatesTest.class.getResourceAsStream("order-states.txt")) {
      return Stream.of(new String(file.readAllBytes(), UTF_8).split("\n= ", -1))
          .skip(1)
          .map(text -> text.lines().toList())
          .map(lines -> DynamicTest.dynamicTest(lines.get(0), () -> run(lines)));
    }
  }

  @Test
  void shouldHonourOrRejectEachFieldOfALogon() throws Exception {
    final String logon = "108=30 141=Y 554=" + Venue.PASSWORD + " 98=";
    final Map<String, String> tags =
        Map.of(
            "1",
            "98",
            "0 789=1",
            "789",
            "0 383=100",
            "383",
            "0 464=Y",
            "464",
            "0 553=other",
            "553",
            "0 384=1 372=D",
            "384",
            "0 95=1 96=x",
            "95");
    for (final Map.Entry<String, String> entry : tags.entrySet()) {
      try (RawClient client = new RawClient(gateway, newcomer, 1)) {
        client.send("A", logon + entry.getKey());
        final String text = client.expect("35=5").getString(58);
        assertTrue(text.contains(entry.getValue()), text);
        client.expectClosed();
      }
    }
    try (RawClient client = new RawClient(gateway, newcomer, 1)) {
      client.send("A", logon + "0 383=8192 464=N 553=" + newcomer);
      client.expect("35=A");
    }
  }

  /** Each scenario has its own instrument, whose symbol is also the prefix of its ids. */
  private static void run(final List<String> lines) throws Exception {
    final String symbol = "S" + ++scenarios;
    venue.list(symbol);
    for (final String line : lines.subList(1, lines.size())) {
      final String[] parts =
          line.replaceAll(" (11|41)=", " $1=" + symbol)
              .replace("SOON", RawClient.time(Instant.now().plusSeconds(2)))
              .split(" ", 2);
      switch (parts[0]) {
        case "" -> {}
        case "<" -> expect(parts[1]);
        case "sell" -> sell(symbol, parts[1]);
        default -> member.send(parts[0], withDefaults(parts[0], symbol, parts[1]));
      }
    }
    // The answer would follow any report that the scenario does not expect.
    member.send("H", withDefaults("H", symbol, "11=end"));
    member.expect("11=end");
  }

  /** A Text is last in its line, because it can contain spaces. */
  private static void expect(final String line) throws Exception {
    final String[] parts = line.split(" 58=(?=tag)", 2);
    final Message message = member.expect(parts[0].replaceAll(" -\\d+", ""));
    if (parts.length > 1) {
      assertEquals(parts[1], message.getString(58));
    }
    for (final String field : line.split(" ", -1)) {
      assertFalse(field.startsWith("-") && message.isSetField(-Integer.parseInt(field)), field);
    }
  }

  /** Returns when the rival's order is closed. */
  private static void sell(final String symbol, final String quantity) throws Exception {
    rival.send("D", withDefaults("D", symbol, "11=" + rival.next + " 54=2 59=3 38=" + quantity));
    Message report;
    do {
      report = rival.expect("35=8");
    } while (report.getInt(151) > 0);
  }

  private static String withDefaults(final String type, final String symbol, final String fields) {
    final List<String> all = new ArrayList<>(List.of(fields.split(" ", -1)));
    final String terms =
        switch (type) {
          case "D", "G" -> " 60=NOW 38=10000 40=2 44=100";
          case "H" -> "";
          default -> " 60=NOW";
        };
    for (final String field : ("55=" + symbol + " 54=1" + terms).split(" ", -1)) {
      final String tag = field.substring(0, 2);
      if (!all.remove("-" + tag) && all.stream().noneMatch(other -> other.startsWith(tag + "="))) {
        all.add(field);
      }
    }
    return String.join(" ", all);
  }
}
