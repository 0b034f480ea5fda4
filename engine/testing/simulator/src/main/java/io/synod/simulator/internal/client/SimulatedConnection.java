package io.synod.simulator.internal.client;

import io.synod.codec.client.ConnectDecoder;
import io.synod.net.protocol.ByteStream;
import io.synod.simulator.internal.check.ReplyCheck;
import io.synod.simulator.internal.cluster.ClientMessages;
import io.synod.simulator.internal.cluster.SimulatedCluster;
import io.synod.simulator.internal.cluster.Subject;
import io.synod.simulator.internal.cluster.TraceEvent;
import io.synod.simulator.internal.plan.SeededRandom;
import java.nio.Buffer;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Deque;
import java.util.List;

/**
 * One TCP connection from a client to a node, perhaps forwarded by another node. A segment that is
 * lost or cannot pass holds back its direction until a retransmission, whose timer backs off
 * without a bound. A client that waits for that timer therefore fails the checks of liveness.
 */
public final class SimulatedConnection {
  private static final int MIN_WINDOW = 256;
  private static final byte[] FIN = {};

  private final ClientNetwork network;
  private final SimulatedCluster cluster;
  private final SeededRandom random;
  private final ClientNetwork.Receiver receiver;
  private final int client;
  private final int entry;
  private final int node;
  private final String port;
  private final String certifiedName;
  private final int window;
  private final End clientEnd = new End();
  private final End nodeEnd = new End();
  private final ClientMessages reader = new ClientMessages();
  private final ReplyCheck replyCheck;

  /** The incarnation that has accepted the connection, or null until then. */
  private ClientNetwork.NodeTransport transport;

  /** True if the connection carries no more bytes. Its ends may not know that. */
  private boolean isDead;

  private long session;

  /**
   * Starts to connect.
   *
   * @param entry the node at the endpoint.
   * @param node the node at which the connection ends. The entry forwards it if the two differ.
   * @param certifiedName the name in the client's certificate, or null if it has none.
   */
  SimulatedConnection(
      final ClientNetwork network,
      final int client,
      final String endpoint,
      final int entry,
      final int node,
      final String certifiedName,
      final ClientNetwork.Receiver receiver) {
    this.network = network;
    this.client = client;
    this.entry = entry;
    this.node = node;
    this.certifiedName = certifiedName;
    this.receiver = receiver;
    cluster = network.cluster;
    random = network.random;
    port = endpoint.substring(endpoint.indexOf(':'));
    window = MIN_WINDOW << (random.nextInt(4) == 0 ? random.nextInt(8) : 8);
    replyCheck = new ReplyCheck(node, network.confirmedBySession);
    network.scheduler.schedule(delayNs(), () -> establish(firstTimeoutNs()));
  }

  String certifiedName() {
    return certifiedName;
  }

  End clientEnd() {
    return clientEnd;
  }

  End nodeEnd() {
    return nodeEnd;
  }

  /** The kernel resets the connections of a process. A host that crashes sends nothing. */
  void onCrash() {
    die(random.nextInt(4) > 0);
  }

  private void establish(final long timeoutNs) {
    if (clientEnd.failure != null) {
      return;
    }
    if (!isPassable() || random.chance(network.loss)) {
      if (entry != node && network.passes(client, entry) && network.transport(entry) != null) {
        network.transport(entry).failing.add(node);
      }
      network.scheduler.schedule(timeoutNs, () -> establish(2 * timeoutNs));
    } else if (network.transport(entry) == null
        || network.transport(node) == null
        || !cluster.node(entry).address().endsWith(port)) {
      // A node that has moved no longer listens at its old port.
      clientEnd.onEnded();
    } else {
      transport = network.transport(node);
      transport.connections.put(this, null);
      if (entry != node) {
        network.transport(entry).forwarded.add(this);
      }
      nodeEnd.wake();
      clientEnd.wake();
    }
  }

