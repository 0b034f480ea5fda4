package io.synod.admin.internal;

import static io.synod.net.tls.Identity.Role.ARCHIVER;
import static io.synod.net.tls.Identity.Role.CLIENT;
import static io.synod.net.tls.Identity.Role.MEMBER;
import static io.synod.net.tls.Identity.Role.OPERATOR;
import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.synod.net.socket.TestDns;
import io.synod.net.tls.Identity;
import io.synod.net.tls.Pem;
import io.synod.net.tls.TlsContext;
import io.synod.paxos.Configuration;
import io.synod.paxos.Member;
import io.synod.paxos.Quorums;
import io.synod.pki.TemporaryAuthority;
import io.synod.server.EchoMachine;
import io.synod.server.NodeContext;
import io.synod.server.SynodNode;
import io.synod.server.common.Membership;
import io.synod.server.internal.replica.membership.Memberships;
import io.synod.test.TestPorts;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyStore;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.TrustManagerFactory;
import org.agrona.CloseHelper;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Tests what a first start refuses, and what is served to whom on which connection. */
@Timeout(60)
class TlsTest {
  private static final String NODE_HOST = "127.0.0.1";
  private static final String ADDRESS = NODE_HOST + ":" + TestPorts.reserve(2);
  private static final String DESCRIPTION = "GET /v1/openapi.yaml";
  private static final String READ = "GET /v1/status";
  private static final String CHANGE = "POST /v1/snapshot";

  /** The server has no node, and says so only to a caller that it has authorised. */
  private static final int AUTHORISED = 503;

  @TempDir private Path directory;

  private final List<AutoCloseable> resources = new ArrayList<>();
  private final List<String> audit = new CopyOnWriteArrayList<>();
  private TemporaryAuthority authority;
  private TlsContext node;
  private AdminServer server;

  @BeforeEach
  void createAuthority() {
    authority = new TemporaryAuthority(directory, 1);
  }

  @AfterEach
  void close() {
    CloseHelper.quietCloseAll(resources);
  }

  @Test
  void shouldRefuseAFirstStartAndChangeNothing() {
    assertRefused(
        "expired at",
        TemporaryAuthority.settingsOf(authority.issue(MEMBER, ADDRESS, Duration.ofDays(-1))));
    assertRefused(
        "a node needs a member's", TemporaryAuthority.settingsOf(authority.issue(CLIENT, "ann")));
    assertRefused("run synod cert issue member " + ADDRESS, authority.nodeSettings("other:9000"));
    assertRefused(
        "is for cluster 2, but cluster.id=1",
        new TemporaryAuthority(directory, 2).nodeSettings(ADDRESS));
    assertRefused("set all or none", Map.of("tls.key.file", "tls.key"));
    assertRefused("tls.required=false", Map.of("admin.bind.address", "0.0.0.0"));
    assertRefused(
        "is not an address of this host",
        Map.of("admin.bind.address", "192.0.2.1", "tls.required", "false"));
    assertRefused("without a port", Map.of("admin.bind.address", "127.0.0.1:80"));
  }

  @Test
  @Tag("thorough")
  void shouldGiveAdminPowerOnlyToAnOperatorsCertificate() throws Exception {
    start();
    final SSLContext operator = authority.context(OPERATOR, "olga").sslContext();
    final SSLContext member = authority.context(MEMBER, "peer:9000").sslContext();
    final SSLContext client = authority.context(CLIENT, "ann").sslContext();
    final SSLContext archiver = authority.context(ARCHIVER, "vault").sslContext();

    for (final Routes.Route route : server.routes().all()) {
      final String request = route.method() + " " + route.path().replace("*", "7");
      if (route.access() != Access.PUBLIC) {
        assertEquals(AUTHORISED, status(tls(operator), request), request);
        assertEquals(
            route.access() == Access.READ ? AUTHORISED : 403,
            status(tls(member), request),
            request);
        assertEquals(403, status(tls(client), request), request);
        assertEquals(403, status(tls(archiver), request), request);
        assertEquals(401, status(tls(browser()), request), request);
      }
    }
    // A browser would show the certificate on behalf of any web site.
    assertEquals(401, status(tls(operator), CHANGE, "Origin: https://evil.example"));
    final String token = "Authorization: Bearer " + TestSecrets.READ_TOKEN;
    assertEquals(AUTHORISED, status(tls(browser()), READ, token));
    assertEquals(403, status(tls(browser()), CHANGE, token));
  }

