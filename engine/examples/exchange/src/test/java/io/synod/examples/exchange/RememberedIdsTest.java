package io.synod.examples.exchange;

import static io.synod.examples.exchange.Trader.id;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.synod.examples.exchange.codec.Flag;
import io.synod.examples.exchange.codec.Reason;
import io.synod.examples.exchange.codec.TimeInForce;
import io.synod.examples.exchange.protocol.AccountLimits;
import org.junit.jupiter.api.Test;

/** Tests that an open order stays known by the ids that its owner may believe to be current. */
class RememberedIdsTest {
  private static final int REPORTS = 8;
  private static final long OUTSIDE_THE_BAND = 5_000;

  private final Venue venue = new Venue();
  private final Trader ann = venue.open("ann", AccountLimits.ofCapacity(3, REPORTS));

  @Test
  void shouldKeepTheLatestOtherIdOfEachOpenOrder() {
    ann.buy("a", 1, 100);
    ann.buy("b", 1, 100);
    ann.buy("busy", 1, 100);
    assertEquals(Reason.NONE, replace("a2", "a", 101));
    assertEquals(Reason.PRICE_BAND, replace("b2", "b", OUTSIDE_THE_BAND));
    venue.harness.snapshotRoundTrip();

    for (int i = 0; i < 3 * REPORTS; i++) {
      assertEquals(Reason.PRICE_BAND, replace("busy" + i, "busy", OUTSIDE_THE_BAND));
    }

    assertEquals(Reason.NONE, ann.cancel("a"));
    assertEquals(Reason.NONE, ann.cancel("b2"));
  }

  @Test
  void shouldNotEnterAResentOrderWhoseIdMayHaveBeenForgotten() {
    for (int i = 0; i < 3 * REPORTS; i++) {
      final Flag possResend = i == 0 ? Flag.YES : Flag.NO;
      assertEquals(
          Reason.NONE,
          ann.buy(
              "o" + i, 1, 100, order -> order.timeInForce(TimeInForce.IOC).possResend(possResend)));
      ann.acknowledgeAll();
    }
    venue.harness.snapshotRoundTrip();

    assertEquals(
        Reason.POSSIBLE_DUPLICATE, ann.buy("o0", 1, 100, order -> order.possResend(Flag.YES)));
  }

  @Test
  void shouldKeepAnOldIdThatRequestsStillName() {
    ann.buy("a", 1, 100);

    for (int i = 0; i < 3 * REPORTS; i++) {
      assertEquals(Reason.NONE, replace("accepted" + i, "a", 101));
    }
    for (int i = 0; i < 3 * REPORTS; i++) {
      assertEquals(Reason.PRICE_BAND, replace("rejected" + i, "a", OUTSIDE_THE_BAND));
    }
  }

  private Reason replace(final String id, final String origId, final long price) {
    ann.acknowledgeAll();
    return ann.send(c -> c.replace(id(id), id(origId), price, 1));
  }
}
