package io.synod.examples.exchange.itch;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertIterableEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.synod.examples.exchange.Trader;
import io.synod.examples.exchange.Venue;
import io.synod.examples.exchange.codec.Reason;
import io.synod.examples.exchange.codec.Side;
import io.synod.examples.exchange.engine.Order;
import io.synod.examples.exchange.protocol.AccountLimits;
import io.synod.server.NodeContext;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Random;
import org.agrona.DirectBuffer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Reads the pages of a snapshot while the books change between any two of them. */
class BookSnapshotTest {
  private final Random random = new Random(1);
  private final Venue venue = new Venue(512 << 20, new NodeContext());
  private final List<Side> sides = new ArrayList<>();
  private Trader trader;

  @Test
  @Tag("thorough")
  void shouldBeExactWhileASmallBookTurnsOver() {
    open(2_000);
    for (int i = 0; i < 20; i++) {
      assertExact(100, 3);
    }
  }

  @Test
  @Tag("slow")
  void shouldBeExactWithAHundredThousandRestingOrders() {
    open(100_000);
    assertExact(100, 90);
  }

  @Test
  void shouldRepeatTheDirectoryAndTheTradingStatesOfTheFeed() {
    venue.halt(true);
    final List<ByteBuffer> messages = snapshot(() -> {});
    assertEquals(4, messages.size());
    for (int i = 0; i < 3; i++) {
      final byte[] event = venue.marketData().get(i == 2 ? 3 : i);
      assertEquals(withoutTimestamp(event), withoutTimestamp(messages.get(i).array()));
    }
  }

  @Test
  void shouldNotDependOnTheOwnersOfTheOrders() {
    assertEquals(firstPage(1), firstPage(3));
  }

  private static DirectBuffer firstPage(final int accounts) {
    final Venue venue = new Venue();
    final List<Trader> traders = List.of(venue.open("ann"), venue.open("bob"), venue.open("cy"));
    for (int i = 0; i < 30; i++) {
      assertEquals(Reason.NONE, traders.get(i % accounts).buy("id" + i, 10, 99));
    }
    return venue.connect("stranger").query(commands -> commands.bookPageQuery(0));
  }

  private void open(final int orders) {
    assertEquals(Reason.NONE, venue.define("ann", AccountLimits.ofOpenOrders(orders + 20_000)));
    trader = venue.connect("ann");
    for (int i = 0; i < orders; i++) {
      enter(1 + random.nextInt(2));
    }
  }

  /** Enters an order at a distance from the middle. It may trade if the distance is negative. */
  private void enter(final int distance) {
    final Side side = random.nextBoolean() ? Side.BUY : Side.SELL;
    final String id = "id" + sides.size();
    final long quantity = 10L * (1 + random.nextInt(5));
    sides.add(side);
    assertEquals(
        Reason.NONE,
        side == Side.BUY
            ? trader.buy(id, quantity, 100 - distance)
            : trader.sell(id, quantity, 100 + distance));
  }

  private void trade(final int commands) {
    for (int i = 0; i < commands; i++) {
      final int order = random.nextInt(sides.size());
      final int distance = random.nextInt(4) - 1;
      final int price = sides.get(order) == Side.BUY ? 100 - distance : 100 + distance;
      switch (random.nextInt(4)) {
        case 0 -> enter(distance);
        case 1 -> trader.cancel("id" + order);
        default -> trader.replace("id" + order, 10L * (1 + random.nextInt(5)), price);
      }
    }
  }

  /** A reload stands for another node, which must understand the cursor. */
  private void assertExact(final int commandsPerPage, final int pagesPerReload) {
    final int[] pages = {0};
    final List<ByteBuffer> messages =
        snapshot(
            () -> {
              trade(commandsPerPage);
              if (++pages[0] % pagesPerReload == 0) {
                venue.harness.snapshotRoundTrip();
              }
            });
    final List<String> expected = new ArrayList<>();
    for (final Side side : List.of(Side.BUY, Side.SELL)) {
      for (final Order order :
          venue.harness.stateMachine().exchange().instrument(Venue.ACME).book().orders(side)) {
        expected.add(
            line(order.reference(), side.name().charAt(0), order.leavesQuantity(), order.price()));
      }
    }
    final List<String> actual =
        messages.stream()
            .filter(message -> message.get(0) == 'A')
            .map(add -> line(add.getLong(11), (char) add.get(19), add.getInt(20), add.getInt(32)))
            .toList();
    assertTrue(expected.size() > 100);
    assertIterableEquals(expected, actual);
    assertEquals(
        "G%20s".formatted(venue.marketData().size() + 1),
        new String(messages.get(messages.size() - 1).array(), StandardCharsets.US_ASCII));
  }

  private List<ByteBuffer> snapshot(final Runnable beforeEachPage) {
    final BookSnapshot snapshot = new BookSnapshot();
    final long[] cursor = {0};
    do {
      beforeEachPage.run();
      cursor[0] =
          snapshot.addPage(venue.operator.query(commands -> commands.bookPageQuery(cursor[0])));
    } while (cursor[0] != 0);
    final List<DirectBuffer> events = venue.harness.events();
    while (!snapshot.isComplete()) {
      final DirectBuffer event = events.get((int) snapshot.nextEvent() - 1);
      snapshot.onEvent(event, 0, event.capacity());
    }
    final List<ByteBuffer> messages = new ArrayList<>();
    final ByteBuffer packets = snapshot.encode();
    for (int length = packets.getShort(); packets.get() == 'S'; length = packets.getShort()) {
      final byte[] message = new byte[length - 1];
      packets.get(message);
      messages.add(ByteBuffer.wrap(message));
    }
    return messages;
  }

  private static String line(
      final long reference, final char side, final long shares, final long price) {
    return reference + " " + side + " " + shares + " at " + price;
  }

  private static String withoutTimestamp(final byte[] message) {
    final byte[] copy = message.clone();
    Arrays.fill(copy, 5, 11, (byte) 0);
    return HexFormat.of().formatHex(copy);
  }
}
