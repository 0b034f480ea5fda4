package io.synod.examples.exchange;

import static io.synod.examples.exchange.Trader.id;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.synod.examples.exchange.codec.Reason;
import io.synod.examples.exchange.codec.TimeInForce;
import io.synod.examples.exchange.engine.ExchangeMachine;
import io.synod.examples.exchange.protocol.AccountLimits;
import io.synod.server.NodeContext;
import io.synod.server.internal.statemachine.SnapshotHash;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import org.agrona.DirectBuffer;
import org.junit.jupiter.api.Test;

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
    final byte[] smaller = new Venue(1 << 20, new NodeContext()).harness.snapshotRoundTrip();

    assertTrue(refusal(smaller).contains("needs an exchange with initialHeapBytes=1048576"));
    assertTrue(refusal(new byte[100]).contains("not a snapshot of the exchange"));
  }

  private static String refusal(final byte[] snapshot) {
    return assertThrows(
            IllegalArgumentException.class, () -> new Venue().harness.loadSnapshot(1, snapshot))
        .getMessage();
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
