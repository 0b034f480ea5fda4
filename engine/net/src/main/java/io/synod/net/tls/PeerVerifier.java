package io.synod.net.tls;

import java.io.IOException;
import java.net.Socket;
import java.security.GeneralSecurityException;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.List;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.X509ExtendedTrustManager;
import javax.net.ssl.X509TrustManager;

/**
 * Accepts a certificate that one of the authorities has issued for this cluster. The accepting side
 * of a connection must be a member. Host names are not compared, so that NAT and load balancers
 * work.
 */
final class PeerVerifier extends X509ExtendedTrustManager {
  private final long clusterId;
  private final Revocations revocations;
  private final X509TrustManager pkix;

  PeerVerifier(
      final long clusterId, final List<X509Certificate> authorities, final Revocations revocations)
      throws GeneralSecurityException, IOException {
    this.clusterId = clusterId;
    this.revocations = revocations;
    pkix = Pem.trustManager(authorities);
  }

  /** Verifies the chain of a node that accepts connections, or of a party that opens them. */
  void verify(final X509Certificate[] chain, final boolean isServer) throws CertificateException {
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
      if (isServer) {
        pkix.checkServerTrusted(chain, "UNKNOWN");
      } else {
        pkix.checkClientTrusted(chain, "UNKNOWN");
      }
    } catch (final CertificateException e) {
      throw new CertificateException(
          subject
              + " is not valid under the trusted authorities ("
              + e.getMessage()
              + "): give both sides the cluster's current files",
          e);
    }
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
