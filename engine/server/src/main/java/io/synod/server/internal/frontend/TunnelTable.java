package io.synod.server.internal.frontend;

import io.synod.client.internal.protocol.ClientLimits;
import io.synod.server.internal.wire.RelayHandler;
import io.synod.server.internal.wire.RelaySegment;
import io.synod.server.internal.wire.RelaySender;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import java.util.random.RandomGenerator;
import org.agrona.DirectBuffer;
import org.agrona.collections.Long2ObjectHashMap;
import org.agrona.concurrent.NanoClock;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Owns the tunnels of a node: those that it has opened to relay its clients, and those that other
 * nodes have opened to it. Their number, their memory and their work in a duty cycle are bounded.
 * Segments travel on the stream for catch-up traffic, so they never queue in front of a vote or a
 * heartbeat.
 */
final class TunnelTable implements RelayHandler {
  /** A segment of this length fits into one datagram of the default MTU. */
  private static final int MAX_SEGMENT_LENGTH = 1152;

  /** Bounds the messages delivered, and the segments sent, in one duty cycle. */
  private static final int WORK_LIMIT = 32;

  private final Long2ObjectHashMap<Tunnel> byId = new Long2ObjectHashMap<>();
  private final List<Tunnel> tunnels = new ArrayList<>();

  // With a single budget, two nodes could fill it with bytes that the other has no space to
  // receive.
  private final ByteQueue.Budget outbound =
      new ByteQueue.Budget(ConnectionLimits.RELAY_BUFFER_BUDGET / 2);
  private final ByteQueue.Budget inbound =
      new ByteQueue.Budget(ConnectionLimits.RELAY_BUFFER_BUDGET / 2);

  private final RelaySegment segment = new RelaySegment();
  private final DirectBuffer noBytes = new UnsafeBuffer(new byte[0]);
  private final RelaySender sender;
  private final RandomGenerator random;
  private final NanoClock clock;
  private final FrontendCounts counts;
  private final Function<Tunnel, Tunnel.Receiver> acceptor;
  private final int maxTunnels;
  private final int segmentLength;

  /** The tunnel that is served first. It moves in each duty cycle, so that none starves. */
  private int first;

  /**
   * Creates an empty table.
   *
   * @param maxValueLength the most bytes that a peer message may carry.
   * @param acceptor creates the receiver for a tunnel that another node opens.
   */
  TunnelTable(
      final int maxTunnels,
      final int maxValueLength,
      final RelaySender sender,
      final RandomGenerator random,
      final NanoClock clock,
      final FrontendCounts counts,
      final Function<Tunnel, Tunnel.Receiver> acceptor) {
    this.maxTunnels = maxTunnels;
    this.sender = sender;
    this.random = random;
    this.clock = clock;
    this.counts = counts;
    this.acceptor = acceptor;
    segmentLength = Math.min(MAX_SEGMENT_LENGTH, maxValueLength);
  }

  boolean isEmpty() {
    return tunnels.isEmpty();
  }

  /** Returns the capacity in bytes of the buffers of all tunnels. */
  long bufferBytes() {
    return outbound.used() + inbound.used();
  }

  /** Opens a tunnel, whose receiver the caller must set. Returns null if there are too many. */
  Tunnel open(final int peer, final int maxReceivedLength) {
    return add(random.nextLong(), peer, 0, maxReceivedLength);
  }

  @Override
  public void onRelay(final int from, final RelaySegment arrived) {
    Tunnel tunnel = byId.get(arrived.tunnel);
    if (tunnel == null && arrived.window != RelaySegment.CLOSED) {
      tunnel = arrived.nonce == 0 ? accept(from, arrived.tunnel) : null;
      if (tunnel == null) {
        sendClosed(from, arrived.tunnel);
      }
    }
    if (tunnel != null && tunnel.peer == from && !tunnel.isClosed()) {
      tunnel.onSegment(arrived, clock.nanoTime());
    }
  }

  /** Delivers received messages and removes closed tunnels. Returns the work count. */
  int poll() {
    int work = 0;
    for (int i = 0, size = tunnels.size(); i < size && work < WORK_LIMIT; i++) {
      work += tunnels.get((first + i) % size).deliver(WORK_LIMIT - work);
    }
    for (int i = tunnels.size() - 1; i >= 0; i--) {
      final Tunnel tunnel = tunnels.get(i);
      if (tunnel.isClosed()) {
        tunnels.remove(i);
        byId.remove(tunnel.id);
        sendClosed(tunnel.peer, tunnel.id);
        tunnel.dispose();
        work++;
      }
    }
    return work;
  }

  /** Checks the timers and sends the segments that are due. Returns the work count. */
  int send() {
    final int size = tunnels.size();
    if (size == 0) {
      return 0;
    }
    final long nowNs = clock.nanoTime();
    int work = 0;
    for (int i = 0; i < size; i++) {
      final Tunnel tunnel = tunnels.get((first + i) % size);
      counts.relayRetransmissions += tunnel.checkTimers(nowNs) ? 1 : 0;
      while (work < WORK_LIMIT && tunnel.send(sender, segment, segmentLength, nowNs)) {
        work++;
      }
    }
    first = (first + 1) % size;
    return work;
  }

  /** The relay's transport has limited the length, and the frontend checks each command. */
  private Tunnel accept(final int from, final long id) {
    final int maxLength = ConnectionLimits.maxMessageLength(ClientLimits.MAX_COMMAND_LENGTH);
    final Tunnel tunnel = add(id, from, random.nextLong() | 1, maxLength);
    if (tunnel != null) {
      tunnel.receiver(acceptor.apply(tunnel));
    }
    return tunnel;
  }

  private Tunnel add(final long id, final int peer, final long nonce, final int maxReceivedLength) {
    if (tunnels.size() >= maxTunnels) {
      counts.overLimit++;
      return null;
    }
    final Tunnel tunnel =
        new Tunnel(
            id,
            peer,
            nonce,
            maxReceivedLength,
            new ByteQueue(outbound),
            new ByteQueue(inbound),
            clock.nanoTime());
    tunnels.add(tunnel);
    byId.put(id, tunnel);
    return tunnel;
  }

  /** If this message is lost, the next segment of the other end causes another one. */
  private void sendClosed(final int to, final long id) {
    segment.tunnel = id;
    segment.nonce = 0;
    segment.position = 0;
    segment.received = 0;
    segment.window = RelaySegment.CLOSED;
    segment.buffer = noBytes;
    segment.offset = 0;
    segment.length = 0;
    sender.relay(to, segment);
  }
}
