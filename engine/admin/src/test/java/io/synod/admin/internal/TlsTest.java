package io.synod.admin.internal;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.synod.client.internal.tls.Pem;
import io.synod.server.EchoMachine;
import io.synod.server.NodeContext;
import io.synod.server.SynodNode;
import io.synod.server.internal.admin.AdminResponse;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyStore;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManagerFactory;
import org.agrona.CloseHelper;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests the certificate files, their renewal, and what is served on which connection. */
@Timeout(60)
class TlsTest {
  private static final String NODE_HOST = "127.0.0.1";
  private static final String DESCRIPTION = "/v1/openapi.yaml";

  @TempDir private Path directory;

  private final List<AutoCloseable> resources = new ArrayList<>();
  private TestSecrets secrets;
  private AdminServer server;

  @BeforeEach
  void createSecrets() {
    secrets = new TestSecrets(directory);
  }

  @AfterEach
  void close() {
    CloseHelper.quietCloseAll(resources);
  }

  @ParameterizedTest
  @CsvSource({
    "admin.tls.certificate.file, expired.crt, expired at 2020",
    "admin.tls.certificate.file, ec.key, must hold certificates in PEM format",
    "admin.tls.certificate.file, =/no/such.crt, there is no such file",
    "admin.tls.key.file, expired.key, is not the key of the first certificate",
    "admin.tls.key.file, rsa.key, is not the key of the first certificate",
    "admin.tls.key.file, ec.crt, must hold a private key",
    "admin.tls.key.file, =, set both or neither",
    "admin.token.file, =, needs admin.token.file",
    "admin.bind.address, =192.0.2.1, is not an address of this host",
    "admin.bind.address, =127.0.0.1:80, without a port"
  })
  void shouldRefuseToStartAndChangeNothing(
      final String setting, final String value, final String expected) {
    final Path data = directory.resolve("data");
    final NodeContext context =
        new NodeContext().clusterId(1).nodeId(1).members("1=127.0.0.1:26100").bootstrap(true);
    secrets.settings().forEach(context.dataDirectory(data)::set);
    context.set(
        setting, value.startsWith("=") ? value.substring(1) : "" + secrets.copy(value, "bad"));

    final String message =
        assertThrows(
                IllegalArgumentException.class, () -> SynodNode.launch(context, new EchoMachine()))
            .getMessage();
    assertTrue(message.contains(setting) && message.contains(expected), message);
    assertFalse(Files.exists(data));
  }

  @Test
  void shouldRefuseAFutureCertificateAndWarnBeforeOneExpires() {
    final Path file = secrets.copy("expired.crt", "tls.crt");
    final Path key = secrets.copy("expired.key", "tls.key");
    final Instant start = Instant.parse("2020-01-03T00:00:00Z");

    final Exception early =
        assertThrows(
            IllegalArgumentException.class,
            () -> new ServerCertificate(file, key, start.minus(Duration.ofDays(7))));
    assertTrue(early.getMessage().contains("is not valid before"), early.getMessage());

    final ServerCertificate certificate = new ServerCertificate(file, key, start);
    assertEquals("", certificate.warning(start));
    assertTrue(certificate.warning(certificate.expiry().minusSeconds(60)).contains("expires at"));
    assertTrue(certificate.warning(certificate.expiry().plusSeconds(60)).contains("expired at"));
  }

  @Test
  void shouldUseARenewedCertificateOnlyAfterBothFilesAreWritten() throws Exception {
    final ServerCertificate certificate = start();
    String current = "ec";

    for (final String next : List.of("rsa", "ed25519")) {
      secrets.copy(next + ".crt", "tls.crt");
      assertFalse(certificate.refresh(Instant.now()));
      assertTrue(server.warning().contains("keeps its former"), server.warning());
      assertEquals(200, status(tls(TestSecrets.ADMIN_HOST, current), DESCRIPTION));

      secrets.copy(next + ".key", "tls.key");
      assertTrue(certificate.refresh(Instant.now()));
      assertEquals("", server.warning());
      assertEquals(200, status(tls(TestSecrets.ADMIN_HOST, next), DESCRIPTION));
      current = next;
    }
  }

  @Test
  void shouldServeOnlyDataPagesWithoutTlsOrOnTheNodesAddress() throws Exception {
    start();

    assertEquals(200, status(tls(TestSecrets.ADMIN_HOST, "ec"), DESCRIPTION));
    assertEquals(403, status(tls(NODE_HOST, "ec"), DESCRIPTION));
    assertEquals(403, status(plain(TestSecrets.ADMIN_HOST), DESCRIPTION));
    assertEquals(403, status(plain(TestSecrets.ADMIN_HOST), "https://localhost" + DESCRIPTION));
    assertEquals(200, status(plain(NODE_HOST), "/feed"));
    assertEquals(200, status(tls(TestSecrets.ADMIN_HOST, "ec"), "/feed"));
  }

  @Test
  void shouldEvictConnectionsThatNeverFinishTheHandshake() throws Exception {
    start();
    final Socket oldest = plain(NODE_HOST);
    assertEquals(200, status(plain(NODE_HOST), "/feed"));
    for (int i = 0; i < 2 * ConnectionBudget.MAX_CONNECTIONS; i++) {
      plain(NODE_HOST).getOutputStream().write(new byte[] {0x16, 3, 3}, 0, i % 4);
    }

    assertEquals(-1, oldest.getInputStream().read());
    assertEquals(200, status(tls(TestSecrets.ADMIN_HOST, "ec"), DESCRIPTION));
  }

  private ServerCertificate start() throws IOException {
    final ServerCertificate certificate =
        new ServerCertificate(
            secrets.copy("ec.crt", "tls.crt"), secrets.copy("ec.key", "tls.key"), Instant.now());
    final InetAddress node = InetAddress.getAllByName(NODE_HOST)[0];
    final InetAddress admin = InetAddress.getAllByName(TestSecrets.ADMIN_HOST)[0];
    server =
        new AdminServer(
            new AdminSettings(node, admin, 0, certificate, null, null, List.of()),
            line -> {},
            line -> {});
    resources.add(server);
    server.serve(null, Map.of("/feed", query -> AdminResponse.json(200, "{}")));
    return certificate;
  }

  private Socket plain(final String host) throws IOException {
    final Socket socket = new Socket(InetAddress.getByName(host), server.port());
    // Shorter than the server's idle timeout, so that only an eviction ends a read in time.
    socket.setSoTimeout(30_000);
    resources.add(socket);
    return socket;
  }

  /** Connects with TLS, and trusts only one certificate. */
  private Socket tls(final String host, final String trusted) throws Exception {
    final KeyStore store = KeyStore.getInstance("JKS");
    store.load(null, null);
    store.setCertificateEntry("ca", Pem.certificates(secrets.copy(trusted + ".crt", "ca")).get(0));
    final TrustManagerFactory trust = TrustManagerFactory.getInstance("PKIX");
    trust.init(store);
    final SSLContext context = SSLContext.getInstance("TLS");
    context.init(null, trust.getTrustManagers(), null);
    return context.getSocketFactory().createSocket(plain(host), host, server.port(), true);
  }

  private static int status(final Socket socket, final String target) throws IOException {
    try (socket) {
      socket
          .getOutputStream()
          .write(("GET " + target + " HTTP/1.1\r\nHost: localhost\r\n\r\n").getBytes(US_ASCII));
      return Integer.parseInt(new String(socket.getInputStream().readNBytes(12), 9, 3, US_ASCII));
    }
  }
}
