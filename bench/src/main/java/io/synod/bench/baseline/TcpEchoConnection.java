package io.synod.bench.baseline;

import io.synod.bench.load.Connection;
import io.synod.cli.UserException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.ConnectException;
import java.net.InetSocketAddress;
import java.net.StandardSocketOptions;
import java.nio.ByteBuffer;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.nio.channels.SocketChannel;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import org.agrona.CloseHelper;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Many connections to a {@link TcpEchoServer}, each with at most one message in flight. One
 * selector watches them all.
 */
public final class TcpEchoConnection implements Connection {
  private static final int CONNECT_ATTEMPTS = 600;
  private static final long CONNECT_RETRY_NS = TimeUnit.MILLISECONDS.toNanos(100);

  private final Queue<Socket> unused = new ArrayDeque<>();
  private final Consumer<SelectionKey> onSelected = TcpEchoConnection::onSelected;
  private final Selector selector;
  private ReplyHandler handler;
  private long lastSequence;

  /**
   * Opens {@code count} connections, and waits up to a minute for the server to start.
   *
   * @throws UserException if a connection cannot be opened.
   */
  public TcpEchoConnection(final BaselineSettings settings, final int count) {
    try {
      selector = Selector.open();
      for (int i = 0; i < count; i++) {
        unused.add(new Socket(connect(settings.echoAddress()), settings.messageLength()));
      }
    } catch (final IOException e) {
      throw new UserException("cannot connect to the TCP echo: " + e.getMessage(), e);
    }
  }

  @Override
  public long offer(final DirectBuffer buffer, final int offset, final int length) {
    return unused.isEmpty() ? 0 : unused.remove().write(buffer, offset, length);
  }

  @Override
  public int poll(final ReplyHandler replies) {
    handler = replies;
    try {
      return selector.selectNow(onSelected);
    } catch (final IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** The only node counts as the leader. */
  @Override
  public int leaderId() {
    return 1;
  }

  @Override
  public void close() {
    selector.keys().forEach(key -> CloseHelper.quietClose(key.channel()));
    CloseHelper.quietClose(selector);
  }

  private static void onSelected(final SelectionKey key) {
    ((Socket) key.attachment()).read();
  }

  private static SocketChannel connect(final InetSocketAddress address) throws IOException {
    for (int attempt = 1; ; attempt++) {
      try {
        return SocketChannel.open(address);
      } catch (final ConnectException e) {
        if (attempt == CONNECT_ATTEMPTS) {
          throw e;
        }
        LockSupport.parkNanos(CONNECT_RETRY_NS);
      }
    }
  }

  private final class Socket {
    private final SocketChannel channel;
    private final ByteBuffer bytes;
    private final UnsafeBuffer message;
    private long sequence;

    Socket(final SocketChannel channel, final int length) throws IOException {
      this.channel = channel;
      bytes = ByteBuffer.allocateDirect(length);
      message = new UnsafeBuffer(bytes);
      channel
          .setOption(StandardSocketOptions.TCP_NODELAY, true)
          .configureBlocking(false)
          .register(selector, SelectionKey.OP_READ, this);
    }

    long write(final DirectBuffer buffer, final int offset, final int length) {
      message.putBytes(0, buffer, offset, length);
      try {
        // The socket's buffer is empty, so it takes the whole message.
        channel.write(bytes.clear());
      } catch (final IOException e) {
        throw new UncheckedIOException(e);
      }
      bytes.clear();
      sequence = ++lastSequence;
      return sequence;
    }

    void read() {
      try {
        if (channel.read(bytes) < 0) {
          throw new IllegalStateException("the TCP echo has closed a connection");
        }
      } catch (final IOException e) {
        throw new UncheckedIOException(e);
      }
      if (!bytes.hasRemaining()) {
        handler.onReply(sequence, message, 0, message.capacity());
        unused.add(this);
      }
    }
  }
}
