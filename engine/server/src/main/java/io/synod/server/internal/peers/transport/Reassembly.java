package io.synod.server.internal.peers.transport;

import static io.aeron.protocol.DataHeaderFlyweight.HEADER_LENGTH;

import io.aeron.Image;
import io.aeron.logbuffer.FragmentHandler;
import io.aeron.logbuffer.FrameDescriptor;
import io.aeron.logbuffer.Header;
import io.synod.codec.frame.DropReason;
import io.synod.server.internal.peers.wire.PeerDecoder;
import java.nio.ByteOrder;
import org.agrona.BitUtil;
import org.agrona.BufferUtil;
import org.agrona.DirectBuffer;
import org.agrona.collections.Long2LongHashMap;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Joins the fragments of long messages of one stream id. Short messages pass through uncopied.
 *
 * <p>The old and the new session of a peer may overlap, and one must not be able to disturb the
 * message of another. The fragments therefore stay in their term buffer until the last one has
 * arrived. A message never spans terms, and the driver cleans only a term behind the reader.
 */
final class Reassembly implements FragmentHandler {
  private static final int NONE = -1;

  /** Bounds the entries that are left by sessions which ended inside a message. */
  private static final int MAX_INCOMPLETE_MESSAGES = 1024;

  private final int slot;
  private final int capacity;
  private final UnsafeBuffer buffer;

  /** By session id: the position of the first fragment of an incomplete message. */
  private final Long2LongHashMap beginPositions = new Long2LongHashMap(NONE);

  private PeerDecoder decoder;
  private RuntimeException failure;

  /**
   * Creates an assembler for messages of up to {@code capacity} bytes.
   *
   * @param buffer holds a message only while it is decoded, so all assemblers can share it. Its
   *     memory is allocated on first use.
   */
  Reassembly(final int slot, final int capacity, final UnsafeBuffer buffer) {
    this.buffer = buffer;
    this.slot = slot;
    this.capacity = capacity;
  }

  /** Sets the receiver of the following messages. */
  void deliverTo(final PeerDecoder decoder) {
    // The test avoids the garbage collector's write barrier in every poll.
    if (this.decoder != decoder) {
      this.decoder = decoder;
    }
  }

  @Override
  public void onFragment(
      final DirectBuffer source, final int offset, final int fragmentLength, final Header frame) {
    if (failure != null) {
      return;
    }
    try {
      final byte flags = frame.flags();
      if (!Frames.isInBounds(source, offset, fragmentLength)) {
        decoder.drop(slot, DropReason.MALFORMED);
      } else if ((flags & FrameDescriptor.UNFRAGMENTED) == FrameDescriptor.UNFRAGMENTED) {
        decoder.onMessage(slot, source, offset, fragmentLength);
      } else if ((flags & FrameDescriptor.BEGIN_FRAG_FLAG) != 0) {
        onFirstFragment(frame);
      } else if ((flags & FrameDescriptor.END_FRAG_FLAG) != 0) {
        onLastFragment(source, frame);
      }
    } catch (final RuntimeException ex) {
      failure = ex;
    }
  }

  /**
   * Rethrows an exception from a message handler. Aeron would only log it and continue, but a node
   * whose replica has failed must stop.
   */
  void throwFailure() {
    if (failure != null) {
      throw failure;
    }
  }

  private void onFirstFragment(final Header frame) {
    if (beginPositions.size() == MAX_INCOMPLETE_MESSAGES) {
      beginPositions.clear();
    }
    beginPositions.put(frame.sessionId(), frame.position() - aligned(frame.frameLength()));
  }

  private void onLastFragment(final DirectBuffer term, final Header frame) {
    final long beginPosition = beginPositions.remove(frame.sessionId());
    if (beginPosition == NONE
        || (frame.context() instanceof Image image && beginPosition < image.joinPosition())) {
      // The stream was joined inside this message.
      return;
    }
    final int end = frame.offset() + aligned(frame.frameLength());
    final long begin = end - (frame.position() - beginPosition);
    final int length = begin < 0 || begin >= end ? NONE : join(term, (int) begin, end);
    if (length == NONE) {
      decoder.drop(slot, DropReason.MALFORMED);
    } else {
      decoder.onMessage(slot, buffer, 0, length);
    }
  }

  /** Copies the payloads of consecutive frames. Returns their length, or NONE if it is invalid. */
  private int join(final DirectBuffer term, final int begin, final int end) {
    int length = 0;
    int offset = begin;
    while (offset < end) {
      final int frameLength = term.getInt(offset, ByteOrder.LITTLE_ENDIAN);
      if (frameLength < HEADER_LENGTH
          || frameLength > end - offset
          || frameLength - HEADER_LENGTH > capacity - length) {
        return NONE;
      }
      if (buffer.capacity() < capacity) {
        buffer.wrap(BufferUtil.allocateDirectAligned(capacity, BitUtil.CACHE_LINE_LENGTH));
      }
      buffer.putBytes(length, term, offset + HEADER_LENGTH, frameLength - HEADER_LENGTH);
      length += frameLength - HEADER_LENGTH;
      offset += aligned(frameLength);
    }
    return length;
  }

  private static int aligned(final int frameLength) {
    return BitUtil.align(frameLength, FrameDescriptor.FRAME_ALIGNMENT);
  }
}
