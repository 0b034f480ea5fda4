package io.synod.net.tls;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.PrivateKey;
import java.security.Signature;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.Base64;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.StringJoiner;
import java.util.concurrent.TimeUnit;
import javax.net.ssl.KeyManager;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLPeerUnverifiedException;
import javax.net.ssl.TrustManager;
import org.agrona.CloseHelper;
import org.slf4j.LoggerFactory;

/**
 * One party's certificate, key and trusted authorities, for mutual TLS 1.3. It is thread-safe.
 *
 * <p>The files are read again when an engine is created, at most once a second, so a renewal needs
 * no restart. Files that are not valid never replace those in use, because a renewal may have
 * written only one of them yet. Nor do files that peers would refuse, while those in use are still
 * good. At the start, such files are loaded with a {@link #warning}.
 */
public final class TlsContext {
  /** The name of the certificate in a party's directory. Kubernetes uses the same three names. */
  public static final String CERTIFICATE_FILE = "tls.crt";

  public static final String KEY_FILE = "tls.key";
  public static final String AUTHORITIES_FILE = "ca.crt";

  /**
   * The system property that selects OpenSSL, or with {@code false} the JDK. By default, a node
   * uses OpenSSL and a client the JDK.
   */
  public static final String OPENSSL_PROPERTY = "synod.openssl";

  /** Both libraries prefer AES-256, which is slower and no stronger than the key exchange. */
  static final List<String> CIPHER_SUITES =
      List.of("TLS_AES_128_GCM_SHA256", "TLS_AES_256_GCM_SHA384", "TLS_CHACHA20_POLY1305_SHA256");

  /** The JDK's limit for AES-GCM. */
  private static final long BYTES_PER_KEY = 1L << 37;

  private static final long RELOAD_INTERVAL_NS = TimeUnit.SECONDS.toNanos(1);

  /** A warning begins when this fraction of a validity period is left. */
  private static final int WARNING_DIVISOR = 10;

  /** The JDK issues no tickets that last over a week, and so verifies every peer afresh. */
  private static final int NO_RESUMPTION_SECONDS = (int) TimeUnit.DAYS.toSeconds(8);

  private final Path certificateFile;
  private final Path keyFile;
  private final Path authoritiesFile;
  private final Revocations revocations = new Revocations();
  private volatile Loaded loaded;
  private volatile long loadedAtNs = System.nanoTime();
  private volatile String reloadProblem = "";
  private boolean wantsOpenSsl = Boolean.getBoolean(OPENSSL_PROPERTY);

  /** The files that were last offered to OpenSSL. Its context is null if that has failed. */
  private Loaded offeredToOpenSsl;

  private OpenSslContext openSsl;

  private record Loaded(
      Identity own,
      PrivateKey key,
      List<X509Certificate> chain,
      List<X509Certificate> authorities,
      Instant expiry,
      Instant authorityExpiry,
      PeerVerifier verifier,
      SSLContext context) {}

  /**
   * Reads the PEM files. Peers must belong to the cluster that the certificate names.
   *
   * @param certificate the party's certificate, followed by those of intermediate authorities.
   * @throws IllegalArgumentException if a file is not valid; the message names it.
   */
  public TlsContext(final Path certificate, final Path key, final Path authorities) {
    certificateFile = certificate;
    keyFile = key;
    authoritiesFile = authorities;
    loaded = load(Pem.certificates(certificate), Pem.certificates(authorities));
  }

  /** Reads a directory that {@code synod init} or {@code synod cert issue} has written. */
  public static TlsContext of(final Path directory) {
    return new TlsContext(
        directory.resolve(CERTIFICATE_FILE),
        directory.resolve(KEY_FILE),
        directory.resolve(AUTHORITIES_FILE));
  }

  /**
   * Returns the verified peer of an engine that has completed its handshake.
   *
   * @throws IllegalStateException if the handshake is not complete.
   */
  public static Identity peer(final SSLEngine engine) {
    try {
      return Identity.of((X509Certificate) engine.getSession().getPeerCertificates()[0]);
    } catch (final SSLPeerUnverifiedException e) {
      throw new IllegalStateException("the peer has not been verified", e);
    }
  }

  /** Returns this party. A reload changes only the serial number. */
  public Identity own() {
    return loaded.own;
  }

  public Revocations revocations() {
    return revocations;
  }

  /**
   * Signs a statement with this party's key.
   *
   * @return the signature and the party's certificates, each in Base64, separated by dots.
   */
  public String sign(final String statement) {
    final Loaded current = loaded;
    try {
      final Signature signature = Pem.signature(current.key);
      signature.initSign(current.key);
      signature.update(statement.getBytes(StandardCharsets.UTF_8));
      final StringJoiner parts = new StringJoiner(".");
      parts.add(Base64.getEncoder().encodeToString(signature.sign()));
      for (final X509Certificate certificate : current.chain) {
        parts.add(Base64.getEncoder().encodeToString(certificate.getEncoded()));
      }
      return parts.toString();
    } catch (final GeneralSecurityException e) {
      throw new IllegalStateException("the key has signed before, when it was loaded", e);
    }
  }

