package io.synod.admin.internal;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.synod.net.protocol.Endpoint;
import io.synod.paxos.Configuration;
import io.synod.paxos.Member;
import io.synod.paxos.Quorums;
import io.synod.server.common.Membership;
import io.synod.server.common.StateHash;
import io.synod.server.internal.node.admin.AdminResponse;
import io.synod.server.internal.node.admin.AdminSource;
import io.synod.server.internal.replica.membership.ChangeRequest;
import io.synod.server.internal.replica.membership.Memberships;
import java.io.IOException;
import java.io.OutputStream;
import java.net.Inet4Address;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.NetworkInterface;
import java.net.Socket;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.agrona.CloseHelper;
import org.eclipse.jetty.io.ManagedSelector;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.Timeout.ThreadMode;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.FieldSource;

/** Tests the access control and the connection limits of the admin API. */
@Timeout(60)
class AdminServerTest implements AdminSource {
  /** Longer than the socket buffers, so that an unread download stalls. */
  private static final byte[] LONG_BODY = new byte[6 << 20];

  private static final String TOKEN = "0123456789abcdef";
  private static final String READ_TOKEN = "fedcba9876543210";
  private static final String BROWSER = "Accept-Encoding: gzip";
  static final List<String> ADMIN_OPERATIONS =
      List.of(
          "GET /v1/state-hash",
          "GET /v1/state-hash?full=true",
          "POST /v1/snapshot {}",
          "POST /v1/leader {}",
          "POST /v1/leader {\"leader\":1}",
          "POST /v1/members {\"edits\":[{\"op\":\"remove\",\"id\":3}]}");

  private final List<String> granted = new CopyOnWriteArrayList<>();
  private final List<String> denied = new CopyOnWriteArrayList<>();
  private final AtomicInteger operations = new AtomicInteger();
  private final List<Socket> sockets = new ArrayList<>();
  private AdminServer server;
  private volatile long fullHashMs;
  private String host = "synod_1";
  private InetAddress address = InetAddress.getLoopbackAddress();

  @AfterEach
  void close() {
    CloseHelper.closeAll(sockets);
    CloseHelper.close(server);
  }

  @ParameterizedTest
  @FieldSource("ADMIN_OPERATIONS")
  void shouldRequireTheTokenIfThereIsOne(final String operation) throws IOException {
    start(TOKEN);

    assertEquals(401, status(operation));
    assertEquals(401, status(operation, "Authorization: Bearer "));
    assertEquals(401, status(operation, "Authorization: Bearer " + TOKEN + "0"));
    assertEquals(401, status(operation, "Authorization: Digest " + TOKEN));
    assertEquals(0, operations.get());
    assertEquals(4, denied.size());

    assertEquals(200, status(operation, "Authorization: Bearer " + TOKEN));
    assertEquals(List.of("admin request " + operation + " from 127.0.0.1"), granted);
    assertEquals(200, status("GET /v1/status"));
  }

  @ParameterizedTest
  @FieldSource("ADMIN_OPERATIONS")
  void shouldRefuseBrowsersAndProxiesIfThereIsNoToken(final String operation) throws IOException {
    start(null);

    assertEquals(403, status(operation, "Origin: http://example.com"));
    assertEquals(403, status(operation, "X-Forwarded-For: 192.0.2.1"));
    host = "rebound.example.com";
    assertEquals(403, status(operation, BROWSER));
    assertEquals(0, operations.get());
    host = "synod_1";
    assertEquals(200, status(operation));
  }

  @Test
  void shouldWaitForAFullHashBeyondTheIdleTimeout() throws IOException {
    start(null);
    assertTrue(text("GET /v1/state-hash").contains("0000000000000002"));

    server.connector().setIdleTimeout(500);
    fullHashMs = 1_500;

    assertTrue(text("GET /v1/state-hash?full=true").contains("0000000000000003"));
  }

