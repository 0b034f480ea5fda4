package io.synod.net.tls;

import java.io.IOException;
import java.net.Socket;
import java.security.GeneralSecurityException;
import java.security.cert.CertificateException;
import java.security.cert.X509CertSelector;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.X509ExtendedTrustManager;
import javax.net.ssl.X509TrustManager;

/**
 * Accepts a certificate that one of the authorities has issued for this cluster. The accepting side
 * of a connection must be a member. Host names are not compared, so that NAT and load balancers
 * work.
 */
final class PeerVerifier extends X509ExtendedTrustManager {
  private static final String NAME_CONSTRAINTS = "2.5.29.30";

  private final long clusterId;
  private final Revocations revocations;
  private final List<X509Certificate> authorities;
  private final X509TrustManager pkix;

  PeerVerifier(
      final long clusterId, final List<X509Certificate> authorities, final Revocations revocations)
      throws GeneralSecurityException, IOException {
    this.clusterId = clusterId;
    this.revocations = revocations;
    this.authorities = authorities;
    pkix = Pem.trustManager(authorities);
  }

  /** Verifies the chain of a node that accepts connections, or of a party that opens them. */
  void verify(final X509Certificate[] chain, final boolean isServer) throws CertificateException {
    checkLength(chain);
    final Identity peer;
    try {
      peer = Identity.of(chain[0]);
    } catch (final IllegalArgumentException e) {
      throw new CertificateException(e.getMessage(), e);
    }
    final String subject = "the certificate of " + peer;
    if (peer.clusterId() != clusterId) {
      throw new CertificateException(
          subject
              + " is for cluster "
              + peer.clusterId()
              + ", not for cluster "
              + clusterId
              + ": use the files and the addresses of one cluster");
    }
    if (isServer && peer.role() != Identity.Role.MEMBER) {
      throw new CertificateException(subject + " is not that of a member");
    }
    if (revocations.isRevoked(peer)) {
      throw new CertificateException(subject + " is revoked");
    }
    checkValidity(subject, chain[0]);
    try {
      final X509Certificate[] signed = signedPart(chain);
      if (isServer) {
        trustFor(signed).checkServerTrusted(signed, "UNKNOWN");
      } else {
        trustFor(signed).checkClientTrusted(signed, "UNKNOWN");
      }
    } catch (final GeneralSecurityException | IOException e) {
      throw new CertificateException(
          subject
              + " is not valid under the trusted authorities ("
              + e.getMessage()
              + "): give both sides the cluster's current files",
          e);
    }
  }

  /**
   * Returns the certificates whose signatures lead to an authority. The JDK compares names before
   * it checks signatures, and needs seconds for a crafted name, so it must not see the others.
   */
  private X509Certificate[] signedPart(final X509Certificate[] chain) throws CertificateException {
    final List<X509Certificate> signers = new ArrayList<>(authorities);
    final Set<X509Certificate> signed = new HashSet<>(authorities);
    for (int i = 0; i < signers.size(); i++) {
      for (final X509Certificate certificate : chain) {
        if (!signed.contains(certificate) && isSignedBy(certificate, signers.get(i))) {
          signed.add(certificate);
          if (certificate.getBasicConstraints() >= 0) {
            signers.add(certificate);
          }
        }
      }
    }
    if (!signed.contains(chain[0])) {
      throw new CertificateException("none of them has signed it");
    }
    return Arrays.stream(chain).filter(signed::contains).toArray(X509Certificate[]::new);
  }

  private static boolean isSignedBy(
      final X509Certificate certificate, final X509Certificate signer) {
    try {
      certificate.verify(signer.getPublicKey());
      return true;
    } catch (final GeneralSecurityException | RuntimeException e) {
      // The sender has chosen the parameters of the signature, and some make the JDK overflow.
      return false;
    }
  }

  /**
   * The JDK ignores the validity period and the name constraints of a trusted authority. OpenSSL
   * does not, and a node must know what the C and Python clients would refuse.
   */
  private X509TrustManager trustFor(final X509Certificate[] chain)
      throws GeneralSecurityException, IOException {
    final List<X509Certificate> usable = new ArrayList<>();
    for (final X509Certificate authority : authorities) {
      if (isUsable(authority, chain[0])) {
        usable.add(authority);
      }
    }
    if (usable.isEmpty()) {
      throw new CertificateException("they have expired, or do not permit its host names");
    }
    return usable.size() == authorities.size() ? pkix : Pem.trustManager(usable);
  }

  private static boolean isUsable(final X509Certificate authority, final X509Certificate issued)
      throws IOException {
    final X509CertSelector permitted = new X509CertSelector();
    final byte[] wrapped = authority.getExtensionValue(NAME_CONSTRAINTS);
    if (wrapped != null) {
      permitted.setNameConstraints(
          Arrays.copyOfRange(wrapped, Pem.headerLength(wrapped), wrapped.length));
    }
    return Instant.now().isAfter(authority.getNotBefore().toInstant())
        && Instant.now().isBefore(authority.getNotAfter().toInstant())
        && permitted.match(issued);
  }

  private static void checkLength(final X509Certificate[] chain) throws CertificateException {
    int length = 0;
    for (final X509Certificate certificate : chain) {
      length += certificate.getEncoded().length;
    }
    CertificateMessage.checkLength(length);
  }

  private static void checkValidity(final String subject, final X509Certificate certificate)
      throws CertificateException {
    final Instant from = certificate.getNotBefore().toInstant();
    final Instant until = certificate.getNotAfter().toInstant();
    if (Instant.now().isAfter(until)) {
      throw new CertificateException(subject + " expired at " + until + ": renew it");
    }
    if (Instant.now().isBefore(from)) {
      throw new CertificateException(
          subject + " is not valid before " + from + ": check the clocks");
    }
  }

  @Override
  public void checkClientTrusted(final X509Certificate[] chain, final String type)
      throws CertificateException {
    verify(chain, false);
  }

  @Override
  public void checkClientTrusted(
      final X509Certificate[] chain, final String type, final Socket socket)
      throws CertificateException {
    verify(chain, false);
  }

  @Override
  public void checkClientTrusted(
      final X509Certificate[] chain, final String type, final SSLEngine engine)
      throws CertificateException {
    verify(chain, false);
  }

  @Override
  public void checkServerTrusted(final X509Certificate[] chain, final String type)
      throws CertificateException {
    verify(chain, true);
  }

  @Override
  public void checkServerTrusted(
      final X509Certificate[] chain, final String type, final Socket socket)
      throws CertificateException {
    verify(chain, true);
  }

  @Override
  public void checkServerTrusted(
      final X509Certificate[] chain, final String type, final SSLEngine engine)
      throws CertificateException {
    verify(chain, true);
  }

  @Override
  public X509Certificate[] getAcceptedIssuers() {
    return pkix.getAcceptedIssuers();
  }
}
