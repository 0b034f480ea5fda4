package io.synod.server.internal.peers.transport;

import io.aeron.protocol.HeaderFlyweight;
import io.aeron.protocol.StatusMessageFlyweight;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;

/** Builds the datagrams of one Aeron stream by hand, with any values in their fields. */
public record RawFrames(int sessionId, int streamId, int initialTermId) {
  public static final int HEADER_LENGTH = 32;
  public static final int MTU = 1408;

  public ByteBuffer setup(final int termId, final int termOffset, final int termLength) {
    return frame(40, 40, 0, HeaderFlyweight.HDR_TYPE_SETUP)
        .putInt(termOffset)
        .putInt(sessionId)
        .putInt(streamId)
        .putInt(initialTermId)
        .putInt(termId)
        .putInt(termLength)
        .putInt(MTU)
        .clear();
  }

  public ByteBuffer setup(final int termLength) {
    return setup(initialTermId, 0, termLength);
  }

  /**
   * Returns a datagram of the given length with one data frame, whose header may claim another
   * length.
   */
  public ByteBuffer data(
      final int termId, final int termOffset, final int frameLength, final int length) {
    return frame(length, frameLength, 0xC0, HeaderFlyweight.HDR_TYPE_DATA)
        .putInt(termOffset)
        .putInt(sessionId)
        .putInt(streamId)
        .putInt(termId)
        .clear();
  }

  public ByteBuffer data(final int termOffset, final int length) {
    return data(initialTermId, termOffset, length, length);
  }

  public ByteBuffer padding(final int termId, final int termOffset, final int frameLength) {
    return data(termId, termOffset, frameLength, HEADER_LENGTH)
        .putShort(HeaderFlyweight.TYPE_FIELD_OFFSET, (short) HeaderFlyweight.HDR_TYPE_PAD);
  }

  public ByteBuffer heartbeat(final int termId, final int termOffset) {
    return data(termId, termOffset, 0, HEADER_LENGTH);
  }

  public ByteBuffer status(
      final int termId, final int termOffset, final int window, final long receiverId) {
    return control(36, HeaderFlyweight.HDR_TYPE_SM)
        .putInt(termId)
        .putInt(termOffset)
        .putInt(window)
        .putLong(receiverId)
        .clear();
  }

  public ByteBuffer setupRequest() {
    return status(0, 0, 0, 0)
        .put(HeaderFlyweight.FLAGS_FIELD_OFFSET, (byte) StatusMessageFlyweight.SEND_SETUP_FLAG);
  }

  public ByteBuffer nak(final int termId, final int termOffset, final int length) {
    return control(28, HeaderFlyweight.HDR_TYPE_NAK)
        .putInt(termId)
        .putInt(termOffset)
        .putInt(length)
        .clear();
  }

  public ByteBuffer error(final long receiverId, final int textLength) {
    return control(48, HeaderFlyweight.HDR_TYPE_ERR)
        .putLong(receiverId)
        .putLong(0)
        .putInt(1)
        .putInt(textLength)
        .clear();
  }

  public ByteBuffer roundTrip() {
    return control(40, HeaderFlyweight.HDR_TYPE_RTTM).clear();
  }

  public ByteBuffer responseSetup(final int responseSessionId) {
    return control(20, HeaderFlyweight.HDR_TYPE_RSP_SETUP).putInt(responseSessionId).clear();
  }

  public static ByteBuffer join(final ByteBuffer first, final ByteBuffer second) {
    return allocate(first.remaining() + second.remaining()).put(first).put(second).clear();
  }

  public static ByteBuffer allocate(final int length) {
    return ByteBuffer.allocate(length).order(ByteOrder.LITTLE_ENDIAN);
  }

  public static int type(final ByteBuffer datagram) {
    return datagram.getShort(HeaderFlyweight.TYPE_FIELD_OFFSET);
  }

  private ByteBuffer control(final int length, final int type) {
    return frame(length, length, 0, type).putInt(sessionId).putInt(streamId);
  }

  private static ByteBuffer frame(
      final int length, final int frameLength, final int flags, final int type) {
    return allocate(length)
        .putInt(frameLength)
        .put(HeaderFlyweight.CURRENT_VERSION)
        .put((byte) flags)
        .putShort((short) type);
  }
}
