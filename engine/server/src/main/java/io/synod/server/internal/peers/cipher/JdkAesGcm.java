package io.synod.server.internal.peers.cipher;

import java.nio.ByteBuffer;
import java.security.GeneralSecurityException;
import javax.crypto.AEADBadTagException;
import javax.crypto.Cipher;
import javax.crypto.spec.GCMParameterSpec;
import javax.crypto.spec.SecretKeySpec;

/** The AES-GCM of the JVM's security providers. It allocates about 1 KB for each datagram. */
@SuppressWarnings("ByteBufferBackingArray") // The buffers are whole arrays.
final class JdkAesGcm implements AesGcm {
  private final SecretKeySpec key;
  private final Cipher cipher;

  JdkAesGcm(final byte[] key) {
    this.key = new SecretKeySpec(key, "AES");
    try {
      cipher = Cipher.getInstance("AES/GCM/NoPadding");
    } catch (final GeneralSecurityException e) {
      throw new IllegalStateException(e);
    }
  }

  @Override
  public int encrypt(final ByteBuffer plain, final int length, final ByteBuffer encrypted) {
    try {
      cipher.init(Cipher.ENCRYPT_MODE, key, nonceOf(encrypted));
      return NONCE_LENGTH
          + cipher.doFinal(plain.array(), 0, length, encrypted.array(), NONCE_LENGTH);
    } catch (final GeneralSecurityException e) {
      throw new IllegalStateException(e);
    }
  }

  @Override
  public int decrypt(final ByteBuffer encrypted, final int length, final ByteBuffer plain) {
    try {
      cipher.init(Cipher.DECRYPT_MODE, key, nonceOf(encrypted));
      return cipher.doFinal(
          encrypted.array(), NONCE_LENGTH, length - NONCE_LENGTH, plain.array(), 0);
    } catch (final AEADBadTagException e) {
      return REJECTED;
    } catch (final GeneralSecurityException e) {
      throw new IllegalStateException(e);
    }
  }

  private static GCMParameterSpec nonceOf(final ByteBuffer encrypted) {
    return new GCMParameterSpec(TAG_LENGTH * Byte.SIZE, encrypted.array(), 0, NONCE_LENGTH);
  }
}
