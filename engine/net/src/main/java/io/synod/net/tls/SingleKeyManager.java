package io.synod.net.tls;

import java.net.Socket;
import java.security.Principal;
import java.security.PrivateKey;
import java.security.cert.X509Certificate;
import java.util.Arrays;
import java.util.List;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.X509ExtendedKeyManager;

/**
 * Gives the JDK a party's only key. The JDK's own key managers canonicalise the names of the
 * authorities that an unverified peer asks for, which takes a minute for a crafted name.
 */
final class SingleKeyManager extends X509ExtendedKeyManager {
  private static final String ALIAS = "own";

  private final PrivateKey key;
  private final List<X509Certificate> chain;

  SingleKeyManager(final PrivateKey key, final List<X509Certificate> chain) {
    this.key = key;
    this.chain = chain;
  }

  /** A client withholds a certificate of another authority, so that the alert shows the cause. */
  @Override
  public String chooseClientAlias(
      final String[] types, final Principal[] issuers, final Socket socket) {
    final boolean isWanted =
        issuers == null || issuers.length == 0 || Arrays.stream(issuers).anyMatch(this::hasIssuer);
    return isWanted ? aliasFor(types) : null;
  }

  @Override
  public String chooseEngineClientAlias(
      final String[] types, final Principal[] issuers, final SSLEngine engine) {
    return chooseClientAlias(types, issuers, null);
  }

  @Override
  public String chooseServerAlias(
      final String type, final Principal[] issuers, final Socket socket) {
    return aliasFor(type);
  }

  @Override
  public String chooseEngineServerAlias(
      final String type, final Principal[] issuers, final SSLEngine engine) {
    return aliasFor(type);
  }

  @Override
  public String[] getClientAliases(final String type, final Principal[] issuers) {
    return getServerAliases(type, issuers);
  }

  @Override
  public String[] getServerAliases(final String type, final Principal[] issuers) {
    return aliasFor(type) == null ? null : new String[] {ALIAS};
  }

  @Override
  public X509Certificate[] getCertificateChain(final String alias) {
    return chain.toArray(X509Certificate[]::new);
  }

  @Override
  public PrivateKey getPrivateKey(final String alias) {
    return key;
  }

  private String aliasFor(final String... types) {
    return Arrays.asList(types).contains(chain.get(0).getPublicKey().getAlgorithm()) ? ALIAS : null;
  }

  /** RFC 5280 ignores case and repeated spaces. A false match only sends the certificate. */
  private boolean hasIssuer(final Principal issuer) {
    return chain.stream()
        .map(certificate -> withoutSpaces(certificate.getIssuerX500Principal()))
        .anyMatch(withoutSpaces(issuer)::equalsIgnoreCase);
  }

  private static String withoutSpaces(final Principal name) {
    return name.getName().replace(" ", "");
  }
}
