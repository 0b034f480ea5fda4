package io.synod.net.tls;

import java.io.ByteArrayInputStream;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.security.PublicKey;
import java.security.cert.Certificate;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.security.interfaces.ECKey;
import java.security.interfaces.EdECKey;
import java.security.interfaces.RSAKey;
import java.util.Arrays;

/**
 * Screens a peer's Certificate message (RFC 8446, 4.4.2) before OpenSSL decodes it.
 *
 * <p>OpenSSL decodes every public key of a chain before anything is verified. A key on a curve of
 * the sender's own design takes 200 ms, so anybody could stall a node's handshakes. The JDK parses
 * only named curves.
 */
final class CertificateMessage {
  static final int TYPE = 11;

  /** The length of a handshake message's type and length. */
  static final int HEADER_LENGTH = 4;

  /** The JDK's default limit. */
  private static final int MAX_CERTIFICATES = 10;

  /** The JDK parses some encodings in quadratic time. This allows four large RSA certificates. */
  private static final int MAX_CHAIN_LENGTH = 8 * 1024;

  private CertificateMessage() {}

  /** Throws a {@link CertificateException} unless the message is cheap to decode. */
  static void check(final byte[] message) throws CertificateException {
    final ByteBuffer fields =
        ByteBuffer.wrap(message, HEADER_LENGTH, message.length - HEADER_LENGTH);
    try {
      vector(fields, 1);
      final ByteBuffer entries = ByteBuffer.wrap(vector(fields, 3));
      for (int count = 1; entries.hasRemaining(); count++) {
        if (count > MAX_CERTIFICATES) {
          throw new CertificateException("a chain has over " + MAX_CERTIFICATES + " certificates");
        }
        checkKey(vector(entries, 3));
        vector(entries, 2);
      }
    } catch (final BufferUnderflowException e) {
      throw new CertificateException("a chain of certificates is truncated", e);
    }
  }

  /** Parses one untrusted certificate, which must fill the array. */
  static X509Certificate parse(final byte[] der) throws CertificateException {
    checkLength(der.length);
    final Certificate certificate;
    try {
      certificate =
          CertificateFactory.getInstance("X.509")
              .generateCertificate(new ByteArrayInputStream(der));
    } catch (final StackOverflowError e) {
      throw new CertificateException("a certificate is nested too deeply");
    }
    if (!Arrays.equals(der, certificate.getEncoded())) {
      throw new CertificateException("a certificate is not encoded in DER");
    }
    return (X509Certificate) certificate;
  }

  /** Throws a {@link CertificateException} if a chain must not have this many bytes. */
  static void checkLength(final int length) throws CertificateException {
    if (length > MAX_CHAIN_LENGTH) {
      throw new CertificateException(
          "a chain of certificates has over "
              + MAX_CHAIN_LENGTH
              + " bytes: use fewer names or authorities");
    }
  }

  private static void checkKey(final byte[] der) throws CertificateException {
    final PublicKey key = parse(der).getPublicKey();
    if (!(key instanceof ECKey || key instanceof EdECKey || key instanceof RSAKey)) {
      throw new CertificateException("a certificate has a key other than EC, EdDSA or RSA");
    }
  }

  /** Reads a field that follows its big-endian length. */
  private static byte[] vector(final ByteBuffer source, final int lengthBytes) {
    int length = 0;
    for (int i = 0; i < lengthBytes; i++) {
      length = length << Byte.SIZE | Byte.toUnsignedInt(source.get());
    }
    final byte[] field = new byte[Math.min(length, source.remaining() + 1)];
    source.get(field);
    return field;
  }
}
