package io.synod.cli.cert;

import static io.synod.net.tls.TlsContext.AUTHORITIES_FILE;
import static io.synod.net.tls.TlsContext.CERTIFICATE_FILE;
import static io.synod.net.tls.TlsContext.KEY_FILE;

import io.synod.cli.IdentityOption;
import io.synod.cli.UserException;
import io.synod.net.protocol.Endpoint;
import io.synod.net.tls.Identity;
import io.synod.net.tls.Identity.Role;
import io.synod.net.tls.Pem;
import io.synod.pki.CertificateAuthority;
import io.synod.server.internal.config.NodeConfig;
import io.synod.server.internal.config.NodeSettings;
import java.io.IOException;
import java.math.BigInteger;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyPair;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The directory that {@code synod init} creates. Each party has a subdirectory with only its own
 * files. The subdirectory {@code ca} has the authority's key, a record of every certificate that it
 * has issued, and the files that a new party gets.
 */
public final class ClusterDirectory {
  public static final String AUTHORITY = "ca";
  public static final String NODE_SETTINGS = "node.properties";
  public static final String READ_TOKEN = "read.token";
  public static final String ADMIN_TOKEN = "admin.token";

  /** The authority's certificate for browsers, which every operator gets. */
  public static final String BROWSER_AUTHORITY = "browser-ca.crt";

  private static final String AUTHORITY_KEY = "ca.key";
  private static final String ENDORSEMENT = "endorsement.crt";
  private static final String ISSUED = "issued";

  private final PrivateDirectory root;
  private final PrivateDirectory ca;
  private CertificateAuthority authority;

  /** The issuing authority, followed by its predecessor during a rotation. */
  private List<X509Certificate> trusted;

  /** Opens a directory, or throws {@link UserException} if it has no authority. */
  public ClusterDirectory(final Path path) {
    root = new PrivateDirectory(path);
    ca = new PrivateDirectory(path.resolve(AUTHORITY));
    if (!exists(path)) {
      throw new UserException(
          ca.path().resolve(AUTHORITY_KEY)
              + " does not exist: name the directory from synod init with --dir");
    }
    trusted = Pem.certificates(ca.path().resolve(AUTHORITIES_FILE));
    try {
      authority = loadAuthority();
    } catch (final IllegalArgumentException e) {
      if (!isRotating()) {
        throw e;
      }
      // A rotation was interrupted before it had stored the new key.
      trusted = trusted.subList(1, trusted.size());
      authority = loadAuthority();
    }
  }

  /** Creates the authority. The directory {@code ca} must already have the settings. */
  public static ClusterDirectory create(final Path path, final long clusterId) throws IOException {
    final CertificateAuthority authority = CertificateAuthority.create(clusterId);
    final PrivateDirectory ca = new PrivateDirectory(path.resolve(AUTHORITY));
    ca.write(AUTHORITIES_FILE, text(List.of(authority.certificate())));
    ca.write(AUTHORITY_KEY, Pem.text("PRIVATE KEY", authority.key().getEncoded()));
    return new ClusterDirectory(path);
  }

  static boolean exists(final Path path) {
    return Files.exists(path.resolve(AUTHORITY).resolve(AUTHORITY_KEY));
  }

  /** Returns the settings that all nodes share. */
  NodeConfig.Builder settings() {
    return NodeConfig.builder().load(ca.path().resolve(NODE_SETTINGS));
  }

  /** Returns the text of the settings that all nodes share. */
  String sharedSettings() throws IOException {
    return Files.readString(ca.path().resolve(NODE_SETTINGS));
  }

  List<X509Certificate> trusted() {
    return trusted;
  }

  boolean isRotating() {
    return trusted.size() > 1;
  }

  /** Returns every certificate that has been issued, the oldest first, by the party's directory. */
  SortedMap<String, List<X509Certificate>> issued() throws IOException {
    final SortedMap<String, List<X509Certificate>> issued = new TreeMap<>();
    try (Stream<Path> files = Files.list(ca.directory(ISSUED).path())) {
      files
          .filter(file -> file.toString().endsWith(".crt"))
          .forEach(
              file ->
                  issued.put(
                      file.getFileName().toString().replaceFirst("\\.crt$", ""),
                      Pem.certificates(file)));
    }
    return issued;
  }

  /** Returns the parties that still have a directory. */
  List<String> parties() throws IOException {
    return issued().keySet().stream()
        .filter(party -> Files.isDirectory(root.path().resolve(party)))
        .toList();
  }

  /**
   * Creates the directory of a new party.
   *
   * @param nodeSettings the text of a member's settings file, and null for another party.
   */
  public X509Certificate add(
      final String party,
      final Role role,
      final String name,
      final String nodeSettings,
      final int days)
      throws IOException {
    final PrivateDirectory directory = root.directory(party);
    if (role == Role.MEMBER) {
      directory.write(NODE_SETTINGS, nodeSettings);
    } else {
      copy(IdentityOption.SETTINGS_FILE, directory);
    }
    if (role == Role.MEMBER || role == Role.OPERATOR) {
      copy(READ_TOKEN, directory);
      copy(ADMIN_TOKEN, directory);
    }
    return certify(party, new Identity(clusterId(), role, name, BigInteger.ZERO), days);
  }

