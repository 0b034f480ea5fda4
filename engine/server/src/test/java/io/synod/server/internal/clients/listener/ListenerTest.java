package io.synod.server.internal.clients.listener;

import static io.synod.net.protocol.Service.MEMBER;
import static io.synod.net.protocol.Service.SESSION;
import static io.synod.server.internal.clients.listener.TestPort.CLUSTER;
import static io.synod.server.internal.clients.listener.TestPort.ROOMY;
import static io.synod.server.internal.clients.listener.TestPort.awaitFailure;
import static io.synod.server.internal.clients.listener.TestPort.greet;
import static io.synod.server.internal.clients.listener.TestPort.transfer;
import static io.synod.test.Await.await;
import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.sun.management.ThreadMXBean;
import io.synod.net.protocol.Endpoint;
import io.synod.net.protocol.Greeting;
import io.synod.net.protocol.Greeting.Status;
import io.synod.net.socket.SocketStream;
import io.synod.net.tls.Handshakes;
import io.synod.net.tls.Identity.Role;
import io.synod.net.tls.NativeMemory;
import io.synod.net.tls.TlsContext;
import io.synod.pki.TemporaryAuthority;
import io.synod.server.SynodNode;
import io.synod.server.internal.runtime.metrics.Metric;
import io.synod.test.ChildJvm;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.lang.reflect.AccessibleObject;
import java.lang.reflect.Field;
import java.lang.reflect.Method;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.nio.channels.SocketChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Random;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLSocket;
import org.agrona.CloseHelper;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Attacks the listener through real sockets. */
@Timeout(120)
class ListenerTest {
  private static final Greeting HELLO = Greeting.hello(SESSION, 0, CLUSTER);
  private static final long NEVER = 600_000;

  @TempDir private Path directory;
  private TemporaryAuthority authority;
  private TlsContext client;
  private TestPort port;

  @AfterEach
  void closePort() {
    CloseHelper.close(port);
  }

  private void listen(final ListenerLimits limits) throws IOException {
    authority = new TemporaryAuthority(directory, CLUSTER);
    client = authority.context(Role.CLIENT, "app");
    port = new TestPort(1, authority.context(Role.MEMBER, "a:1"), limits);
  }

  @Test
  void shouldEndASilentOrTricklingCallerAtTheDeadline() throws Exception {
    listen(new ListenerLimits(16, 16, 16, 500, NEVER));
    final Socket silent = port.socket(1);
    final Socket trickling = port.socket(1);
    assertEquals(Status.TLS, greet(trickling, HELLO).status());
    trickling.getOutputStream().write(new byte[] {22, 3, 3, 0x40, 0});
    assertThrows(
        IOException.class,
        () -> {
          for (int i = 0; i < 0x3000; i++) {
            trickling.getOutputStream().write(1);
            Thread.sleep(10);
          }
        });
    assertEquals(-1, silent.getInputStream().read());
    await(() -> port.metric(Metric.CONNECTIONS_REFUSED) == 2);
    port.awaitWarning("took more than 500 ms");
  }

  /** The callers leave, send an invalid record, or stay until the deadline. */
  @Test
  @Tag("thorough")
  void shouldFreeTheNativeMemoryOfEveryUnfinishedHandshake() throws Exception {
    listen(new ListenerLimits(64, 16, 16, 2000, NEVER));
    Handshakes.assumeOpenSsl(client);
    final SSLEngine engine = client.newClientEngine();
    final SSLParameters parameters = engine.getSSLParameters();
    parameters.setApplicationProtocols(
        new String[] {TestPort.welcome(Status.TLS, 1).applicationProtocol(SESSION)});
    engine.setSSLParameters(parameters);
    final ByteBuffer hello = ByteBuffer.allocate(1 << 15);
    engine.wrap(ByteBuffer.allocate(0), hello);
    final long before = NativeMemory.unclosed();

    for (int i = 0; i < 30; i++) {
      final Socket socket = port.socket(1);
      greet(socket, HELLO);
      socket.getOutputStream().write(hello.array(), 0, hello.position());
      socket.getInputStream().skipNBytes(1);
      if (i % 3 == 0) {
        socket.close();
      } else if (i % 3 == 1) {
        socket.getOutputStream().write(new byte[] {23, 3, 3, 0, 1, 0});
      }
    }
    await(() -> NativeMemory.unclosed() <= before);
  }

