package io.synod.server.internal.wire;

import org.agrona.DirectBuffer;

/**
 * The reusable contents of a Relay message, which carries a part of a tunnel's stream in one
 * direction and acknowledges the other direction. The peer schema describes the fields.
 */
public final class RelaySegment {
  /** The window of a sender that has closed the tunnel. */
  public static final int CLOSED = -1;

  public long tunnel;
  public long nonce;
  public long position;
  public long received;
  public int window;
  public DirectBuffer buffer;
  public int offset;
  public int length;
}
