package io.synod.net.protocol;

import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Exchanges length-prefixed frames over a {@link ByteStream}, for sessions and for the event feed,
 * in both a client and a node.
 *
 * <p>Frames are delivered in place from a scratch buffer that many channels share. A channel keeps
 * only the bytes that it could not deliver, so an idle one needs almost no memory. If its budget is
 * scarce, it reads only what it can keep, and TCP's flow control slows down the sender.
 */
public final class FrameChannel {
  /** Receives frames without their length prefix, which precedes them in the buffer. */
  @FunctionalInterface
  public interface Handler {
    /**
     * Handles a frame, which is valid only during the call. A frame is consumed if this throws.
     *
     * @return false to get the same frame again in the next {@link #receive}.
     */
    boolean onFrame(DirectBuffer buffer, int offset, int length);
  }

  /** The buffer into which the channels of one thread read. Its length bounds each read. */
  public static final class Scratch {
    private final ByteBuffer bytes;
    private final UnsafeBuffer buffer;

    public Scratch(final ByteBuffer bytes) {
      this.bytes = bytes;
      buffer = new UnsafeBuffer(bytes);
    }
  }

  /** The result of {@link #receive} and {@link #flush} after the stream has ended. */
  public static final int END = ByteStream.END;

  /** The result of {@link #receive} if a length prefix is negative or exceeds the maximum. */
  public static final int TOO_LONG = -2;

  /** The length of a frame's prefix in bytes. */
  public static final int PREFIX_LENGTH = Integer.BYTES;

  /** Bounds the bytes that the JDK copies for a write that the socket may not accept. */
  private static final int MAX_WRITE_LENGTH = 64 << 10;

  private final ByteStream stream;
  private final Scratch scratch;
  private final ByteQueue input;
  private final ByteQueue output;
  private int maxFrameLength;
  private int work;
  private long receivedBytes;
  private boolean isBackPressured;
  private boolean isTooLong;
  private boolean isFlushed = true;
  private boolean isClosed;

  public FrameChannel(
      final ByteStream stream,
      final Scratch scratch,
      final int maxFrameLength,
      final BufferBudget inputBudget,
      final BufferBudget outputBudget) {
    this.stream = stream;
    this.scratch = scratch;
    this.maxFrameLength = maxFrameLength;
    input = new ByteQueue(inputBudget);
    output = new ByteQueue(outputBudget);
  }

  public ByteStream stream() {
    return stream;
  }

  /** Returns the received bytes that have not been delivered. */
  public ByteQueue input() {
    return input;
  }

  /** Returns the bytes that the stream has not accepted. */
  public ByteQueue output() {
    return output;
  }

  /** Sets the maximum length in bytes of the following frames, without the prefix. */
  public void maxFrameLength(final int length) {
    maxFrameLength = length;
  }

  /** Returns true if the last {@link #receive} was stopped by the handler or by the budget. */
  public boolean isBackPressured() {
    return isBackPressured;
  }

  /** Returns the number of bytes that have been read from the stream, delivered or not. */
  public long receivedBytes() {
    return receivedBytes;
  }

  /** Returns true if all frames have been passed on to the network. */
  public boolean isFlushed() {
    return isFlushed;
  }

  /**
   * Reads at most once, and delivers the complete frames. The handler may send, and may close the
   * channel.
   *
   * @return the work count, {@link #END} or {@link #TOO_LONG}.
   */
  public int receive(final Handler handler) {
    work = 0;
    isBackPressured = false;
    deliverQueued(handler);
    final int limit = isBackPressured || isTooLong || isClosed ? 0 : readLimit();
    final int length = limit == 0 ? 0 : read(limit);
    if (length == ByteStream.END) {
      return END;
    }
    if (length > 0) {
      work++;
      if (input.isEmpty()) {
        deliverScratch(handler, length);
      } else {
        input.append(scratch.buffer, 0, length);
        deliverQueued(handler);
      }
    }
    return isTooLong ? TOO_LONG : work;
  }

  /**
   * Queues the bytes that have arrived without delivering them, and regardless of the budget. If
   * the stream has ended, {@link #receive} reports that after the queued frames.
   *
   * @return false if the queue has reached {@code maxQueuedBytes}, so that more may have arrived.
   */
  public boolean readAhead(final int maxQueuedBytes) {
    while (input.size() < maxQueuedBytes) {
      final int length =
          isClosed ? END : read(Math.min(scratch.bytes.capacity(), maxQueuedBytes - input.size()));
      if (length <= 0) {
        return true;
      }
      input.append(scratch.buffer, 0, length);
    }
    return false;
  }

