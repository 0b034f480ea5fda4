package io.synod.server.internal.peers.transport;

import io.synod.server.internal.runtime.ThreadWorker;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.DatagramChannel;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import org.agrona.CloseHelper;

/**
 * A port mapping on loopback, like a NAT gateway, that can drop datagrams on their way in. It also
 * maps the TCP port.
 */
public final class UdpRelay implements AutoCloseable {
  private final Selector selector;
  private final ServerSocket server;
  private final Thread thread = new Thread(this::run, "udp-relay");
  private final ByteBuffer datagram = ByteBuffer.allocateDirect(1 << 16);
  private final Map<List<Object>, DatagramChannel> flows = new HashMap<>();
  private volatile Predicate<ByteBuffer> drops = bytes -> false;
  private volatile boolean isClosed;

  private record Reply(DatagramChannel outside, SocketAddress sender) {}

  public UdpRelay(final int outsidePort, final int insidePort) throws IOException {
    final InetSocketAddress inside =
        new InetSocketAddress(InetAddress.getLoopbackAddress(), insidePort);
    selector = Selector.open();
    open(outsidePort, inside);
    server = new ServerSocket(outsidePort, 0, inside.getAddress());
    thread.start();
    new ThreadWorker("tcp-relay").start(() -> accept(inside));
  }

  /** Drops the inbound datagrams that match from now on. */
  public void drop(final Predicate<ByteBuffer> filter) {
    drops = filter;
  }

  /** Drops the inbound datagrams that are longer than a number of bytes from now on. */
  public void dropLongerThan(final int length) {
    drop(bytes -> bytes.remaining() > length);
  }

  @Override
  public void close() {
    isClosed = true;
    selector.wakeup();
    try {
      thread.join();
    } catch (final InterruptedException e) {
      Thread.currentThread().interrupt();
    }
    selector.keys().forEach(key -> CloseHelper.quietClose(key.channel()));
    CloseHelper.quietCloseAll(selector, server);
  }

  private DatagramChannel open(final int port, final Object target) throws IOException {
    final DatagramChannel channel = DatagramChannel.open();
    channel
        .bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), port))
        .configureBlocking(false);
    channel.register(selector, SelectionKey.OP_READ, target);
    return channel;
  }

  private void run() {
    try {
      while (!isClosed) {
        selector.select();
        for (final SelectionKey key : selector.selectedKeys()) {
          forward((DatagramChannel) key.channel(), key.attachment());
        }
        selector.selectedKeys().clear();
      }
    } catch (final IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private void forward(final DatagramChannel channel, final Object target) throws IOException {
    SocketAddress source;
    while ((source = channel.receive(datagram.clear())) != null) {
      datagram.flip();
      if (target instanceof Reply reply) {
        reply.outside().send(datagram, reply.sender());
      } else if (!drops.test(datagram)) {
        final List<Object> flow = List.of(source, target);
        if (!flows.containsKey(flow)) {
          flows.put(flow, open(0, new Reply(channel, source)));
        }
        flows.get(flow).send(datagram, (SocketAddress) target);
      }
    }
  }

  private void accept(final InetSocketAddress inside) {
    while (!server.isClosed()) {
      Socket caller = null;
      try {
        caller = server.accept();
        final Socket node = new Socket(inside.getAddress(), inside.getPort());
        copy(caller, node);
        copy(node, caller);
      } catch (final IOException e) {
        CloseHelper.quietClose(caller);
      }
    }
  }

  private static void copy(final Socket from, final Socket to) {
    new ThreadWorker("tcp-relay")
        .start(
            () -> {
              try (from;
                  to) {
                from.getInputStream().transferTo(to.getOutputStream());
              } catch (final IOException ignored) {
                // The other direction has closed both sockets.
              }
            });
  }
}