  @Test
  void shouldLetTheReadTokenOnlyRead() throws IOException {
    start(TOKEN, READ_TOKEN);

    for (final Routes.Route route : server.routes().all()) {
      final String operation = route.method() + " " + route.path().replace("*", "7");
      if (route.access() != Access.PUBLIC) {
        assertEquals(401, status(operation), operation);
        assertEquals(401, status(operation, bearer(READ_TOKEN + "0")), operation);
      }
      if (route.access() == Access.ADMIN) {
        assertEquals(403, status(operation, bearer(READ_TOKEN)), operation);
      }
    }
    assertEquals(0, operations.get());
    assertEquals(200, status("GET /v1/status", bearer(READ_TOKEN)));
    assertEquals(200, status("GET /v1/status", bearer(TOKEN)));
  }

  @Test
  void shouldChangeNothingIfTheBodyIsMalformed() throws IOException {
    start(null);

    for (final String path : List.of("/v1/leader", "/v1/snapshot", "/v1/members")) {
      for (final String rest : List.of(" {", " {\"to\":2}", "?leader=2", " " + "[".repeat(9_000))) {
        assertEquals(400, status("POST " + path + rest), path + rest);
      }
    }
    assertEquals(400, status("POST /v1/leader {\"leader\":-1}"));
    assertEquals(405, status("GET /v1/leader"));
    assertEquals(0, operations.get());
  }

  @ParameterizedTest
  @CsvSource({
    // origin, status without a token, whether the page may read responses
    "http://peer.example.com:9001, 200, true",
    "http://127.0.0.1:9001, 200, true",
    "http://localhost:3000, 403, true",
    "http://peer.example.com, 403, true",
    "http://peer.example.com.evil.com:9001, 403, false",
    "http://127.0.0.1.evil.com:9001, 403, false",
    "null, 403, false"
  })
  void shouldShareResponsesOnlyWithThePagesOfMembers(
      final String origin, final int withoutToken, final boolean isShared) throws IOException {
    start(TOKEN);
    final String header = "Origin: " + origin;
    final String allowed = "Access-Control-Allow-Origin: " + origin + "\r\n";

    assertEquals(withoutToken, status("GET /v1/status", header));
    assertEquals(401, status("POST /v1/snapshot", header));
    final String preflight = text("OPTIONS /v1/leader", header);
    assertEquals(isShared, preflight.startsWith("HTTP/1.1 204") && preflight.contains(allowed));
    final String response = text("GET /v1/status", header, bearer(TOKEN));
    assertEquals(isShared, response.contains(allowed));
    assertTrue(response.startsWith("HTTP/1.1 200") && response.contains("X-Frame-Options: DENY"));
    assertEquals(0, operations.get());
  }

  @ParameterizedTest
  @CsvSource({
    "rebound.example.com, 403",
    "10.0.0.1.example.com, 403",
    "synod.example.com, 200",
    "PEER.example.com, 200",
    "synod-0.synod.default.svc, 200",
    "10.0.0.1, 200",
    "[::1], 200"
  })
  void shouldNotLetABrowserReadUnderAForeignName(final String name, final int expected)
      throws IOException {
    start(TOKEN);

    host = name;

    assertEquals(expected, status("GET /v1/status", BROWSER));

    assertEquals(200, status("GET /v1/status", BROWSER, bearer(TOKEN)));
    assertEquals(200, status("GET /v1/status"));
  }

  @Test
  void shouldRefuseOtherAddressesIfThereIsNoToken() throws IOException {
    address =
        NetworkInterface.networkInterfaces()
            .flatMap(NetworkInterface::inetAddresses)
            .filter(each -> each instanceof Inet4Address && !each.isLoopbackAddress())
            .findAny()
            .orElse(null);
    assumeTrue(address != null, "this host has only loopback addresses");
    start(null);

    for (final String operation : ADMIN_OPERATIONS) {
      assertEquals(403, status(operation));
    }
    assertEquals(0, operations.get());
    assertEquals(200, status("GET /v1/status"));
  }

