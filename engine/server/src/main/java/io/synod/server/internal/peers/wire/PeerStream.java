package io.synod.server.internal.peers.wire;

/** The three streams from one node to another. Messages are ordered only within a stream. */
public enum PeerStream {
  /** Accepts and heartbeats, which are encoded once for all peers. */
  BROADCAST(1),
  /** Short messages to one peer. */
  CONTROL(2),
  /** Values to one peer. They have their own stream so that catching up delays no vote. */
  BULK(3);

  private final int id;

  PeerStream(final int id) {
    this.id = id;
  }

  /** The stream id on the wire. */
  public int id() {
    return id;
  }
}
