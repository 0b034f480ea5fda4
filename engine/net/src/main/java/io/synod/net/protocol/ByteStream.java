package io.synod.net.protocol;

import java.nio.ByteBuffer;

/**
 * An ordered and reliable stream of bytes in both directions: a TCP connection with or without TLS,
 * or a simulated connection. No method blocks, and none throws for a fault of the network or of the
 * other side. One thread at a time may use a stream.
 *
 * <p>A stream that is still connecting reads and writes no bytes. Every call advances its
 * handshake.
 */
public interface ByteStream extends AutoCloseable {
  /** The result of a read or a write after the stream has been closed or reset, or has failed. */
  int END = -1;

  /**
   * Reads as many bytes as have arrived and fit between the position and the limit of a buffer, and
   * advances the position.
   *
   * @return the number of bytes, which may be 0, or {@link #END}.
   */
  int read(ByteBuffer target);

  /**
   * Writes as many bytes as the stream accepts now, and advances the position of the buffer.
   *
   * @return the number of bytes, which may be 0, or {@link #END}.
   */
  int write(ByteBuffer source);

  /**
   * Passes on the bytes that {@link #write} has accepted but could not send, such as the rest of a
   * TLS record.
   *
   * @return true if no such bytes remain, or if the stream has ended.
   */
  default boolean flush() {
    return true;
  }

  /** Returns true if {@link #read} may return bytes although no more arrive from the network. */
  default boolean hasBufferedInput() {
    return false;
  }

  /** Returns true until the node's process has answered. Its kernel or a proxy does not count. */
  default boolean isConnecting() {
    return false;
  }

  /** Returns why the stream has ended, with the remedy if one is known, or null if it has not. */
  String failure();

  /**
   * Returns true if the stream has ended because the two sides do not fit together, as with another
   * cluster, another protocol version or an untrusted certificate. A retry would fail again.
   */
  default boolean isRefused() {
    return false;
  }

  @Override
  void close();

  /** Returns true if both ends are on one host. */
  default boolean isLocal() {
    return false;
  }
}