  @Test
  void shouldAnswerAndBoundConnectionsWhileManyRequestsAreHalfSent() throws IOException {
    start(TOKEN);
    final Socket admin =
        send(
            "POST /v1/leader HTTP/1.1\r\nHost: a\r\nExpect: 100-continue\r\n"
                + bearer(TOKEN)
                + "\r\nContent-Length: 2\r\n\r\n");
    final String proceed = "HTTP/1.1 100 Continue\r\n\r\n";
    assertEquals(
        proceed, new String(admin.getInputStream().readNBytes(proceed.length()), US_ASCII));
    final Socket oldest = send("GET /v1/status HTTP/1.1\r\nHo");
    assertEquals(200, status("GET /v1/status"));
    for (int i = 0; i < 2 * ConnectionBudget.MAX_CONNECTIONS; i++) {
      send(i % 2 == 0 ? "GET /v1/status HTTP/1.1\r\nHo" : "");
    }

    assertEquals(200, status("GET /v1/status"));
    assertEquals(0, drain(oldest));
    admin.getOutputStream().write("{}".getBytes(US_ASCII));
    assertEquals("HTTP/1.1 200", new String(admin.getInputStream().readNBytes(12), US_ASCII));
  }

  @Test
  void shouldAnswerProbesWhileAdminsStall() throws IOException {
    start(null);
    final List<Socket> stalled = new ArrayList<>();
    for (int i = 0; i < 10; i++) {
      stalled.add(send("POST /v1/leader HTTP/1.1\r\nHost: a\r\nContent-Length: 9\r\n\r\n{}"));
      assertEquals(200, status("GET /health"));
    }

    for (final Socket socket : stalled) {
      socket.shutdownOutput();
    }
    for (final Socket socket : stalled) {
      assertEquals("HTTP/1.1 400", new String(socket.getInputStream().readNBytes(12), US_ASCII));
    }
    assertEquals(0, operations.get());
  }

  @Test
  void shouldNotLookReadyToALoadBalancerThatSendsOptions() throws IOException {
    start(null);
    server.serve(null);

    assertEquals(503, status("GET /ready"));
    assertEquals(405, status("OPTIONS /ready"));
  }

  @Test
  void shouldAnswerAHeadProbeWithoutABody() throws IOException {
    start(null);
    server.serve(null);

    assertEquals(200, status("HEAD /health"));
    assertEquals(503, status("HEAD /ready"));
    assertTrue(text("HEAD /health").endsWith("\r\n\r\n"));
  }

  @Test
  void shouldRejectMalformedHttpWithAJsonError() throws IOException {
    start(null);

    for (final String response :
        List.of(text("GET /console/%2e%2e/x"), text("GET /health", "Long: " + "x".repeat(9_000)))) {
      assertTrue(
          response.startsWith("HTTP/1.1 4") && response.contains("X-Frame-Options: DENY"),
          response);
      assertTrue(response.contains("{\"error\":\"the request is not valid HTTP: "), response);
    }
  }

  @Test
  void shouldEvictCallersThatLeaveLargeResponsesUnread() throws IOException {
    start(null);
    final byte[] body = new byte[6 << 20];
    server
        .routes()
        .get(
            "/large",
            Access.PUBLIC,
            exchange -> exchange.send(new AdminResponse(200, Map.of(), body)));
    final Socket first = request("GET /large");
    assertEquals('H', first.getInputStream().read());

    assertTrue(drain(request("GET /large")) > body.length);
    assertTrue(drain(first) < body.length);
  }

  /** The selector waits in the place and in the way that it does for an aborted download. */
  @Test
  @Timeout(value = 60, threadMode = ThreadMode.SEPARATE_THREAD)
  void shouldCloseIfJettyWaitsForeverForSeveralConnections() {
    start(null);
    final AtomicInteger waits = new AtomicInteger();
    final ManagedSelector selector =
        server.connector().getSelectorManager().getBean(ManagedSelector.class);
    for (int i = 0; i < 3; i++) {
      selector.submit(
          ignored -> {
            assertThrows(InterruptedException.class, new CountDownLatch(1)::await);
            waits.incrementAndGet();
          });
    }

    server.close();
    assertEquals(3, waits.get());
  }

  @Test
  @Tag("slow")
  @Timeout(value = 2, unit = TimeUnit.MINUTES, threadMode = ThreadMode.SEPARATE_THREAD)
  void shouldCloseWhileCallersAbortTheirDownloads() throws IOException {
    for (int round = 0; round < 1_000; round++) {
      start(null);
      addLongRoute();
      for (int i = 0; i <= round % 2; i++) {
        assertEquals('H', request("GET /long").getInputStream().read());
      }
      close();
      sockets.clear();
    }
  }

