package io.synod.codec.frame;

import io.synod.codec.feed.EventDecoder;
import io.synod.codec.feed.EventEncoder;
import io.synod.codec.feed.MessageHeaderEncoder;
import org.agrona.DirectBuffer;
import org.agrona.MutableDirectBuffer;

/**
 * Encodes and decodes the frame of an event, in place. The same format is used for subscribers and
 * between nodes.
 */
public final class EventMessage {
  private static final int HEAD_LENGTH =
      FeedFrame.BLOCK_OFFSET + EventEncoder.BLOCK_LENGTH + EventEncoder.payloadHeaderLength();

  private final MessageHeaderEncoder header = new MessageHeaderEncoder();
  private final EventEncoder encoder = new EventEncoder();
  private final FeedFrame frame = new FeedFrame();
  private EventDecoder decoder;

  public static int lengthOf(final int payloadLength) {
    return HEAD_LENGTH + payloadLength;
  }

  /** Writes {@link #lengthOf} bytes. */
  public void encode(
      final MutableDirectBuffer target,
      final int at,
      final long number,
      final long clusterTimeNs,
      final DirectBuffer payload,
      final int payloadOffset,
      final int payloadLength) {
    target.putInt(at, lengthOf(payloadLength) - Integer.BYTES, EventEncoder.BYTE_ORDER);
    encoder
        .wrapAndApplyHeader(target, at + Integer.BYTES, header)
        .number(number)
        .clusterTimeNs(clusterTimeNs)
        .putPayload(payload, payloadOffset, payloadLength);
  }

  /**
   * Wraps the first frame in a buffer.
   *
   * @return the frame's length, or 0 if the buffer does not start with a complete event.
   */
  public int wrap(final DirectBuffer frames, final int at, final int available) {
    final int length = available < Integer.BYTES ? 0 : frames.getInt(at, EventEncoder.BYTE_ORDER);
    if (length > available - Integer.BYTES
        || !frame.wrap(frames, at + Integer.BYTES, length)
        || frame.templateId() != EventDecoder.TEMPLATE_ID) {
      return 0;
    }
    decoder = frame.asEvent();
    return frame.length();
  }

  public DirectBuffer buffer() {
    return frame.buffer();
  }

  public int length() {
    return frame.length();
  }

  public long number() {
    return decoder.number();
  }

  public long clusterTimeNs() {
    return decoder.clusterTimeNs();
  }

  public int payloadOffset() {
    return decoder.limit() + EventDecoder.payloadHeaderLength();
  }

  public int payloadLength() {
    return decoder.payloadLength();
  }
}
