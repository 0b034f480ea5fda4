package io.synod.server.internal.clients.listener;

import io.synod.net.protocol.Endpoint;
import io.synod.net.protocol.Greeting;
import io.synod.net.protocol.Greeting.Status;
import io.synod.net.socket.Dialer;
import io.synod.server.internal.runtime.FairShare;
import java.io.EOFException;
import java.io.IOException;
import java.net.StandardSocketOptions;
import java.nio.ByteBuffer;
import java.nio.channels.SelectionKey;
import java.nio.channels.SocketChannel;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.agrona.CloseHelper;

/**
 * Copies bytes both ways between a caller and another member, without reading them, so TLS ends at
 * that member. It stops reading from one side while the other side is not writable.
 */
final class Forwarder extends SelectorLoop {
  private static final int BUFFER_LENGTH = 16 * 1024;
  private static final int MAX_ARRIVALS = 256;

  /** One of the two sockets of a pipe. */
  private static final class Side {
    private final Pipe pipe;
    private SocketChannel channel;
    private SelectionKey key;

    /** The bytes that this socket has not taken yet. It is allocated when that first happens. */
    private ByteBuffer unsent = ByteBuffer.allocate(0);

    private Side(final Pipe pipe) {
      this.pipe = pipe;
    }
  }

  private static final class Pipe {
    private final Side caller = new Side(this);
    private final Side member = new Side(this);
    private Greeting hello;
    private long origin;
    private boolean isAnswered;
    private final long openedNs = System.nanoTime();

    /** Null once the member is connected. */
    private Dialer dialer;

    private long activeNs = System.nanoTime();
  }

  volatile Map<Integer, Endpoint> members = Map.of();

  final PortProbes probes = new PortProbes();

  private final Port port;
  private final Queue<Pipe> arrivals = new ArrayBlockingQueue<>(MAX_ARRIVALS);
  private final FairShare<Pipe> pipes = new FairShare<>();

  /** No selector announces the end of a look-up, so these pipes are polled. */
  private final Set<Pipe> resolving = new LinkedHashSet<>();

  private final ByteBuffer scratch = ByteBuffer.allocateDirect(BUFFER_LENGTH);
  private final Consumer<SelectionKey> onReady = this::onReady;
  private volatile long count;

  Forwarder(final Port port) throws IOException {
    super("synod-forwarder", port.logger);
    this.port = port;
  }

  long count() {
    return count;
  }

  /** Takes a connection whose hello has been read, unless it returns false. */
  boolean offer(final SocketChannel channel, final Greeting hello) {
    final Pipe pipe = new Pipe();
    pipe.caller.channel = channel;
    pipe.hello = hello;
    pipe.origin = FairShare.partyOf(channel.socket().getInetAddress());
    final boolean isTaken = arrivals.offer(pipe);
    selector.wakeup();
    return isTaken;
  }

  @Override
  protected void doWork() throws IOException {
    selector.select(onReady, resolving.isEmpty() && arrivals.isEmpty() ? TICK_MS : 1);
    for (int i = 0; i < MAX_ARRIVALS && !arrivals.isEmpty(); i++) {
      admit(arrivals.remove());
    }
    if (!resolving.isEmpty()) {
      List.copyOf(resolving).forEach(this::connect);
    }
    count = pipes.total();
  }

  @Override
  protected void onTick(final long nowNs) {
    final long silenceNs = TimeUnit.MILLISECONDS.toNanos(port.limits.silenceTimeoutMs());
    for (final Pipe pipe : pipes.items()) {
      probeUnlessAnswered(pipe);
      if (isOverdue(pipe, nowNs)) {
        refuse(pipe, Status.UNREACHABLE);
      } else if (nowNs - pipe.activeNs >= silenceNs) {
        close(pipe);
      }
    }
    probes.onTick(members, nowNs);
  }

  @Override
  protected void onClose() {
    arrivals.forEach(this::close);
    pipes.items().forEach(this::close);
    probes.close();
  }

  /**
   * The member enforces the deadline of the handshake once it has answered. Until then, the bytes
   * of a caller must not keep the connection open.
   */
  private boolean isOverdue(final Pipe pipe, final long nowNs) {
    final long handshakeNs = TimeUnit.MILLISECONDS.toNanos(port.limits.handshakeTimeoutMs());
    return !pipe.isAnswered
        && nowNs - pipe.openedNs
            >= (pipe.dialer == null ? handshakeNs : PortTimeouts.FORWARD_CONNECT_NS);
  }

