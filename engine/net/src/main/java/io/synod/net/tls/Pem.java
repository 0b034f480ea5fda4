package io.synod.net.tls;

import io.synod.net.text.TextFile;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.math.BigInteger;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.Key;
import java.security.KeyFactory;
import java.security.KeyStore;
import java.security.NoSuchAlgorithmException;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.security.Signature;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.security.spec.PKCS8EncodedKeySpec;
import java.util.Arrays;
import java.util.Base64;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import javax.net.ssl.TrustManagerFactory;
import javax.net.ssl.X509TrustManager;

/**
 * Reads certificates and private keys from PEM files. Every method throws an
 * IllegalArgumentException that names the file and the remedy.
 */
public final class Pem {
  private static final Pattern KEY =
      Pattern.compile("-----BEGIN (RSA |EC )?PRIVATE KEY-----([A-Za-z0-9+/=]+)-----END");
  private static final int SEQUENCE = 0x30;
  private static final int OCTET_STRING = 0x04;
  private static final byte[] VERSION_0 = {0x02, 0x01, 0x00};

  private Pem() {}

  /** Returns the certificates of a file in their order. There is at least one. */
  public static List<X509Certificate> certificates(final Path file) {
    final String remedy = file + " must hold certificates in PEM format (BEGIN CERTIFICATE)";
    final String text;
    try {
      // The JDK skips a certificate whose first line is indented.
      text =
          TextFile.lines(file).stream()
              .map(String::strip)
              .collect(Collectors.joining("\n", "", "\n"));
    } catch (final IllegalArgumentException e) {
      // The file may have the binary format DER.
      throw e.getCause() instanceof CharacterCodingException
          ? new IllegalArgumentException(remedy + ", saved as UTF-8", e)
          : e;
    }
    final InputStream input = new ByteArrayInputStream(text.getBytes(StandardCharsets.UTF_8));
    try {
      final List<X509Certificate> certificates =
          CertificateFactory.getInstance("X.509").generateCertificates(input).stream()
              .map(X509Certificate.class::cast)
              .toList();
      if (certificates.isEmpty()) {
        throw new IllegalArgumentException(remedy);
      }
      return certificates;
    } catch (final CertificateException e) {
      throw new IllegalArgumentException(remedy, e);
    }
  }

  /** Returns the JDK's validator of certificate chains for these authorities. */
  public static X509TrustManager trustManager(final List<X509Certificate> authorities)
      throws GeneralSecurityException, IOException {
    final KeyStore store = KeyStore.getInstance("JKS");
    store.load(null, null);
    for (final X509Certificate authority : authorities) {
      store.setCertificateEntry("authority-" + store.size(), authority);
    }
    final TrustManagerFactory factory = TrustManagerFactory.getInstance("PKIX");
    factory.init(store);
    return (X509TrustManager) factory.getTrustManagers()[0];
  }

  /** Returns the private key that belongs to a certificate's public key. */
  public static PrivateKey privateKey(final Path file, final PublicKey publicKey) {
    final Matcher block = checkPrivateKey(file);
    final String mismatch =
        file + " is not the key of the first certificate in the certificate file";
    try {
      final byte[] der = Base64.getDecoder().decode(block.group(2));
      final PrivateKey key =
          KeyFactory.getInstance(publicKey.getAlgorithm())
              .generatePrivate(
                  new PKCS8EncodedKeySpec(block.group(1) == null ? der : pkcs8(der, publicKey)));
      if (isPair(key, publicKey)) {
        return key;
      }
    } catch (final GeneralSecurityException | IllegalArgumentException e) {
      throw new IllegalArgumentException(mismatch, e);
    }
    throw new IllegalArgumentException(mismatch);
  }

  /** Returns a certificate in PEM format. */
  public static String text(final X509Certificate certificate) {
    try {
      return text("CERTIFICATE", certificate.getEncoded());
    } catch (final CertificateException e) {
      throw new IllegalArgumentException("the certificate cannot be encoded: " + e, e);
    }
  }

  /** Returns a block with a label such as PRIVATE KEY. */
  public static String text(final String label, final byte[] der) {
    final String body = Base64.getMimeEncoder(64, new byte[] {'\n'}).encodeToString(der);
    return "-----BEGIN " + label + "-----\n" + body + "\n-----END " + label + "-----\n";
  }

  /** Checks that a file is private and holds a key, and returns the key's block. */
  static Matcher checkPrivateKey(final Path file) {
    final Matcher block = KEY.matcher(String.join("", PrivateFile.lines(file)));
    if (!block.find()) {
      throw new IllegalArgumentException(
          file
              + " must hold a private key in PEM format without a passphrase; openssl pkey -in"
              + " FILE prints one");
    }
    return block;
  }

  /** Returns the signature algorithm that suits a public or private key. */
  static Signature signature(final Key key) throws NoSuchAlgorithmException {
    return Signature.getInstance(
        switch (key.getAlgorithm()) {
          case "RSA" -> "SHA256withRSA";
          case "EC" -> "SHA256withECDSA";
          default -> key.getAlgorithm();
        });
  }

  private static boolean isPair(final PrivateKey key, final PublicKey publicKey)
      throws GeneralSecurityException {
    final Signature signature = signature(key);
    signature.initSign(key);
    signature.update(publicKey.getEncoded());
    final byte[] signed = signature.sign();
    signature.initVerify(publicKey);
    signature.update(publicKey.getEncoded());
    return signature.verify(signed);
  }

  /**
   * The JDK reads only PKCS #8, but cert-manager and older versions of OpenSSL write the bare RSA
   * or EC key. PKCS #8 wraps it with the algorithm identifier, which also begins the public key.
   */
  private static byte[] pkcs8(final byte[] bareKey, final PublicKey publicKey) {
    final byte[] info = publicKey.getEncoded();
    final int start = headerLength(info);
    final byte[] algorithm = Arrays.copyOfRange(info, start, start + 2 + info[start + 1]);
    return der(SEQUENCE, VERSION_0, algorithm, der(OCTET_STRING, bareKey));
  }

  /** Returns the number of bytes before the contents of an encoded value of ASN.1. */
  static int headerLength(final byte[] der) {
    return der[1] < 0 ? 2 + (der[1] & 0x7F) : 2;
  }

  /** Encodes a value of ASN.1 by the distinguished rules. */
  private static byte[] der(final int tag, final byte[]... parts) {
    final int length = Arrays.stream(parts).mapToInt(part -> part.length).sum();
    final ByteArrayOutputStream out = new ByteArrayOutputStream();
    out.write(tag);
    final int lengthBytes = (BigInteger.valueOf(length).bitLength() + 7) / Byte.SIZE;
    if (length > Byte.MAX_VALUE) {
      out.write(0x80 | lengthBytes);
    }
    for (int i = lengthBytes - 1; i >= 0; i--) {
      out.write(length >>> (i * Byte.SIZE));
    }
    Arrays.stream(parts).forEach(out::writeBytes);
    return out.toByteArray();
  }
}
