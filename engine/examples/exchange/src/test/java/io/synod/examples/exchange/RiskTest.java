package io.synod.examples.exchange;

import static io.synod.examples.exchange.Venue.ACME;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.synod.examples.exchange.codec.AccountsDecoder;
import io.synod.examples.exchange.codec.Flag;
import io.synod.examples.exchange.codec.MessageHeaderDecoder;
import io.synod.examples.exchange.codec.OpenOrdersDecoder;
import io.synod.examples.exchange.codec.OrderType;
import io.synod.examples.exchange.codec.Reason;
import io.synod.examples.exchange.codec.TimeInForce;
import io.synod.examples.exchange.protocol.AccountLimits;
import io.synod.examples.exchange.protocol.ClientOrderId;
import io.synod.examples.exchange.protocol.InstrumentSpec;
import io.synod.server.NodeContext;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** Tests the pre-trade limits and the positions. */
class RiskTest {
  private static final long ANY = Long.MAX_VALUE;

  private final Venue venue = new Venue();
  private final Trader bob = venue.open("bob");

  @Test
  void shouldLimitTheQuantityOfAnOrder() {
    final Trader alice = venue.open("alice", limits(10, ANY, ANY, 10));

    assertEquals(Reason.ORDER_QUANTITY_LIMIT, alice.buy("x", 11, 100));
    assertEquals(Reason.NONE, alice.buy("a", 10, 100));
    assertEquals(Reason.ORDER_QUANTITY_LIMIT, alice.replace("a", 11, 100));
  }

  @Test
  void shouldCheckALaterExpiryLikeANewOrder() {
    final Trader alice = venue.open("alice");
    final ClientOrderId id = ClientOrderId.of("a");
    alice.buy("a", 1, 100, order -> order.timeInForce(TimeInForce.GTD).expireTimeNs(ANY - 1));
    venue.open("alice", limits(0, ANY, ANY, 10));

    assertEquals(
        Reason.ORDER_QUANTITY_LIMIT,
        alice.send(c -> c.replace(id, id, 100, 1).timeInForce(TimeInForce.GTC)));
    assertEquals(
        Reason.NONE,
        alice.send(
            c -> c.replace(id, id, 100, 1).timeInForce(TimeInForce.GTD).expireTimeNs(ANY - 2)));
  }

  @Test
  void shouldLimitOnlyTheOrdersThatCanRest() {
    final Trader alice = venue.open("alice", AccountLimits.ofOpenOrders(1));
    alice.buy("a", 1, 100);

    assertEquals(Reason.OPEN_ORDER_LIMIT, alice.buy("x", 1, 100));
    assertEquals(Reason.NONE, alice.buy("b", 1, 100, order -> order.timeInForce(TimeInForce.IOC)));

    bob.sell("fill", 1, 100);
    assertEquals(Reason.NONE, alice.buy("c", 1, 100));
  }

  @Test
  void shouldLimitThePositionAsIfAllOrdersOfOneSideWereFilled() {
    final Trader alice = venue.open("alice", limits(ANY, 10, ANY, 10));
    alice.buy("a", 8, 100);
    bob.sell("b", 6, 100);
    venue.harness.snapshotRoundTrip();

    assertEquals(List.of(6L, -6L), List.of(alice.position(), bob.position()));
    assertEquals(Reason.POSITION_LIMIT, alice.buy("x", 3, 100));
    assertEquals(Reason.POSITION_LIMIT, alice.sell("y", 17, 200));
    assertEquals(Reason.NONE, alice.sell("c", 16, 200));
    assertEquals(Reason.POSITION_LIMIT, alice.replace("a", 11, 100));
    assertEquals(Reason.NONE, alice.replace("a", 10, 100));
  }

  @Test
  void shouldLimitTheNotionalOfAllOpenOrders() {
    final Trader alice = venue.open("alice", limits(ANY, ANY, 1_500, 10));
    alice.buy("a", 6, 100);

    assertEquals(Reason.NOTIONAL_LIMIT, alice.sell("x", 1, 901));
    assertEquals(
        Reason.NOTIONAL_LIMIT,
        alice.buy("y", 1, 0, o -> o.orderType(OrderType.MARKET).timeInForce(TimeInForce.IOC)));
    assertEquals(Reason.NONE, alice.sell("b", 1, 900));
    assertEquals(Reason.NOTIONAL_LIMIT, alice.replace("a", 6, 101));

    bob.sell("fill", 2, 100);
    assertEquals(1_300, alice.account().openNotional());
  }

