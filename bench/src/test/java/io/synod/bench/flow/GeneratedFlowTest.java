package io.synod.bench.flow;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.sun.management.ThreadMXBean;
import io.synod.bench.load.CommandSupplier;
import io.synod.examples.exchange.codec.ExecType;
import io.synod.examples.exchange.codec.Side;
import io.synod.examples.exchange.engine.Book;
import io.synod.server.internal.statemachine.SnapshotHash;
import java.lang.management.ManagementFactory;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

@Tag("slow")
class GeneratedFlowTest {
  private static final int SYMBOLS = 50;
  private static final int ORDERS_PER_SYMBOL = 100;
  private static final int COMMANDS = 300_000;

  @ParameterizedTest
  @EnumSource(FlowProfile.class)
  void shouldCauseNoRejectionInTheExchange(final FlowProfile profile) {
    final FlowDriver driver = driver(profile, 3);

    driver.run(COMMANDS);

    assertEquals(0, driver.rejected);
    assertEquals(0, driver.unfilled, "every execution must fill completely");
    assertTrue(driver.machine.exchange().tradeCount() > COMMANDS / 200);
    for (int symbol = 0; symbol < SYMBOLS; symbol++) {
      final Book book = driver.book(symbol);
      final int orders = book.orders(Side.BUY).size() + book.orders(Side.SELL).size();
      assertTrue(orders >= ORDERS_PER_SYMBOL / 4, "orders=" + orders);
      assertTrue(orders <= ORDERS_PER_SYMBOL, "orders=" + orders);
    }
  }

  @Test
  void shouldEndTheDayOnlyWhenTheDefaultExchangeIsNearlyFull() {
    final GeneratedFlow flow = new GeneratedFlow(FlowProfile.ITCH, 64, 512, 1, 1);
    final FlowDriver driver = new FlowDriver(flow);
    driver.run(5_000_000);
    assertEquals(0, flow.endedDays());

    driver.run(3_000_000);

    assertEquals(1, flow.endedDays());
    for (int i = 0; i < 2; i++) {
      flow.onNoCapacity();
      driver.run(10);
      assertEquals(2, flow.endedDays());
    }
    assertEquals(0, driver.rejected);
  }

  @Test
  void shouldRemoveTheOrdersThatItHasLostTrackOf() {
    final FlowDriver driver = new FlowDriver(new GeneratedFlow(FlowProfile.ITCH, 1, 100, 1, 1));
    for (int i = 0; i < 1000; i++) {
      driver.run(9);
      driver.lose();
    }
    assertTrue(driver.openOrders() > 100, "orders=" + driver.openOrders());

    driver.run(60_000);
    driver.rejected = 0;
    driver.run(10_000);

    assertEquals(0, driver.rejected);
    assertTrue(driver.openOrders() <= 100, "orders=" + driver.openOrders());
  }

  @Test
  void shouldMostlyAddAndDeleteWhenTheProfileIsItch() {
    final FlowDriver driver = driver(FlowProfile.ITCH, 5);
    driver.run(COMMANDS);

    assertShare(0.48, driver, ExecType.NEW);
    assertShare(0.47, driver, ExecType.CANCELLED);
    assertShare(0.05, driver, ExecType.REPLACED);
  }

  @Test
  void shouldMostlyReplaceWhenTheProfileIsMarketMaker() {
    final FlowDriver driver = driver(FlowProfile.MARKET_MAKER, 5);
    driver.run(COMMANDS);

    assertShare(0.91, driver, ExecType.REPLACED);
  }

  @Test
  void shouldBeTheSameWhenTheSeedIsTheSame() {
    final FlowDriver one = driver(FlowProfile.ITCH, 9);
    final FlowDriver same = driver(FlowProfile.ITCH, 9);
    final FlowDriver other = driver(FlowProfile.ITCH, 10);
    one.run(20_000);
    same.run(20_000);
    other.run(20_000);

    assertEquals(SnapshotHash.of(one.machine, 1), SnapshotHash.of(same.machine, 1));
    assertNotEquals(SnapshotHash.of(one.machine, 1), SnapshotHash.of(other.machine, 1));
  }

  @Test
  void shouldHaveBurstsAndAMeanGapOfOne() {
    final CommandSupplier flow =
        new GeneratedFlow(FlowProfile.ITCH, SYMBOLS, ORDERS_PER_SYMBOL, 1, 4);
    final UnsafeBuffer buffer = new UnsafeBuffer(new byte[256]);
    double sum = 0;
    int near = 0;
    for (int i = 0; i < COMMANDS; i++) {
      flow.next(buffer, 0);
      sum += flow.gap();
      near += flow.gap() < 0.1 ? 1 : 0;
    }
    assertEquals(1.0, sum / COMMANDS, 0.05);
    assertTrue(near > COMMANDS * 0.8, "near=" + near);
  }

  @ParameterizedTest
  @EnumSource(FlowProfile.class)
  void shouldAllocateNothingWhenTheFlowAndTheBookAreWarm(final FlowProfile profile) {
    final ThreadMXBean threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
    final long thread = Thread.currentThread().getId();
    final FlowDriver driver =
        new FlowDriver(new GeneratedFlow(profile, SYMBOLS, 64, 1, 6), TradingDays.afterFirstDay());
    driver.run(500_000);
    long minBytes = Long.MAX_VALUE;
    for (int i = 0; i < 5 && minBytes > 0; i++) {
      final long before = threads.getThreadAllocatedBytes(thread);
      driver.run(200_000);
      minBytes = Math.min(minBytes, threads.getThreadAllocatedBytes(thread) - before);
    }
    assertEquals(0, minBytes, "bytes allocated in the best window of 200,000 commands");
    assertEquals(0, driver.rejected);
  }

  @Test
  void shouldRefuseSettingsWhenTheyAreOutOfRange() {
    assertRefused("symbols=0", () -> new GeneratedFlow(FlowProfile.ITCH, 0, 8, 1, 1));
    assertRefused("ordersPerSymbol=7", () -> new GeneratedFlow(FlowProfile.ITCH, 1, 7, 1, 1));
    assertRefused("firstOrderId=0", () -> new GeneratedFlow(FlowProfile.ITCH, 1, 8, 0, 1));
  }

  private static void assertRefused(final String part, final Runnable action) {
    final IllegalArgumentException error =
        assertThrows(IllegalArgumentException.class, action::run);
    assertTrue(error.getMessage().contains(part), error.getMessage());
  }

  private static void assertShare(
      final double expected, final FlowDriver driver, final ExecType kind) {
    assertEquals(expected, driver.reports(kind) / (double) COMMANDS, 0.02, kind.toString());
  }

  private static FlowDriver driver(final FlowProfile profile, final long seed) {
    return new FlowDriver(new GeneratedFlow(profile, SYMBOLS, ORDERS_PER_SYMBOL, 1, seed));
  }
}