  @Test
  void shouldFreeTheNativeMemoryOfRenewedCertificatesAndOfItsOwn() throws Exception {
    authority = new TemporaryAuthority(directory, CLUSTER);
    final TlsContext node = authority.context(Role.MEMBER, "a:1");
    final long before = NativeMemory.unclosed();
    try (TestPort renewed = new TestPort(1, node, ROOMY)) {
      authority.context(Role.MEMBER, "a:1");
      node.reload();
      transfer(renewed.open(MEMBER, 0, node), renewed.take(), 1000);
    }
    assertTrue(NativeMemory.unclosed() <= before);
  }

  @Test
  void shouldEndATricklingCallerWhoseMemberNeverAnswers() throws Exception {
    listen(new ListenerLimits(16, 16, 16, 500, NEVER));
    final ServerSocket hung = port.own(new ServerSocket(0));
    port.listener.forwardTo(Map.of(2, new Endpoint("127.0.0.1", hung.getLocalPort())));
    final Socket caller = port.socket(1);
    caller.getOutputStream().write(Greeting.hello(SESSION, 2, CLUSTER).encode().array());
    assertThrows(
        IOException.class,
        () -> {
          for (int i = 0; i < 3000; i++) {
            caller.getOutputStream().write(1);
            Thread.sleep(10);
          }
        });
  }

  /** The flood comes from the honest callers' own address, and never sends a byte. */
  @Test
  void shouldAdmitHonestCallersDuringAFloodOfSilentOnes() throws Exception {
    listen(new ListenerLimits(16, 16, 16, NEVER, NEVER));
    final Socket slow = port.socket(1);
    greet(slow, HELLO);
    for (int i = 0; i < 300; i++) {
      port.socket(1);
    }
    transfer(port.open(SESSION, 0, client), port.take(), 1000);
    secure(slow).startHandshake();
    port.take();
    assertTrue(port.metric(Metric.CONNECTIONS_UNFINISHED) <= 2 * 16);
  }

  @Test
  void shouldAdmitMembersAndOtherAddressesWhileStalledHandshakesFillTheLimit() throws Exception {
    listen(new ListenerLimits(16, 16, 16, NEVER, NEVER));
    for (int i = 0; i < 100; i++) {
      assertEquals(i < 16 ? Status.TLS : Status.BUSY, greet(port.socket(1), HELLO).status());
    }

    transfer(port.open(MEMBER, 0, authority.context(Role.MEMBER, "b:1")), port.take(), 1000);
    final Socket other = port.socket(2);
    assertEquals(Status.TLS, greet(other, HELLO).status());
    secure(other).startHandshake();
    assertEquals("127.0.0.2", port.take().remoteHost());
  }

  /** The parties take turns, so a member does not wait for all handshakes that came before it. */
  @Test
  void shouldLetAMemberOvertakeAStormOfHandshakes() throws Exception {
    listen(ROOMY);
    final TlsContext member = authority.context(Role.MEMBER, "b:1");
    port.open(MEMBER, 0, member);
    final byte[] clientHello = clientHello();
    final List<Socket> storm = new ArrayList<>();
    for (int i = 0; i < 1000; i++) {
      storm.add(port.socket(1));
      greet(storm.get(i), HELLO);
    }
    for (final Socket socket : storm) {
      socket.getOutputStream().write(clientHello);
    }
    port.open(MEMBER, 0, member);
    int unanswered = 0;
    for (final Socket socket : storm) {
      if (socket.getInputStream().available() == 0) {
        unanswered++;
      }
    }
    assertTrue(unanswered > 0);
  }

