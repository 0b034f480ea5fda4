package io.synod.pki;

import io.synod.client.internal.ClientDirectory;
import io.synod.net.tls.Identity;
import io.synod.net.tls.Identity.Role;
import io.synod.net.tls.Pem;
import io.synod.net.tls.TlsContext;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.math.BigInteger;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.security.KeyPair;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/**
 * The certificates of a temporary cluster, such as that of a warm-up, a demo or a test. The key of
 * their {@link CertificateAuthority} exists only in memory. Each party gets a directory.
 */
public final class TemporaryAuthority {
  private static final Duration YEAR = Duration.ofDays(365);

  private final Path root;
  private final long clusterId;
  private final CertificateAuthority authority;
  private final Map<String, Path> issued = new ConcurrentHashMap<>();

  /** Creates an authority whose parties get their directories under {@code root}. */
  public TemporaryAuthority(final Path root, final long clusterId) {
    this.root = root;
    this.clusterId = clusterId;
    authority = CertificateAuthority.create(clusterId, Instant.now().minus(YEAR));
  }

  public CertificateAuthority issuer() {
    return authority;
  }

  /** Returns the authority's own certificate in PEM. */
  public String certificate() {
    return Pem.text(authority.certificate());
  }

  /** Returns a party's directory for {@code ClientContext.tls}. The first call issues it. */
  public Path directory(final Role role, final String name) {
    return issued.computeIfAbsent(role + " " + name, party -> issue(role, name));
  }

  /** Issues a certificate for a year, and returns the party's directory. */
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
    final KeyPair own = CertificateAuthority.newKeys();
    final Identity party = new Identity(clusterId, role, name, BigInteger.ZERO);
    final Instant now = Instant.now();
    // Every party may serve, as under some PKIs, so that tests reach the check of its role.
    final X509Certificate certificate =
        authority.issue(party, own.getPublic(), now.minus(YEAR), now.plus(remaining), true);
    write(directory, TlsContext.AUTHORITIES_FILE, certificate());
    write(directory, TlsContext.KEY_FILE, Pem.text("PRIVATE KEY", own.getPrivate().getEncoded()));
    write(directory, TlsContext.CERTIFICATE_FILE, Pem.text(certificate));
    return directory;
  }

  /** Issues a certificate and loads it. */
  public TlsContext context(final Role role, final String name) {
    return TlsContext.of(issue(role, name));
  }

  /** Returns the TLS settings of the member with this advertised {@code host:port}. */
  public Map<String, String> nodeSettings(final String address) {
    return settingsOf(directory(Role.MEMBER, address));
  }

  /** Returns the TLS settings of a node that uses a party's directory. */
  public static Map<String, String> settingsOf(final Path directory) {
    return Map.of(
        "tls.certificate.file", directory.resolve(TlsContext.CERTIFICATE_FILE).toString(),
        "tls.key.file", directory.resolve(TlsContext.KEY_FILE).toString(),
        "tls.ca.file", directory.resolve(TlsContext.AUTHORITIES_FILE).toString());
  }

  /**
   * Writes the settings of a temporary cluster's client, and returns the directory. They turn TLS
   * on if the directory has a certificate.
   *
   * @param members the members or their addresses, separated by commas.
   */
  public static Path writeClientSettings(
      final Path directory, final long clusterId, final String members) {
    final List<String> lines =
        new ArrayList<>(List.of("cluster.id=" + clusterId, "members=" + members));
    if (Files.exists(directory.resolve(TlsContext.CERTIFICATE_FILE))) {
      settingsOf(Path.of("")).forEach((name, file) -> lines.add(name + "=" + file));
    }
    write(directory, ClientDirectory.FILE, String.join("\n", lines) + "\n");
    return directory;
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
}
