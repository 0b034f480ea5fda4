package io.synod.codec.frame;

import static java.nio.ByteOrder.LITTLE_ENDIAN;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.synod.codec.feed.EventDecoder;
import io.synod.codec.feed.KeepAliveEncoder;
import io.synod.codec.feed.MembersDecoder;
import io.synod.codec.feed.MembersEncoder;
import io.synod.codec.feed.MessageHeaderDecoder;
import io.synod.codec.feed.MessageHeaderEncoder;
import io.synod.codec.feed.PositionDecoder;
import io.synod.codec.feed.PositionEncoder;
import io.synod.codec.feed.RefusalCode;
import io.synod.codec.feed.RefusalDecoder;
import io.synod.codec.feed.RefusalEncoder;
import io.synod.codec.feed.RequestDecoder;
import io.synod.codec.feed.RequestEncoder;
import java.nio.ByteBuffer;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Checks a frame of the event feed, so that its decoder cannot read outside it. The static methods
 * encode all frames except events, for which see {@link EventMessage}.
 */
public final class FeedFrame {
  /** The longest frame that a subscriber may send, with its length field. */
  public static final int MAX_REQUEST_LENGTH = 8 << 10;

  /** The longest frame that a node may send, with its length field. */
  public static final int MAX_LENGTH = (1 << 20) + (4 << 10);

  /** A page ends with the event that reaches this many bytes. */
  public static final int PAGE_LENGTH = 256 << 10;

  /** The last safe event of a history that has lost none. */
  public static final long ALL_SAFE = Long.MAX_VALUE;

  static final int BLOCK_OFFSET = Integer.BYTES + MessageHeaderDecoder.ENCODED_LENGTH;

  private final ClientFrame message = new ClientFrame(EventDecoder.SCHEMA_ID);
  private final RequestDecoder request = new RequestDecoder();
  private final EventDecoder event = new EventDecoder();
  private DirectBuffer buffer;
  private int offset;
  private int length;

  public static ByteBuffer request(
      final long from, final boolean follows, final boolean isMember, final String name) {
    return request(0, from, follows, isMember, name);
  }

  public static ByteBuffer request(
      final long historyId,
      final long from,
      final boolean follows,
      final boolean isMember,
      final String name) {
    final ByteBuffer frame =
        begin(RequestEncoder.TEMPLATE_ID, RequestEncoder.BLOCK_LENGTH, name.getBytes(UTF_8));
    new RequestEncoder()
        .wrap(new UnsafeBuffer(frame), BLOCK_OFFSET)
        .from(from)
        .historyId(historyId)
        .flags()
        .follow(follows)
        .member(isMember);
    return frame;
  }

  public static ByteBuffer keepAlive() {
    return begin(KeepAliveEncoder.TEMPLATE_ID, KeepAliveEncoder.BLOCK_LENGTH, null);
  }

  public static ByteBuffer refusal(final RefusalCode code, final String reason) {
    return begin(RefusalEncoder.TEMPLATE_ID, RefusalEncoder.BLOCK_LENGTH, reason.getBytes(UTF_8))
        .put(BLOCK_OFFSET + RefusalEncoder.codeEncodingOffset(), (byte) code.value());
  }

  public static ByteBuffer members(
      final int configuration, final long historyId, final long lastSafeEvent, final String list) {
    return begin(MembersEncoder.TEMPLATE_ID, MembersEncoder.BLOCK_LENGTH, list.getBytes(UTF_8))
        .putInt(BLOCK_OFFSET + MembersEncoder.configurationEncodingOffset(), configuration)
        .putLong(BLOCK_OFFSET + MembersEncoder.historyIdEncodingOffset(), historyId)
        .putLong(BLOCK_OFFSET + MembersEncoder.lastSafeEventEncodingOffset(), lastSafeEvent);
  }

  public static ByteBuffer position(final long next) {
    return position(begin(PositionEncoder.TEMPLATE_ID, PositionEncoder.BLOCK_LENGTH, null), next);
  }

  /** Changes the number in a result of {@link #position}, and makes it readable again. */
  public static ByteBuffer position(final ByteBuffer frame, final long next) {
    return frame.clear().putLong(BLOCK_OFFSET + PositionEncoder.nextEncodingOffset(), next);
  }