  /**
   * Verifies a result of {@link #sign}.
   *
   * @return the member that has signed the statement, or nothing if the signature is malformed or
   *     wrong, or a handshake would refuse its certificate now.
   */
  public Optional<Identity> signerOf(final String statement, final String signed) {
    final String[] parts = signed.split("\\.", -1);
    if (parts.length < 2) {
      return Optional.empty();
    }
    try {
      final X509Certificate[] chain = new X509Certificate[parts.length - 1];
      for (int i = 0; i < chain.length; i++) {
        chain[i] = CertificateMessage.parse(Base64.getDecoder().decode(parts[i + 1]));
      }
      loaded.verifier.verify(chain, true);
      final Signature signature = Pem.signature(chain[0].getPublicKey());
      signature.initVerify(chain[0].getPublicKey());
      signature.update(statement.getBytes(StandardCharsets.UTF_8));
      return signature.verify(Base64.getDecoder().decode(parts[0]))
          ? Optional.of(Identity.of(chain[0]))
          : Optional.empty();
    } catch (final GeneralSecurityException | IllegalArgumentException e) {
      return Optional.empty();
    }
  }

  /**
   * Makes OpenSSL the default of {@link #newEngine}, until {@link #releaseOpenSsl}.
   *
   * @return the name of the library that is used.
   */
  public synchronized String preferOpenSsl() {
    wantsOpenSsl = isOpenSslAllowed();
    return openSsl() == null ? "the JDK" : openSsl.version();
  }

  /** Frees OpenSSL's copy of the files. Open engines keep working, and later ones are the JDK's. */
  public synchronized void releaseOpenSsl() {
    CloseHelper.close(openSsl);
    openSsl = null;
    offeredToOpenSsl = null;
    wantsOpenSsl = false;
  }

  /** Returns false if {@link #OPENSSL_PROPERTY} forbids OpenSSL. */
  public static boolean isOpenSslAllowed() {
    return !"false".equalsIgnoreCase(System.getProperty(OPENSSL_PROPERTY));
  }

  /**
   * Returns an engine of the selected library, which the caller must close.
   *
   * @param protocol the name that both sides must agree on in the handshake (ALPN).
   */
  public synchronized TlsEngine newEngine(final boolean isClient, final String protocol)
      throws SSLException {
    reloadIfDue();
    final OpenSslContext context = openSsl();
    return context == null
        ? new JdkEngine(isClient ? newClientEngine() : newServerEngine(), protocol)
        : context.newEngine(isClient, protocol, BYTES_PER_KEY);
  }

  /** Returns OpenSSL's context for the current files, or null if the JDK must be used. */
  @SuppressWarnings("ReferenceEquality") // Each change of the files creates a new record.
  synchronized OpenSslContext openSsl() {
    final Loaded files = loaded;
    if (wantsOpenSsl && files != offeredToOpenSsl) {
      CloseHelper.close(openSsl);
      openSsl = null;
      offeredToOpenSsl = files;
      try {
        openSsl = new OpenSslContext(files.key, files.chain, files.authorities, files.verifier);
      } catch (final SSLException e) {
        // A static logger would make every short command initialise the logging library.
        LoggerFactory.getLogger(TlsContext.class)
            .warn("TLS uses the JDK, which is slower and allocates: {}", e.getMessage());
      }
    }
    return openSsl;
  }

  /** Returns an engine of the JDK that connects to a member of this cluster. */
  public SSLEngine newClientEngine() {
    final SSLEngine engine = newJdkEngine();
    engine.setUseClientMode(true);
    return engine;
  }

  /** Returns an engine of the JDK that accepts any party of this cluster, whatever its role. */
  public SSLEngine newServerEngine() {
    final SSLEngine engine = newJdkEngine();
    engine.setUseClientMode(false);
    engine.setNeedClientAuth(true);
    return engine;
  }

  private SSLEngine newJdkEngine() {
    final SSLEngine engine = sslContext().createSSLEngine();
    final SSLParameters parameters = engine.getSSLParameters();
    parameters.setProtocols(new String[] {"TLSv1.3"});
    parameters.setCipherSuites(CIPHER_SUITES.toArray(String[]::new));
    parameters.setAlgorithmConstraints(new NoFiniteFields());
    engine.setSSLParameters(parameters);
    return engine;
  }

  /** Returns the JDK's context for the current files. It does not follow later reloads. */
  public SSLContext sslContext() {
    reloadIfDue();
    return loaded.context;
  }

