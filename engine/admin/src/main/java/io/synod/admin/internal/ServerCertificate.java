package io.synod.admin.internal;

import io.synod.client.internal.tls.Pem;
import java.io.IOException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.PrivateKey;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;
import org.eclipse.jetty.util.ssl.SslContextFactory;

/**
 * The certificate and the key with which an {@link AdminServer} speaks TLS. The server calls {@link
 * #refresh} periodically, so a renewed certificate needs no restart. Files that are not valid never
 * replace the certificate in use, because a renewal may have written only one of them yet.
 */
final class ServerCertificate {
  private static final String CERTIFICATE = "admin.tls.certificate.file: ";
  private static final char[] NO_PASSWORD = {};

  /** A warning begins when this fraction of the validity period is left. */
  private static final int WARNING_DIVISOR = 10;

  private final Path certificateFile;
  private final Path keyFile;
  private final SslContextFactory.Server factory = new SslContextFactory.Server();
  private volatile List<X509Certificate> chain;
  private volatile String problem = "";

  /**
   * Reads the files.
   *
   * @throws IllegalArgumentException if a file is not valid, the key belongs to another
   *     certificate, or the certificate is not valid at this time.
   */
  ServerCertificate(final Path certificateFile, final Path keyFile, final Instant now) {
    this.certificateFile = certificateFile;
    this.keyFile = keyFile;
    chain = readChain();
    factory.setSslContext(newContext(chain, now));
  }

  SslContextFactory.Server factory() {
    return factory;
  }

  /** Reads the certificate again, and returns true if new connections now get another one. */
  boolean refresh(final Instant now) {
    try {
      final List<X509Certificate> latest = readChain();
      final boolean isRenewed = !latest.equals(chain);
      if (isRenewed) {
        final SSLContext context = newContext(latest, now);
        factory.reload(reloaded -> reloaded.setSslContext(context));
        chain = latest;
      }
      problem = "";
      return isRenewed;
    } catch (final Exception e) {
      problem = "keeps its former TLS certificate, but could not start again: " + e.getMessage();
      return false;
    }
  }

  Instant expiry() {
    return chain.get(0).getNotAfter().toInstant();
  }

  /** Returns what an operator should know about the certificate, or an empty string. */
  String warning(final Instant now) {
    final Duration validity = Duration.between(chain.get(0).getNotBefore().toInstant(), expiry());
    if (now.isBefore(expiry().minus(validity.dividedBy(WARNING_DIVISOR))) || !problem.isEmpty()) {
      return problem;
    }
    return "its TLS certificate "
        + (now.isAfter(expiry()) ? "expired" : "expires")
        + " at "
        + expiry()
        + ": renew "
        + certificateFile;
  }

  private List<X509Certificate> readChain() {
    try {
      return Pem.certificates(certificateFile);
    } catch (final IllegalArgumentException e) {
      throw new IllegalArgumentException(CERTIFICATE + e.getMessage(), e);
    }
  }

  private SSLContext newContext(final List<X509Certificate> certificates, final Instant now) {
    final X509Certificate own = certificates.get(0);
    final Instant from = own.getNotBefore().toInstant();
    final Instant until = own.getNotAfter().toInstant();
    if (now.isBefore(from) || now.isAfter(until)) {
      throw new IllegalArgumentException(
          CERTIFICATE
              + certificateFile
              + (now.isAfter(until)
                  ? " expired at " + until + ": renew it"
                  : " is not valid before " + from + ": check this host's clock"));
    }
    try {
      final PrivateKey key = Pem.privateKey(keyFile, own.getPublicKey());
      // A JKS store takes the key at once, whereas PKCS #12 first derives a key from the password.
      final KeyStore store = KeyStore.getInstance("JKS");
      store.load(null, null);
      store.setKeyEntry("admin", key, NO_PASSWORD, certificates.toArray(X509Certificate[]::new));
      final KeyManagerFactory keys =
          KeyManagerFactory.getInstance(KeyManagerFactory.getDefaultAlgorithm());
      keys.init(store, NO_PASSWORD);
      final SSLContext context = SSLContext.getInstance("TLS");
      context.init(keys.getKeyManagers(), null, null);
      return context;
    } catch (final GeneralSecurityException | IOException | IllegalArgumentException e) {
      throw new IllegalArgumentException("admin.tls.key.file: " + e.getMessage(), e);
    }
  }
}