  private void addLongRoute() {
    server
        .routes()
        .get(
            "/long",
            Access.ADMIN,
            exchange -> exchange.send(new AdminResponse(200, Map.of(), LONG_BODY)));
  }

  private void start(final String token) {
    start(token, null);
  }

  private void start(final String token, final String readToken) {
    final List<Endpoint> known = List.of(new Endpoint("synod.example.com", 9000));
    server =
        new AdminServer(
            new AdminSettings(address, address, 0, null, token, readToken, known),
            granted::add,
            denied::add);
    server.serve(this);
    operations.set(0);
  }

  private static String bearer(final String token) {
    return "Authorization: Bearer " + token;
  }

  private String text(final String operation, final String... headers) throws IOException {
    return new String(request(operation, headers).getInputStream().readAllBytes(), US_ASCII);
  }

  private int status(final String operation, final String... headers) throws IOException {
    try (Socket socket = request(operation, headers)) {
      final String line = new String(socket.getInputStream().readNBytes(12), US_ASCII);
      return Integer.parseInt(line.substring("HTTP/1.1 ".length()));
    }
  }

  private Socket request(final String operation, final String... headers) throws IOException {
    final String[] parts = operation.split(" ", 3);
    final String body = parts.length > 2 ? parts[2] : "";
    final StringBuilder text = new StringBuilder(parts[0] + " " + parts[1] + " HTTP/1.1\r\n");
    for (final String header : headers) {
      text.append(header).append("\r\n");
    }
    text.append("Content-Length: ").append(body.length()).append("\r\n");
    return send(text + "Host: " + host + "\r\nConnection: close\r\n\r\n" + body);
  }

  private Socket send(final String text) throws IOException {
    final Socket socket = new Socket();
    sockets.add(socket);
    socket.setReceiveBufferSize(64 * 1024);
    // Shorter than the server's idle timeout, so that only an eviction ends a read in time.
    socket.setSoTimeout(30_000);
    socket.connect(new InetSocketAddress(address, server.port()));
    socket.getOutputStream().write(text.getBytes(US_ASCII));
    return socket;
  }

  /** Reads until the server closes the connection, and returns the number of bytes. */
  private static long drain(final Socket socket) throws IOException {
    return socket.getInputStream().transferTo(OutputStream.nullOutputStream());
  }

  @Override
  public Map<String, String> settings() {
    return Map.of();
  }

  @Override
  public Map<String, Long> metrics() {
    return Map.of();
  }

  @Override
  public List<String> warnings() {
    return List.of();
  }

  @Override
  public String failure() {
    return "";
  }

  @Override
  public CompletableFuture<StateHash> stateHash() {
    operations.incrementAndGet();
    return CompletableFuture.completedFuture(new StateHash(1, 2, 1));
  }

  @Override
  public CompletableFuture<StateHash> fullStateHash() {
    operations.incrementAndGet();
    return new CompletableFuture<StateHash>()
        .completeOnTimeout(new StateHash(1, 3, 1), fullHashMs, TimeUnit.MILLISECONDS);
  }

  @Override
  public CompletableFuture<Long> takeSnapshot() {
    operations.incrementAndGet();
    return CompletableFuture.completedFuture(7L);
  }

  @Override
  public CompletableFuture<Integer> transferLeadership(final int successor) {
    operations.incrementAndGet();
    return CompletableFuture.completedFuture(2);
  }

  @Override
  public Membership knownMembership() {
    final List<Member> members =
        List.of(
            Member.server(1).withAddress("localhost:9000"),
            Member.server(2).withAddress("peer.example.com:9000"));
    return Memberships.of(new Configuration(1, members, Quorums.majority(2)), 2);
  }

  @Override
  public CompletableFuture<Membership> membership() {
    return CompletableFuture.completedFuture(knownMembership());
  }

  @Override
  public CompletableFuture<Membership> changeMembership(final ChangeRequest request) {
    operations.incrementAndGet();
    return membership();
  }
}
