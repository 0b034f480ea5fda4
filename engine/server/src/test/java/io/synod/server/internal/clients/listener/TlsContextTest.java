package io.synod.server.internal.clients.listener;

import static io.synod.net.tls.Identity.Role.CLIENT;
import static io.synod.net.tls.Identity.Role.MEMBER;
import static io.synod.net.tls.Identity.Role.OPERATOR;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.synod.client.ClientContext;
import io.synod.net.tls.Handshakes;
import io.synod.net.tls.Identity;
import io.synod.net.tls.Pem;
import io.synod.net.tls.TlsContext;
import io.synod.pki.TemporaryAuthority;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import javax.net.ssl.SSLEngine;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;

class TlsContextTest {
  private static final String NODE = "[fd00::1]:9000";

  @TempDir private Path directory;

  private TemporaryAuthority authority;
  private TlsContext node;

  @BeforeEach
  void createNode() {
    authority = new TemporaryAuthority(directory, 7);
    node = authority.context(MEMBER, NODE);
  }

  @Test
  void shouldTellEachSideWhoTheOtherIs() {
    final TlsContext ann = authority.context(CLIENT, "ann@example.com");
    final SSLEngine client = ann.newClientEngine();
    final SSLEngine server = node.newServerEngine();

    assertEquals("", Handshakes.failure(client, server));
    assertEquals("TLSv1.3", client.getSession().getProtocol());
    assertEquals(new Identity(7, MEMBER, NODE, node.own().serial()), TlsContext.peer(client));
    assertEquals(
        new Identity(7, CLIENT, "ann@example.com", ann.own().serial()), TlsContext.peer(server));
  }

  @Test
  void shouldLetOnlyAMemberAcceptConnections() {
    assertContains(
        "client ann is not that of a member",
        Handshakes.failure(node, authority.context(CLIENT, "ann")));
    assertContains(
        "is not that of a member", Handshakes.failure(node, authority.context(OPERATOR, "ann")));
  }

  @Test
  void shouldRefuseAnotherAuthorityOrClusterAndAnExpiredCertificate() {
    final TemporaryAuthority other = new TemporaryAuthority(directory.resolve("other"), 7);
    assertContains(
        "not valid under the trusted authorities",
        Handshakes.failure(other.context(CLIENT, "ann"), node));
    final Path forged = other.issue(CLIENT, "ann");
    TemporaryAuthority.write(forged, "ca.crt", authority.certificate());
    assertNotEquals("", Handshakes.failure(TlsContext.of(forged), node));
    assertContains("is refused by peers", TlsContext.of(forged).refusal());

    final TemporaryAuthority neighbour = new TemporaryAuthority(directory.resolve("neighbour"), 8);
    final Path stranger = neighbour.issue(CLIENT, "ann");
    TemporaryAuthority.write(stranger, "ca.crt", authority.certificate());
    assertContains(
        "is for cluster 7, not for cluster 8", Handshakes.failure(TlsContext.of(stranger), node));

    final TlsContext late = TlsContext.of(authority.issue(CLIENT, "late", Duration.ofDays(-1)));
    assertContains("client late expired at", Handshakes.failure(late, node));
  }

  @Test
  void shouldRefuseARevokedCertificateEvenIfItsOwnerTriesToResume() {
    final TlsContext ann = authority.context(CLIENT, "ann");
    assertEquals("", Handshakes.failure(resuming(ann), node.newServerEngine()));
    node.revocations().follow(() -> List.of(ann.own().certificateId()));

    assertContains(
        "client ann is revoked", Handshakes.failure(resuming(ann), node.newServerEngine()));
    assertEquals("", Handshakes.failure(authority.context(CLIENT, "ann"), node));
  }

  @Test
  void shouldKeepItsFilesUntilARenewalIsComplete() throws IOException {
    final Path own = authority.issue(MEMBER, "a:1");
    final TlsContext context = TlsContext.of(own);
    final Identity first = context.own();
    final String firstKey = Files.readString(own.resolve("tls.key"));
    authority.issue(MEMBER, "a:1", Duration.ofDays(1));
    final String secondKey = Files.readString(own.resolve("tls.key"));

    TemporaryAuthority.write(own, "tls.key", firstKey);
    assertFalse(context.reload());
    assertContains("keeps its former TLS files", context.warning(Instant.now()));
    assertEquals(first, context.own());
    assertEquals("", Handshakes.failure(node, context));

    TemporaryAuthority.write(own, "tls.key", secondKey);
    assertTrue(context.reload());
    assertNotEquals(first, context.own());
    assertContains("tls.crt expires at " + context.expiry(), context.warning(Instant.now()));
    assertEquals("", Handshakes.failure(node, context));

    final Path other = authority.issue(MEMBER, "b:1");
    for (final String file : List.of("tls.crt", "tls.key")) {
      TemporaryAuthority.write(own, file, Files.readString(other.resolve(file)));
    }
    assertFalse(context.reload());
    assertContains("needs a restart", context.warning(Instant.now()));
  }

  @Test
  void shouldKeepAGoodCertificateInsteadOfOneThatPeersRefuse() throws IOException {
    final Path own = authority.issue(MEMBER, "a:1");
    final TlsContext context = TlsContext.of(own);

    authority.issue(MEMBER, "a:1", Duration.ofDays(-1));
    assertFalse(context.reload());
    assertContains("keeps its former TLS files", context.warning(Instant.now()));

    new TemporaryAuthority(directory, 7).issue(MEMBER, "a:1");
    TemporaryAuthority.write(own, "ca.crt", authority.certificate());
    assertFalse(context.reload());
    assertEquals("", Handshakes.failure(node, context));

    authority.issue(MEMBER, "a:1");
    assertTrue(context.reload());
  }

