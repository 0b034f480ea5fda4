package io.synod.client.internal.tls;

import static io.synod.client.internal.tls.Pem.OCTET_STRING;
import static io.synod.client.internal.tls.Pem.SEQUENCE;
import static io.synod.client.internal.tls.Pem.der;

import io.synod.client.internal.tls.Identity.Role;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.math.BigInteger;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.SecureRandom;
import java.security.Signature;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.HexFormat;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import javax.security.auth.x500.X500Principal;

/**
 * The certificate authority of a temporary cluster, such as that of a warm-up, a demo or a test.
 * Its key exists only in memory. It writes a directory for each party that it certifies.
 *
 * <p>It encodes the one form of certificate that it needs (RFC 5280, section 4.1), so that a node
 * needs no library for its warm-up. {@code synod cert} is the authority for real clusters.
 */
public class TemporaryAuthority {
  private static final SecureRandom RANDOM = new SecureRandom();
  private static final Duration YEAR = Duration.ofDays(365);
  private static final DateTimeFormatter TIME =
      DateTimeFormatter.ofPattern("uuuuMMddHHmmss'Z'", Locale.ROOT).withZone(ZoneOffset.UTC);

  private static final int INTEGER = 0x02;
  private static final int BIT_STRING = 0x03;
  private static final int GENERALIZED_TIME = 0x18;
  private static final int URI_NAME = 0x86;
  private static final int EXTENSIONS = 0xA3;
  private static final byte[] VERSION_3 = hex("a003020102");
  private static final byte[] ECDSA_WITH_SHA256 = hex("300a06082a8648ce3d040302");
  private static final byte[] IS_AUTHORITY = hex("300f0603551d130101ff040530030101ff");
  private static final byte[] ALTERNATIVE_NAMES = hex("0603551d11");
  private static final byte[] LOOPBACK_NAME = hex("87047f000001");

  private final Path root;
  private final long clusterId;
  private final X500Principal issuer = new X500Principal("CN=Temporary " + RANDOM.nextInt());
  private final KeyPair keys = newKeys();
  private final String certificate = sign(issuer, keys, YEAR, IS_AUTHORITY);
  private final Map<String, Path> issued = new ConcurrentHashMap<>();

  /** Creates an authority whose parties get their directories under {@code root}. */
  public TemporaryAuthority(final Path root, final long clusterId) {
    this.root = root;
    this.clusterId = clusterId;
  }

  /** Returns the authority's own certificate in PEM. */
  public final String certificate() {
    return certificate;
  }

  /** Returns a party's directory for {@code ClientContext.tls}. The first call issues it. */
  public final Path directory(final Role role, final String name) {
    return issued.computeIfAbsent(role + " " + name, party -> issue(role, name));
  }

  /** Issues a certificate for a year, and returns the party's directory. */
  public final Path issue(final Role role, final String name) {
    return issue(role, name, YEAR);
  }

  /**
   * Issues a certificate, which replaces an earlier one of the same party.
   *
   * @param remaining the time until it expires. If this is negative, it has expired.
   */
  public final Path issue(final Role role, final String name, final Duration remaining) {
    final Path directory = root.resolve(role + "-" + name.replace(':', '-'));
    final KeyPair own = newKeys();
    final String uri = new Identity(clusterId, role, name, BigInteger.ZERO).uri();
    final byte[] names = der(SEQUENCE, der(URI_NAME, ascii(uri)), LOOPBACK_NAME);
    final byte[] extension = der(SEQUENCE, ALTERNATIVE_NAMES, der(OCTET_STRING, names));
    write(directory, TlsContext.AUTHORITIES_FILE, certificate);
    write(directory, TlsContext.KEY_FILE, Pem.text("PRIVATE KEY", own.getPrivate().getEncoded()));
    write(
        directory,
        TlsContext.CERTIFICATE_FILE,
        sign(new X500Principal("CN=" + role), own, remaining, extension));
    return directory;
  }

  /** Returns the TLS settings of the member with this advertised {@code host:port}. */
  public final Map<String, String> nodeSettings(final String address) {
    return settingsOf(directory(Role.MEMBER, address));
  }

  /** Returns the TLS settings of a node that uses a party's directory. */
  public static Map<String, String> settingsOf(final Path directory) {
    return Map.of(
        "tls.certificate.file", directory.resolve(TlsContext.CERTIFICATE_FILE).toString(),
        "tls.key.file", directory.resolve(TlsContext.KEY_FILE).toString(),
        "tls.ca.file", directory.resolve(TlsContext.AUTHORITIES_FILE).toString());
  }

  /** Replaces a file atomically with one that only its owner can access. */
  public static Path write(final Path directory, final String name, final String text) {
    try {
      final Path temporary = Files.createTempFile(Files.createDirectories(directory), "", "");
      return Files.move(
          Files.writeString(temporary, text),
          directory.resolve(name),
          StandardCopyOption.ATOMIC_MOVE);
    } catch (final IOException e) {
      throw new UncheckedIOException(directory + " cannot be written: " + e, e);
    }
  }

  private String sign(
      final X500Principal name,
      final KeyPair own,
      final Duration remaining,
      final byte[] extension) {
    final Instant now = Instant.now();
    final byte[] content =
        der(
            SEQUENCE,
            VERSION_3,
            der(INTEGER, new BigInteger(127, RANDOM).toByteArray()),
            ECDSA_WITH_SHA256,
            issuer.getEncoded(),
            der(SEQUENCE, time(now.minus(YEAR)), time(now.plus(remaining))),
            name.getEncoded(),
            own.getPublic().getEncoded(),
            der(EXTENSIONS, der(SEQUENCE, extension)));
    try {
      final Signature signature = Signature.getInstance("SHA256withECDSA");
      signature.initSign(keys.getPrivate());
      signature.update(content);
      // A bit string begins with the number of its unused bits.
      final byte[] signed = der(BIT_STRING, new byte[1], signature.sign());
      return Pem.text("CERTIFICATE", der(SEQUENCE, content, ECDSA_WITH_SHA256, signed));
    } catch (final GeneralSecurityException e) {
      throw new IllegalStateException("this JVM cannot sign with ECDSA", e);
    }
  }

  private static KeyPair newKeys() {
    try {
      final KeyPairGenerator generator = KeyPairGenerator.getInstance("EC");
      generator.initialize(256);
      return generator.generateKeyPair();
    } catch (final GeneralSecurityException e) {
      throw new IllegalStateException(
          "this JVM cannot create an EC key: it needs jdk.crypto.ec", e);
    }
  }

  private static byte[] time(final Instant instant) {
    return der(GENERALIZED_TIME, ascii(TIME.format(instant)));
  }

  private static byte[] ascii(final String text) {
    return text.getBytes(StandardCharsets.US_ASCII);
  }

  private static byte[] hex(final String digits) {
    return HexFormat.of().parseHex(digits);
  }
}
