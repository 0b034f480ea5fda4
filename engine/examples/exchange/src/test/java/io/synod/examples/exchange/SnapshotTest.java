package io.synod.examples.exchange;

import static io.synod.examples.exchange.Trader.id;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.synod.examples.exchange.codec.Reason;
import io.synod.examples.exchange.codec.Side;
import io.synod.examples.exchange.codec.TimeInForce;
import io.synod.examples.exchange.engine.ExchangeMachine;
import io.synod.examples.exchange.protocol.AccountLimits;
import io.synod.server.NodeContext;
import io.synod.server.internal.statemachine.SnapshotHash;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import org.agrona.DirectBuffer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class SnapshotTest {
  @Test
  void shouldContinueIdenticallyIfItIsRestoredAfterEveryCommand() {
    final Venue plain = new Venue();
    final Venue restored = new Venue();

    assertEquals(trade(plain, () -> {}), trade(restored, restored.harness::snapshotRoundTrip));

    assertEquals(plain.harness.events(), restored.harness.events());
    assertArrayEquals(plain.harness.snapshotRoundTrip(), restored.harness.snapshotRoundTrip());
  }

  @Test
  void shouldReplaceAnEarlierState() {
    final Venue venue = new Venue();
    final Trader alice = venue.open("alice");
    final byte[] empty = venue.harness.snapshotRoundTrip();
    final ExchangeMachine machine = venue.harness.stateMachine();
    final long hash = SnapshotHash.of(machine, 1);
    alice.buy("a", 1, 100);
    assertNotEquals(hash, SnapshotHash.of(machine, 1));

    final ByteBuffer bytes = ByteBuffer.wrap(empty);
    machine.loadSnapshot((buffer, offset, length) -> buffer.putBytes(offset, bytes, length));

    assertEquals(hash, SnapshotHash.of(machine, 1));
    assertEquals(Reason.NONE, alice.buy("a", 2, 99));
    assertEquals("BUY 2@99", venue.depth());
  }

  @Test
  void shouldRefuseAForeignSnapshot() {
    final IllegalArgumentException refusal =
        assertThrows(
            IllegalArgumentException.class,
            () -> new Venue().harness.loadSnapshot(1, new byte[100]));

    assertTrue(refusal.getMessage().contains("not a snapshot of the exchange"));
  }

  @ParameterizedTest
  @ValueSource(longs = {1 << 20, 400 << 20})
  void shouldKeepTheInitialHeapOfItsSnapshot(final long heapBytes) {
    final Venue original = new Venue(heapBytes, new NodeContext());
    original.open("alice").buy("a", 1, 100);
    final byte[] snapshot = original.harness.snapshotRoundTrip();
    final Venue venue = new Venue();

    venue.harness.loadSnapshot(1, snapshot);

    assertEquals("BUY 1@100", venue.connect("alice").depth(Venue.ACME));
    assertArrayEquals(snapshot, venue.harness.snapshotRoundTrip());
  }

  @Test
  void shouldCancelAnOrderForWhichASmallerExchangeHasNoTimer() {
    final Venue original = new Venue();
    original.define("alice", AccountLimits.ofOpenOrders(3_000));
    final Venue venue = new Venue(1 << 20, new NodeContext());
    venue.harness.loadSnapshot(1, original.harness.snapshotRoundTrip());
    final Trader alice = venue.connect("alice");
    final long expiryNs = venue.harness.clusterTimeNs() + Duration.ofHours(1).toNanos();
    final int timers = venue.harness.stateMachine().declaration().maxTimers();

    for (int i = 0; i <= timers; i++) {
      alice.buy("a" + i, 1, 100, o -> o.timeInForce(TimeInForce.GTD).expireTimeNs(expiryNs));
    }
    alice.buy("b", 1, 100);
    alice.send(
        c ->
            c.replace(id(""), id("b"), 100, 1).timeInForce(TimeInForce.GTD).expireTimeNs(expiryNs));
    assertEquals("BUY " + timers + "@100", alice.depth(Venue.ACME));

    // The mass cancel exceeds its budget, and gets no timer to continue later.
    for (int i = 0; i < 1_500; i++) {
      alice.sell("c" + i, 1, 200);
    }
    alice.send(c -> c.massCancel().side(Side.SELL));
    assertEquals("BUY " + timers + "@100", alice.depth(Venue.ACME));
  }

  /** In the earlier layout, a count of orders stands where the current one has the heap. */
  @ParameterizedTest
  @ValueSource(longs = {0, 1, 100 << 20, 1L << 41})
  void shouldRecogniseTheEarlierLayoutAfterAnyNumberOfOrders(final long orders) {
    final ByteBuffer bytes = ByteBuffer.allocate(17 * Long.BYTES).order(ByteOrder.LITTLE_ENDIAN);
    bytes.put("EXCHANGE".getBytes(StandardCharsets.US_ASCII)).putLong(100 << 20);
    bytes.putLong(orders).putLong(orders).putLong(0).putLong(3 * orders).putLong(orders);
    final Venue venue = new Venue();

    venue.harness.loadSnapshot(1, bytes.array());

    final Trader operator = venue.connect(ExchangeMachine.OPERATOR);
    operator.send(commands -> commands.defineInstrument(Venue.SPEC));
    operator.send(commands -> commands.defineAccount(ExchangeMachine.OPERATOR, Venue.LIMITS));
    assertEquals(Reason.NONE, operator.buy("a", 1, 100));
    assertEquals(orders + 1, operator.result().orderId());
  }

  /** Ends some trading days, so that the pages of the history are reused. */
  private static List<DirectBuffer> trade(final Venue venue, final Runnable afterCommand) {
    final Trader alice = venue.open("alice", AccountLimits.ofOpenOrders(6));
    final Trader bob = venue.open("bob");
    for (int i = 0; i < 30; i++) {
      // Orders that expire together do so in the order of their timer ids.
      final long expiryNs = venue.harness.clusterTimeNs() + 5 - i % 5;
      final String id = "a" + i;
      alice.buy(id, 3, 100 + i % 2, o -> o.timeInForce(TimeInForce.GTD).expireTimeNs(expiryNs));
      afterCommand.run();
      alice.send(c -> c.replace(id(id + "r"), id(id), 100, 4));
      afterCommand.run();
      bob.sell("b" + i, 1, 100);
      afterCommand.run();
      if (i % 7 == 0) {
        alice.endDay();
      }
      venue.harness.advanceTime(Duration.ofNanos(1));
    }
    return venue.harness.pushes(alice.session());
  }
}