  /**
   * Gives a party a new certificate. It also gets a new key, because whoever has stolen the key of
   * a revoked certificate could otherwise use the new one.
   */
  X509Certificate renew(final String party, final int days) throws IOException {
    final List<X509Certificate> earlier = issued().get(party);
    if (earlier == null) {
      throw new UserException("there is no party " + party + ": see synod cert list");
    }
    return certify(party, Identity.of(earlier.get(0)), days);
  }

  /** Returns the hosts of all members that have ever had a certificate. */
  List<String> hosts() throws IOException {
    return issued().values().stream()
        .map(certificates -> Identity.of(certificates.get(0)))
        .filter(identity -> identity.role() == Role.MEMBER)
        .map(member -> Endpoint.parse(member.name()).host())
        .toList();
  }

  /**
   * Replaces the authority, and keeps trusting the former one. The former one endorses the new one,
   * so two parties accept each other whether none, one or both of them have their new files.
   */
  void beginRotation() throws IOException {
    final CertificateAuthority next = CertificateAuthority.create(clusterId());
    ca.write(ENDORSEMENT, text(List.of(authority.endorse(next))));
    trust(List.of(next.certificate(), authority.certificate()));
    ca.write(AUTHORITY_KEY, Pem.text("PRIVATE KEY", next.key().getEncoded()));
    authority = next;
  }

  /** Stops trusting the former authority. The parties keep their keys and certificates. */
  void finishRotation() throws IOException {
    for (final String party : parties()) {
      if (!isFromCurrentAuthority(certificateOf(party))) {
        throw new UserException(
            party + " has a certificate of the former authority: run synod cert rotate");
      }
    }
    for (final String party : parties()) {
      root.directory(party).write(CERTIFICATE_FILE, text(List.of(certificateOf(party))));
    }
    trust(List.of(authority.certificate()));
    Files.deleteIfExists(ca.path().resolve(ENDORSEMENT));
  }

  boolean isFromCurrentAuthority(final X509Certificate certificate) {
    return certificate
        .getIssuerX500Principal()
        .equals(authority.certificate().getSubjectX500Principal());
  }

  /** A restore changes the id in the settings, but all certificates must name the same one. */
  private long clusterId() throws IOException {
    final SortedMap<String, List<X509Certificate>> issued = issued();
    return issued.isEmpty()
        ? settings().parse(NodeSettings.CLUSTER_ID)
        : Identity.of(issued.get(issued.firstKey()).get(0)).clusterId();
  }

  private X509Certificate certificateOf(final String party) {
    return Pem.certificates(root.path().resolve(party).resolve(CERTIFICATE_FILE)).get(0);
  }

  private X509Certificate certify(final String party, final Identity identity, final int days)
      throws IOException {
    if (authority.expiry().isBefore(Instant.now())) {
      throw new UserException(
          "the authority expired at " + authority.expiry() + ": run synod cert rotate");
    }
    final KeyPair keys = CertificateAuthority.newKeys();
    final X509Certificate certificate = authority.issue(identity, keys.getPublic(), days);
    // The record comes first, so that no certificate exists that cannot be revoked by name.
    final List<X509Certificate> record = new ArrayList<>(issued().getOrDefault(party, List.of()));
    record.add(certificate);
    ca.directory(ISSUED).write(party + ".crt", text(record));
    final String endorsement = isRotating() ? Files.readString(ca.path().resolve(ENDORSEMENT)) : "";
    final PrivateDirectory directory = root.directory(party);
    directory.write(AUTHORITIES_FILE, text(trusted));
    directory.write(KEY_FILE, Pem.text("PRIVATE KEY", keys.getPrivate().getEncoded()));
    directory.write(CERTIFICATE_FILE, text(List.of(certificate)) + endorsement);
    if (identity.role() == Role.MEMBER || identity.role() == Role.OPERATOR) {
      updateBrowserAuthority();
    }
    return certificate;
  }

  private void updateBrowserAuthority() throws IOException {
    final String restricted = Pem.text(authority.restrictedTo(hosts()));
    final SortedMap<String, List<X509Certificate>> issued = issued();
    for (final String party : parties()) {
      if (Identity.of(issued.get(party).get(0)).role() == Role.OPERATOR) {
        root.directory(party).write(BROWSER_AUTHORITY, restricted);
      }
    }
  }

  private void trust(final List<X509Certificate> authorities) throws IOException {
    trusted = authorities;
    for (final String party : parties()) {
      root.directory(party).write(AUTHORITIES_FILE, text(trusted));
    }
    ca.write(AUTHORITIES_FILE, text(trusted));
  }

  private CertificateAuthority loadAuthority() {
    final X509Certificate own = trusted.get(0);
    return new CertificateAuthority(
        Pem.privateKey(ca.path().resolve(AUTHORITY_KEY), own.getPublicKey()), own);
  }

  private void copy(final String name, final PrivateDirectory target) throws IOException {
    if (Files.exists(ca.path().resolve(name))) {
      target.write(name, Files.readString(ca.path().resolve(name)));
    }
  }

  private static String text(final List<X509Certificate> certificates) {
    return certificates.stream().map(Pem::text).collect(Collectors.joining());
  }
}