  @Test
  void shouldKeepRoomForMembersAtTheLimitOfConnections() throws Exception {
    port = new TestPort(1, null, new ListenerLimits(16, 2, 16, NEVER, NEVER));
    port.open(SESSION, 0, null);
    port.open(SESSION, 0, null);
    final SocketStream first = port.take();
    final SocketStream surplus = port.connect(SESSION, 0, null);
    assertTrue(awaitFailure(surplus).contains("too many connections"));
    assertFalse(surplus.isRefused());
    port.take();
    port.open(MEMBER, 0, null);
    port.take();
    // The member's connection takes no room from clients either.
    first.close();
    port.open(SESSION, 0, null);
  }

  @ParameterizedTest
  @ValueSource(longs = {256, 1024, 4096, 20_000, 1 << 20})
  void shouldLeaveDescriptorsForTheJournal(final long descriptors) {
    final ListenerLimits limits = ListenerLimits.of(30_000, NEVER, descriptors, 1L << 30);
    final long used = 2L * limits.unfinished() + limits.connections() + 2L * limits.forwarded();
    assertTrue(descriptors - used >= Math.min(512, descriptors * 3 / 4), limits::toString);
    assertTrue(limits.connections() >= used / 2 && limits.unfinished() > 0, limits::toString);
    assertTrue(descriptors < 20_000 || limits.connections() >= 10_000, limits::toString);
  }

  @Test
  void shouldSendHttpAndBareTlsToTheAdminApi() throws Exception {
    listen(ROOMY);
    final Socket http = port.socket(1);
    http.getOutputStream()
        .write("GET /metrics HTTP/1.1\r\nHost: localhost\r\n\r\n".getBytes(US_ASCII));
    final String answer = new String(http.getInputStream().readAllBytes(), US_ASCII);
    assertTrue(
        answer.startsWith("HTTP/1.1 400") && answer.endsWith("the admin API is at port 9001\n"),
        answer);

    assertThrows(IOException.class, secure(port.socket(1))::startHandshake);
    port.awaitWarning("refused TLS without a greeting from 127.0.0.1");
  }

  @Test
  void shouldAnswerAnotherVersionWithItsOwn() throws Exception {
    listen(ROOMY);
    assertEquals(
        TestPort.welcome(Status.WRONG_VERSION, 1),
        greet(port.socket(1), new Greeting(2, 1, 0, CLUSTER, 0)));
    assertEquals(
        Status.NOT_OFFERED, greet(port.socket(1), new Greeting(1, 9, 0, CLUSTER, 0)).status());
  }

  /**
   * Each side trusts both authorities, so only the name in the certificate tells the clusters
   * apart.
   */
  @Test
  void shouldRefuseACertificateOfAnotherCluster() throws Exception {
    final TemporaryAuthority other =
        new TemporaryAuthority(directory.resolve("other"), CLUSTER + 1);
    authority = new TemporaryAuthority(directory, CLUSTER);
    final Path node = authority.issue(Role.MEMBER, "a:1");
    final Path stranger = other.issue(Role.CLIENT, "app");
    for (final Path party : List.of(node, stranger)) {
      TemporaryAuthority.write(
          party, TlsContext.AUTHORITIES_FILE, authority.certificate() + other.certificate());
    }
    port = new TestPort(1, TlsContext.of(node), ROOMY);
    final SocketStream stream = port.connect(SESSION, 0, TlsContext.of(stranger));
    assertTrue(awaitFailure(stream).contains("cluster 7"), stream.failure());
    assertTrue(stream.isRefused());
    assertNull(port.accepted.poll());
  }