  /** Queues a frame that starts at offset 0 of a buffer. {@link #flush} sends it. */
  public void send(final DirectBuffer frame, final int length) {
    send(frame, length, frame, 0, 0);
  }

  /** Queues a frame that fills an array and already starts with its prefix. */
  public void send(final byte[] frame) {
    output.buffer().putBytes(output.claim(frame.length), frame);
    isFlushed = false;
  }

  /** Queues a frame that consists of a head at offset 0 and a body. */
  public void send(
      final DirectBuffer head,
      final int headLength,
      final DirectBuffer body,
      final int offset,
      final int length) {
    final int at = output.claim(PREFIX_LENGTH + headLength + length);
    output.buffer().putInt(at, headLength + length, ByteOrder.LITTLE_ENDIAN);
    output.buffer().putBytes(at + PREFIX_LENGTH, head, 0, headLength);
    if (length > 0) {
      output.buffer().putBytes(at + PREFIX_LENGTH + headLength, body, offset, length);
    }
    isFlushed = false;
  }

  /**
   * Writes as many queued bytes as the stream accepts. After the stream has ended they are dropped.
   *
   * @return the number of bytes written, or {@link #END}.
   */
  public int flush() {
    int total = 0;
    while (!output.isEmpty()) {
      final int written = stream.write(output.view(MAX_WRITE_LENGTH));
      if (written == ByteStream.END) {
        output.remove(output.size());
        isFlushed = true;
        return END;
      }
      output.remove(written);
      total += written;
      if (written == 0) {
        return total;
      }
    }
    isFlushed = isFlushed || stream.flush();
    return total;
  }

  /** Closes the stream, and drops the queued bytes. */
  public void close() {
    isClosed = true;
    stream.close();
    input.remove(input.size());
    output.remove(output.size());
    input.trim();
    output.trim();
  }

  private int read(final int limit) {
    final int length = stream.read(scratch.bytes.limit(limit).position(0));
    receivedBytes += Math.max(0, length);
    return length;
  }

  /** With a scarce budget, a frame is read only if all of it fits, so that no two can deadlock. */
  private int readLimit() {
    final int fullRead = scratch.bytes.capacity();
    if (input.budget().isAmpleFor(input.growthFor(fullRead))) {
      return fullRead;
    }
    input.trim();
    final int missing =
        input.size() < PREFIX_LENGTH
            ? ByteQueue.FREE_CAPACITY - input.size()
            : PREFIX_LENGTH + lengthAt(input.buffer(), input.head()) - input.size();
    final int growth = input.growthFor(missing);
    if (growth > 0 && !input.budget().allows(growth)) {
      isBackPressured = true;
      return 0;
    }
    input.reserve(missing);
    return Math.min(fullRead, missing);
  }

  private void deliverQueued(final Handler handler) {
    int length;
    while ((length = completeLength(input.buffer(), input.head(), input.size())) >= 0) {
      try {
        deliver(handler, input.buffer(), input.head(), length);
      } finally {
        input.remove(isBackPressured || isClosed ? 0 : PREFIX_LENGTH + length);
      }
    }
  }

  private void deliverScratch(final Handler handler, final int end) {
    int at = 0;
    try {
      int length;
      while ((length = completeLength(scratch.buffer, at, end - at)) >= 0) {
        final int start = at;
        at += PREFIX_LENGTH + length;
        deliver(handler, scratch.buffer, start, length);
        if (isBackPressured) {
          at = start;
        }
      }
    } finally {
      if (at < end && !isClosed) {
        input.append(scratch.buffer, at, end - at);
      }
    }
  }

  private void deliver(
      final Handler handler, final DirectBuffer buffer, final int start, final int length) {
    isBackPressured = !handler.onFrame(buffer, start + PREFIX_LENGTH, length);
    if (!isBackPressured) {
      work++;
    }
  }

  /** Returns the length of the frame at an offset, or -1 if it cannot be delivered. */
  private int completeLength(final DirectBuffer buffer, final int offset, final int available) {
    if (available < PREFIX_LENGTH || isBackPressured || isClosed) {
      return -1;
    }
    final int length = lengthAt(buffer, offset);
    isTooLong = length < 0 || length > maxFrameLength;
    return isTooLong || length > available - PREFIX_LENGTH ? -1 : length;
  }

  private static int lengthAt(final DirectBuffer buffer, final int offset) {
    return buffer.getInt(offset, ByteOrder.LITTLE_ENDIAN);
  }
}
