package io.synod.server.internal.peers.cipher;

import java.nio.ByteBuffer;

/**
 * AES-GCM under one key. One thread at a time may use an instance. Its buffers must come from the
 * same {@link CipherLibrary}, and are used from index 0, whatever their positions.
 */
interface AesGcm extends AutoCloseable {
  int KEY_LENGTH = 32;
  int NONCE_LENGTH = 12;
  int TAG_LENGTH = 16;

  /** The result of {@link #decrypt} if the tag is wrong. */
  int REJECTED = -1;

  /**
   * Encrypts a text and appends its tag.
   *
   * @param encrypted starts with the nonce, and receives the result after it.
   * @return the length of the nonce, the cipher text and the tag.
   */
  int encrypt(ByteBuffer plain, int length, ByteBuffer encrypted);

  /** Reverses {@link #encrypt}, and returns the length of the plain text or {@link #REJECTED}. */
  int decrypt(ByteBuffer encrypted, int length, ByteBuffer plain);

  /** Frees the native memory, if there is any. The instance must not be used afterwards. */
  @Override
  default void close() {}
}