  @Test
  void shouldSurviveDamagedGreetingsAndHandshakes() throws Exception {
    listen(ROOMY);
    final byte[] clientHello = clientHello();
    final byte[] valid =
        ByteBuffer.allocate(Greeting.LENGTH + clientHello.length)
            .put(HELLO.encode())
            .put(clientHello)
            .array();
    final Random random = new Random(1);
    for (int i = 0; i < 500; i++) {
      final byte[] bytes = Arrays.copyOf(valid, 1 + random.nextInt(2 * valid.length));
      for (int k = random.nextInt(3); k >= 0; k--) {
        bytes[random.nextInt(Math.min(bytes.length, 8 << random.nextInt(7)))] =
            (byte) random.nextInt();
      }
      try (Socket socket = port.socket(1)) {
        socket.getOutputStream().write(bytes);
        socket.shutdownOutput();
        socket.getInputStream().readAllBytes();
      }
    }
    await(() -> port.metric(Metric.CONNECTIONS_UNFINISHED) == 0);
    assertEquals(0, port.listener.connections());
    transfer(port.open(SESSION, 0, client), port.take(), 1000);
  }

  @Test
  void shouldNotParseALongHandshake() throws Exception {
    listen(ROOMY);
    final Socket socket = port.socket(1);
    greet(socket, HELLO);
    final byte[] headers = {22, 3, 1, 0x30, 0, 1, 0, 0x70, 0};
    socket.getOutputStream().write(Arrays.copyOf(headers, 5 + 0x3000));

    port.awaitWarning("shorten the chain");
  }

  @Test
  void shouldAcceptAgainAfterTheProcessHadNoDescriptorLeft() throws Exception {
    runChild(WithoutDescriptors.class, "");
  }

  @ParameterizedTest
  @EnumSource
  @Tag("thorough")
  void shouldRefuseARecordThatIsPackedWithKeyUpdates(final Defence defence) throws Exception {
    if (defence == Defence.OPENSSL) {
      listen(ROOMY);
      Handshakes.assumeOpenSsl(client);
    }
    runChild(PackedKeyUpdates.class, defence.name());
  }

  @Test
  void shouldNotBanACertificateForARecordThatWasDamagedOnTheWay() throws Exception {
    listen(ROOMY);
    for (final int type : new int[] {20, 22, 23}) {
      final SocketStream caller = port.open(SESSION, 0, client);
      caller
          .channel()
          .write(ByteBuffer.allocate(5 + 1024).put(0, new byte[] {(byte) type, 3, 3, 4, 0}));
      assertTrue(awaitFailure(port.take()).startsWith("TLS failed"));
    }
    transfer(port.open(SESSION, 0, client), port.take(), 1000);
  }

  private void runChild(final Class<?> main, final String argument) throws Exception {
    final Path log = directory.resolve("log");
    final List<String> options = List.of("--add-opens=java.base/sun.security.ssl=ALL-UNNAMED");
    final List<String> command = ChildJvm.command(options, main, directory.toString(), argument);
    final Process child =
        new ProcessBuilder(ChildJvm.after("ulimit -n 600", command))
            .redirectErrorStream(true)
            .redirectOutput(log.toFile())
            .start();
    try {
      assertEquals(0, child.waitFor(), Files.readString(log));
    } finally {
      child.destroyForcibly();
    }
  }

  private enum Defence {
    OPENSSL,
    LIMIT_AND_BAN,
    BAN
  }

  /** No TLS library sends such a record, so this attacker reaches into the JDK. */
  static final class PackedKeyUpdates {
    private PackedKeyUpdates() {}

    public static void main(final String[] arguments) throws Exception {
      final Defence defence = Defence.valueOf(arguments[1]);
      if (defence != Defence.OPENSSL) {
        System.setProperty(TlsContext.OPENSSL_PROPERTY, "false");
      }
      if (defence == Defence.LIMIT_AND_BAN) {
        SynodNode.installKeyUpdateLimit();
      }
      attack(Path.of(arguments[0]), defence);
    }

