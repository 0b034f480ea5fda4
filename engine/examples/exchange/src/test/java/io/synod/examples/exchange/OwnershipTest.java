package io.synod.examples.exchange;

import static io.synod.examples.exchange.Trader.id;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;

import io.synod.examples.exchange.codec.ExecutionReportDecoder;
import io.synod.examples.exchange.codec.Flag;
import io.synod.examples.exchange.codec.Reason;
import io.synod.examples.exchange.codec.SelfTradePrevention;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests accounts, ids, self-trade prevention and cancel-on-disconnect. */
class OwnershipTest {
  private final Venue venue = new Venue();
  private final Trader alice = venue.open("alice");
  private final Trader bob = venue.open("bob");

  @Test
  void shouldNotLetAnotherAccountChangeOrSeeAnOrder() {
    alice.buy("a", 10, 100);

    assertEquals(Reason.UNKNOWN_ORDER, bob.replace("a", 10, 900));
    assertEquals(Reason.UNKNOWN_ORDER, bob.cancel("a"));
    assertEquals(Reason.UNKNOWN_ORDER, bob.refusal(c -> c.orderQuery(id("a"))));
    assertEquals(Reason.NONE, bob.send(c -> c.massCancel()));

    assertEquals("BUY 10@100", venue.depth());
    assertEquals(List.of("NEW a"), alice.reports());
  }

  @Test
  void shouldReportAFillOnlyToItsTwoAccounts() {
    final Trader carol = venue.open("carol");
    alice.buy("a", 10, 100);
    bob.sell("b", 4, 99);

    assertEquals(List.of("NEW a", "TRADE a 4@100"), alice.reports());
    assertEquals(List.of("NEW b", "TRADE b 4@100"), bob.reports());
    assertEquals(List.of(), carol.reports());
    assertEquals(List.of(), venue.feed("carol"));
    assertEquals(List.of(), venue.operator.reports());
    assertEquals(Reason.NOT_AUTHORISED, carol.refusal(c -> c.accountQuery("alice")));
  }

  @Test
  void shouldAssignOrderIdsAndShareTheTradeId() {
    alice.buy("same", 10, 100);
    bob.sell("same", 10, 100);

    final ExecutionReportDecoder resting = alice.pushes().get(1);
    final ExecutionReportDecoder incoming = bob.pushes().get(1);
    assertNotEquals(resting.orderId(), incoming.orderId());
    assertEquals(bob.result().orderId(), incoming.orderId());
    assertEquals(List.of(1L, 1L), List.of(resting.tradeId(), incoming.tradeId()));
    assertEquals(List.of(Flag.NO, Flag.YES), List.of(resting.aggressor(), incoming.aggressor()));
  }

  @Test
  void shouldRejectAClientOrderIdThatIsOrWasInUse() {
    alice.buy("open", 1, 100);
    alice.buy("closed", 1, 100);
    alice.cancel("closed");
    alice.buy("former", 1, 100);
    alice.send(c -> c.replace(id("current"), id("former"), 99, 1));

    for (final String used : List.of("open", "closed", "former", "current")) {
      assertEquals(Reason.DUPLICATE_CLIENT_ORDER_ID, alice.buy(used, 1, 100), used);
    }
    assertEquals(
        Reason.DUPLICATE_CLIENT_ORDER_ID, alice.send(c -> c.cancel(id("closed"), id("open"))));
    assertEquals(Reason.NONE, alice.cancel("former"));
    assertEquals(Reason.ORDER_CLOSED, alice.cancel("closed"));
    assertEquals(Reason.MISSING_CLIENT_ORDER_ID, alice.buy("", 1, 100));
  }

  @Test
  void shouldIgnoreARepeatedRequestId() {
    alice.buy("a", 1, 100, order -> order.requestId(5));

    assertEquals(Reason.DUPLICATE_REQUEST, alice.buy("b", 1, 100, order -> order.requestId(5)));
    assertEquals(Reason.DUPLICATE_REQUEST, alice.send(c -> c.massCancel().requestId(4)));
    assertEquals(Reason.NONE, bob.buy("b", 1, 100, order -> order.requestId(5)));
    assertEquals(List.of("NEW a"), alice.reports());
  }

  @Test
  void shouldSeparateTheOperatorFromTheTraders() {
    assertEquals(Reason.NOT_AUTHORISED, alice.send(c -> c.defineAccount("alice", Venue.LIMITS)));
    assertEquals(Reason.NOT_AUTHORISED, alice.send(c -> c.defineInstrument(Venue.SPEC)));
    assertEquals(Reason.NOT_AUTHORISED, alice.send(c -> c.setHalted(Venue.ACME, true)));
    assertEquals(Reason.UNKNOWN_ACCOUNT, venue.operator.buy("o", 1, 100));
    assertEquals(Reason.UNKNOWN_ACCOUNT, venue.connect("mallory").buy("m", 1, 100));
  }

  @ParameterizedTest
  @CsvSource({
    "NONE,            'TRADE old 5@100, TRADE new 5@100, TRADE new 3@101', SELL 2@101",
    "CANCEL_RESTING,  'CANCELLED old SELF_TRADE, TRADE new 5@101',         BUY 3@101",
    "CANCEL_INCOMING, 'CANCELLED new SELF_TRADE',                          'SELL 5@100, SELL 5@101'",
    "CANCEL_BOTH,     'CANCELLED old SELF_TRADE, CANCELLED new SELF_TRADE', SELL 5@101",
  })
  void shouldPreventASelfTradeAsTheIncomingOrderAsks(
      final SelfTradePrevention mode, final String reports, final String depth) {
    alice.sell("old", 5, 100);
    bob.sell("b", 5, 101);

    alice.buy("new", 8, 101, order -> order.selfTradePrevention(mode));

    assertEquals("NEW old, NEW new, " + reports, String.join(", ", alice.reports()));
    assertEquals(depth, venue.depth());
  }

  @Test
  void shouldCancelOnlyTheMarkedOrdersOfASessionThatEnds() {
    final Trader closing = venue.connect("alice");
    final Trader expiring = venue.connect("alice");
    closing.buy("marked", 1, 100, order -> order.cancelOnDisconnect(Flag.YES));
    closing.buy("plain", 1, 99);
    expiring.buy("other", 1, 98, order -> order.cancelOnDisconnect(Flag.YES));
    alice.reports();
    venue.harness.snapshotRoundTrip();

    venue.harness.closeSession(closing.session());
    assertEquals(List.of("CANCELLED marked DISCONNECTED"), alice.reports());

    venue.harness.expireSession(expiring.session());
    assertEquals(List.of("CANCELLED other DISCONNECTED"), alice.reports());
    assertEquals("BUY 1@99", venue.depth());
  }
}
