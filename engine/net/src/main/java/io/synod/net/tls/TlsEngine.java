package io.synod.net.tls;

import java.io.IOException;
import java.nio.ByteBuffer;

/**
 * One side of a TLS 1.3 connection, which turns records into data and back without any I/O. A fault
 * of the protocol is an {@link javax.net.ssl.SSLException}, and the peer's close_notify is an
 * {@link java.io.EOFException}.
 */
public interface TlsEngine {
  /** Returns true if the engine is OpenSSL's, whose records must be in direct buffers. */
  boolean isNative();

  boolean isClient();

  /**
   * Returns true until the peer has been verified and has confirmed the application protocol. It is
   * current after {@link #respond}.
   */
  boolean isHandshaking();

  /** Returns the verified peer, after the handshake. */
  Identity peer();

  /**
   * Consumes the record at the position of a buffer, and returns the number of bytes of data in it.
   *
   * @param length the length of the record with its header.
   * @param target receives the data, and must have room for {@code length} bytes.
   */
  int decrypt(ByteBuffer records, int length, ByteBuffer target) throws IOException;

  /** Appends one record with the first bytes of a source to a buffer that has room for it. */
  void encrypt(ByteBuffer source, ByteBuffer records) throws IOException;

  /** Advances the handshake, and appends the engine's own messages to a buffer. */
  void respond(ByteBuffer records) throws IOException;

  /** Makes {@link #respond} produce the alert that explains a failure, or else close_notify. */
  void closeOutbound();

  /** Frees the engine's native memory. Any thread may call this, also repeatedly. */
  default void close() {}
}
