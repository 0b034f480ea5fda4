package io.synod.examples.exchange;

import static io.synod.examples.exchange.Trader.id;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.synod.api.Throttle;
import io.synod.examples.exchange.client.ExchangeCommands;
import io.synod.examples.exchange.codec.Side;
import io.synod.examples.exchange.protocol.AccountLimits;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

/**
 * Tests the throttle as a node calls it. A node allows a tenth more than the limit, and one more.
 */
class ThrottleTest {
  private static final long ANY = Long.MAX_VALUE;
  private static final long SECOND_NS = 1_000_000_000;

  private final Venue venue = new Venue();
  private final Trader ann = venue.open("ann", new AccountLimits(ANY, ANY, ANY, 100, ANY, 30));
  private long nowNs = -SECOND_NS;

  @Test
  void shouldLimitEveryKindOfMessageSeparately() {
    final List<Consumer<ExchangeCommands>> kinds =
        List.of(
            ThrottleTest::order,
            c -> c.cancel(id("a"), id("a")),
            c -> c.massCancel(),
            c -> c.orderQuery(id("a")),
            c -> c.subscribe());
    kinds.forEach(kind -> assertEquals(34, flood("ann", kind)));
    assertEquals(0, flood("ann", c -> c.setHalted(Venue.ACME, true)));

    nowNs += SECOND_NS / 2;
    kinds.forEach(kind -> assertEquals(17, flood("ann", kind)));
  }

  @Test
  void shouldLetAnAccountCancelAllItsOrdersAtOnce() {
    IntStream.range(0, 100).forEach(i -> ann.buy("o" + i, 1, 1));
    flood("ann", ThrottleTest::order);
    ann.send(c -> c.massCancel());

    assertEquals(134, flood("ann", c -> c.cancel(id("a"), id("a"))));
  }

  @Test
  void shouldFollowANewRateWithoutALongDebt() {
    flood("ann", ThrottleTest::order);
    venue.define("ann", new AccountLimits(ANY, ANY, ANY, 100, ANY, 1));
    assertEquals(0, flood("ann", ThrottleTest::order));

    nowNs += SECOND_NS;
    assertEquals(2, flood("ann", ThrottleTest::order));
  }

  @Test
  void shouldLimitAStrangerButNeverTheOperatorsCommands() {
    venue.define("operator", new AccountLimits(ANY, ANY, ANY, 100, ANY, 1));

    assertEquals(1_101, flood("stranger", ThrottleTest::order));
    assertEquals(2, flood("operator", ThrottleTest::order));
    assertEquals(10_000, flood("operator", c -> c.setSuspended("ann", true)));
  }

  private static void order(final ExchangeCommands commands) {
    commands.newOrder(id("a"), Venue.ACME, Side.BUY, 1, 1);
  }

  /** Returns how many of 10,000 messages pass at one moment. */
  private long flood(final String principal, final Consumer<ExchangeCommands> message) {
    final Throttle throttle = venue.harness.stateMachine().throttle();
    final ExchangeCommands commands = new ExchangeCommands();
    message.accept(commands);
    return LongStream.range(0, 10_000)
        .map(
            i ->
                throttle.delayNs(
                    Throttle.Request.COMMAND,
                    principal,
                    nowNs,
                    commands.buffer(),
                    0,
                    commands.length()))
        .filter(delayNs -> delayNs == 0)
        .count();
  }
}
