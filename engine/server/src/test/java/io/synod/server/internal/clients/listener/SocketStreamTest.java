package io.synod.server.internal.clients.listener;

import static io.synod.net.protocol.Service.FEED;
import static io.synod.net.protocol.Service.SESSION;
import static io.synod.server.internal.clients.listener.TestPort.CLUSTER;
import static io.synod.server.internal.clients.listener.TestPort.ROOMY;
import static io.synod.server.internal.clients.listener.TestPort.TIMEOUT_MS;
import static io.synod.server.internal.clients.listener.TestPort.awaitFailure;
import static io.synod.server.internal.clients.listener.TestPort.transfer;
import static io.synod.test.Await.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.sun.management.ThreadMXBean;
import io.synod.net.protocol.Endpoint;
import io.synod.net.protocol.Greeting;
import io.synod.net.socket.BlockingStream;
import io.synod.net.socket.SocketStream;
import io.synod.net.socket.TestDns;
import io.synod.net.tls.Identity.Role;
import io.synod.net.tls.TlsContext;
import io.synod.pki.TemporaryAuthority;
import io.synod.test.ChildJvm;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.nio.ByteBuffer;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLSocket;
import org.agrona.CloseHelper;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class SocketStreamTest {
  @TempDir private Path directory;
  private TemporaryAuthority authority;
  private TlsContext client;
  private TestPort port;

  @BeforeEach
  void createAuthority() {
    authority = new TemporaryAuthority(directory, CLUSTER);
  }

  @AfterEach
  void closePort() {
    CloseHelper.close(port);
  }

  private void listen(final boolean hasTls) throws IOException {
    client = hasTls ? authority.context(Role.CLIENT, "app") : null;
    port = new TestPort(1, hasTls ? authority.context(Role.MEMBER, "a:1") : null, ROOMY);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  @Tag("thorough")
  void shouldCarryBytesBothWaysAndDeliverThemBeforeTheEnd(final boolean hasTls) throws Exception {
    listen(hasTls);
    final SocketStream caller = port.open(SESSION, 0, client);
    final SocketStream served = port.take();
    assertEquals(hasTls ? client.own() : null, served.peer());
    assertEquals("127.0.0.1", served.remoteHost());
    assertEquals(1, caller.welcome().nodeId());
    transfer(caller, served, 12 << 20);
    transfer(served, caller, 12 << 20);

    assertEquals(1, port.listener.connections());
    served.write(ByteBuffer.allocate(100));
    served.close();
    served.close();
    assertEquals(0, port.listener.connections());
    final ByteBuffer last = ByteBuffer.allocate(100);
    await(() -> caller.read(last) < 0 || !last.hasRemaining());
    assertFalse(last.hasRemaining());
    assertEquals("the connection was closed by the other side", awaitFailure(caller));
    assertFalse(caller.isRefused());
  }

  /** The JDK copies a heap buffer into direct memory, of which this JVM has too little. */
  static final class LargeWrite {
    public static void main(final String[] arguments) throws IOException {
      final InetSocketAddress any = new InetSocketAddress(InetAddress.getLoopbackAddress(), 0);
      try (ServerSocketChannel server = ServerSocketChannel.open().bind(any);
          SocketChannel channel = SocketChannel.open(server.getLocalAddress())) {
        channel.configureBlocking(false);
        final SocketStream stream =
            SocketStream.accepted(channel, "", null, SocketStream.Owner.NONE);
        try {
          stream.write(ByteBuffer.allocate(4 << 20));
        } catch (final OutOfMemoryError e) {
          System.out.println("thrown: " + e);
        }
        System.out.println("ended: " + stream.failure());
      }
    }
  }

  @Test
  void shouldEndIfAWriteLacksMemory() throws Exception {
    final List<String> options = List.of("-XX:MaxDirectMemorySize=1m");

    final String output = ChildJvm.run(ChildJvm.command(options, LargeWrite.class), directory);

    // Newer JDKs do not limit the memory of that copy.
    final boolean hasSucceeded = Runtime.version().feature() > 17 && output.contains("ended: null");
    assertTrue(
        hasSucceeded || output.contains("ended: this JVM ran out of memory during a write"),
        output);
  }

  @Test
  void shouldNotAllocateWithoutTls() throws Exception {
    listen(false);
    final SocketStream caller = port.open(SESSION, 0, null);
    final SocketStream served = port.take();
    final ByteBuffer buffer = ByteBuffer.allocateDirect(64);
    final ThreadMXBean threads = ManagementFactory.getPlatformMXBean(ThreadMXBean.class);
    long allocated = Long.MAX_VALUE;
    for (int round = 0; round < 5; round++) {
      final long before = threads.getCurrentThreadAllocatedBytes();
      for (int i = 0; i < 1000; i++) {
        caller.write(buffer.clear());
        served.read(buffer.clear());
      }
      allocated = Math.min(allocated, threads.getCurrentThreadAllocatedBytes() - before);
    }
    assertEquals(0, allocated);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void shouldRefuseTlsOnOneSideOnly(final boolean nodeHasTls) throws Exception {
    listen(nodeHasTls);
    final TlsContext other = nodeHasTls ? null : authority.context(Role.CLIENT, "app");
    assertRefused(
        port.connect(SESSION, 0, other), nodeHasTls ? "requires TLS" : "does not use TLS");
  }

  @Test
  void shouldNameTheNodesCluster() throws Exception {
    listen(false);
    assertRefused(connectTo(port.endpoint(), 8), "belongs to cluster 7, not to cluster 8");
    final SocketStream any = connectTo(port.endpoint(), Greeting.ANY_CLUSTER);
    await(any::advance);
    assertEquals(CLUSTER, any.welcome().clusterId());
  }

  @Test
  void shouldLetACallerRetryAServiceThatIsNotOffered() throws Exception {
    listen(false);
    final SocketStream stream = port.connect(FEED, 0, null);
    assertTrue(awaitFailure(stream).contains("is starting"));
    assertFalse(stream.isRefused());
  }

  @Test
  void shouldRefuseAnExpiredOrForeignCertificate() throws Exception {
    listen(true);
    final Path expired = authority.issue(Role.CLIENT, "old", Duration.ofDays(-1));
    assertRefused(port.connect(SESSION, 0, TlsContext.of(expired)), "client old expired at");
    port.awaitWarning("expired");

    final TemporaryAuthority other = new TemporaryAuthority(directory.resolve("other"), CLUSTER);
    final Path foreign = other.issue(Role.CLIENT, "app");
    assertRefused(port.connect(SESSION, 0, TlsContext.of(foreign)), "TLS failed");
    TemporaryAuthority.write(foreign, TlsContext.AUTHORITIES_FILE, authority.certificate());
    assertRefused(port.connect(SESSION, 0, TlsContext.of(foreign)), "not valid under the trusted");
    TemporaryAuthority.write(
        foreign, TlsContext.AUTHORITIES_FILE, authority.certificate() + other.certificate());
    assertRefused(port.connect(SESSION, 0, TlsContext.of(foreign)), "does not trust its authority");
    assertNull(port.accepted.poll());
  }

  @Test
  void shouldTellACallerThatItsCertificateIsRevoked() throws Exception {
    client = authority.context(Role.CLIENT, "app");
    final TlsContext node = authority.context(Role.MEMBER, "a:1");
    node.revocations().follow(() -> List.of(client.own().certificateId()));
    port = new TestPort(1, node, ROOMY);
    assertRefused(port.connect(SESSION, 0, client), "certificate: it is revoked");
  }

  @Test
  void shouldSuggestACertificateToACallerThatAlsoLacksTheClusterId() throws Exception {
    listen(true);
    assertRefused(connectTo(port.endpoint(), 1), "if it uses TLS, give this side a certificate");
  }

  @Test
  void shouldRefuseAClientsCertificateFromANode() throws Exception {
    client = authority.context(Role.CLIENT, "app");
    port = new TestPort(1, authority.context(Role.CLIENT, "impostor"), ROOMY);
    assertRefused(port.connect(SESSION, 0, client), "impostor");
  }

  @Test
  void shouldTryEveryAddressOfANameAndRememberThemDuringAnOutage() throws Exception {
    listen(false);
    final Endpoint named = new Endpoint("node.test", port.endpoint().port());
    try (TestDns dns = TestDns.install()) {
      assertTrue(awaitFailure(connectTo(named, CLUSTER)).contains("does not resolve"));
      dns.put("node.test", "127.0.0.2", "127.0.0.1", "127.0.0.3");
      await(connectTo(named, CLUSTER)::advance);
      dns.remove("node.test");
      await(connectTo(named, CLUSTER)::advance);

      final Endpoint slow = new Endpoint(TestDns.SLOW, named.port());
      final BlockingStream waiting =
          port.own(
              new BlockingStream(
                  SocketStream.connect(
                      slow, Greeting.hello(SESSION, 0, CLUSTER), null, SocketStream.Owner.NONE)));
      assertThrows(SocketTimeoutException.class, () -> waiting.awaitOpen(20));
    }
  }

  /** A client gives up much sooner on a host that does not answer than on a slow handshake. */
  @Test
  void shouldBeConnectingOnlyUntilTheNodeHasAnswered() throws Exception {
    listen(false);
    final Endpoint slow = new Endpoint(TestDns.SLOW, port.endpoint().port());
    try (TestDns dns = TestDns.install();
        ServerSocket mute = new ServerSocket(0)) {
      assertTrue(connectTo(slow, CLUSTER).isConnecting());

      dns.put("mute.test", "127.0.0.1");
      final SocketStream stream =
          connectTo(new Endpoint("mute.test", mute.getLocalPort()), CLUSTER);
      await(() -> !stream.advance() && stream.channel() != null && stream.channel().isConnected());
      assertTrue(stream.isConnecting(), "only the kernel has answered");

      final SocketStream greeted = connectTo(port.endpoint(), CLUSTER);
      await(greeted::advance);
      assertFalse(greeted.isConnecting());
    }
  }

  /** A proxy has changed the cluster id in both greetings, or the caller does not confirm them. */
  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void shouldRefuseAGreetingThatTlsDoesNotConfirm(final boolean isChanged) throws Exception {
    listen(true);
    final Socket plain = port.socket(1);
    final Greeting welcome = TestPort.greet(plain, Greeting.hello(SESSION, 0, CLUSTER));
    final Greeting former = Greeting.welcome(welcome.status(), welcome.nodeId(), CLUSTER - 1);
    final SSLSocket socket = port.secure(plain, client);
    final SSLParameters parameters = socket.getSSLParameters();
    parameters.setApplicationProtocols(
        isChanged ? new String[] {former.applicationProtocol(SESSION)} : new String[0]);
    socket.setSSLParameters(parameters);

    try {
      assertEquals(-1, socket.getInputStream().read());
    } catch (final IOException ignored) {
      // An alert or a reset ends the connection just as well.
    }
    port.awaitWarning("TLS does not confirm the greeting");
  }

  /** The JDK's blocking socket is an independent peer, and it updates its keys on request. */
  @Test
  void shouldFollowAKeyUpdateButEndAFloodOfThem() throws Exception {
    listen(true);
    final Socket plain = port.socket(1);
    TestPort.greet(plain, Greeting.hello(SESSION, 0, CLUSTER));
    final SSLSocket socket = port.secure(plain, client);
    socket.startHandshake();
    final BlockingStream served = port.own(new BlockingStream(port.take()));
    socket.startHandshake();
    socket.getOutputStream().write(5);
    served.read(ByteBuffer.allocate(1), TIMEOUT_MS);
    served.write(ByteBuffer.wrap(new byte[] {6}), TIMEOUT_MS);
    assertEquals(6, socket.getInputStream().read());

    for (int i = 0; i < 200; i++) {
      socket.startHandshake();
    }
    assertEquals(0, served.stream().read(ByteBuffer.allocate(1 << 16)));
    assertTrue(awaitFailure(served.stream()).contains("too many key updates"));
  }

  @Test
  @Tag("slow")
  void shouldConnectAThousandCallersAtOnce() throws Exception {
    listen(true);
    final long startNs = System.nanoTime();
    final List<SocketStream> connecting = new ArrayList<>();
    for (int i = 0; i < 1000; i++) {
      connecting.add(port.connect(SESSION, 0, client));
    }
    // The listener turns away those that would wait too long, and they return a few at a time.
    final List<SocketStream> open = new ArrayList<>();
    await(
        () -> {
          connecting.stream().filter(SocketStream::advance).forEach(open::add);
          connecting.stream().filter(each -> each.failure() != null).forEach(SocketStream::close);
          connecting.removeIf(stream -> stream.isOpen() || stream.failure() != null);
          while (connecting.size() < 16 && open.size() + connecting.size() < 1000) {
            connecting.add(port.connect(SESSION, 0, client));
          }
          return connecting.isEmpty();
        });
    await(() -> port.listener.connections() == 1000);
    System.out.println(
        "1,000 TLS handshakes took " + (System.nanoTime() - startNs) / 1_000_000 + " ms");
  }

  private SocketStream connectTo(final Endpoint node, final long clusterId) {
    final Greeting hello = Greeting.hello(SESSION, 0, clusterId);
    return port.own(SocketStream.connect(node, hello, null, SocketStream.Owner.NONE));
  }

  private static void assertRefused(final SocketStream stream, final String reason) {
    assertTrue(awaitFailure(stream).contains(reason), stream.failure());
    assertTrue(stream.isRefused(), stream.failure());
  }
}
