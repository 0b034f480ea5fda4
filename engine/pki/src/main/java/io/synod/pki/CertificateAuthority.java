package io.synod.pki;

import io.synod.net.protocol.Endpoint;
import io.synod.net.tls.Identity;
import io.synod.net.tls.Identity.Role;
import java.io.IOException;
import java.math.BigInteger;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.security.SecureRandom;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Date;
import java.util.HexFormat;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.bouncycastle.asn1.x500.X500Name;
import org.bouncycastle.asn1.x509.BasicConstraints;
import org.bouncycastle.asn1.x509.ExtendedKeyUsage;
import org.bouncycastle.asn1.x509.Extension;
import org.bouncycastle.asn1.x509.GeneralName;
import org.bouncycastle.asn1.x509.GeneralNames;
import org.bouncycastle.asn1.x509.GeneralSubtree;
import org.bouncycastle.asn1.x509.KeyPurposeId;
import org.bouncycastle.asn1.x509.KeyUsage;
import org.bouncycastle.asn1.x509.NameConstraints;
import org.bouncycastle.cert.X509v3CertificateBuilder;
import org.bouncycastle.cert.jcajce.JcaX509CertificateConverter;
import org.bouncycastle.cert.jcajce.JcaX509ExtensionUtils;
import org.bouncycastle.cert.jcajce.JcaX509v3CertificateBuilder;
import org.bouncycastle.operator.OperatorCreationException;
import org.bouncycastle.operator.jcajce.JcaContentSignerBuilder;

/**
 * Signs the certificates of one cluster. Bouncy Castle encodes them, and the JDK signs them.
 *
 * <p>Browsers get a certificate of their own for the authority: see {@link #restrictedTo}.
 */
public record CertificateAuthority(PrivateKey key, X509Certificate certificate) {
  private static final Duration VALIDITY = Duration.ofDays(3650);

  /** A validity starts early, so that a host whose clock is behind accepts the certificate. */
  private static final Duration BACKDATING = Duration.ofHours(1);

  /** An SSH tunnel reaches a node under these names. They also constrain both kinds of name. */
  private static final List<String> LOOPBACK = List.of("localhost", "127.0.0.1");

  private static final ExtendedKeyUsage CLIENT =
      new ExtendedKeyUsage(KeyPurposeId.id_kp_clientAuth);
  private static final ExtendedKeyUsage BOTH =
      new ExtendedKeyUsage(
          new KeyPurposeId[] {KeyPurposeId.id_kp_serverAuth, KeyPurposeId.id_kp_clientAuth});
  private static final SecureRandom RANDOM = new SecureRandom();

  /** What a certificate says. It is that of an authority if it has no names. */
  private record Subject(
      X500Name name,
      PublicKey key,
      Instant start,
      Instant expiry,
      List<GeneralName> names,
      List<GeneralSubtree> permitted,
      ExtendedKeyUsage purposes) {}

  public static CertificateAuthority create(final long clusterId) {
    return create(clusterId, backdatedNow());
  }

  static CertificateAuthority create(final long clusterId, final Instant start) {
    final KeyPair keys = newKeys();
    final String tag = HexFormat.of().toHexDigits(RANDOM.nextInt());
    final X500Name name = new X500Name("CN=Synod cluster " + clusterId + " authority " + tag);
    final Instant expiry = Instant.now().plus(VALIDITY);
    final Subject own =
        new Subject(name, keys.getPublic(), start, expiry, List.of(), List.of(), BOTH);
    return new CertificateAuthority(keys.getPrivate(), sign(own, name, keys));
  }

  public static KeyPair newKeys() {
    try {
      final KeyPairGenerator generator = KeyPairGenerator.getInstance("EC");
      generator.initialize(256);
      return generator.generateKeyPair();
    } catch (final GeneralSecurityException e) {
      throw new IllegalStateException(
          "this JVM cannot create an EC key: it needs jdk.crypto.ec", e);
    }
  }

  public Instant expiry() {
    return certificate.getNotAfter().toInstant();
  }

  /** Issues a certificate that expires no later than the authority. Only a member's can serve. */
  public X509Certificate issue(final Identity party, final PublicKey publicKey, final int days) {
    final Instant expiry =
        Collections.min(List.of(expiry(), Instant.now().plus(Duration.ofDays(days))));
    return issue(party, publicKey, backdatedNow(), expiry, party.role() == Role.MEMBER);
  }