  @Test
  void shouldNameTheOperatorInTheAuditLog() throws Exception {
    start();
    server.serve(new AdminServerTest());

    assertEquals(200, status(tls(authority.context(OPERATOR, "olga").sslContext()), CHANGE));
    assertEquals(List.of("admin request " + CHANGE + " {} from operator olga at 127.0.0.1"), audit);
  }

  @Test
  void shouldRelayOnlyToMembersAndWithOnlyTheCallersRights() throws Exception {
    start();
    final TlsContext certified = authority.context(MEMBER, "peer:9000");
    final SSLContext operator = authority.context(OPERATOR, "olga").sslContext();
    final String token = "Authorization: Bearer " + TestSecrets.READ_TOKEN;

    addPeer(certified);
    assertEquals(200, status(tls(browser()), "GET /relay/2/v1/events?after=3", token));
    assertEquals(401, status(tls(browser()), "GET /relay/2/v1/status"));
    assertEquals(403, status(tls(browser()), "POST /relay/2/v1/snapshot", token));
    // The member would accept the certificate of the relaying node if it counted.
    assertEquals(401, status(tls(operator), "GET /relay/2/v1/status"));
    for (final String target :
        List.of("3/v1/status", "2/v1/state-hash", "2/relay/1/v1/status", "localhost/v1/status")) {
      assertEquals(404, status(tls(browser()), "GET /relay/" + target, token), target);
    }
    assertEquals(404, status(tls(operator), "POST /relay/2/v1/members"));

    // A stranger at the member's address must not receive the token.
    addPeer(new TemporaryAuthority(directory, 2).context(MEMBER, "peer:9000"));
    assertEquals(502, status(tls(browser()), "GET /relay/2/v1/status", token));
  }

  /** The threads that handle requests are few, and the probes of a supervisor need them. */
  @Test
  @Tag("thorough")
  void shouldNotWaitForTheNameServiceWhenItRelays() throws Exception {
    start();
    resources.add(TestDns.install());
    addMember("synod_2." + TestDns.SLOW + ":9000");
    final SSLSocket socket = tls(browser());
    socket.setSoTimeout(30_000);
    assertEquals(
        502,
        status(
            socket, "GET /relay/2/v1/status", "Authorization: Bearer " + TestSecrets.READ_TOKEN));
  }

  /** Starts another server, and makes it member 2 in the eyes of the server under test. */
  private void addPeer(final TlsContext context) throws IOException {
    final InetAddress host = InetAddress.getAllByName(NODE_HOST)[0];
    final AdminServer peer =
        new AdminServer(
            new AdminSettings(host, host, 0, context, null, TestSecrets.READ_TOKEN, List.of()),
            line -> {},
            line -> {});
    resources.add(peer);
    peer.serve(new AdminServerTest());
    addMember(NODE_HOST + ":" + (peer.port() - 1));
  }

  private void addMember(final String address) {
    final Member member = Member.server(2).withAddress(address);
    server.serve(
        new AdminServerTest() {
          @Override
          public Membership knownMembership() {
            return Memberships.of(new Configuration(1, List.of(member), Quorums.majority(1)), 2);
          }
        });
  }

  @Test
  void shouldRefuseAFormerMember() throws Exception {
    start();
    server.serve(
        new AdminServerTest() {
          @Override
          public boolean isUnlisted(final Identity party) {
            return party.name().equals("old:9000");
          }
        });

    assertEquals(403, status(tls(authority.context(MEMBER, "old:9000").sslContext()), READ));
    assertEquals(200, status(tls(authority.context(MEMBER, "new:9000").sslContext()), READ));
  }

  @Test
  void shouldRefuseARevokedOperatorOnAnOpenConnection() throws Exception {
    start();
    final TlsContext operator = authority.context(OPERATOR, "olga");
    final SSLSocket open = tls(operator.sslContext());
    authenticate(open);
    node.revocations().follow(() -> List.of(operator.own().certificateId()));

    assertEquals(403, status(open, CHANGE));
    assertThrows(IOException.class, () -> status(tls(operator.sslContext()), CHANGE));
  }

  @Test
  void shouldPresentARenewedCertificate() throws Exception {
    start();
    final Identity renewed = authority.context(MEMBER, ADDRESS).own();
    assertTrue(node.reload());

    assertEquals(
        renewed,
        Identity.of((X509Certificate) tls(browser()).getSession().getPeerCertificates()[0]));
  }

  @Test
  void shouldServeOnlyProbesWithoutTlsOrOnTheNodesAddress() throws Exception {
    start();

    assertEquals(200, status(tls(browser()), DESCRIPTION));
    assertEquals(403, status(tls(browser(), NODE_HOST), DESCRIPTION));
    assertEquals(403, status(plain(TestSecrets.ADMIN_HOST), DESCRIPTION));
    assertEquals(
        403, status(plain(TestSecrets.ADMIN_HOST), "GET https://localhost/v1/openapi.yaml"));
    assertEquals(200, status(plain(NODE_HOST), "GET /health"));
    assertEquals(200, status(tls(browser()), "GET /health"));
  }

