package io.synod.server.internal.log;

import static java.nio.ByteOrder.LITTLE_ENDIAN;

import io.synod.client.internal.net.SocketStream;
import io.synod.client.internal.protocol.BufferBudget;
import io.synod.client.internal.protocol.FrameChannel;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.net.ProtocolException;
import java.net.SocketTimeoutException;
import java.nio.ByteBuffer;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.TimeUnit;
import org.agrona.CloseHelper;
import org.agrona.DirectBuffer;
import org.agrona.ExpandableArrayBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Either end of a connection to the log service, for one thread that may block. Every frame has a
 * {@link FrameType}, two numbers and a body. The node speaks first, with a status or a refusal.
 */
final class LogConnection implements AutoCloseable {
  /** The code of a type is its ordinal. */
  enum FrameType {
    /** The body says why the node ends the connection. */
    REFUSAL,
    /** The body is a {@link NodeStatus}. */
    STATUS,
    /** Asks for a status. It has the archived instance, or -1 for none, and the number of gaps. */
    REPORT,
    /** Asks for the values after an instance, for as long as the connection lasts. */
    READ,
    /** Has the instance after which the values in the body follow. It is empty as a heartbeat. */
    VALUES,
    /** Asks for a snapshot at or after an instance. */
    FETCH,
    /** Has a snapshot's instance, its length and its next bytes. All are 0 as a heartbeat. */
    PART
  }

  static final int HEAD_LENGTH = 1 + 2 * Long.BYTES;

  /** A node that serves a request sends a frame at least this often. */
  static final long HEARTBEAT_NS = TimeUnit.MILLISECONDS.toNanos(250);

  /** Either side gives up if the other moves no byte for this long. */
  static final long TIMEOUT_NS = TimeUnit.SECONDS.toNanos(10);

  static final DirectBuffer EMPTY = new UnsafeBuffer(new byte[0]);

  private static final FrameType[] TYPES = FrameType.values();
  private static final int READ_LENGTH = 64 * 1024;
  private static final long POLL_INTERVAL_MS = 2;

  private final SocketStream stream;
  private final Selector selector;
  private final FrameChannel channel;
  private final ExpandableArrayBuffer frame = new ExpandableArrayBuffer();
  private final UnsafeBuffer body = new UnsafeBuffer(EMPTY);
  private int frameLength;
  private long silentNs;

  /** Takes over a stream, and closes it if this constructor fails. */
  LogConnection(final SocketStream stream, final int maxFrameLength) throws IOException {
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
    final byte[] text = reason.getBytes(StandardCharsets.UTF_8);
    final ByteBuffer bytes =
        ByteBuffer.allocate(FrameChannel.PREFIX_LENGTH + HEAD_LENGTH + text.length);
    bytes.order(LITTLE_ENDIAN).putInt(HEAD_LENGTH + text.length).put(new byte[HEAD_LENGTH]);
    stream.write(bytes.put(text).flip());
    stream.flush();
    stream.close();
  }

  SocketStream stream() {
    return stream;
  }

  /** Passes a whole frame to the operating system. */
  void send(
      final FrameType type,
      final long first,
      final long second,
      final DirectBuffer bytes,
      final int length)
      throws IOException {
    final UnsafeBuffer head = new UnsafeBuffer(new byte[HEAD_LENGTH]);
    head.putByte(0, (byte) type.ordinal());
    head.putLong(1, first, LITTLE_ENDIAN);
    head.putLong(1 + Long.BYTES, second, LITTLE_ENDIAN);
    channel.send(head, HEAD_LENGTH, bytes, 0, length);
    silentNs = 0;
    while (true) {
      silentNs = channel.flush() > 0 ? 0 : silentNs;
      if (channel.isFlushed() && stream.failure() == null) {
        return;
      }
      await(SelectionKey.OP_WRITE, TIMEOUT_NS);
    }
  }

  /**
   * Waits for the next frame, which the getters then describe.
   *
   * @return null after the timeout.
   * @throws ProtocolException if the frame is invalid or is a refusal.
   */
  FrameType poll(final long timeoutNs) throws IOException {
    final long startNs = System.nanoTime();
    frameLength = -1;
    while (true) {
      final int work = channel.receive(this::onFrame);
      silentNs = work > 0 ? 0 : silentNs;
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
  void expect(final FrameType type, final long timeoutNs) throws IOException {
    final FrameType received = poll(timeoutNs);
    if (received == null) {
      throw new SocketTimeoutException("it does not answer");
    }
    require(received == type);
  }

  long first() {
    return frame.getLong(1, LITTLE_ENDIAN);
  }

  long second() {
    return frame.getLong(1 + Long.BYTES, LITTLE_ENDIAN);
  }

  DirectBuffer body() {
    return body;
  }

  static void require(final boolean isValid) throws ProtocolException {
    if (!isValid) {
      throw new ProtocolException("a frame of the log service is invalid; use one Synod version");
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

  private FrameType decode() throws ProtocolException {
    require(frameLength >= HEAD_LENGTH && frame.getByte(0) >= 0 && frame.getByte(0) < TYPES.length);
    body.wrap(frame.byteArray(), HEAD_LENGTH, frameLength - HEAD_LENGTH);
    final FrameType type = TYPES[frame.getByte(0)];
    if (type == FrameType.REFUSAL) {
      throw new ProtocolException(body.getStringWithoutLengthUtf8(0, body.capacity()));
    }
    return type;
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
