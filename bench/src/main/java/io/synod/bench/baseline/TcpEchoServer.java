package io.synod.bench.baseline;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.net.StandardSocketOptions;
import java.nio.ByteBuffer;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.util.function.Consumer;
import org.agrona.CloseHelper;
import org.agrona.concurrent.Agent;
import org.agrona.concurrent.AgentRunner;

/**
 * Returns the bytes of many TCP connections from one polling thread. It shows what the kernel
 * charges for a read and a write on each connection, which no server for many clients can avoid.
 */
public final class TcpEchoServer implements Agent {
  private static final int BACKLOG = 4096;
  private static final int BUFFER_LENGTH = 64 * 1024;

  private final Selector selector = Selector.open();
  private final ByteBuffer buffer = ByteBuffer.allocateDirect(BUFFER_LENGTH);
  private final Consumer<SelectionKey> onSelected = this::onSelected;

  private TcpEchoServer(final InetSocketAddress address) throws IOException {
    ServerSocketChannel.open()
        .bind(address, BACKLOG)
        .configureBlocking(false)
        .register(selector, SelectionKey.OP_ACCEPT);
  }

  /** Listens on the first port of the first node, until the result is closed. */
  public static AutoCloseable start(final BaselineSettings settings) throws IOException {
    final AgentRunner runner =
        new AgentRunner(
            settings.idle().strategy(),
            Throwable::printStackTrace,
            null,
            new TcpEchoServer(settings.echoAddress()));
    AgentRunner.startOnThread(runner);
    return runner;
  }

  @Override
  public int doWork() throws IOException {
    return selector.selectNow(onSelected);
  }

  @Override
  public void onClose() {
    selector.keys().forEach(key -> CloseHelper.quietClose(key.channel()));
    CloseHelper.quietClose(selector);
  }

  @Override
  public String roleName() {
    return "tcp-echo";
  }

  private void onSelected(final SelectionKey key) {
    if (key.channel() instanceof SocketChannel channel) {
      echo(channel);
    } else {
      accept((ServerSocketChannel) key.channel());
    }
  }

  private void accept(final ServerSocketChannel port) {
    try {
      port.accept()
          .setOption(StandardSocketOptions.TCP_NODELAY, true)
          .configureBlocking(false)
          .register(selector, SelectionKey.OP_READ);
    } catch (final IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private void echo(final SocketChannel channel) {
    try {
      if (channel.read(buffer.clear()) < 0) {
        channel.close();
      }
      buffer.flip();
      while (buffer.hasRemaining()) {
        channel.write(buffer);
      }
    } catch (final IOException clientHasLeft) {
      CloseHelper.quietClose(channel);
    }
  }
}
