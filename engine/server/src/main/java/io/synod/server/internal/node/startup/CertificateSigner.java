package io.synod.server.internal.node.startup;

import io.synod.net.tls.Identity;
import io.synod.net.tls.TlsContext;
import io.synod.server.internal.replica.membership.Introductions;
import java.util.Optional;
import java.util.function.LongSupplier;

/**
 * Signs with a node's TLS key. The signature also covers the history id, because a restored cluster
 * accepts the certificates of the former one.
 */
public record CertificateSigner(TlsContext tls, LongSupplier historyId)
    implements Introductions.Signer {
  @Override
  public String sign(final String statement) {
    return tls.sign(inHistory(statement));
  }

  @Override
  public Optional<String> addressOf(final String statement, final String signature) {
    return tls.signerOf(inHistory(statement), signature).map(Identity::name);
  }

  private String inHistory(final String statement) {
    return "synod history " + historyId.getAsLong() + ": " + statement;
  }
}
