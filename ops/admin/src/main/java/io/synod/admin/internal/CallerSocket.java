package io.synod.admin.internal;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.SelectionKey;
import java.nio.channels.SocketChannel;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicLong;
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

  private final AtomicLong received = new AtomicLong();
  private volatile Scheduler.Task deadline = () -> false;
  private volatile boolean isAuthenticated;
  private volatile boolean hasDeadline;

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

  boolean hasDeadline() {
    return hasDeadline;
  }

  /**
   * Lifts the deadline until the response has been sent. A credential lifts both the deadline and
   * the limit for good. Each later request is still checked by itself.
   */
  void onAuthorised(final boolean hasCredential) {
    if (hasCredential) {
      isAuthenticated = true;
    }
    hasDeadline = false;
    deadline.cancel();
  }

  /** Gives an authorised caller without a credential new limits for its next request. */
  void onResponseSent() {
    if (!isAuthenticated && !hasDeadline && isOpen()) {
      startLimits();
    }
  }

  @Override
  public void onOpen() {
    super.onOpen();
    startLimits();
  }

  @Override
  public void onClose(final Throwable cause) {
    deadline.cancel();
    super.onClose(cause);
  }

  @Override
  public int fill(final ByteBuffer buffer) throws IOException {
    if (!isAuthenticated && received.get() > MAX_UNAUTHENTICATED_BYTES) {
      // Jetty may hold a lock here, which a close must not be called with.
      getScheduler().schedule(this::close, Duration.ZERO);
      return -1;
    }
    final int length = super.fill(buffer);
    received.addAndGet(Math.max(0, length));
    return length;
  }

  private void startLimits() {
    received.set(0);
    hasDeadline = true;
    deadline = getScheduler().schedule(this::close, DEADLINE);
  }
}
