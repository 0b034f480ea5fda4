package io.synod.server.internal.peers.cipher;

import java.security.GeneralSecurityException;
import java.security.Provider;
import java.security.Security;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.function.Consumer;
import javax.crypto.AEADBadTagException;
import javax.crypto.Cipher;
import javax.crypto.spec.GCMParameterSpec;
import javax.crypto.spec.SecretKeySpec;

/** AES-GCM of one provider under one key. One thread at a time may use an instance. */
public final class AesGcm {
  static final int KEY_LENGTH = 32;
  static final int NONCE_LENGTH = 12;
  static final int TAG_LENGTH = 16;

  /** The result of {@link #decrypt} if the tag is wrong. */
  static final int REJECTED = -1;

  private static final String TRANSFORMATION = "AES/GCM/NoPadding";

  // Test case 14 of McGrew and Viega, "The Galois/Counter Mode of Operation": the key, the nonce
  // and the 16 bytes of the plain text are zeros.
  private static final String KNOWN_ANSWER =
      "cea7403d4d606b6e074ec5d3baf39d18d0d1c8a799996bf0265b98b5d48ab919";

  private final SecretKeySpec key;
  private final Cipher cipher;

  AesGcm(final Provider provider, final byte[] key) {
    this.key = new SecretKeySpec(key, "AES");
    try {
      cipher = Cipher.getInstance(TRANSFORMATION, provider);
    } catch (final GeneralSecurityException e) {
      throw new IllegalStateException(e);
    }
  }

  /**
   * Returns the first security provider of the JVM that has AES-GCM and passes a self-test.
   *
   * @param warnings is told about each provider that fails the test.
   * @throws IllegalStateException if there is none.
   */
  public static Provider chooseProvider(final Consumer<String> warnings) {
    for (final Provider provider : Security.getProviders()) {
      try {
        Cipher.getInstance(TRANSFORMATION, provider);
      } catch (final GeneralSecurityException notOffered) {
        continue;
      }
      if (passesSelfTest(provider)) {
        return provider;
      }
      warnings.accept(
          "does not use the security provider "
              + provider.getName()
              + ", whose AES-GCM has failed the self-test: repair or remove it");
    }
    throw new IllegalStateException(
        "no security provider of this JVM has a working AES-GCM, which TLS between members needs:"
            + " list SunJCE in the file java.security");
  }

  /**
   * Encrypts a text and appends its tag.
   *
   * @param encrypted starts with the nonce, and receives the result after it.
   * @return the length of the nonce, the cipher text and the tag.
   */
  int encrypt(final byte[] plain, final int length, final byte[] encrypted) {
    try {
      cipher.init(Cipher.ENCRYPT_MODE, key, nonceOf(encrypted));
      return NONCE_LENGTH + cipher.doFinal(plain, 0, length, encrypted, NONCE_LENGTH);
    } catch (final GeneralSecurityException e) {
      throw new IllegalStateException(e);
    }
  }

  /** Reverses {@link #encrypt}, and returns the length of the plain text or {@link #REJECTED}. */
  int decrypt(final byte[] encrypted, final int length, final byte[] plain) {
    try {
      cipher.init(Cipher.DECRYPT_MODE, key, nonceOf(encrypted));
      return cipher.doFinal(encrypted, NONCE_LENGTH, length - NONCE_LENGTH, plain, 0);
    } catch (final AEADBadTagException e) {
      return REJECTED;
    } catch (final GeneralSecurityException e) {
      throw new IllegalStateException(e);
    }
  }

  private static GCMParameterSpec nonceOf(final byte[] encrypted) {
    return new GCMParameterSpec(TAG_LENGTH * Byte.SIZE, encrypted, 0, NONCE_LENGTH);
  }

  private static boolean passesSelfTest(final Provider provider) {
    final byte[] expected = HexFormat.of().parseHex("00".repeat(NONCE_LENGTH) + KNOWN_ANSWER);
    final byte[] encrypted = new byte[expected.length];
    final byte[] plain = new byte[expected.length];
    final int length = expected.length - NONCE_LENGTH - TAG_LENGTH;
    try {
      final AesGcm gcm = new AesGcm(provider, new byte[KEY_LENGTH]);
      gcm.encrypt(plain, length, encrypted);
      final boolean isCorrect =
          Arrays.equals(encrypted, expected)
              && gcm.decrypt(encrypted, encrypted.length, plain) == length;
      encrypted[encrypted.length - 1] ^= 1;
      return isCorrect && gcm.decrypt(encrypted, encrypted.length, plain) == REJECTED;
    } catch (final RuntimeException e) {
      return false;
    }
  }
}
