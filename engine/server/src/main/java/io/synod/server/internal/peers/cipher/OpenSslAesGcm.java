package io.synod.server.internal.peers.cipher;

import io.synod.net.tls.NativeMemory;
import io.synod.net.tls.OpenSsl;
import java.lang.ref.Reference;
import java.nio.ByteBuffer;
import java.util.Objects;
import org.agrona.BufferUtil;

/** The AES-GCM of OpenSSL, which allocates nothing. */
final class OpenSslAesGcm implements AesGcm {
  private static final int CTRL_GET_TAG = 0x10;
  private static final int CTRL_SET_TAG = 0x11;

  private final OpenSsl library;
  private final long context;
  private final NativeMemory memory;

  /** OpenSSL stores the length of each result here. */
  private final ByteBuffer resultLength = ByteBuffer.allocateDirect(Integer.BYTES);

  OpenSslAesGcm(final OpenSsl library, final byte[] key) {
    final long created = library.EVP_CIPHER_CTX_new();
    this.library = library;
    context = created;
    memory = new NativeMemory(this, () -> library.EVP_CIPHER_CTX_free(created));
    try {
      check(context != 0 && key.length == KEY_LENGTH);
      check(library.EVP_EncryptInit_ex(context, library.EVP_aes_256_gcm(), 0, key, 0) == 1);
    } catch (final IllegalStateException e) {
      memory.close();
      throw e;
    } finally {
      Reference.reachabilityFence(this);
    }
  }

  @Override
  public int encrypt(final ByteBuffer plain, final int length, final ByteBuffer encrypted) {
    final long nonce = addressOf(encrypted, NONCE_LENGTH + length + TAG_LENGTH);
    final long text = nonce + NONCE_LENGTH;
    try {
      check(library.EVP_EncryptInit_ex(context, 0, 0, 0L, nonce) == 1);
      check(transform(addressOf(plain, length), length, text));
      check(library.EVP_CIPHER_CTX_ctrl(context, CTRL_GET_TAG, TAG_LENGTH, text + length) == 1);
      return NONCE_LENGTH + length + TAG_LENGTH;
    } finally {
      keepReachable(plain, encrypted);
    }
  }

  @Override
  public int decrypt(final ByteBuffer encrypted, final int length, final ByteBuffer plain) {
    final int textLength = length - NONCE_LENGTH - TAG_LENGTH;
    final long target = addressOf(plain, textLength);
    final long nonce = addressOf(encrypted, length);
    final long text = nonce + NONCE_LENGTH;
    try {
      check(library.EVP_DecryptInit_ex(context, 0, 0, 0, nonce) == 1);
      check(library.EVP_CIPHER_CTX_ctrl(context, CTRL_SET_TAG, TAG_LENGTH, text + textLength) == 1);
      if (transform(text, textLength, target)) {
        return textLength;
      }
      library.ERR_clear_error();
      return REJECTED;
    } finally {
      keepReachable(plain, encrypted);
    }
  }

  @Override
  public void close() {
    memory.close();
  }

  @SuppressWarnings("ReachabilityFenceUsage") // The callers are finally blocks.
  private void keepReachable(final ByteBuffer plain, final ByteBuffer encrypted) {
    Reference.reachabilityFence(this);
    Reference.reachabilityFence(plain);
    Reference.reachabilityFence(encrypted);
  }

  private boolean transform(final long source, final int length, final long target) {
    final long result = BufferUtil.address(resultLength);
    return library.EVP_CipherUpdate(context, target, result, source, length) == 1
        && library.EVP_CipherFinal_ex(context, target + length, result) == 1;
  }

  private static long addressOf(final ByteBuffer direct, final int length) {
    Objects.checkFromIndexSize(0, length, direct.capacity());
    return BufferUtil.address(direct);
  }

  private void check(final boolean hasSucceeded) {
    if (!hasSucceeded) {
      final String reason = library.ERR_reason_error_string(library.ERR_peek_error());
      library.ERR_clear_error();
      throw new IllegalStateException("the AES-GCM of OpenSSL has failed: " + reason);
    }
  }
}