  private void reloadIfDue() {
    if (System.nanoTime() - loadedAtNs >= RELOAD_INTERVAL_NS) {
      reload();
    }
  }

  /** Reads the files again, and returns true if new connections now use other certificates. */
  public synchronized boolean reload() {
    loadedAtNs = System.nanoTime();
    try {
      final List<X509Certificate> chain = Pem.certificates(certificateFile);
      final List<X509Certificate> authorities = Pem.certificates(authoritiesFile);
      final boolean isChanged =
          !chain.equals(loaded.chain) || !authorities.equals(loaded.authorities);
      if (isChanged) {
        final Loaded next = load(chain, authorities);
        checkSuccessor(next);
        loaded = next;
      } else {
        // A key that a restart would refuse is reported now.
        Pem.checkPrivateKey(keyFile);
      }
      reloadProblem = "";
      return isChanged;
    } catch (final IllegalArgumentException e) {
      reloadProblem = "keeps its former TLS files, because " + e.getMessage();
      return false;
    }
  }

  private void checkSuccessor(final Loaded next) {
    if (!next.own.uri().equals(own().uri())) {
      throw new IllegalArgumentException(
          certificateFile + " now names " + next.own.uri() + ", which needs a restart");
    }
    if (!refusal().isEmpty()) {
      return;
    }
    final String refusal = refusal(next, next.verifier);
    if (!refusal.isEmpty()) {
      throw new IllegalArgumentException(refusal);
    }
  }

  /** Returns when this party's certificate, or one of its intermediate authorities, expires. */
  public Instant expiry() {
    return loaded.expiry;
  }

  /** Returns when the first of the trusted authorities expires. */
  public Instant authorityExpiry() {
    return loaded.authorityExpiry;
  }

  /** Returns why peers that trust the same authorities refuse this party, or an empty string. */
  public String refusal() {
    final Loaded current = loaded;
    return refusal(current, current.verifier);
  }

  private String refusal(final Loaded files, final PeerVerifier verifier) {
    final X509Certificate[] chain = files.chain.toArray(X509Certificate[]::new);
    try {
      verifier.verify(chain, false);
      if (files.own.role() == Identity.Role.MEMBER) {
        verifier.verify(chain, true);
      }
      return "";
    } catch (final CertificateException e) {
      return certificateFile + " is refused by peers, because " + e.getMessage();
    }
  }

  /** Returns the most urgent thing that an operator should know, or an empty string. */
  public String warning(final Instant now) {
    final Loaded current = loaded;
    return List.of(
            refusal(),
            reloadProblem,
            expiryWarning(current.chain, now, "the certificate in " + certificateFile),
            expiryWarning(current.authorities, now, "an authority in " + authoritiesFile))
        .stream()
        .filter(text -> !text.isEmpty())
        .findFirst()
        .orElse("");
  }

  private static String expiryWarning(
      final List<X509Certificate> certificates, final Instant now, final String subject) {
    final X509Certificate first = firstToExpire(certificates);
    final Instant until = first.getNotAfter().toInstant();
    final Duration validity = Duration.between(first.getNotBefore().toInstant(), until);
    return now.isBefore(until.minus(validity.dividedBy(WARNING_DIVISOR)))
        ? ""
        : subject + (now.isAfter(until) ? " expired at " : " expires at ") + until + ": renew it";
  }

  private static X509Certificate firstToExpire(final List<X509Certificate> certificates) {
    return certificates.stream()
        .min(Comparator.comparing(X509Certificate::getNotAfter))
        .orElseThrow();
  }

  private Loaded load(final List<X509Certificate> chain, final List<X509Certificate> authorities) {
    final Identity own;
    try {
      own = Identity.of(chain.get(0));
    } catch (final IllegalArgumentException e) {
      throw new IllegalArgumentException(certificateFile + ": " + e.getMessage(), e);
    }
    try {
      final PrivateKey key = Pem.privateKey(keyFile, chain.get(0).getPublicKey());
      final KeyManager[] keys = {new SingleKeyManager(key, chain)};
      final PeerVerifier verifier = new PeerVerifier(own.clusterId(), authorities, revocations);
      final SSLContext context = SSLContext.getInstance("TLSv1.3");
      context.init(keys, new TrustManager[] {verifier}, null);
      context.getServerSessionContext().setSessionTimeout(NO_RESUMPTION_SECONDS);
      return new Loaded(
          own,
          key,
          chain,
          authorities,
          firstToExpire(chain).getNotAfter().toInstant(),
          firstToExpire(authorities).getNotAfter().toInstant(),
          verifier,
          context);
    } catch (final GeneralSecurityException | IOException e) {
      throw new IllegalArgumentException(certificateFile + " cannot be used for TLS: " + e, e);
    }
  }
}