  private boolean isPassable() {
    return network.passes(client, entry)
        && (entry == node
            || network.transport(node) == null
            || network.transport(entry) == null
            || network.forwards(entry, node));
  }

  /** Each end learns of a reset after its own delay, or when it next sends. */
  private void die(final boolean isNoticed) {
    if (!isDead) {
      isDead = true;
      if (isNoticed) {
        clientEnd.reset();
        nodeEnd.reset();
      }
    }
  }

  private long firstTimeoutNs() {
    return network.plan.clientRetryNs() / 2;
  }

  private long delayNs() {
    final long drawnNs = 10_000 + random.nextLong(network.plan.clientDelayNs());
    return random.chance(network.tail) ? drawnNs * (1 + random.nextInt(100)) : drawnNs;
  }

  /** Sometimes shortens a read or a write, perhaps to nothing. */
  private int shorten(final int length) {
    return length > 0 && !network.isInstant && random.chance(network.refusal)
        ? random.nextInt(length)
        : length;
  }

  private void onFrameSent(final End sender, final byte[] frame) {
    reader.read(frame);
    if (sender == nodeEnd) {
      replyCheck.onSent(reader);
      if (reader.connected() != null) {
        session = reader.connected().sessionId();
      }
    } else if (reader.templateId() == ConnectDecoder.TEMPLATE_ID) {
      receiver.onConnectSent(reader.connectEpoch());
    } else {
      replyCheck.onRequest(reader);
    }
    if (network.observer != null) {
      trace(isDead || !network.passes(client, entry));
    }
  }

  /** Shows the observer the requests or replies of the message that the reader holds. */
  private void trace(final boolean isLost) {
    final long nowNs = cluster.nowNs();
    reader.forEachRequest(
        (sequence, offset, length) ->
            network.observer.accept(
                new TraceEvent.Asked(
                    nowNs, client, node, name(sequence), reader.bytes(offset, length), isLost)));
    if (reader.replies() != null) {
      final long instance = reader.replies().instance();
      reader.forEachReply(
          (sequence, offset, length) ->
              network.observer.accept(
                  new TraceEvent.Answered(
                      nowNs,
                      node,
                      client,
                      name(sequence),
                      instance,
                      reader.bytes(offset, length),
                      isLost)));
    }
  }

  private Subject.Command name(final long sequence) {
    return reader.isOfQueries()
        ? new Subject.Command(Subject.QUERY, receiver.queryName(sequence))
        : new Subject.Command(session, sequence);
  }

  /** The socket of the client or of the node, with the direction in which it sends. */
  public final class End implements ByteStream {
    private final Deque<ByteBuffer> received = new ArrayDeque<>();

    /** The segments that wait for a retransmission. */
    private final List<byte[]> held = new ArrayList<>();

    /** The sent bytes that do not form a whole frame yet. */
    private byte[] partial = FIN;

    private int unread;
    private long lastDueNs;
    private boolean hasEnded;
    private String failure;

    public boolean isToNode() {
      return this == clientEnd;
    }

    boolean isReadable() {
      return hasEnded || !received.isEmpty();
    }

    @Override
    public int read(final ByteBuffer target) {
      if (received.isEmpty()) {
        failure = hasEnded ? "the connection was closed or refused" : null;
        return hasEnded ? END : 0;
      }
      final int length =
          shorten(
              Math.min(target.remaining(), received.stream().mapToInt(Buffer::remaining).sum()));
      for (int left = length; left > 0; ) {
        final ByteBuffer segment = received.peek();
        final int count = Math.min(left, segment.remaining());
        target.put(segment.slice(segment.position(), count));
        left -= count;
        if (!segment.position(segment.position() + count).hasRemaining()) {
          received.remove();
        }
      }
      other().unread -= length;
      return length;
    }

