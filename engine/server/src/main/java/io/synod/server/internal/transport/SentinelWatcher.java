package io.synod.server.internal.transport;

import io.synod.server.internal.runtime.ThreadWorker;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.SocketOption;
import java.net.StandardSocketOptions;
import java.nio.ByteBuffer;
import java.nio.channels.SocketChannel;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;

/**
 * Keeps a connection to the {@link SentinelSocket} of one peer, on a thread of its own. It raises a
 * crash hint if the connection ends and a new one fails at once. A reset alone is not enough,
 * because a firewall or an attacker can send one. A port that was never reachable raises no hint.
 */
final class SentinelWatcher implements AutoCloseable {
  private static final int CONNECT_TIMEOUT_MS = 1000;
  private static final long RETRY_MS = 200;

  /** A shorter connection has failed. A proxy accepts connections even if the peer is dead. */
  private static final long MIN_LIFETIME_NS = TimeUnit.MILLISECONDS.toNanos(100);

  /**
   * Keep-alives preserve the connection in a NAT, and end it if the peer's host is gone. The
   * options are looked up by name, because a runtime may lack the module {@code jdk.net}.
   */
  private static final Map<String, Integer> KEEP_ALIVE_SECONDS =
      Map.of("TCP_KEEPIDLE", 5, "TCP_KEEPINTERVAL", 2);

  private final Supplier<InetAddress> address;
  private final int port;
  private final ThreadWorker worker;
  private final ByteBuffer ignored = ByteBuffer.allocate(1);
  private final AtomicBoolean hasHint = new AtomicBoolean();
  private volatile boolean isConnected;
  private volatile boolean isClosed;

  /**
   * Creates a watcher that does nothing before {@link #start}.
   *
   * @param address supplies the peer's current address, or null if it is not known.
   */
  SentinelWatcher(final Supplier<InetAddress> address, final int port, final String threadName) {
    this.address = address;
    this.port = port;
    worker = new ThreadWorker(threadName);
  }

  void start() {
    worker.start(this::run);
  }

  boolean isConnected() {
    return isConnected;
  }

  /** Returns true once for each hint. */
  boolean takeHint() {
    return hasHint.get() && hasHint.getAndSet(false);
  }

  @Override
  public void close() {
    isClosed = true;
    worker.interrupt();
  }

  private void run() {
    boolean wasHeld = false;
    try {
      while (!isClosed) {
        final boolean isHeld = holdConnection();
        if (!isHeld) {
          hasHint.compareAndSet(false, wasHeld);
          Thread.sleep(RETRY_MS);
        }
        wasHeld = isHeld;
      }
    } catch (final InterruptedException closed) {
      // The watcher has been closed.
    }
  }

  /** Connects and blocks until the connection ends. Returns false if the connection has failed. */
  private boolean holdConnection() {
    final InetAddress host = address.get();
    if (host == null) {
      return false;
    }
    try (SocketChannel channel = SocketChannel.open()) {
      enableKeepAlives(channel);
      channel.socket().connect(new InetSocketAddress(host, port), CONNECT_TIMEOUT_MS);
      final long connectedNs = System.nanoTime();
      isConnected = true;
      awaitEnd(channel);
      isConnected = false;
      return System.nanoTime() - connectedNs >= MIN_LIFETIME_NS;
    } catch (final IOException e) {
      return false;
    }
  }

  /** A sentinel socket sends nothing, so data ends the connection as well. */
  private void awaitEnd(final SocketChannel channel) {
    try {
      channel.read(ignored.clear());
    } catch (final IOException reset) {
      // This is how the connection normally ends.
    }
  }

  @SuppressWarnings("unchecked") // Both options take an Integer.
  private static void enableKeepAlives(final SocketChannel channel) throws IOException {
    channel.setOption(StandardSocketOptions.SO_KEEPALIVE, true);
    for (final SocketOption<?> option : channel.supportedOptions()) {
      final Integer seconds = KEEP_ALIVE_SECONDS.get(option.name());
      if (seconds != null) {
        channel.setOption((SocketOption<Integer>) option, seconds);
      }
    }
  }
}
