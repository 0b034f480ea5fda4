package io.synod.server.internal.peers.transport;

/** The reason why a datagram was dropped before the media driver could use it. */
public enum DatagramDrop {
  /** With TLS: the datagram names no key of this node. A restarted node sees a few of these. */
  UNKNOWN_KEY,

  /** With TLS: the tag is wrong, or a member has encrypted a frame of another member's stream. */
  FORGED,

  /** With TLS: the datagram has been received before, or is too old to tell. */
  REPLAYED,

  /** A type, length, offset or term id is one that no correct sender produces. */
  MALFORMED,
  /** The stream is unknown, or the datagram did not come from the other end of the stream. */
  UNKNOWN_SOURCE,
  /** The data has been received before. Retransmissions cause this on a healthy network. */
  DUPLICATE,
  /** A frame crosses the boundary of data that has been received before. */
  OVERLAPPING,
  /** The sender has reached a limit on streams, term length, gaps or retransmissions. */
  OVER_LIMIT,
  /** The file system of the driver's directory is full. */
  NO_SPACE
}
