package io.synod.client.internal.tls;

import io.synod.client.internal.tls.Identity.Role;
import java.io.IOException;
import java.math.BigInteger;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.Instant;
import java.util.Date;
import java.util.Map;
import org.bouncycastle.asn1.x500.X500Name;
import org.bouncycastle.asn1.x509.BasicConstraints;
import org.bouncycastle.asn1.x509.Extension;
import org.bouncycastle.asn1.x509.GeneralName;
import org.bouncycastle.asn1.x509.GeneralNames;
import org.bouncycastle.cert.X509v3CertificateBuilder;
import org.bouncycastle.cert.jcajce.JcaX509v3CertificateBuilder;
import org.bouncycastle.operator.OperatorCreationException;
import org.bouncycastle.operator.jcajce.JcaContentSignerBuilder;

/** A certificate authority for tests. It writes a directory for each party that it certifies. */
public final class TestAuthority {
  private static final SecureRandom RANDOM = new SecureRandom();
  private static final Duration YEAR = Duration.ofDays(365);

  private final Path root;
  private final long clusterId;
  private final X500Name subject = new X500Name("CN=Test authority " + RANDOM.nextInt());
  private final KeyPair keys = newKeys();
  private final String certificate = sign(subject, keys, YEAR, null);

  /** Creates an authority whose parties get their directories under {@code root}. */
  public TestAuthority(final Path root, final long clusterId) {
    this.root = root;
    this.clusterId = clusterId;
  }

  /** Returns the authority's own certificate in PEM. */
  public String certificate() {
    return certificate;
  }

  /** Issues a certificate, and returns the directory for {@code ClientContext.tls}. */
  public Path issue(final Role role, final String name) {
    return issue(role, name, YEAR);
  }

  /**
   * Issues a certificate, which replaces an earlier one of the same party.
   *
   * @param remaining the time until it expires. If this is negative, it has expired.
   */
  public Path issue(final Role role, final String name, final Duration remaining) {
    final Path directory = root.resolve(role + "-" + name.replace(':', '-'));
    final KeyPair own = newKeys();
    final String uri = new Identity(clusterId, role, name, BigInteger.ZERO).uri();
    write(directory, TlsContext.AUTHORITIES_FILE, certificate);
    write(directory, TlsContext.KEY_FILE, Pem.text("PRIVATE KEY", own.getPrivate().getEncoded()));
    write(
        directory,
        TlsContext.CERTIFICATE_FILE,
        sign(new X500Name("CN=" + role), own, remaining, uri));
    return directory;
  }

  /** Issues a certificate and loads it. */
  public TlsContext context(final Role role, final String name) {
    return TlsContext.of(issue(role, name));
  }

  /** Issues a member's certificate for its advertised host:port, and returns its TLS settings. */
  public Map<String, String> nodeSettings(final String address) {
    return settingsOf(issue(Role.MEMBER, address));
  }

  /** Returns the TLS settings of a node that uses a party's directory. */
  public static Map<String, String> settingsOf(final Path directory) {
    return Map.of(
        "tls.certificate.file", directory.resolve(TlsContext.CERTIFICATE_FILE).toString(),
        "tls.key.file", directory.resolve(TlsContext.KEY_FILE).toString(),
        "tls.ca.file", directory.resolve(TlsContext.AUTHORITIES_FILE).toString());
  }

  /** Replaces a private file atomically. */
  public static Path write(final Path directory, final String name, final String text) {
    try {
      final Path temporary = Files.createTempFile(Files.createDirectories(directory), "", "");
      return Files.move(
          Files.writeString(temporary, text),
          directory.resolve(name),
          StandardCopyOption.ATOMIC_MOVE);
    } catch (final IOException e) {
      throw new IllegalStateException(e);
    }
  }

  private String sign(
      final X500Name name, final KeyPair own, final Duration remaining, final String uri) {
    final Instant now = Instant.now();
    final X509v3CertificateBuilder builder =
        new JcaX509v3CertificateBuilder(
            subject,
            new BigInteger(127, RANDOM),
            Date.from(now.minus(YEAR)),
            Date.from(now.plus(remaining)),
            name,
            own.getPublic());
    try {
      builder.addExtension(Extension.basicConstraints, true, new BasicConstraints(uri == null));
      if (uri != null) {
        final GeneralName[] names = {
          new GeneralName(GeneralName.uniformResourceIdentifier, uri),
          new GeneralName(GeneralName.iPAddress, "127.0.0.1")
        };
        builder.addExtension(Extension.subjectAlternativeName, false, new GeneralNames(names));
      }
      final JcaContentSignerBuilder signer = new JcaContentSignerBuilder("SHA256withECDSA");
      return Pem.text("CERTIFICATE", builder.build(signer.build(keys.getPrivate())).getEncoded());
    } catch (final IOException | OperatorCreationException e) {
      throw new IllegalStateException(e);
    }
  }

  private static KeyPair newKeys() {
    try {
      final KeyPairGenerator generator = KeyPairGenerator.getInstance("EC");
      generator.initialize(256);
      return generator.generateKeyPair();
    } catch (final GeneralSecurityException e) {
      throw new IllegalStateException(e);
    }
  }
}