  @Test
  void shouldEvictConnectionsThatNeverFinishTheHandshake() throws Exception {
    start();
    final Socket oldest = plain(NODE_HOST);
    assertEquals(200, status(plain(NODE_HOST), "GET /health"));
    for (int i = 0; i < 2 * ConnectionBudget.MAX_CONNECTIONS; i++) {
      plain(NODE_HOST).getOutputStream().write(new byte[] {0x16, 3, 3}, 0, i % 4);
    }

    assertEquals(-1, oldest.getInputStream().read());
    assertEquals(200, status(tls(browser()), DESCRIPTION));
  }

  @Test
  void shouldLetProbesAndOtherAddressesOvertakeAFloodOfHandshakes() throws Exception {
    start();
    final ByteBuffer hello = ByteBuffer.allocate(1 << 16);
    node.newClientEngine().wrap(ByteBuffer.allocate(0), hello);
    final int count = ConnectionBudget.MAX_CONNECTIONS - 8;
    // If the probes waited in the same queue, only the handshakes in progress could be unanswered.
    int unanswered = 0;
    for (int round = 0; round < 5 && unanswered < count / 4; round++) {
      final Socket probe = plain(NODE_HOST);
      final Socket other = plain(NODE_HOST);
      final List<Socket> flood = new ArrayList<>();
      for (int i = 0; i < count; i++) {
        flood.add(new Socket(NODE_HOST, server.port(), InetAddress.getByName("127.0.0.9"), 0));
      }
      for (final Socket socket : flood) {
        socket.getOutputStream().write(hello.array(), 0, hello.position());
      }
      assertEquals(200, status(probe, "GET /health"));
      other.getOutputStream().write(hello.array(), 0, hello.position());
      assertTrue(other.getInputStream().read() >= 0);
      unanswered = 0;
      for (final Socket socket : flood) {
        unanswered += socket.getInputStream().available() == 0 ? 1 : 0;
      }
      CloseHelper.closeAll(flood);
    }
    assertTrue(unanswered >= count / 4, "unanswered=" + unanswered);
  }

  @Test
  void shouldCloseAConnectionThatSendsManyKeyUpdates() throws Exception {
    start();
    final SSLSocket stranger = tls(browser());
    final SSLSocket operator = tls(authority.context(OPERATOR, "olga").sslContext());
    authenticate(operator);

    for (final SSLSocket socket : List.of(stranger, operator)) {
      assertThrows(IOException.class, () -> status(updateKeys(socket, 200), DESCRIPTION));
    }
    assertEquals(200, status(updateKeys(tls(browser()), 3), DESCRIPTION));
  }

  @Test
  @Tag("thorough")
  void shouldCloseOnlyUnauthenticatedConnectionsAtTheDeadline() throws Exception {
    start();
    final SSLSocket operator = tls(authority.context(OPERATOR, "olga").sslContext());
    authenticate(operator);
    final Socket inHandshake = plain(NODE_HOST);
    inHandshake.getOutputStream().write(new byte[] {0x16, 3, 3, 0x20, 0});
    final List<Socket> trickling =
        new ArrayList<>(List.of(inHandshake, plain(NODE_HOST), tls(browser())));

    while (!trickling.isEmpty()) {
      trickling.removeIf(socket -> !accepts(socket, "G"));
      Thread.sleep(100);
    }
    assertEquals(AUTHORISED, status(operator, READ));
  }

  @Test
  @Tag("thorough")
  void shouldRestartTheLimitsAfterEachResponseToACallerWithoutACredential() throws Exception {
    final InetAddress own = InetAddress.getAllByName(NODE_HOST)[0];
    server =
        new AdminServer(
            new AdminSettings(own, own, 0, null, null, null, List.of()), audit::add, line -> {});
    resources.add(server);
    final Socket polling = plain(NODE_HOST);
    final Socket trickling = plain(NODE_HOST);
    authenticate(trickling);

    // Together, these requests exceed both the deadline and the limit on the input.
    while (accepts(trickling, "G")) {
      authenticate(polling, "Padding: " + "x".repeat(4000) + "\r\n");
      Thread.sleep(100);
    }
    assertEquals(AUTHORISED, status(polling, READ));
  }

