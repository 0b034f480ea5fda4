package io.synod.server.internal.log;

import io.synod.server.internal.control.ControlCodec;
import io.synod.server.internal.control.ControlMessage.Description;
import java.net.ProtocolException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/** What a node tells a subscriber about its cluster and its part of the log. */
record NodeStatus(
    boolean isLeader,
    long compactedThrough,
    long appliedThrough,
    long chosenThrough,
    Description description) {
  private static final int FIXED_LENGTH = 1 + 3 * Long.BYTES;

  DirectBuffer encode() {
    final ByteBuffer rest = ControlCodec.encode(description);
    return new UnsafeBuffer(
        ByteBuffer.allocate(FIXED_LENGTH + rest.remaining())
            .order(ByteOrder.LITTLE_ENDIAN)
            .put((byte) (isLeader ? 1 : 0))
            .putLong(compactedThrough)
            .putLong(appliedThrough)
            .putLong(chosenThrough)
            .put(rest));
  }

  static NodeStatus decode(final DirectBuffer body) throws ProtocolException {
    LogConnection.require(body.capacity() > FIXED_LENGTH);
    final ByteBuffer rest = ByteBuffer.allocate(body.capacity() - FIXED_LENGTH);
    body.getBytes(FIXED_LENGTH, rest, rest.capacity());
    try {
      if (ControlCodec.decode(rest) instanceof Description description) {
        return new NodeStatus(
            body.getByte(0) == 1,
            body.getLong(1, ByteOrder.LITTLE_ENDIAN),
            body.getLong(1 + Long.BYTES, ByteOrder.LITTLE_ENDIAN),
            body.getLong(1 + 2 * Long.BYTES, ByteOrder.LITTLE_ENDIAN),
            description);
      }
    } catch (final IllegalArgumentException e) {
      throw new ProtocolException("its status is invalid: " + e.getMessage());
    }
    throw new ProtocolException("its status is incomplete");
  }
}
