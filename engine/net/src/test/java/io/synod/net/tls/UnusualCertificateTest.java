package io.synod.net.tls;

import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.security.Principal;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.util.Base64;
import java.util.List;
import javax.security.auth.x500.X500Principal;
import org.junit.jupiter.api.Test;

class UnusualCertificateTest {
  /** It has an RSA key and the issuer "CN=a b", and its signature claims a salt of 2 GiB. */
  private final byte[] der =
      Base64.getMimeDecoder()
          .decode(
              """
              MIIBsTCCAWOgAwIBAgIJAR0lj9OjNaMZMEQGCSqGSIb3DQEBCjA3oA8wDQYJYIZIAWUDBAIBBQChHDAa
              BgkqhkiG9w0BAQgwDQYJYIZIAWUDBAIBBQCiBgIEf////zAOMQwwCgYDVQQDDANhIGIwHhcNMjAwMTAx
              MDAwMDAwWhcNNDAwMTAxMDAwMDAwWjAMMQowCAYDVQQDDAFsMIGfMA0GCSqGSIb3DQEBAQUAA4GNADCB
              iQKBgQDuGFlq3g2lKPNEw0idesKisaM/rEDgKyoQ0ZIxcgrtfrKOnRFW7wVkpj56zauqLhQCNHDIx5mc
              TPnX5aWDygTdLvTU2o5lwPGoRKGj2z3iknfPdYnSYLoFMyCN8qFnY0QmtafZd1S+dwy0ysRsalGsZu/F
              6w8pt2Z8oPOy3X6njwIDAQABoyswKTAnBgNVHREEIDAehhxzeW5vZDovL2NsdXN0ZXItNy9tZW1iZXIv
              YToxMEQGCSqGSIb3DQEBCjA3oA8wDQYJYIZIAWUDBAIBBQChHDAaBgkqhkiG9w0BAQgwDQYJYIZIAWUD
              BAIBBQCiBgIEf////wMCAAA=
              """);

  @Test
  void shouldRefuseASignatureThatMakesTheJdkOverflow() throws Exception {
    final X509Certificate[] chain = {CertificateMessage.parse(der)};
    // The authority only has to be another certificate with an RSA key.
    der[der.length - 1]++;
    final PeerVerifier verifier =
        new PeerVerifier(7, List.of(CertificateMessage.parse(der)), new Revocations());

    assertThrows(CertificateException.class, () -> verifier.verify(chain, true));
  }

  @Test
  void shouldRecogniseAnotherSpellingOfItsAuthority() throws Exception {
    assertNotNull(aliasFor("CN=A  b"));
    assertNull(aliasFor("CN=a c"));
  }

  private String aliasFor(final String authority) throws CertificateException {
    final Principal[] issuers = {new X500Principal(authority)};
    return new SingleKeyManager(null, List.of(CertificateMessage.parse(der)))
        .chooseClientAlias(new String[] {"RSA"}, issuers, null);
  }
}
