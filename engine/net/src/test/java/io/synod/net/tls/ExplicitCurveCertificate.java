package io.synod.net.tls;

import java.security.PublicKey;
import java.security.cert.Certificate;
import java.util.Base64;

/**
 * A certificate whose key is a compressed point over the field of a prime k * 2^640 + 1. OpenSSL
 * needs about 200 ms to decode it, and the JDK cannot, so this class only carries the bytes.
 */
final class ExplicitCurveCertificate extends Certificate {
  private static final long serialVersionUID = 1;

  private static final byte[] DER =
      Base64.getMimeDecoder()
          .decode(
              """
              MIIBqjCCAZcCAQEwCgYIKoZIzj0EAwIwDDEKMAgGA1UEAwwBeDAeFw0yNjAxMDEwMDAwMDBaFw0yNjAx
              MDEwMDAwMDBaMAwxCjAIBgNVBAMMAXgwggFIMIHwBgcqhkjOPQIBMIHkAgEBMF0GByqGSM49AQECUgCN
              AAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAA
              AAAAAAAAAAAAAAAAAAAAAAAAAAEwBgQBAQQBAQRSAgAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAA
              AAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAABQIhQAAAAAAA
              AAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAHAgEBA1MAAgAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAA
              AAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAABTAKBggq
              hkjOPQQDAgMBAA==
              """);

  ExplicitCurveCertificate() {
    super("X.509");
  }

  @Override
  public byte[] getEncoded() {
    return DER.clone();
  }

  @Override
  public void verify(final PublicKey key) {
    throw new UnsupportedOperationException();
  }

  @Override
  public void verify(final PublicKey key, final String provider) {
    throw new UnsupportedOperationException();
  }

  @Override
  public PublicKey getPublicKey() {
    throw new UnsupportedOperationException();
  }

  @Override
  public String toString() {
    return "a certificate with an explicit curve";
  }
}