  @Test
  void shouldRejectAnOrderWhoseNotionalWouldOverflowTheTotal() {
    final long price = InstrumentSpec.MAX_PRICE;
    final long quantity = InstrumentSpec.MAX_QUANTITY;
    venue.list(new InstrumentSpec(ACME, 1, 1, price - 1, price));
    for (int i = 0; i < 4; i++) {
      assertEquals(Reason.NONE, bob.buy("b" + i, quantity, price));
    }
    bob.buy("small", 1, price);

    assertEquals(Reason.NOTIONAL_LIMIT, bob.buy("large", quantity, price));
    assertEquals(Reason.NOTIONAL_LIMIT, bob.replace("small", quantity, price));
    assertEquals(Reason.INVALID_QUANTITY, bob.buy("larger", Long.MAX_VALUE, price));
    assertEquals((4 * quantity + 1) * price, bob.account().openNotional());
  }

  @Test
  void shouldAllowOnlyReductionsAfterTheOperatorLowersTheLimits() {
    bob.buy("b", 10, 100);
    assertEquals(Reason.INVALID_ARGUMENT, venue.define("bob", limits(1, -1, 1, 1)));
    assertEquals(Reason.NONE, venue.define("bob", limits(1, 1, 1, 0)));

    assertEquals(Reason.OPEN_ORDER_LIMIT, bob.replace("b", 9, 99));
    assertEquals(Reason.NONE, bob.replace("b", 9, 100));
    assertEquals("BUY 9@100", venue.depth());
  }

  @Test
  void shouldNotLetAnAccountWithoutLimitsRepriceIntoTheMarket() {
    final Trader alice = venue.open("alice");
    alice.sell("ask", 10, 120);
    alice.buy("bid", 10, 20);
    bob.buy("b", 10, 60);
    bob.sell("s", 10, 70);
    venue.define("alice", limits(0, 0, 0, 0));

    assertEquals(Reason.OPEN_ORDER_LIMIT, alice.replace("ask", 10, 50));
    assertEquals(Reason.OPEN_ORDER_LIMIT, alice.replace("bid", 1, 70));
    venue.define("alice", limits(5, ANY, ANY, 10));
    assertEquals(Reason.ORDER_QUANTITY_LIMIT, alice.replace("ask", 9, 50));
    venue.define("alice", limits(ANY, 5, ANY, 10));
    assertEquals(Reason.POSITION_LIMIT, alice.replace("ask", 9, 50));
    assertEquals(0, alice.position());
    assertEquals(Reason.NONE, alice.replace("ask", 5, 50));
  }

  @Test
  void shouldValueASellAtTheBidsThatItReaches() {
    final Trader alice = venue.open("alice", limits(ANY, ANY, 1_000, 10));
    final Trader carol = venue.open("carol", new AccountLimits(ANY, ANY, ANY, 10, 1_000, 99));
    alice.sell("resting", 5, 150);
    bob.buy("b", 1_000, 100);

    assertEquals(Reason.NOTIONAL_LIMIT, alice.replace("resting", 11, 1));
    assertEquals(Reason.NOTIONAL_LIMIT, alice.sell("a", 3, 1));
    for (final TimeInForce each : List.of(TimeInForce.GTC, TimeInForce.IOC, TimeInForce.FOK)) {
      assertEquals(
          Reason.ORDER_VALUE_LIMIT, carol.sell("c" + each, 11, 1, o -> o.timeInForce(each)));
    }
    assertEquals(Reason.NONE, carol.sell("c", 10, 1));
  }

  @Test
  void shouldCountTheFillsOfAnOrderTowardsItsValue() {
    final Trader alice = venue.open("alice", new AccountLimits(ANY, ANY, ANY, 10, 1_000, 99));
    alice.buy("a", 10, 100);
    bob.sell("b", 9, 100);

    assertEquals(Reason.ORDER_VALUE_LIMIT, alice.replace("a", 11, 100));
    assertEquals(Reason.NONE, alice.replace("a", 11, 50));
  }

  @Test
  void shouldKeepASuspensionUntilTheOperatorEndsIt() {
    bob.buy("a", 1, 100);
    assertEquals(Reason.NOT_AUTHORISED, bob.send(c -> c.setSuspended("bob", true)));
    venue.operator.send(c -> c.setSuspended("bob", true));
    venue.define("bob", Venue.LIMITS);
    venue.harness.snapshotRoundTrip();
    bob.buy("b", 1, 100);
    venue.operator.send(c -> c.setSuspended("bob", false));
    bob.buy("c", 1, 100);

    assertEquals(
        List.of("NEW a", "CANCELLED a SUSPENDED", "REJECTED b SUSPENDED", "NEW c"), bob.reports());
  }