  /** Writes all of a frame except its fixed fields. The data is null if the message has none. */
  private static ByteBuffer begin(final int templateId, final int blockLength, final byte[] data) {
    final int dataOffset = BLOCK_OFFSET + blockLength;
    final int length = dataOffset + (data == null ? 0 : Integer.BYTES + data.length);
    final ByteBuffer frame = ByteBuffer.allocate(length).order(LITTLE_ENDIAN);
    final UnsafeBuffer buffer = new UnsafeBuffer(frame.putInt(0, length - Integer.BYTES));
    new MessageHeaderEncoder()
        .wrap(buffer, Integer.BYTES)
        .blockLength(blockLength)
        .templateId(templateId)
        .schemaId(MessageHeaderEncoder.SCHEMA_ID)
        .version(MessageHeaderEncoder.SCHEMA_VERSION);
    return data == null
        ? frame
        : frame.putInt(dataOffset, data.length).put(dataOffset + Integer.BYTES, data);
  }

  /**
   * Wraps the message of a frame, which follows the length field, and returns false if it is
   * malformed. A message with an unknown template is valid.
   */
  public boolean wrap(final DirectBuffer frames, final int at, final int messageLength) {
    buffer = frames;
    offset = at - Integer.BYTES;
    length = Integer.BYTES + messageLength;
    return message.wrap(frames, at, messageLength) && isComplete();
  }

  public int templateId() {
    return message.templateId();
  }

  public DirectBuffer buffer() {
    return buffer;
  }

  /** Returns the offset of the length field. */
  public int offset() {
    return offset;
  }

  /** Returns the length of the frame, with its length field. */
  public int length() {
    return length;
  }

  public RequestDecoder asRequest() {
    return request.wrap(
        buffer, offset + BLOCK_OFFSET, message.header().blockLength(), message.header().version());
  }

  EventDecoder asEvent() {
    return event.wrap(
        buffer, offset + BLOCK_OFFSET, message.header().blockLength(), message.header().version());
  }

  /** Returns the number in a Position, or 0 if this frame is another message. */
  public long next() {
    return templateId() == PositionDecoder.TEMPLATE_ID
        ? buffer.getLong(
            offset + BLOCK_OFFSET + PositionDecoder.nextEncodingOffset(), LITTLE_ENDIAN)
        : 0;
  }

  /** Returns the number of the configuration in a Members message. */
  public int configuration() {
    return buffer.getInt(
        offset + BLOCK_OFFSET + MembersDecoder.configurationEncodingOffset(), LITTLE_ENDIAN);
  }

  /** Returns false for a Request or a Members message of release 0.1, which names no history. */
  public boolean hasHistory() {
    return message.hasBlock(
        templateId() == RequestDecoder.TEMPLATE_ID
            ? RequestDecoder.historyIdEncodingOffset() + Long.BYTES
            : MembersDecoder.lastSafeEventEncodingOffset() + Long.BYTES);
  }

  /** Returns the history that a Request or a Members message names, or 0. */
  public long historyId() {
    final int field =
        templateId() == RequestDecoder.TEMPLATE_ID
            ? RequestDecoder.historyIdEncodingOffset()
            : MembersDecoder.historyIdEncodingOffset();
    return hasHistory() ? buffer.getLong(offset + BLOCK_OFFSET + field, LITTLE_ENDIAN) : 0;
  }

  /** Returns the last safe event in a Members message that {@linkplain #hasHistory has one}. */
  public long lastSafeEvent() {
    return buffer.getLong(
        offset + BLOCK_OFFSET + MembersDecoder.lastSafeEventEncodingOffset(), LITTLE_ENDIAN);
  }

  public boolean hasCode(final RefusalCode code) {
    return buffer.getByte(offset + BLOCK_OFFSET + RefusalDecoder.codeEncodingOffset())
        == code.value();
  }

  /** Returns a copy of the data of a message that has such a field. */
  public byte[] data() {
    final int at = offset + BLOCK_OFFSET + message.header().blockLength();
    final byte[] data = new byte[buffer.getInt(at, LITTLE_ENDIAN)];
    buffer.getBytes(at + Integer.BYTES, data);
    return data;
  }

  private boolean isComplete() {
    return switch (templateId()) {
      case RequestDecoder.TEMPLATE_ID -> hasData(RequestDecoder.historyIdEncodingOffset());
      case RefusalDecoder.TEMPLATE_ID -> hasData(RefusalDecoder.BLOCK_LENGTH);
      case MembersDecoder.TEMPLATE_ID -> hasData(MembersDecoder.historyIdEncodingOffset());
      case EventDecoder.TEMPLATE_ID -> hasData(EventDecoder.BLOCK_LENGTH);
      case PositionDecoder.TEMPLATE_ID -> message.hasBlock(PositionDecoder.BLOCK_LENGTH);
      default -> true;
    };
  }

  private boolean hasData(final int blockLength) {
    return message.hasBlockAndData(blockLength, MAX_LENGTH);
  }
}
