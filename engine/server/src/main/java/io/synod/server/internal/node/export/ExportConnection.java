package io.synod.server.internal.node.export;

import static java.nio.ByteOrder.LITTLE_ENDIAN;

import io.synod.net.protocol.BufferBudget;
import io.synod.net.protocol.FrameChannel;
import io.synod.net.socket.SocketStream;
import io.synod.server.internal.node.export.ExportMessage.ExportRefusal;
import io.synod.server.internal.node.export.ExportMessage.ExportStatus;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.net.ProtocolException;
import java.net.SocketTimeoutException;
import java.nio.ByteBuffer;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.util.concurrent.TimeUnit;
import org.agrona.CloseHelper;
import org.agrona.DirectBuffer;
import org.agrona.ExpandableArrayBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/** Either end of a connection to the export service, for one thread that may block. */
final class ExportConnection implements AutoCloseable {

  /** A node that serves a request sends a frame at least this often. */
  static final long HEARTBEAT_NS = TimeUnit.MILLISECONDS.toNanos(250);

  /** Either side gives up if the other moves no byte for this long. */
  static final long TIMEOUT_NS = TimeUnit.SECONDS.toNanos(10);

  private static final int READ_LENGTH = 64 * 1024;
  private static final long POLL_INTERVAL_MS = 2;

  private final SocketStream stream;
  private final Selector selector;
  private final FrameChannel channel;
  private final ExpandableArrayBuffer frame = new ExpandableArrayBuffer();
  private final ExpandableArrayBuffer outgoing = new ExpandableArrayBuffer();
  private ExportStatus status;
  private int frameLength;
  private long silentNs;

  /** Takes over a stream, and closes it if this constructor fails. */
  ExportConnection(final SocketStream stream, final int maxFrameLength) throws IOException {
    this.stream = stream;
    channel =
        new FrameChannel(
            stream,
            new FrameChannel.Scratch(ByteBuffer.allocate(Math.min(READ_LENGTH, maxFrameLength))),
            maxFrameLength,
            BufferBudget.unlimited(),
            BufferBudget.unlimited());
    try {
      selector = Selector.open();
    } catch (final IOException e) {
      stream.close();
      throw e;
    }
  }

  /** Sends a refusal if the socket accepts it at once, and closes the stream. */
  static void refuse(final SocketStream stream, final String reason) {
    final ExpandableArrayBuffer message = new ExpandableArrayBuffer();
    final int length = ExportCodec.encode(new ExportRefusal(reason), message);
    final ByteBuffer bytes = ByteBuffer.allocate(FrameChannel.PREFIX_LENGTH + length);
    stream.write(
        bytes.order(LITTLE_ENDIAN).putInt(length).put(message.byteArray(), 0, length).flip());
    stream.flush();
    stream.close();
  }

  SocketStream stream() {
    return stream;
  }

  /** Passes a whole frame to the operating system. */
  void send(final ExportMessage message) throws IOException {
    channel.send(outgoing, ExportCodec.encode(message, outgoing));
    silentNs = 0;
    while (true) {
      if (channel.flush() > 0) {
        silentNs = 0;
      }
      if (channel.isFlushed() && stream.failure() == null) {
        return;
      }
      await(SelectionKey.OP_WRITE, TIMEOUT_NS);
    }
  }

  /**
   * Waits for the next message.
   *
   * @return null after the timeout.
   * @throws ProtocolException if the frame is invalid or is a refusal.
   */
  ExportMessage poll(final long timeoutNs) throws IOException {
    final long startNs = System.nanoTime();
    frameLength = -1;
    while (true) {
      final int work = channel.receive(this::onFrame);
      if (work > 0) {
        silentNs = 0;
      }
      final long leftNs = timeoutNs - (System.nanoTime() - startNs);
      if (frameLength >= 0 || work == FrameChannel.TOO_LONG) {
        return decode();
      } else if (leftNs <= 0 && stream.failure() == null && silentNs < TIMEOUT_NS) {
        return null;
      } else if (work <= 0 && !stream.hasBufferedInput()) {
        await(SelectionKey.OP_READ, leftNs);
      }
    }
  }

  /** Waits for a frame of one type. */
  <T extends ExportMessage> T expect(final Class<T> type, final long timeoutNs) throws IOException {
    final ExportMessage received = poll(timeoutNs);
    if (received == null) {
      throw new SocketTimeoutException("it does not answer");
    }
    require(type.isInstance(received));
    return type.cast(received);
  }

  /** Waits for the status with which a node opens the connection and answers a report. */
  void awaitStatus(final long timeoutNs) throws IOException {
    status = expect(ExportStatus.class, timeoutNs);
  }

  /** Returns the status that {@link #awaitStatus} has last received. */
  ExportStatus status() {
    return status;
  }

  static void require(final boolean isValid) throws ProtocolException {
    if (!isValid) {
      throw new ProtocolException(
          "a frame of the export service is invalid; use one Synod version");
    }
  }

  @Override
  public void close() {
    CloseHelper.quietCloseAll(selector, channel::close);
  }

  private boolean onFrame(final DirectBuffer buffer, final int offset, final int length) {
    if (frameLength >= 0) {
      return false;
    }
    frame.putBytes(0, buffer, offset, length);
    frameLength = length;
    return true;
  }

  private ExportMessage decode() throws ProtocolException {
    require(frameLength >= 0);
    final ExportMessage message;
    try {
      message = ExportCodec.decode(new UnsafeBuffer(frame.byteArray(), 0, frameLength));
    } catch (final IllegalArgumentException e) {
      throw new ProtocolException(e.getMessage() + "; use one Synod version");
    }
    if (message instanceof ExportRefusal refusal) {
      throw new ProtocolException(refusal.reason());
    }
    return message;
  }

  private void await(final int operations, final long timeoutNs) throws IOException {
    if (stream.failure() != null) {
      throw stream.isRefused()
          ? new ProtocolException(stream.failure())
          : new IOException(stream.failure());
    } else if (Thread.currentThread().isInterrupted()) {
      throw new InterruptedIOException("interrupted");
    } else if (silentNs >= TIMEOUT_NS) {
      throw new SocketTimeoutException("it does not answer");
    }
    final long startNs = System.nanoTime();
    final long timeoutMs = 1 + TimeUnit.NANOSECONDS.toMillis(Math.min(timeoutNs, HEARTBEAT_NS));
    final boolean isWatched = stream.watch(selector, operations, null);
    selector.select(key -> {}, isWatched ? timeoutMs : POLL_INTERVAL_MS);
    silentNs += System.nanoTime() - startNs;
  }
}