  private void admit(final Pipe pipe) {
    final Endpoint member = members.get(pipe.hello.nodeId());
    if (member == null) {
      refuse(pipe, Status.UNREACHABLE);
      return;
    }
    pipes.put(pipe, pipe.origin, 1);
    if (pipes.total() > port.limits.forwarded()) {
      final Pipe loser = pipes.loser(pipe);
      port.onRefused(
          "to forward a connection",
          loser.caller.channel,
          "its address has the most of the "
              + port.limits.forwarded()
              + " that are possible; let clients reach the leader directly");
      if (loser == pipe) {
        refuse(pipe, Status.BUSY);
        return;
      }
      close(loser);
    }
    pipe.dialer = new Dialer(member);
    connect(pipe);
  }

  private void connect(final Pipe pipe) {
    try {
      final boolean isConnected = pipe.dialer.poll();
      final SocketChannel channel = pipe.dialer.channel();
      if (channel == null) {
        resolving.add(pipe);
        return;
      }
      resolving.remove(pipe);
      pipe.member.key =
          channel.register(
              selector, isConnected ? SelectionKey.OP_READ : SelectionKey.OP_CONNECT, pipe.member);
      if (isConnected) {
        pipe.dialer = null;
        pipe.member.channel = channel;
        pipe.caller.key = pipe.caller.channel.register(selector, SelectionKey.OP_READ, pipe.caller);
        // The member must not forward the connection again.
        final Greeting hello = pipe.hello;
        channel.write(
            new ByteBuffer[] {
              Greeting.forwardedFor(pipe.origin).encode(),
              new Greeting(
                      hello.version(),
                      hello.code(),
                      Greeting.ANY_NODE,
                      hello.clusterId(),
                      hello.historyId())
                  .encode()
            });
      }
    } catch (final IOException e) {
      refuse(pipe, Status.UNREACHABLE);
    }
  }

  private void onReady(final SelectionKey key) {
    final Side side = (Side) key.attachment();
    final Pipe pipe = side.pipe;
    if (!key.isValid()) {
      return;
    }
    if (pipe.dialer != null) {
      connect(pipe);
      return;
    }
    final Side other = side == pipe.caller ? pipe.member : pipe.caller;
    try {
      if (side.unsent.hasRemaining()) {
        side.channel.write(side.unsent);
      }
      if (key.isReadable() && !other.unsent.hasRemaining()) {
        copy(side, other);
      }
      watch(side, other);
      watch(other, side);
      pipe.activeNs = System.nanoTime();
    } catch (final IOException e) {
      close(pipe);
    }
  }

  private void copy(final Side from, final Side to) throws IOException {
    if (from.channel.read(scratch.clear()) < 0) {
      throw new EOFException();
    }
    if (from == from.pipe.member) {
      from.pipe.isAnswered = true;
    }
    to.channel.write(scratch.flip());
    if (scratch.hasRemaining()) {
      if (to.unsent.capacity() == 0) {
        to.unsent = ByteBuffer.allocate(BUFFER_LENGTH);
      }
      to.unsent.clear().put(scratch).flip();
    }
  }

  private static void watch(final Side side, final Side other) {
    side.key.interestOps(
        (side.unsent.hasRemaining() ? SelectionKey.OP_WRITE : 0)
            | (other.unsent.hasRemaining() ? 0 : SelectionKey.OP_READ));
  }

  private void probeUnlessAnswered(final Pipe pipe) {
    final Endpoint member = members.get(pipe.hello.nodeId());
    if (!pipe.isAnswered && member != null) {
      probes.onUnanswered(pipe.hello.nodeId(), member);
    }
  }

  private void refuse(final Pipe pipe, final Status status) {
    try {
      pipe.caller.channel.write(port.welcome(status).encode());
    } catch (final IOException ignored) {
      // The caller has gone.
    }
    close(pipe);
  }

  private void close(final Pipe pipe) {
    probeUnlessAnswered(pipe);
    pipes.remove(pipe);
    resolving.remove(pipe);
    CloseHelper.quietClose(pipe.caller.channel);
    if (pipe.dialer != null) {
      pipe.dialer.abandon();
    } else if (pipe.member.channel != null) {
      CloseHelper.quietClose(() -> resetIfShort(pipe));
      CloseHelper.quietClose(pipe.member.channel);
    }
  }

  /**
   * After an orderly close, the local port stays in use for a minute, and a flood takes them all.
   */
  private void resetIfShort(final Pipe pipe) throws IOException {
    final long ageMs = TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - pipe.openedNs);
    if (ageMs < port.limits.handshakeTimeoutMs()) {
      pipe.member.channel.setOption(StandardSocketOptions.SO_LINGER, 0);
    }
  }
}
