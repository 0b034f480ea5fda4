package io.synod.net.socket;

import io.synod.net.protocol.ByteStream;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.net.SocketTimeoutException;
import java.nio.ByteBuffer;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.util.concurrent.TimeUnit;
import org.agrona.CloseHelper;

/**
 * A {@link SocketStream} for one thread that may block. Each timeout covers a whole call. A method
 * throws {@link SocketTimeoutException} after its timeout, {@link InterruptedIOException} if the
 * thread is interrupted, and an {@link IOException} with the stream's failure if the stream ends.
 */
public final class BlockingStream implements AutoCloseable {
  private static final long HANDSHAKE_TIMEOUT_MS = 10_000;

  private static final long POLL_INTERVAL_MS = 2;

  private final SocketStream stream;
  private final Selector selector;

  /** Takes over a stream, and closes it if this constructor fails. */
  public BlockingStream(final SocketStream stream) throws IOException {
    this.stream = stream;
    try {
      selector = Selector.open();
    } catch (final IOException e) {
      stream.close();
      throw e;
    }
  }

  public SocketStream stream() {
    return stream;
  }

  /**
   * Waits until the greeting and the handshake are complete. Reads and writes also do that.
   *
   * @param timeoutMs the time for the node to answer the greeting. It then has at least 10 s for
   *     the handshake, because a new one would only add to the load of a slow host.
   */
  public void awaitOpen(final long timeoutMs) throws IOException {
    final long greetingDeadlineNs = deadline(timeoutMs);
    final long handshakeDeadlineNs = deadline(Math.max(timeoutMs, HANDSHAKE_TIMEOUT_MS));
    while (!stream.advance()) {
      await(0, stream.isConnecting() ? greetingDeadlineNs : handshakeDeadlineNs);
    }
  }

  /** Reads at least one byte, and returns the number of bytes. */
  public int read(final ByteBuffer target, final long timeoutMs) throws IOException {
    return readUntil(target, deadline(timeoutMs));
  }

  /**
   * Waits for bytes like {@link #read}, but neither throws nor allocates.
   *
   * @return the number of bytes, which is 0 after the timeout or an interrupt, or {@link
   *     ByteStream#END}.
   */
  public int poll(final ByteBuffer target, final long timeoutMs) {
    try {
      if (!stream.hasBufferedInput() && stream.failure() == null) {
        stream.watch(selector, SelectionKey.OP_READ, null);
        if (selector.select(key -> {}, timeoutMs) == 0) {
          return 0;
        }
      }
      return stream.read(target);
    } catch (final IOException e) {
      return ByteStream.END;
    }
  }

  /** Passes all remaining bytes of a buffer to the operating system. */
  public void write(final ByteBuffer source, final long timeoutMs) throws IOException {
    final long deadlineNs = deadline(timeoutMs);
    while (source.hasRemaining() || !stream.flush()) {
      if (stream.write(source) <= 0) {
        await(SelectionKey.OP_WRITE, deadlineNs);
      }
    }
  }

  @Override
  public void close() {
    CloseHelper.quietCloseAll(selector, stream);
  }

  private int readUntil(final ByteBuffer target, final long deadlineNs) throws IOException {
    while (true) {
      final int length = stream.read(target);
      if (length != ByteStream.END && (length > 0 || !target.hasRemaining())) {
        return length;
      }
      stream.flush();
      if (!stream.hasBufferedInput()) {
        await(SelectionKey.OP_READ, deadlineNs);
      }
    }
  }

  private void await(final int operations, final long deadlineNs) throws IOException {
    final long leftMs = TimeUnit.NANOSECONDS.toMillis(deadlineNs - System.nanoTime() + 999_999);
    if (stream.failure() != null) {
      throw new IOException(stream.failure());
    } else if (Thread.currentThread().isInterrupted()) {
      throw new InterruptedIOException("interrupted");
    } else if (leftMs <= 0) {
      throw new SocketTimeoutException("timed out waiting for " + stream.remoteHost());
    }
    if (!stream.isOpen() && stream.hasBufferedInput()) {
      return;
    }
    final boolean isWatched = stream.watch(selector, operations, null);
    selector.select(key -> {}, isWatched ? leftMs : Math.min(leftMs, POLL_INTERVAL_MS));
  }

  private static long deadline(final long timeoutMs) {
    return System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(timeoutMs);
  }
}