  X509Certificate issue(
      final Identity party,
      final PublicKey publicKey,
      final Instant start,
      final Instant expiry,
      final boolean mayServe) {
    final Set<String> hosts = new LinkedHashSet<>();
    if (party.role() == Role.MEMBER) {
      hosts.add(Endpoint.parse(party.name()).host());
    }
    if (mayServe) {
      hosts.addAll(LOOPBACK);
    }
    final List<GeneralName> names = new ArrayList<>();
    names.add(new GeneralName(GeneralName.uniformResourceIdentifier, party.uri()));
    hosts.forEach(host -> names.add(nameOf(host, "")));
    // A common name has at most 64 characters.
    final X500Name name = new X500Name("CN=" + party.toString().replaceFirst("(.{64}).+", "$1"));
    return sign(
        new Subject(name, publicKey, start, expiry, names, List.of(), mayServe ? BOTH : CLIENT));
  }

  /**
   * Returns a certificate with this authority's name and key that permits only some hosts (X.509
   * name constraints). A browser that trusts it cannot be deceived about other sites. Nodes and
   * clients must not use it, because they would refuse a member on a new host.
   */
  public X509Certificate restrictedTo(final List<String> hosts) {
    return sign(
        asSubject(
            Stream.concat(LOOPBACK.stream(), hosts.stream())
                .map(CertificateAuthority::subtree)
                .distinct()
                .toList()));
  }

  /** Certifies a successor, so that parties which trust only this authority accept its parties. */
  public X509Certificate endorse(final CertificateAuthority successor) {
    return sign(successor.asSubject(List.of()));
  }

  private static Instant backdatedNow() {
    return Instant.now().minus(BACKDATING);
  }

  private Subject asSubject(final List<GeneralSubtree> permitted) {
    final X500Name name = X500Name.getInstance(certificate.getSubjectX500Principal().getEncoded());
    return new Subject(
        name, certificate.getPublicKey(), backdatedNow(), expiry(), List.of(), permitted, BOTH);
  }

  private X509Certificate sign(final Subject subject) {
    return sign(subject, asSubject(List.of()).name(), new KeyPair(certificate.getPublicKey(), key));
  }

  private static X509Certificate sign(
      final Subject subject, final X500Name issuer, final KeyPair keys) {
    final X509v3CertificateBuilder builder =
        new JcaX509v3CertificateBuilder(
            issuer,
            new BigInteger(126, RANDOM).setBit(126),
            Date.from(subject.start()),
            Date.from(subject.expiry()),
            subject.name(),
            subject.key());
    try {
      final JcaX509ExtensionUtils ids = new JcaX509ExtensionUtils();
      builder.addExtension(
          Extension.subjectKeyIdentifier, false, ids.createSubjectKeyIdentifier(subject.key()));
      builder.addExtension(
          Extension.authorityKeyIdentifier,
          false,
          ids.createAuthorityKeyIdentifier(keys.getPublic()));
      addPowers(builder, subject);
      final JcaContentSignerBuilder signer = new JcaContentSignerBuilder("SHA256withECDSA");
      return new JcaX509CertificateConverter()
          .getCertificate(builder.build(signer.build(keys.getPrivate())));
    } catch (final GeneralSecurityException | IOException | OperatorCreationException e) {
      throw new IllegalStateException(
          "the certificate " + subject.name() + " cannot be signed: " + e, e);
    }
  }

  private static void addPowers(final X509v3CertificateBuilder builder, final Subject subject)
      throws IOException {
    builder.addExtension(Extension.extendedKeyUsage, false, subject.purposes());
    if (subject.names().isEmpty()) {
      // The one intermediate that this allows is the endorsement of a successor.
      builder.addExtension(Extension.basicConstraints, true, new BasicConstraints(1));
      builder.addExtension(Extension.keyUsage, true, new KeyUsage(KeyUsage.keyCertSign));
    } else {
      builder.addExtension(Extension.basicConstraints, true, new BasicConstraints(false));
      builder.addExtension(Extension.keyUsage, true, new KeyUsage(KeyUsage.digitalSignature));
      builder.addExtension(
          Extension.subjectAlternativeName,
          false,
          new GeneralNames(subject.names().toArray(GeneralName[]::new)));
    }
    if (!subject.permitted().isEmpty()) {
      final GeneralSubtree[] permitted = subject.permitted().toArray(GeneralSubtree[]::new);
      builder.addExtension(Extension.nameConstraints, true, new NameConstraints(permitted, null));
    }
  }

  private static GeneralSubtree subtree(final String host) {
    return new GeneralSubtree(nameOf(host, host.startsWith("[") ? "/128" : "/32"));
  }

  private static GeneralName nameOf(final String host, final String prefixLength) {
    return new Endpoint(host, 0).isNumeric()
        ? new GeneralName(GeneralName.iPAddress, host.replaceAll("[\\[\\]]", "") + prefixLength)
        : new GeneralName(GeneralName.dNSName, host);
  }
}
