package io.synod.server.internal.peers.transport;

import io.synod.server.internal.peers.wire.PeerStream;

/**
 * The Aeron stream ids between members. All streams to a node share one port, so an id names both
 * ends. In decimal, it consists of the sender's id, two digits for the receiver's slot, and one for
 * the kind of stream.
 */
final class StreamIds {
  private static final int SLOT_UNIT = 10;
  private static final int SENDER_UNIT = 1000;

  private StreamIds() {}

  static int of(final int senderId, final int receiverSlot, final PeerStream stream) {
    return senderId * SENDER_UNIT + receiverSlot * SLOT_UNIT + stream.id();
  }

  static int senderId(final int streamId) {
    return streamId / SENDER_UNIT;
  }

  static int receiverSlot(final int streamId) {
    return streamId % SENDER_UNIT / SLOT_UNIT;
  }

  static boolean is(final int streamId, final PeerStream stream) {
    return streamId % SLOT_UNIT == stream.id();
  }
}