  @Test
  void shouldWarnBeforeTheAuthorityExpires() {
    final TlsContext lasting = TlsContext.of(authority.issue(CLIENT, "ann", Duration.ofDays(6000)));

    assertEquals("", lasting.warning(Instant.now()));
    assertContains("an authority in", lasting.warning(lasting.authorityExpiry().minusSeconds(60)));
  }

  @Test
  void shouldExplainFaultyFilesToAClient() throws IOException {
    assertRefused(
        "expired at", () -> conclude(authority.issue(CLIENT, "late", Duration.ofDays(-1))));
    assertRefused("operator ann: use a client's", () -> conclude(authority.issue(OPERATOR, "ann")));
    assertRefused("there is no such file", () -> conclude(directory.resolve("none")));

    final Path ann = authority.issue(CLIENT, "ann");
    conclude(ann);
    Files.setPosixFilePermissions(
        ann.resolve("tls.key"), PosixFilePermissions.fromString("rw-r--r--"));
    assertRefused("chmod 600", () -> conclude(ann));
    TemporaryAuthority.write(
        ann, "tls.key", Files.readString(authority.issue(CLIENT, "bob").resolve("tls.key")));
    assertRefused("is not the key of", () -> conclude(ann));
    TemporaryAuthority.write(ann, "tls.crt", authority.certificate());
    assertRefused("URI:synod://cluster-ID/ROLE/NAME", () -> conclude(ann));
  }

  @Test
  void shouldReadEveryCertificateOfJoinedFiles() throws Exception {
    final String saved = "\uFEFF" + authority.certificate().replace("\n", "\r\n");
    final Path file = directory.resolve("joined.crt");
    Files.writeString(file, saved + saved + authority.certificate().indent(2));
    assertEquals(3, Pem.certificates(file).size());

    Files.write(file, Pem.certificates(file).get(0).getEncoded());
    assertRefused("in PEM format", () -> Pem.certificates(file));
  }

  /** Uses an intermediate authority, and the key formats that older tools write. */
  @Test
  @Tag("thorough")
  void shouldAcceptCertificatesFromOpenssl() throws Exception {
    final String script =
        """
        set -e; umask 077
        issue() {
          mkdir -p $1; openssl genpkey $3 -out $1/tls.key
          openssl req -new -key $1/tls.key -subj /CN=$1 -addext "$4" -addext "$5" |
            openssl x509 -req -copy_extensions copy -CA $2/tls.crt -CAkey $2/tls.key -out $1/tls.crt
          [ $2 = root ] || cat $2/tls.crt >> $1/tls.crt; cp root/tls.crt $1/ca.crt
        }
        ec='-algorithm EC -pkeyopt ec_paramgen_curve:P-256'; uri=subjectAltName=URI:synod://cluster-7
        mkdir root; openssl req -x509 -newkey rsa:2048 -nodes -subj /CN=root -keyout root/tls.key -out root/tls.crt
        issue middle root "$ec" basicConstraints=critical,CA:TRUE keyUsage=keyCertSign
        issue rsa middle '-algorithm RSA' $uri/member/a:1,DNS:a extendedKeyUsage=serverAuth,clientAuth
        issue ec middle "$ec" $uri/client/ann extendedKeyUsage=clientAuth
        issue ed root '-algorithm ED25519' $uri/member/%5B::1%5D:1 keyUsage=digitalSignature
        issue web middle "$ec" $uri/member/b:1 extendedKeyUsage=serverAuth
        issue child ec "$ec" $uri/operator/ann keyUsage=digitalSignature
        issue narrow root "$ec" basicConstraints=critical,CA:TRUE 'nameConstraints=permitted;DNS:a'
        issue inside narrow "$ec" $uri/member/a:1,DNS:a keyUsage=digitalSignature
        issue outside narrow "$ec" $uri/member/b:1,DNS:b keyUsage=digitalSignature
        for each in inside outside; do cp narrow/tls.crt $each/ca.crt; done
        for each in rsa ec; do openssl pkey -traditional -in $each/tls.key -out key; mv key $each/tls.key; done
        """;
    final Process shell =
        new ProcessBuilder("sh", "-c", script)
            .directory(directory.toFile())
            .redirectErrorStream(true)
            .start();
    final String output = new String(shell.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    assertEquals(0, shell.waitFor(), output);

    assertEquals("", Handshakes.failure(load("ec"), load("rsa")));
    assertEquals("", Handshakes.failure(load("rsa"), load("ed")));
    assertEquals("", Handshakes.failure(load("ed"), load("rsa")));
    assertEquals("member [::1]:1", load("ed").own().toString());
    assertEquals("", load("inside").refusal());
    assertContains("do not permit its host names", load("outside").refusal());
    assertContains("client authentication", load("web").refusal());
    assertContains("operator ann is not valid", Handshakes.failure(load("child"), load("rsa")));
  }

  private TlsContext load(final String name) {
    return TlsContext.of(directory.resolve(name));
  }

  /** An engine that knows its peer's address offers the ticket of an earlier session. */
  private static SSLEngine resuming(final TlsContext client) {
    final SSLEngine engine = client.sslContext().createSSLEngine("node", 9000);
    engine.setUseClientMode(true);
    return engine;
  }

  private static void conclude(final Path files) {
    new ClientContext().clusterId(7).ingressEndpoints("a:1").tls(files).conclude();
  }

  private static void assertRefused(final String expected, final Executable action) {
    assertContains(expected, assertThrows(IllegalArgumentException.class, action).getMessage());
  }

  private static void assertContains(final String expected, final String text) {
    assertTrue(text.contains(expected), text);
  }
}
