package io.synod.aeron.internal;

import static io.aeron.cluster.client.AeronCluster.SESSION_HEADER_LENGTH;
import static io.aeron.protocol.DataHeaderFlyweight.HEADER_LENGTH;

import io.aeron.logbuffer.BufferClaim;
import io.aeron.logbuffer.FrameDescriptor;
import io.aeron.protocol.HeaderFlyweight;
import java.util.ArrayDeque;
import org.agrona.BitUtil;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Implements {@code tryClaim}. A {@link BufferClaim} commits by writing the length into its frame's
 * header, and calls nobody, so the owner of this queue must poll for the committed messages.
 */
public final class ClaimQueue {
  /** Sends the committed messages. */
  @FunctionalInterface
  public interface Handler {
    /** Returns false to keep the message for the next poll. */
    boolean onCommitted(long target, DirectBuffer buffer, int offset, int length);
  }

  private static final int PAYLOAD_OFFSET = HEADER_LENGTH + SESSION_HEADER_LENGTH;
  private static final int MAX_LENGTH = 1 << 20;

  private static final class Frame {
    private final UnsafeBuffer buffer = new UnsafeBuffer(new byte[0]);
    private long target;
  }

  private final ArrayDeque<Frame> claimed = new ArrayDeque<>();
  private final ArrayDeque<Frame> free = new ArrayDeque<>();

  /**
   * Wraps a claim around zeroed space for the session header and a message, as Aeron does.
   *
   * @param target is passed to the handler.
   * @throws IllegalArgumentException if the length is negative or exceeds 1 MiB.
   */
  public void claim(final long target, final int length, final BufferClaim claim) {
    if (length < 0 || length > MAX_LENGTH) {
      throw new IllegalArgumentException(
          "a claim must have from 0 to " + MAX_LENGTH + " bytes: length=" + length);
    }
    final Frame frame = free.isEmpty() ? new Frame() : free.pop();
    final int frameLength = PAYLOAD_OFFSET + length;
    if (frame.buffer.capacity() < frameLength) {
      frame.buffer.wrap(new byte[BitUtil.findNextPositivePowerOfTwo(frameLength)]);
    }
    frame.buffer.setMemory(0, frameLength, (byte) 0);
    FrameDescriptor.frameType(frame.buffer, 0, HeaderFlyweight.HDR_TYPE_DATA);
    frame.target = target;
    claim.wrap(frame.buffer, 0, frameLength);
    claimed.add(frame);
  }

  /**
   * Passes on the committed messages in the order of their claims, up to one that is still open.
   *
   * @return true if no claim remains.
   */
  public boolean poll(final Handler handler) {
    while (!claimed.isEmpty()) {
      final Frame frame = claimed.remove();
      final int length = FrameDescriptor.frameLengthVolatile(frame.buffer, 0) - PAYLOAD_OFFSET;
      if (length < 0
          || (!FrameDescriptor.isPaddingFrame(frame.buffer, 0)
              && !handler.onCommitted(frame.target, frame.buffer, PAYLOAD_OFFSET, length))) {
        claimed.addFirst(frame);
        return false;
      }
      free.push(frame);
    }
    return true;
  }

  /** Forgets the first claim, which its holder may still write to. */
  void abandonFirst() {
    claimed.remove();
  }
}
