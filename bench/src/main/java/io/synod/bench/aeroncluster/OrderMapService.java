package io.synod.bench.aeroncluster;

import io.aeron.ExclusivePublication;
import io.aeron.Image;
import io.aeron.cluster.service.ClientSession;
import io.aeron.cluster.service.Cluster;
import io.aeron.logbuffer.FragmentHandler;
import io.aeron.logbuffer.Header;
import io.synod.api.SnapshotInput;
import io.synod.api.SnapshotOutput;
import io.synod.bench.orders.OrderMap;
import org.agrona.DirectBuffer;
import org.agrona.MutableDirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Runs an {@link OrderMap} on Aeron Cluster. Snapshots go at full speed in messages of the largest
 * unfragmented length, and numbers pass without allocation, as they do in Synod.
 */
final class OrderMapService extends EchoService {
  private final OrderMap orders = new OrderMap();

  @Override
  public void onStart(final Cluster cluster, final Image snapshotImage) {
    super.onStart(cluster, snapshotImage);
    if (snapshotImage != null) {
      orders.loadSnapshot(new ImageInput(snapshotImage));
    }
  }

  @Override
  public void onSessionMessage(
      final ClientSession session,
      final long timestamp,
      final DirectBuffer buffer,
      final int offset,
      final int length,
      final Header header) {
    orders.apply(buffer, offset);
    super.onSessionMessage(session, timestamp, buffer, offset, length, header);
  }

  @Override
  public void onTakeSnapshot(final ExclusivePublication publication) {
    final PublicationOutput output = new PublicationOutput(publication);
    orders.saveSnapshot(output);
    output.flush();
  }

  private final class PublicationOutput implements SnapshotOutput {
    private final ExclusivePublication publication;
    private final UnsafeBuffer message;
    private int filled;

    PublicationOutput(final ExclusivePublication publication) {
      this.publication = publication;
      message = new UnsafeBuffer(new byte[publication.maxPayloadLength()]);
    }

    @Override
    public void write(final DirectBuffer buffer, final int offset, final int length) {
      message.putBytes(claim(length), buffer, offset, length);
    }

    @Override
    public void writeInt(final int value) {
      message.putInt(claim(Integer.BYTES), value);
    }

    @Override
    public void writeLong(final long value) {
      message.putLong(claim(Long.BYTES), value);
    }

    /** Returns the offset of the next field. No field spans two messages. */
    private int claim(final int length) {
      if (filled + length > message.capacity()) {
        flush();
      }
      filled += length;
      return filled - length;
    }

    void flush() {
      idle.reset();
      while (publication.offer(message, 0, filled) < 0) {
        if (!publication.isConnected()) {
          throw new IllegalStateException("the archive has stopped recording the snapshot");
        }
        idle.idle();
      }
      filled = 0;
    }
  }

  private final class ImageInput implements SnapshotInput, FragmentHandler {
    private final Image image;
    private final UnsafeBuffer message;
    private int filled;
    private int taken;

    ImageInput(final Image image) {
      this.image = image;
      message = new UnsafeBuffer(new byte[image.mtuLength()]);
    }

    @Override
    public void read(final MutableDirectBuffer buffer, final int offset, final int length) {
      message.getBytes(take(length), buffer, offset, length);
    }

    @Override
    public int readInt() {
      return message.getInt(take(Integer.BYTES));
    }

    @Override
    public long readLong() {
      return message.getLong(take(Long.BYTES));
    }

    @Override
    public void onFragment(
        final DirectBuffer buffer, final int offset, final int length, final Header header) {
      message.putBytes(0, buffer, offset, length);
      filled = length;
      taken = 0;
    }

    /** Returns the offset of the next field. */
    private int take(final int length) {
      while (taken == filled) {
        if (image.isEndOfStream() || image.isClosed()) {
          throw new IllegalStateException("the snapshot ends too early");
        }
        idle.idle(image.poll(this, 1));
      }
      taken += length;
      return taken - length;
    }
  }
}
