package io.synod.bench.baseline;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.management.ManagementFactory;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.StandardSocketOptions;
import java.nio.ByteBuffer;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;

/**
 * Measures a bare TCP echo with one message of 64 bytes in flight on each of many connections. The
 * server and the clients each have one polling thread. Run this file with {@code java}.
 */
final class TcpEcho {
  private static final int LENGTH = 64;

  private final Selector selector = Selector.open();
  private final ByteBuffer buffer = ByteBuffer.allocateDirect(LENGTH);
  private volatile long echoed;
  private volatile boolean isRunning = true;

  private TcpEcho() throws IOException {}

  public static void main(final String[] arguments) throws Exception {
    for (final int connections : new int[] {100, 1000}) {
      final TcpEcho server = new TcpEcho();
      final TcpEcho clients = new TcpEcho();
      try (ServerSocketChannel port = ServerSocketChannel.open()) {
        port.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0));
        for (int i = 0; i < connections; i++) {
          clients
              .add(SocketChannel.open(port.getLocalAddress()))
              .write(ByteBuffer.allocate(LENGTH));
          server.add(port.accept());
        }
      }
      final Thread thread = new Thread(server::run);
      thread.start();
      new Thread(clients::run).start();
      Thread.sleep(5000);
      final long before = server.echoed;
      final long cpuNs = ManagementFactory.getThreadMXBean().getThreadCpuTime(thread.getId());
      Thread.sleep(10_000);
      final long count = server.echoed - before;
      System.out.printf(
          "%d connections: %,d messages/s, %.1f us of the server's CPU each%n",
          connections,
          count / 10,
          (ManagementFactory.getThreadMXBean().getThreadCpuTime(thread.getId()) - cpuNs)
              / 1e3
              / count);
      server.isRunning = false;
      clients.isRunning = false;
    }
  }

  private SocketChannel add(final SocketChannel channel) throws IOException {
    channel.setOption(StandardSocketOptions.TCP_NODELAY, true).configureBlocking(false);
    channel.register(selector, SelectionKey.OP_READ);
    return channel;
  }

  private void run() {
    try {
      while (isRunning) {
        selector.selectNow();
        for (final SelectionKey key : selector.selectedKeys()) {
          ((SocketChannel) key.channel()).read(buffer.clear());
          ((SocketChannel) key.channel()).write(buffer.flip());
        }
        echoed = echoed + selector.selectedKeys().size();
        selector.selectedKeys().clear();
      }
    } catch (final IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
