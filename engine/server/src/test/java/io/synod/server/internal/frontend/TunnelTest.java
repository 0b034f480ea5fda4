package io.synod.server.internal.frontend;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.synod.client.internal.protocol.ClientLimits;
import io.synod.server.internal.wire.RelaySegment;
import java.nio.ByteOrder;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.stream.Stream;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.CachedNanoClock;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Test;

/** Connects the tunnel tables of two nodes through a network that the test controls. */
class TunnelTest {
  private static final long MILLISECOND = 1_000_000;
  private static final int FOLLOWER = 0;
  private static final int LEADER = 1;
  private static final int LONGEST = ClientLimits.MAX_COMMAND_LENGTH;

  private record Packet(int to, RelaySegment segment) {}

  private static final class End implements Tunnel.Receiver {
    final List<byte[]> messages = new ArrayList<>();
    final Tunnel tunnel;
    boolean isReading = true;
    boolean isClosed;

    End(final Tunnel tunnel) {
      this.tunnel = tunnel;
    }

    @Override
    public boolean onMessage(final DirectBuffer buffer, final int offset, final int length) {
      if (isReading) {
        final byte[] bytes = new byte[length];
        buffer.getBytes(offset, bytes);
        messages.add(bytes);
      }
      return isReading;
    }

    @Override
    public void onClosed() {
      isClosed = true;
    }

    boolean offer(final byte[] bytes) {
      return tunnel.offer(new UnsafeBuffer(bytes), 0, bytes.length) > 0;
    }
  }

  private final Random random = new Random(1);
  private final CachedNanoClock clock = new CachedNanoClock();
  private final List<Packet> network = new ArrayList<>();
  private final List<End> accepted = new ArrayList<>();
  private final TunnelTable[] tables = {table(), table()};
  private double faults;

  @Test
  void shouldDeliverEveryMessageOnceAndInOrderDespiteLossDuplicationAndReordering() {
    faults = 0.05;
    final End follower = open();
    final List<byte[]> messages = new ArrayList<>();
    for (int i = 0; i < 300; i++) {
      final byte[] bytes = new byte[i == 100 ? 3 * Tunnel.WINDOW : random.nextInt(2_000)];
      random.nextBytes(bytes);
      messages.add(bytes);
    }
    int offered = 0;
    int echoed = 0;
    while (follower.messages.size() < messages.size() && !follower.isClosed) {
      offered += offered < messages.size() && follower.offer(messages.get(offered)) ? 1 : 0;
      run(1);
      for (final End leader : accepted) {
        leader.isReading = random.nextBoolean();
        echoed +=
            echoed < leader.messages.size() && leader.offer(leader.messages.get(echoed)) ? 1 : 0;
      }
    }
    assertArrayEquals(messages.toArray(), follower.messages.toArray());
  }

  @Test
  void shouldBackPressureOnlyTheTunnelWhoseReceiverDoesNotRead() {
    final End slow = connect();
    final End quick = connect();
    accepted.get(0).isReading = false;
    int taken = 0;
    for (int i = 0; i < 1_000; i++) {
      taken += slow.offer(new byte[1_000]) ? 1 : 0;
      assertTrue(quick.offer(new byte[1_000]));
      run(5);
    }
    assertEquals(2 * Tunnel.WINDOW / 1_000.0, taken, 2);
    accepted.get(0).isReading = true;
    run(20);
    assertEquals(1 + taken, accepted.get(0).messages.size());
    assertEquals(1 + 1_000, accepted.get(1).messages.size());
  }

  @Test
  void shouldCarryTheLongestMessagesBothWaysInBoundedMemory() {
    final List<End> ends = Stream.generate(this::connect).limit(10).toList();
    final List<End> waiting = new ArrayList<>(ends);
    final byte[] longest = new byte[LONGEST];
    waiting.removeIf(end -> end.offer(longest));
    assertFalse(waiting.isEmpty());
    waiting.addAll(accepted);
    for (int i = 0; i < 5_000; i++) {
      waiting.removeIf(end -> end.offer(longest));
      run(1);
      assertTrue(tables[FOLLOWER].bufferBytes() <= ConnectionLimits.RELAY_BUFFER_BUDGET);
      assertTrue(tables[LEADER].bufferBytes() <= ConnectionLimits.RELAY_BUFFER_BUDGET);
    }
    accepted.forEach(end -> assertEquals(2, end.messages.size()));
    ends.forEach(end -> assertEquals(1, end.messages.size()));
    ends.forEach(end -> end.tunnel.close());
    run(3);
    assertEquals(0, tables[FOLLOWER].bufferBytes() + tables[LEADER].bufferBytes());
  }