    static void attack(final Path directory, final Defence defence) throws Exception {
      final ListenerTest test = new ListenerTest();
      test.directory = directory;
      test.listen(ROOMY);
      try (TestPort port = test.port) {
        // The second record ends with a message that makes the engine throw.
        for (final byte lastType : new byte[] {24, 99}) {
          test.client = test.authority.context(Role.CLIENT, "attacker-" + lastType);
          port.open(SESSION, 0, test.client);
          final SocketStream sibling = port.take();
          final Socket plain = port.socket(1);
          greet(plain, HELLO);
          final SSLSocket socket = test.secure(plain);
          socket.startHandshake();
          final SocketStream served = port.take();
          send(socket, 3200, lastType);
          final ThreadMXBean threads = ManagementFactory.getPlatformMXBean(ThreadMXBean.class);
          final long before = threads.getCurrentThreadAllocatedBytes();
          final String failure = awaitFailure(served);
          // Allocation measures the work, whatever the load. Each update takes several kilobytes.
          final long allocated = threads.getCurrentThreadAllocatedBytes() - before;
          assertTrue(defence == Defence.BAN || allocated < 3200 * 1024, allocated + " bytes");
          if (defence == Defence.OPENSSL) {
            assertEquals("TLS failed: not on record boundary", failure);
            return;
          }
          port.awaitWarning("certificate of client attacker-" + lastType);
          assertTrue(awaitFailure(sibling).contains("banned"));
          final SocketStream again = port.connect(SESSION, 0, test.client);
          assertTrue(awaitFailure(again).contains("rejects"), again.failure());
        }
        test.client = test.authority.context(Role.CLIENT, "app");
        sendJustBelowTheBan(test, port);
        transfer(port.open(SESSION, 0, test.client), port.take(), 1000);
      }
    }

    private static void sendJustBelowTheBan(final ListenerTest test, final TestPort port)
        throws Exception {
      final Socket plain = port.socket(1);
      greet(plain, HELLO);
      final SSLSocket socket = test.secure(plain);
      socket.startHandshake();
      final SocketStream served = port.take();
      send(socket, 90, (byte) 24);
      socket.getOutputStream().write(1);
      await(() -> served.read(ByteBuffer.allocate(1024)) != 0);
      assertTrue(String.valueOf(served.failure()).contains("too many key updates"));
    }

    private static void send(final SSLSocket socket, final int count, final byte lastType)
        throws Exception {
      final byte[] updates = new byte[5 * count];
      for (int i = 0; i < updates.length; i += 5) {
        updates[i] = i + 5 < updates.length ? 24 : lastType;
        updates[i + 3] = 1;
      }
      final Object output = field(field(socket, "conContext"), "outputRecord");
      final Method encode =
          output
              .getClass()
              .getDeclaredMethod("encodeHandshake", byte[].class, int.class, int.class);
      final Method flush = output.getClass().getDeclaredMethod("flush");
      AccessibleObject.setAccessible(new Method[] {encode, flush}, true);
      encode.invoke(output, updates, 0, updates.length);
      flush.invoke(output);
    }

    private static Object field(final Object owner, final String name) throws Exception {
      final Field field = owner.getClass().getDeclaredField(name);
      field.setAccessible(true);
      return field.get(owner);
    }
  }

  /** Uses up the descriptors of its own process while a caller waits in the backlog. */
  static final class WithoutDescriptors {
    private WithoutDescriptors() {}

    public static void main(final String[] arguments) throws Exception {
      try (TestPort port = new TestPort(1, null, ROOMY)) {
        // No class can be loaded from a directory later.
        transfer(port.open(SESSION, 0, null), port.take(), 1);
        port.onWarning("ready");
        port.awaitWarning("ready");
        final List<SocketChannel> hoard = new ArrayList<>();
        try {
          while (true) {
            hoard.add(SocketChannel.open());
          }
        } catch (final IOException full) {
          hoard.remove(0).close();
        }
        final SocketStream caller = port.connect(SESSION, 0, null);
        port.awaitWarning("ulimit -n");
        CloseHelper.closeAll(hoard);
        await(caller::advance);
        transfer(caller, port.take(), 1000);
      }
    }
  }

  private SSLSocket secure(final Socket socket) throws IOException {
    return port.secure(socket, client);
  }

  private byte[] clientHello() throws IOException {
    final ByteBuffer record = ByteBuffer.allocate(1 << 15);
    client.newClientEngine().wrap(ByteBuffer.allocate(0), record);
    return Arrays.copyOf(record.array(), record.position());
  }
}
