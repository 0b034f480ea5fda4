package io.synod.server.internal.peers.transport;

import static io.aeron.logbuffer.FrameDescriptor.FRAME_ALIGNMENT;
import static io.aeron.protocol.DataHeaderFlyweight.HEADER_LENGTH;
import static io.aeron.protocol.DataHeaderFlyweight.SESSION_ID_FIELD_OFFSET;
import static io.aeron.protocol.DataHeaderFlyweight.STREAM_ID_FIELD_OFFSET;
import static io.aeron.protocol.DataHeaderFlyweight.TERM_ID_FIELD_OFFSET;
import static io.aeron.protocol.DataHeaderFlyweight.TERM_OFFSET_FIELD_OFFSET;
import static java.nio.ByteOrder.LITTLE_ENDIAN;

import io.aeron.driver.Configuration;
import io.aeron.logbuffer.FrameDescriptor;
import io.aeron.logbuffer.LogBufferDescriptor;
import io.aeron.protocol.HeaderFlyweight;
import io.aeron.protocol.NakFlyweight;
import io.aeron.protocol.RttMeasurementFlyweight;
import io.aeron.protocol.SetupFlyweight;
import io.aeron.protocol.StatusMessageFlyweight;
import org.agrona.BitUtil;
import org.agrona.DirectBuffer;

/**
 * Stateless checks of Aeron's framing. They never read beyond the datagram and do not rely on
 * Agrona's bounds checks.
 */
final class Frames {
  /** In status messages, NAKs and RTT measurements. */
  private static final int CONTROL_STREAM_ID_OFFSET = 12;

  private Frames() {}

  /**
   * Returns true if a fragment lies inside its term buffer. Only an external media driver, which
   * does not validate frames, can deliver one that does not.
   *
   * @param term the buffer that was passed to a fragment handler.
   */
  static boolean isInBounds(final DirectBuffer term, final int offset, final int length) {
    return length >= 0 && length <= term.capacity() - offset;
  }

  /** Returns true if a datagram is well formed and of a type that senders send to receivers. */
  static boolean isValidForReceiver(final DirectBuffer datagram, final int length) {
    if (!hasHeader(datagram, length)) {
      return false;
    }
    return switch (type(datagram, 0)) {
      case HeaderFlyweight.HDR_TYPE_DATA, HeaderFlyweight.HDR_TYPE_PAD ->
          areDataFrames(datagram, length);
      case HeaderFlyweight.HDR_TYPE_SETUP ->
          isExactly(datagram, length, SetupFlyweight.HEADER_LENGTH);
      // Peers pad these frames to probe the path MTU.
      case HeaderFlyweight.HDR_TYPE_RTTM ->
          length >= RttMeasurementFlyweight.HEADER_LENGTH
              && length(datagram, 0) == RttMeasurementFlyweight.HEADER_LENGTH;
      default -> false;
    };
  }

  /** Returns true if a datagram is well formed and of a type that members send back to senders. */
  static boolean isValidForSender(final DirectBuffer datagram, final int length) {
    if (!hasHeader(datagram, length)) {
      return false;
    }
    return switch (type(datagram, 0)) {
      case HeaderFlyweight.HDR_TYPE_SM ->
          isExactly(datagram, length, StatusMessageFlyweight.HEADER_LENGTH)
              || isExactly(datagram, length, StatusMessageFlyweight.HEADER_LENGTH + Long.BYTES);
      case HeaderFlyweight.HDR_TYPE_NAK -> isExactly(datagram, length, NakFlyweight.HEADER_LENGTH);
      default -> false;
    };
  }

  /** Returns the stream id of a well-formed datagram. */
  static int streamId(final DirectBuffer datagram) {
    return switch (type(datagram, 0)) {
      case HeaderFlyweight.HDR_TYPE_DATA,
          HeaderFlyweight.HDR_TYPE_PAD,
          HeaderFlyweight.HDR_TYPE_SETUP ->
          datagram.getInt(STREAM_ID_FIELD_OFFSET, LITTLE_ENDIAN);
      default -> datagram.getInt(CONTROL_STREAM_ID_OFFSET, LITTLE_ENDIAN);
    };
  }