    @Override
    public int write(final ByteBuffer source) {
      if (hasEnded && isDead) {
        return END;
      }
      final int room = (isToNode() ? window : Math.min(window, receiver.window())) - unread;
      final int length =
          transport == null ? 0 : shorten(Math.max(0, Math.min(room, source.remaining())));
      if (length > 0) {
        final byte[] segment = new byte[length];
        source.get(segment);
        unread += length;
        observe(segment);
        send(segment);
      }
      return length;
    }

    @Override
    public boolean isConnecting() {
      return transport == null;
    }

    @Override
    public String failure() {
      return failure;
    }

    @Override
    public void close() {
      failure = "the connection was closed";
      hasEnded = true;
      received.clear();
      if (transport != null) {
        transport.readable.add(SimulatedConnection.this);
        send(FIN);
      }
    }

    private End other() {
      return isToNode() ? nodeEnd : clientEnd;
    }

    private void observe(final byte[] segment) {
      final ByteBuffer bytes =
          ByteBuffer.allocate(partial.length + segment.length).order(ByteOrder.LITTLE_ENDIAN);
      bytes.put(partial).put(segment).flip();
      while (bytes.remaining() >= Integer.BYTES
          && bytes.getInt(bytes.position()) <= bytes.remaining() - Integer.BYTES) {
        final byte[] frame = new byte[bytes.getInt()];
        bytes.get(frame);
        onFrameSent(this, frame);
      }
      partial = Arrays.copyOfRange(bytes.array(), bytes.position(), bytes.limit());
    }

    private void send(final byte[] segment) {
      if (network.isInstant
          && segment != FIN
          && nodeEnd.failure == null
          && lastDueNs <= cluster.nowNs()
          && held.isEmpty()
          && !isDead) {
        nodeEnd.received.add(ByteBuffer.wrap(segment));
        transport.readable.add(SimulatedConnection.this);
        return;
      }
      lastDueNs = Math.max(lastDueNs, cluster.nowNs() + delayNs());
      network.scheduler.schedule(
          lastDueNs - cluster.nowNs(),
          () -> cluster.datagramLoss().onArrival(this, () -> arrive(segment)));
    }

    private void arrive(final byte[] segment) {
      held.add(segment);
      if (held.size() == 1) {
        transmit(firstTimeoutNs());
      }
    }

    private void transmit(final long timeoutNs) {
      final boolean isLost = random.chance(network.loss);
      if (isLost && random.nextInt(4) == 0) {
        // A firewall or a NAT has forgotten the connection.
        die(random.nextBoolean());
      }
      if (isDead) {
        held.clear();
        if (transport != network.transport(node) && network.transport(node) != null) {
          reset();
        }
      } else if (isLost || !isPassable()) {
        if (failure == null || other().failure == null) {
          network.scheduler.schedule(timeoutNs, () -> transmit(2 * timeoutNs));
        }
      } else {
        final List<byte[]> segments = List.copyOf(held);
        held.clear();
        other().receive(segments);
      }
    }

    private void receive(final List<byte[]> segments) {
      if (failure != null) {
        if (segments.stream().anyMatch(segment -> segment != FIN)) {
          die(true);
        }
        return;
      }
      for (final byte[] segment : segments) {
        hasEnded |= segment == FIN;
        if (segment != FIN) {
          received.add(ByteBuffer.wrap(segment));
        }
      }
      wake();
    }

    private void reset() {
      network.scheduler.schedule(
          delayNs(),
          () -> {
            if (network.passes(client, entry)) {
              onEnded();
            }
          });
    }

    private void onEnded() {
      if (!hasEnded) {
        hasEnded = true;
        wake();
      }
    }

    private void wake() {
      if (isToNode()) {
        receiver.onReadable();
      } else if (transport == network.transport(node)) {
        transport.readable.add(SimulatedConnection.this);
        if (cluster.node(node).runs()) {
          cluster.arrive(cluster.node(node), () -> {});
        }
      }
    }
  }
}
