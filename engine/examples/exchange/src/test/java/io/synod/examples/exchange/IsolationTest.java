package io.synod.examples.exchange;

import static io.synod.examples.exchange.Trader.id;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.synod.examples.exchange.codec.NewOrderEncoder;
import io.synod.examples.exchange.codec.Reason;
import io.synod.examples.exchange.codec.TimeInForce;
import io.synod.examples.exchange.protocol.AccountLimits;
import io.synod.examples.exchange.protocol.ClientOrderId;
import io.synod.examples.exchange.protocol.InstrumentSpec;
import io.synod.examples.exchange.protocol.Symbols;
import io.synod.server.NodeContext;
import java.lang.reflect.Method;
import java.net.URL;
import java.net.URLClassLoader;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests that one account can neither use up the capacity of others nor slow them down. */
class IsolationTest {
  private static final int IDS = 4_096;

  /** Random hashes exceed this length of a chain with a probability below 1e-12. */
  private static final int MAX_CHAIN = 16;

  @Test
  @Tag("thorough")
  void shouldServeAnAccountAfterOthersHaveUsedUpTheirShares() {
    final Venue venue = new Venue(8 << 20, new NodeContext());
    final Trader victim = venue.open("victim", AccountLimits.ofOpenOrders(800));
    for (int hog = 0; hog < 4; hog++) {
      venue.define("hog" + hog, Venue.LIMITS);
      final Trader trader = venue.connect("hog" + hog);
      for (int i = 0; trader.result() == null || trader.result().reason() == Reason.NONE; i++) {
        trader.buy("h" + i, 1, 1, order -> order.timeInForce(TimeInForce.IOC));
      }
    }

    for (int i = 0; i < 800; i++) {
      assertEquals(Reason.NONE, victim.buy("v" + i, 1, 2));
    }
  }

  @Test
  void shouldKeepOpenOrdersForSmallAccounts() {
    final Venue venue = new Venue(3 << 20, new NodeContext());
    final Trader hog = venue.open("hog", AccountLimits.ofOpenOrders(10_000));
    final Trader victim = venue.open("victim");
    IntStream.range(0, 2_000).forEach(i -> hog.buy("h" + i, 1, 1));

    assertEquals(Reason.NO_CAPACITY, hog.result().reason());
    IntStream.range(0, 100).forEach(i -> assertEquals(Reason.NONE, victim.buy("v" + i, 1, 1)));
    for (int account = 0; account < 10; account++) {
      final Trader small = venue.open("small" + account);
      IntStream.range(0, 100).forEach(i -> small.buy("s" + i, 1, 1));
    }
    assertEquals(Reason.NONE, hog.sell("close", 1, 1, o -> o.timeInForce(TimeInForce.IOC)));
  }

  @Test
  void shouldHoldAThousandDefaultAccountsOfWhichAnyRestsTenThousandOrders() {
    final Venue venue = new Venue();
    final AccountLimits limits = AccountLimits.ofOpenOrders(AccountLimits.DEFAULT_OPEN_ORDERS);
    for (int i = 0; i < 1_000; i++) {
      assertEquals(Reason.NONE, venue.define("account" + i, limits));
    }
    for (int i = 0; i < 50; i++) {
      assertEquals(
          Reason.NONE, venue.list(new InstrumentSpec(Symbols.pack("S" + i), 1, 1, 1, 10_000)));
    }
    final Consumer<NewOrderEncoder> timed =
        order -> order.timeInForce(TimeInForce.GTD).expireTimeNs(Long.MAX_VALUE);

    for (int account = 0; account < 1_000; account += 333) {
      final Trader maker = venue.connect("account" + account);
      for (int i = 0; i < 10_000; i++) {
        assertEquals(Reason.NONE, maker.buy("o" + i, 1, 1 + i % 100, timed));
      }
    }
    assertEquals(40_000, venue.harness.timerCount());
  }

  @Test
  void shouldThrottleOnlyTheAccountWhoseFillOrKillWalksTheBookInVain() {
    final Venue venue = new Venue();
    final Consumer<NewOrderEncoder> fillOrKill = order -> order.timeInForce(TimeInForce.FOK);
    final Trader maker = venue.open("maker", AccountLimits.ofOpenOrders(300));
    final Trader walker = venue.open("walker");
    IntStream.range(0, 300).forEach(i -> maker.sell("m" + i, 1, 100));

    assertEquals(Reason.NONE, walker.buy("a", 301, 100, fillOrKill));
    assertEquals(Reason.THROTTLED, walker.buy("x", 301, 100, fillOrKill));
    assertEquals(Reason.NONE, walker.buy("b", 1, 100));
    assertEquals(Reason.NONE, venue.open("other").buy("c", 1, 100, fillOrKill));

    venue.harness.advanceTime(Duration.ofMillis(1));
    assertEquals(Reason.NONE, walker.buy("d", 1, 100, fillOrKill));
  }

  /** Each family collides under a common hash function that has no key. */
  @Test
  void shouldSpreadPatternedIds() {
    final long inverseOfGoldenRatio = 0xF1DE_83E1_9937_733DL;
    assertSpread(i -> new ClientOrderId().set(i));
    assertSpread(i -> words(i * inverseOfGoldenRatio, 0));
    assertSpread(i -> words((long) i << 32 | i, 0));
    assertSpread(i -> words((long) i << 52, 0));
    assertSpread(i -> words(i, i));
    assertSpread(i -> words(i, -i));
    assertSpread(i -> words(i, -31L * i));
    assertSpread(i -> id(Integer.toBinaryString(i | IDS).replace("0", "Aa").replace("1", "BB")));
  }

  /** An attacker can run the same code, and search for ids that collide there. */
  @Test
  void shouldSpreadIdsThatCollideInAnotherProcess() throws Exception {
    final URL[] classes = {
      ClientOrderId.class.getProtectionDomain().getCodeSource().getLocation(),
      DirectBuffer.class.getProtectionDomain().getCodeSource().getLocation()
    };
    final List<ClientOrderId> colliding = new ArrayList<>();
    try (URLClassLoader loader =
        new URLClassLoader(classes, ClassLoader.getPlatformClassLoader())) {
      final Object foreign =
          loader.loadClass(ClientOrderId.class.getName()).getConstructor().newInstance();
      final Method set = foreign.getClass().getMethod("set", long.class);
      for (long number = 0; colliding.size() < 2 * MAX_CHAIN; number++) {
        if ((set.invoke(foreign, number).hashCode() & (2 * IDS - 1)) == 0) {
          colliding.add(new ClientOrderId().set(number));
        }
      }
    }

    assertSpread(colliding);
  }

  private static void assertSpread(final IntFunction<ClientOrderId> family) {
    assertSpread(IntStream.range(0, IDS).mapToObj(family).toList());
  }

  /** Counts the chains in a table like that of an account with {@link #IDS} orders. */
  private static void assertSpread(final List<ClientOrderId> ids) {
    final int[] chains = new int[2 * IDS];
    ids.forEach(id -> chains[id.hashCode() & (chains.length - 1)]++);
    final int longest = Arrays.stream(chains).max().orElseThrow();
    assertTrue(longest <= MAX_CHAIN, "longest=" + longest);
  }

  private static ClientOrderId words(final long first, final long last) {
    final UnsafeBuffer bytes = new UnsafeBuffer(new byte[ClientOrderId.LENGTH]);
    bytes.putLong(0, first);
    bytes.putLong(ClientOrderId.LENGTH - Long.BYTES, last);
    return new ClientOrderId().read(bytes, 0);
  }
}
