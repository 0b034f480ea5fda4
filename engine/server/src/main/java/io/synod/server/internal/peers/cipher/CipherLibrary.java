package io.synod.server.internal.peers.cipher;

import io.synod.net.tls.OpenSsl;
import io.synod.net.tls.TlsContext;
import java.nio.ByteBuffer;
import java.util.HexFormat;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.IntFunction;
import javax.net.ssl.SSLException;

/**
 * An implementation of {@link AesGcm} that has passed a self-test, and the buffers that suit it.
 */
public final class CipherLibrary {
  // Test case 14 of McGrew and Viega, "The Galois/Counter Mode of Operation": the key, the nonce
  // and the 16 bytes of the plain text are zeros.
  private static final String KNOWN_ANSWER =
      "cea7403d4d606b6e074ec5d3baf39d18d0d1c8a799996bf0265b98b5d48ab919";

  final Function<byte[], AesGcm> ciphers;
  final IntFunction<ByteBuffer> buffers;
  private final String name;

  CipherLibrary(
      final String name,
      final Function<byte[], AesGcm> ciphers,
      final IntFunction<ByteBuffer> buffers) {
    this.name = name;
    this.ciphers = ciphers;
    this.buffers = buffers;
    if (!passesSelfTest()) {
      throw new IllegalStateException(
          "the AES-GCM of " + name + " has failed its self-test: repair or replace that library");
    }
  }

  /**
   * Returns OpenSSL if it works, or else the JDK.
   *
   * @param warnings is told why OpenSSL does not work.
   * @throws IllegalStateException if neither works.
   */
  public static CipherLibrary choose(final Consumer<String> warnings) {
    try {
      return TlsContext.isOpenSslAllowed() ? openSsl() : jdk();
    } catch (final SSLException | IllegalStateException e) {
      warnings.accept("encrypts its datagrams more slowly without OpenSSL; " + e.getMessage());
      return jdk();
    }
  }

  static CipherLibrary openSsl() throws SSLException {
    final OpenSsl library = OpenSsl.Loader.load();
    return new CipherLibrary(
        library.OpenSSL_version(0),
        key -> new OpenSslAesGcm(library, key),
        ByteBuffer::allocateDirect);
  }

  static CipherLibrary jdk() {
    return new CipherLibrary("the JDK", JdkAesGcm::new, ByteBuffer::allocate);
  }

  @Override
  public String toString() {
    return name;
  }

  private boolean passesSelfTest() {
    final byte[] expected =
        HexFormat.of().parseHex("00".repeat(AesGcm.NONCE_LENGTH) + KNOWN_ANSWER);
    final ByteBuffer encrypted = buffers.apply(expected.length);
    final ByteBuffer plain = buffers.apply(expected.length);
    final int length = expected.length - DatagramCipher.OVERHEAD;
    try (AesGcm gcm = ciphers.apply(new byte[AesGcm.KEY_LENGTH])) {
      gcm.encrypt(plain, length, encrypted);
      final boolean isCorrect =
          encrypted.equals(ByteBuffer.wrap(expected))
              && gcm.decrypt(encrypted, expected.length, plain) == length;
      encrypted.put(expected.length - 1, (byte) 0);
      return isCorrect && gcm.decrypt(encrypted, expected.length, plain) == AesGcm.REJECTED;
    }
  }
}