  /** Returns true if the fields of a SETUP frame describe a stream that Aeron can produce. */
  static boolean isValidSetup(final SetupFlyweight setup) {
    final int termLength = setup.termLength();
    final int mtu = setup.mtuLength();
    return termLength >= LogBufferDescriptor.TERM_MIN_LENGTH
        && BitUtil.isPowerOfTwo(termLength)
        && isOffset(setup.termOffset(), termLength)
        && setup.activeTermId() - setup.initialTermId() >= 0
        && mtu > HEADER_LENGTH
        && isAligned(mtu)
        && mtu <= Configuration.MAX_UDP_PAYLOAD_LENGTH
        && mtu <= FrameDescriptor.computeMaxMessageLength(termLength);
  }

  /** Returns true if a frame can begin at the given offset of a term. */
  static boolean isOffset(final int termOffset, final int termLength) {
    return termOffset >= 0 && termOffset < termLength && isAligned(termOffset);
  }

  static boolean isAligned(final int value) {
    return (value & (FRAME_ALIGNMENT - 1)) == 0;
  }

  static int length(final DirectBuffer buffer, final int frameOffset) {
    return buffer.getInt(frameOffset, LITTLE_ENDIAN);
  }

  /** Returns the bytes that a frame occupies in its term, as a long so that it cannot overflow. */
  static long alignedLength(final DirectBuffer buffer, final int frameOffset) {
    return BitUtil.align((long) length(buffer, frameOffset), FRAME_ALIGNMENT);
  }

  static int type(final DirectBuffer buffer, final int frameOffset) {
    return buffer.getShort(frameOffset + HeaderFlyweight.TYPE_FIELD_OFFSET, LITTLE_ENDIAN) & 0xFFFF;
  }

  private static boolean hasHeader(final DirectBuffer datagram, final int length) {
    return length >= HeaderFlyweight.MIN_HEADER_LENGTH && hasVersion(datagram, 0);
  }

  private static boolean hasVersion(final DirectBuffer datagram, final int frameOffset) {
    return datagram.getByte(frameOffset + HeaderFlyweight.VERSION_FIELD_OFFSET)
        == HeaderFlyweight.CURRENT_VERSION;
  }

  private static boolean isExactly(final DirectBuffer datagram, final int length, final int size) {
    return length == size && length(datagram, 0) == size;
  }

  /**
   * A data datagram is either a heartbeat or consecutive frames of one term that fill it exactly.
   * Only the header of a padding frame is sent, and it ends the datagram.
   */
  private static boolean areDataFrames(final DirectBuffer datagram, final int length) {
    if (length < HEADER_LENGTH || !isAligned(length)) {
      return false;
    }
    if (length(datagram, 0) == 0) {
      return length == HEADER_LENGTH && type(datagram, 0) == HeaderFlyweight.HDR_TYPE_DATA;
    }
    int offset = 0;
    do {
      final int frameLength = length(datagram, offset);
      if (frameLength < HEADER_LENGTH || (offset > 0 && !continuesFirstFrame(datagram, offset))) {
        return false;
      }
      final int type = type(datagram, offset);
      if (type == HeaderFlyweight.HDR_TYPE_PAD) {
        return offset + HEADER_LENGTH == length;
      }
      if (type != HeaderFlyweight.HDR_TYPE_DATA || frameLength > length - offset) {
        return false;
      }
      offset += BitUtil.align(frameLength, FRAME_ALIGNMENT);
    } while (offset < length);
    return true;
  }

  private static boolean continuesFirstFrame(final DirectBuffer datagram, final int offset) {
    return hasVersion(datagram, offset)
        && difference(datagram, offset, TERM_OFFSET_FIELD_OFFSET) == offset
        && difference(datagram, offset, SESSION_ID_FIELD_OFFSET) == 0
        && difference(datagram, offset, STREAM_ID_FIELD_OFFSET) == 0
        && difference(datagram, offset, TERM_ID_FIELD_OFFSET) == 0;
  }

  private static int difference(final DirectBuffer datagram, final int offset, final int field) {
    return datagram.getInt(offset + field, LITTLE_ENDIAN) - datagram.getInt(field, LITTLE_ENDIAN);
  }
}
