package io.synod.bench.jmh;

import io.synod.codec.frame.DropReason;
import io.synod.server.internal.peers.wire.DecoderListener;
import io.synod.server.internal.peers.wire.MessageKind;
import io.synod.server.internal.peers.wire.PeerDecoder;
import io.synod.server.internal.peers.wire.PeerOutput;
import io.synod.server.internal.peers.wire.PeerStream;
import java.util.Arrays;
import org.agrona.DirectBuffer;
import org.agrona.MutableDirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/** Carries the encoded messages of one node to its peers in the same thread, without a network. */
final class MemoryLink implements PeerOutput, DecoderListener {
  private static final int CAPACITY = 1 << 16;

  /** Each message is preceded by its receiver and its length. */
  private static final int HEADER_LENGTH = 2 * Integer.BYTES;

  private final UnsafeBuffer outbox = new UnsafeBuffer(new byte[CAPACITY]);
  private final long[] received = new long[MessageKind.COUNT];
  private int limit;
  private int claimedEnd;

  @Override
  public int tryClaim(
      final int to, final PeerStream stream, final int headLength, final int valueLength) {
    claimedEnd = limit + HEADER_LENGTH + headLength + valueLength;
    if (claimedEnd > CAPACITY) {
      return REFUSED;
    }
    outbox.putInt(limit, to);
    outbox.putInt(limit + Integer.BYTES, headLength + valueLength);
    return limit + HEADER_LENGTH;
  }

  @Override
  public MutableDirectBuffer claimedBuffer() {
    return outbox;
  }

  @Override
  public boolean commit(
      final MessageKind kind, final DirectBuffer value, final int offset, final int length) {
    if (length > 0) {
      outbox.putBytes(claimedEnd - length, value, offset, length);
    }
    limit = claimedEnd;
    return true;
  }

  /** Delivers all pending messages. The decoders are indexed by node id, starting at 1. */
  void deliver(final int from, final PeerDecoder[] decoders) {
    int position = 0;
    while (position < limit) {
      final int to = outbox.getInt(position);
      final int length = outbox.getInt(position + Integer.BYTES);
      for (int id = 1; id < decoders.length; id++) {
        if (id == to || (to == ALL && id != from)) {
          decoders[id].onMessage(from - 1, outbox, position + HEADER_LENGTH, length);
        }
      }
      position += HEADER_LENGTH + length;
    }
    limit = 0;
  }

  /** Returns how many messages of a kind this link's node has received. */
  long received(final MessageKind kind) {
    return received[kind.ordinal()];
  }

  void resetCounts() {
    Arrays.fill(received, 0);
  }

  @Override
  public void onReceived(final MessageKind kind, final int length) {
    received[kind.ordinal()]++;
  }

  @Override
  public void onDropped(final int senderIndex, final DropReason reason, final long found) {
    throw new IllegalStateException("a message was dropped: reason=" + reason);
  }
}