  @Test
  void shouldAnswerOneRequestOfAStrangerAndNotReadOnForEver() throws Exception {
    start();
    final String probe = "GET /health HTTP/1.1\r\nHost: a\r\n\r\n";
    for (final Socket socket : List.of(plain(NODE_HOST), tls(browser()))) {
      assertTrue(accepts(socket, probe.repeat(3)));
      final String answers = new String(socket.getInputStream().readAllBytes(), US_ASCII);
      assertEquals(0, answers.lastIndexOf("HTTP/1.1 200"), answers);
      for (int mebibytes = 0; accepts(socket, "\n".repeat(1 << 20)); mebibytes++) {
        assertTrue(mebibytes < 64, "more than the sockets' buffers can hold");
      }
    }
  }

  private static boolean accepts(final Socket socket, final String text) {
    try {
      socket.getOutputStream().write(text.getBytes(US_ASCII));
      return true;
    } catch (final IOException e) {
      return false;
    }
  }

  /** In TLS 1.3, each request for a further handshake sends a key update. */
  private static SSLSocket updateKeys(final SSLSocket socket, final int count) throws IOException {
    for (int i = 0; i <= count; i++) {
      socket.startHandshake();
    }
    return socket;
  }

  /** Sends an authorised request, reads its whole response, and leaves the connection open. */
  private static void authenticate(final Socket socket, final String... headers)
      throws IOException {
    assertTrue(
        accepts(
            socket, READ + " HTTP/1.1\r\nHost: localhost\r\n" + String.join("", headers) + "\r\n"));
    final StringBuilder head = new StringBuilder();
    while (head.indexOf("\r\n\r\n") < 0) {
      head.append((char) socket.getInputStream().readNBytes(1)[0]);
    }
    final String length = head.toString().replaceAll("(?s).*Content-Length: (\\d+).*", "$1");
    socket.getInputStream().skipNBytes(Integer.parseInt(length));
  }

  private void assertRefused(final String expected, final Map<String, String> settings) {
    final Path data = directory.resolve("data");
    final NodeContext context =
        new NodeContext().clusterId(1).nodeId(1).members("1=" + ADDRESS).bootstrap(true);
    settings.forEach(context.dataDirectory(data)::set);

    final String message =
        assertThrows(
                IllegalArgumentException.class, () -> SynodNode.launch(context, new EchoMachine()))
            .getMessage();
    assertTrue(message.contains(expected), message);
    assertFalse(Files.exists(data));
  }

  private void start() throws IOException {
    node = authority.context(MEMBER, ADDRESS);
    final InetAddress own = InetAddress.getAllByName(NODE_HOST)[0];
    final InetAddress admin = InetAddress.getAllByName(TestSecrets.ADMIN_HOST)[0];
    server =
        new AdminServer(
            new AdminSettings(own, admin, 0, node, null, TestSecrets.READ_TOKEN, List.of()),
            audit::add,
            line -> {});
    resources.add(server);
  }

  private Socket plain(final String host) throws IOException {
    final Socket socket = new Socket(InetAddress.getByName(host), server.port());
    // Shorter than the server's idle timeout, so that only an eviction ends a read in time.
    socket.setSoTimeout(30_000);
    resources.add(socket);
    return socket;
  }

  /** Returns a context that trusts the authority and has no certificate. */
  private SSLContext browser() throws Exception {
    final KeyStore store = KeyStore.getInstance("JKS");
    store.load(null, null);
    final Path file = TemporaryAuthority.write(directory, "ca.crt", authority.certificate());
    store.setCertificateEntry("ca", Pem.certificates(file).get(0));
    final TrustManagerFactory trust = TrustManagerFactory.getInstance("PKIX");
    trust.init(store);
    final SSLContext context = SSLContext.getInstance("TLS");
    context.init(null, trust.getTrustManagers(), null);
    return context;
  }

  private SSLSocket tls(final SSLContext context) throws IOException {
    return tls(context, TestSecrets.ADMIN_HOST);
  }

  private SSLSocket tls(final SSLContext context, final String host) throws IOException {
    return (SSLSocket)
        context.getSocketFactory().createSocket(plain(host), host, server.port(), true);
  }

  private static int status(final Socket socket, final String request, final String... headers)
      throws IOException {
    try (socket) {
      final String more = headers.length == 0 ? "" : headers[0] + "\r\n";
      socket
          .getOutputStream()
          .write((request + " HTTP/1.1\r\nHost: localhost\r\n" + more + "\r\n").getBytes(US_ASCII));
      final byte[] line = socket.getInputStream().readNBytes(12);
      if (line.length < 12) {
        throw new IOException("the server has closed the connection");
      }
      return Integer.parseInt(new String(line, 9, 3, US_ASCII));
    }
  }
}
