package io.synod.codec.internal.frame;

import io.synod.codec.internal.client.FrameHeaderEncoder;
import io.synod.codec.internal.client.MessageHeaderDecoder;
import java.nio.ByteOrder;
import org.agrona.DirectBuffer;
import org.agrona.MutableDirectBuffer;

/**
 * Completes a message between a client and a node by writing its cluster id and checksum. {@link
 * ClientFrame} verifies them.
 */
public final class FrameWriter {
  private static final int GROUP_OFFSET =
      MessageHeaderDecoder.ENCODED_LENGTH + FrameHeaderEncoder.groupIdEncodingOffset();
  private static final int CLUSTER_OFFSET =
      MessageHeaderDecoder.ENCODED_LENGTH + FrameHeaderEncoder.clusterIdEncodingOffset();

  private final WireChecksum checksum = new WireChecksum();

  /** Writes the cluster id and checksum. All other fields must already be written. */
  public void put(
      final long clusterId, final MutableDirectBuffer message, final int offset, final int length) {
    put(clusterId, message, offset, length, null, 0, 0);
  }

  /**
   * Writes the cluster id and checksum of a message that is split between two buffers. {@code rest}
   * may be null if {@code head} holds the whole message.
   */
  public void put(
      final long clusterId,
      final MutableDirectBuffer head,
      final int offset,
      final int length,
      final DirectBuffer rest,
      final int restOffset,
      final int restLength) {
    // This writes group 0 and the reserved bytes.
    head.putInt(offset + GROUP_OFFSET, 0);
    head.putLong(offset + CLUSTER_OFFSET, clusterId, ByteOrder.LITTLE_ENDIAN);
    checksum.seal(head, offset, length, rest, restOffset, restLength);
  }
}
