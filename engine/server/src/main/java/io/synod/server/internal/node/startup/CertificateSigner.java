package io.synod.server.internal.node.startup;

import io.synod.net.tls.Identity;
import io.synod.net.tls.TlsContext;
import io.synod.server.internal.replica.membership.Introductions;
import java.util.Optional;

/**
 * Signs with a node's TLS key. The signature also covers the identity of the cluster, because a
 * restored cluster accepts the certificates of the former one.
 *
 * @param fingerprint that of the cluster's bootstrap.
 */
public record CertificateSigner(TlsContext tls, long clusterId, int fingerprint) implements Introductions.Signer {
  @Override
  public String sign(final String statement) {
    return tls.sign(inCluster(statement));
  }

  @Override
  public Optional<String> addressOf(final String statement, final String signature) {
    return tls.signerOf(inCluster(statement), signature).map(Identity::name);
  }

  private String inCluster(final String statement) {
    return "synod cluster " + clusterId + "/" + fingerprint + ": " + statement;
  }
}