  @Test
  void shouldListEveryAccountAndOpenOrderOnce() {
    final Trader alice = venue.open("alice", AccountLimits.ofOpenOrders(300));
    final Set<String> expected = new HashSet<>(Set.of("alice", "bob"));
    for (int i = 0; i < 300; i++) {
      alice.buy("order" + i, 1, 100);
      venue.define("account" + i, AccountLimits.ofOpenOrders(1));
      expected.addAll(Set.of("order" + i, "account" + i));
    }
    alice.cancel("order7");
    venue.operator.send(c -> c.closeAccount("account7", false));
    expected.removeAll(Set.of("order7", "account7"));

    final MessageHeaderDecoder header = new MessageHeaderDecoder();
    final int[] cursor = {0};
    do {
      final AccountsDecoder page =
          new AccountsDecoder()
              .wrapAndApplyHeader(venue.operator.query(c -> c.accountsQuery(cursor[0])), 0, header);
      cursor[0] = page.nextCursor();
      page.entries().forEach(entry -> assertTrue(expected.remove(entry.name())));
    } while (cursor[0] != 0);
    do {
      final OpenOrdersDecoder page =
          new OpenOrdersDecoder()
              .wrapAndApplyHeader(
                  venue.operator.query(c -> c.openOrdersQuery("alice", cursor[0])), 0, header);
      cursor[0] = page.nextCursor();
      page.entries().forEach(entry -> assertTrue(expected.remove(entry.clientOrderId())));
    } while (cursor[0] != 0);
    assertEquals(Set.of(), expected);
    assertEquals(Reason.NOT_AUTHORISED, bob.refusal(c -> c.accountsQuery(0)));
    assertEquals(Reason.NOT_AUTHORISED, bob.refusal(c -> c.openOrdersQuery("alice", 0)));
  }

  @Test
  void shouldContinueTheNumbersOfAClosedAccountButNothingElse() {
    final Trader alice = venue.open("alice");
    alice.buy("a", 2, 100, order -> order.requestId(7).cancelOnDisconnect(Flag.YES));
    bob.sell("b", 1, 100);
    assertEquals(Reason.ACCOUNT_IN_USE, venue.operator.send(c -> c.closeAccount("alice", true)));
    venue.operator.send(c -> c.setSuspended("alice", true));
    assertEquals(Reason.ACCOUNT_IN_USE, venue.operator.send(c -> c.closeAccount("alice", false)));
    assertEquals(Reason.NONE, venue.operator.send(c -> c.closeAccount("alice", true)));
    assertEquals(Reason.UNKNOWN_ACCOUNT, alice.buy("c", 1, 100));
    venue.open("carol").buy("a", 1, 90);
    venue.harness.closeSession(alice.session());
    venue.harness.snapshotRoundTrip();

    final Trader successor = venue.open("alice");
    assertEquals(Reason.DUPLICATE_REQUEST, successor.buy("a", 1, 80, order -> order.requestId(7)));
    assertEquals(Reason.NONE, successor.buy("a", 1, 80));
    assertEquals(4, successor.pushes().get(0).sequence());
    assertEquals(0, successor.position());
    assertEquals("BUY 1@90, BUY 1@80", venue.depth());
  }

  @Test
  void shouldReuseTheRoomOfAClosedAccountIndefinitely() {
    final Venue small = new Venue(1 << 20, new NodeContext());
    final AccountLimits limits = AccountLimits.ofOpenOrders(10);
    int count = 0;
    while (small.define("a" + count, limits) == Reason.NONE) {
      count++;
    }
    for (int i = 0; i < 1_100; i++) {
      final String oldest = "a" + i;
      assertEquals(Reason.NO_CAPACITY, small.define("a" + (count + i), limits));
      assertEquals(Reason.NONE, small.operator.send(c -> c.closeAccount(oldest, false)));
      assertEquals(Reason.NONE, small.define("a" + (count + i), limits));
    }
    small.harness.snapshotRoundTrip();
  }

  private static AccountLimits limits(
      final long shares, final long position, final long notional, final int orders) {
    return new AccountLimits(shares, position, notional, orders, ANY, 1);
  }
}