  @Test
  void shouldNotSpliceTheStreamOfAnEndThatALateDuplicateHasOpened() {
    final End follower = open();
    follower.offer(new byte[1]);
    tables[FOLLOWER].send();
    final Packet opening = network.get(0);
    run(2);
    accepted.get(0).offer(new byte[8]);
    run(2);

    accepted.get(0).tunnel.close();
    tables[LEADER].poll();
    network.clear();
    tables[LEADER].onRelay(FOLLOWER, opening.segment());
    accepted.get(1).offer(new byte[8]);
    accepted.get(1).offer(new byte[9]);
    run(2);

    assertEquals(1, follower.messages.size());
    assertTrue(follower.isClosed);
  }

  @Test
  void shouldStayOpenWhileIdleAndCloseBothEndsInAPartition() {
    final End follower = connect();
    run(3 * (int) (Tunnel.TIMEOUT_NS / MILLISECOND));
    assertFalse(follower.isClosed);
    faults = 1;
    run(1 + 2 * (int) (Tunnel.TIMEOUT_NS / MILLISECOND));
    assertTrue(follower.isClosed && accepted.get(0).isClosed);
  }

  @Test
  void shouldCloseIfAMessageIsLongerThanTheClientsStreamCanCarry() {
    final End follower = connect();
    accepted.get(0).offer(new byte[LONGEST + 1]);
    run(3);
    assertTrue(follower.isClosed);
  }

  @Test
  void shouldCloseIfAMessageHasANegativeLength() {
    final RelaySegment segment = new RelaySegment();
    final UnsafeBuffer bytes = new UnsafeBuffer(new byte[1_000]);
    bytes.putInt(0, Integer.MIN_VALUE, ByteOrder.LITTLE_ENDIAN);
    segment.buffer = bytes;
    for (final int length : new int[] {8, 1_000}) {
      segment.length = length;
      tables[LEADER].onRelay(FOLLOWER, segment);
      segment.position += length;
    }

    tables[LEADER].poll();
    assertTrue(accepted.get(0).isClosed);
  }

  private End open() {
    final End end = new End(tables[FOLLOWER].open(LEADER, LONGEST));
    end.tunnel.receiver(end);
    return end;
  }

  private End connect() {
    final End end = open();
    end.offer(new byte[1]);
    run(3);
    return end;
  }

  private TunnelTable table() {
    return new TunnelTable(
        32,
        1 << 16,
        this::send,
        random,
        clock,
        new FrontendCounts(),
        tunnel -> {
          final End end = new End(tunnel);
          accepted.add(end);
          return end;
        });
  }

  private boolean send(final int to, final RelaySegment segment) {
    final RelaySegment copy = new RelaySegment();
    copy.tunnel = segment.tunnel;
    copy.nonce = segment.nonce;
    copy.position = segment.position;
    copy.received = segment.received;
    copy.window = segment.window;
    copy.length = segment.length;
    final byte[] bytes = new byte[segment.length];
    segment.buffer.getBytes(segment.offset, bytes);
    copy.buffer = new UnsafeBuffer(bytes);
    return !isFaulty() && network.add(new Packet(to, copy));
  }

  private void run(final int milliseconds) {
    for (int i = 0; i < milliseconds; i++) {
      clock.advance(MILLISECOND);
      final List<Packet> packets = List.copyOf(network);
      network.clear();
      for (final Packet packet : packets) {
        if (!isFaulty()) {
          tables[packet.to()].onRelay(1 - packet.to(), packet.segment());
        }
        // A copy that arrives later is a duplicate, or a reordering if the original was lost.
        if (faults < 1 && isFaulty()) {
          network.add(packet);
        }
      }
      for (final TunnelTable table : tables) {
        table.poll();
        table.send();
      }
    }
  }

  private boolean isFaulty() {
    return random.nextDouble() < faults;
  }
}
