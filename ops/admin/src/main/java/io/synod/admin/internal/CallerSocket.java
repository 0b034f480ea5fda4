package io.synod.admin.internal;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.SelectionKey;
import java.nio.channels.SocketChannel;
import java.time.Duration;
import org.eclipse.jetty.io.Connection;
import org.eclipse.jetty.io.EndPoint;
import org.eclipse.jetty.io.ManagedSelector;
import org.eclipse.jetty.io.SocketChannelEndPoint;
import org.eclipse.jetty.util.thread.Scheduler;

/**
 * The socket of one HTTP connection. Until its caller is authenticated, it has a deadline and a
 * limit on its input. Jetty's idle timeout is not enough, because every byte restarts it, and a
 * thread of Jetty stays with a connection for as long as bytes arrive.
 */
final class CallerSocket extends SocketChannelEndPoint {
  private static final Duration DEADLINE = Duration.ofSeconds(10);

  /** This is enough for a handshake and the longest request, whose refusal must still arrive. */
  private static final int MAX_UNAUTHENTICATED_BYTES = 128 * 1024;

  private volatile Scheduler.Task deadline = () -> false;
  private volatile boolean isAuthenticated;
  private long received;

  CallerSocket(
      final SocketChannel channel,
      final ManagedSelector selector,
      final SelectionKey key,
      final Scheduler scheduler) {
    super(channel, selector, key, scheduler);
  }

  /** Returns the socket of a connection. With TLS, Jetty stacks two connections on one socket. */
  static CallerSocket of(final Connection connection) {
    final EndPoint own = connection.getEndPoint();
    return (CallerSocket) (own instanceof EndPoint.Wrapper decrypted ? decrypted.unwrap() : own);
  }

  boolean isAuthenticated() {
    return isAuthenticated;
  }

  /** Lifts the deadline and the limit. Each later request is still checked by itself. */
  void onAuthenticated() {
    isAuthenticated = true;
    deadline.cancel();
  }

  @Override
  public void onOpen() {
    super.onOpen();
    deadline = getScheduler().schedule(this::close, DEADLINE);
  }

  @Override
  public void onClose(final Throwable cause) {
    deadline.cancel();
    super.onClose(cause);
  }

  @Override
  public int fill(final ByteBuffer buffer) throws IOException {
    if (!isAuthenticated && received > MAX_UNAUTHENTICATED_BYTES) {
      // Jetty may hold a lock here, which a close must not be called with.
      getScheduler().schedule(this::close, Duration.ZERO);
      return -1;
    }
    final int length = super.fill(buffer);
    received += Math.max(0, length);
    return length;
  }
}
