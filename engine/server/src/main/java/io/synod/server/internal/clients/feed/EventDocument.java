package io.synod.server.internal.clients.feed;

import io.synod.codec.frame.EventMessage;
import io.synod.server.internal.storage.journal.Sectors;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.zip.CRC32C;
import net.openhft.chronicle.bytes.BytesStore;
import net.openhft.chronicle.bytes.PointerBytesStore;
import net.openhft.chronicle.wire.WireIn;
import net.openhft.chronicle.wire.WireOut;
import org.agrona.MutableDirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Encodes an event as a Chronicle document with named fields, so that Chronicle's own tools can
 * print it. Chronicle has no checksums, so the document stores a CRC32C of the cluster id and the
 * event.
 *
 * <p>The queue's length words have no checksum either, so a corrupt one can point into a payload.
 * The tag prevents a payload from being mistaken for an event. It is the directory's secret salt
 * plus the number of {@linkplain Sectors all-zero sectors} in the payload.
 */
final class EventDocument {
  private static final String NUMBER = "number";
  private static final String TIME = "time";
  private static final String PAYLOAD = "payload";
  private static final String CHECKSUM = "checksum";
  private static final String TAG = "tag";

  private final PointerBytesStore bytes = BytesStore.nativePointer();
  private final UnsafeBuffer payload = new UnsafeBuffer(0, 0);
  private final EventMessage message = new EventMessage();
  private final CRC32C crc = new CRC32C();
  private final ByteBuffer fields =
      ByteBuffer.allocate(3 * Long.BYTES).order(ByteOrder.LITTLE_ENDIAN);
  private final long clusterId;
  private final long salt;
  private long number;

  EventDocument(final long clusterId, final long salt) {
    this.salt = salt;
    this.clusterId = clusterId;
  }

  /** Writes an event, which must be in direct memory. */
  void write(final WireOut wire, final EventMessage event) {
    bytes.set(event.buffer().addressOffset() + event.payloadOffset(), event.payloadLength());
    wire.write(NUMBER).int64(event.number());
    wire.write(TIME).int64(event.clusterTimeNs());
    wire.write(PAYLOAD).bytes(bytes);
    final int length = event.payloadLength();
    final long fileOffset = wire.bytes().writePosition() - length;
    wire.write(CHECKSUM).int32(checksum(event));
    wire.write(TAG)
        .int64(salt + Sectors.countZero(event.buffer(), event.payloadOffset(), length, fileOffset));
  }

  /**
   * Reads a document and rebuilds the event's frame.
   *
   * @param to the buffer that receives the message. It must be able to grow.
   * @param at the offset at which the message is written.
   * @return the message's length in bytes, or 0 if the document is corrupt.
   */
  int read(final WireIn wire, final MutableDirectBuffer to, final int at) {
    final long read;
    final long clusterTimeNs;
    final int checksum;
    final long payloadEnd;
    final long tag;
    try {
      read = wire.read(NUMBER).int64();
      clusterTimeNs = wire.read(TIME).int64();
      wire.read(PAYLOAD).bytesSet(bytes);
      payloadEnd = wire.bytes().readPosition();
      checksum = wire.read(CHECKSUM).int32();
      tag = wire.read(TAG).int64();
    } catch (final RuntimeException e) {
      // After a host crash, data that was not synced can contain any bytes.
      return 0;
    }
    // Chronicle checks this too, unless the system property bytes.bounds.unchecked is set.
    if (bytes.capacity() < 0 || payloadEnd > wire.bytes().readLimit()) {
      return 0;
    }
    final int length = (int) bytes.capacity();
    payload.wrap(bytes.addressForRead(0), length);
    if (tag != salt + Sectors.countZero(payload, 0, length, payloadEnd - length)) {
      return 0;
    }
    message.encode(to, at, read, clusterTimeNs, payload, 0, length);
    if (message.wrap(to, at, EventMessage.lengthOf(length)) == 0 || checksum(message) != checksum) {
      return 0;
    }
    number = read;
    return EventMessage.lengthOf(length);
  }

  private int checksum(final EventMessage event) {
    crc.reset();
    crc.update(
        fields
            .clear()
            .putLong(clusterId)
            .putLong(event.number())
            .putLong(event.clusterTimeNs())
            .flip());
    final int at = event.buffer().wrapAdjustment() + event.payloadOffset();
    if (event.buffer().byteArray() != null) {
      crc.update(event.buffer().byteArray(), at, event.payloadLength());
    } else {
      crc.update(event.buffer().byteBuffer().limit(at + event.payloadLength()).position(at));
    }
    return (int) crc.getValue();
  }

  /** Returns the number of the event that was read last. */
  long number() {
    return number;
  }
}
