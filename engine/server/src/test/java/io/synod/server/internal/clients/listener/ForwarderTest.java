package io.synod.server.internal.clients.listener;

import static io.synod.net.protocol.Service.MEMBER;
import static io.synod.net.protocol.Service.SESSION;
import static io.synod.server.internal.clients.listener.TestPort.CLUSTER;
import static io.synod.server.internal.clients.listener.TestPort.ROOMY;
import static io.synod.server.internal.clients.listener.TestPort.awaitFailure;
import static io.synod.server.internal.clients.listener.TestPort.greet;
import static io.synod.server.internal.clients.listener.TestPort.transfer;
import static io.synod.test.Await.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.synod.net.protocol.Endpoint;
import io.synod.net.protocol.Greeting;
import io.synod.net.protocol.Greeting.Status;
import io.synod.net.socket.SocketStream;
import io.synod.net.socket.TestDns;
import io.synod.net.tls.Identity.Role;
import io.synod.net.tls.TlsContext;
import io.synod.pki.TemporaryAuthority;
import io.synod.server.internal.runtime.metrics.Metric;
import java.io.IOException;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The caller reaches node 1, the follower, and wants node 2, the leader. */
@Timeout(120)
class ForwarderTest {
  private static final Greeting HELLO = Greeting.hello(SESSION, 2, CLUSTER);

  @TempDir private Path directory;
  private TestPort follower;
  private TestPort leader;
  private TlsContext client;

  private void listen(final boolean hasTls, final ListenerLimits limits) throws IOException {
    listen(hasTls, limits, ROOMY);
  }

  private void listen(
      final boolean hasTls, final ListenerLimits limits, final ListenerLimits leaderLimits)
      throws IOException {
    final TemporaryAuthority authority = hasTls ? new TemporaryAuthority(directory, CLUSTER) : null;
    client = hasTls ? authority.context(Role.CLIENT, "app") : null;
    follower = new TestPort(1, hasTls ? authority.context(Role.MEMBER, "a:1") : null, limits);
    leader = new TestPort(2, hasTls ? authority.context(Role.MEMBER, "b:1") : null, leaderLimits);
    follower.listener.forwardTo(Map.of(2, leader.endpoint()));
  }

  @AfterEach
  void closePorts() {
    follower.close();
    leader.close();
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  @Tag("thorough")
  void shouldCopyBothWaysAndCloseBothSidesTogether(final boolean hasTls) throws Exception {
    listen(hasTls, ROOMY);
    final SocketStream caller = follower.open(SESSION, 2, client);
    final SocketStream served = leader.take();
    assertEquals(hasTls ? "b:1" : "", hasTls ? caller.peer().name() : "", "TLS ends at the leader");
    transfer(caller, served, 20 << 20);
    transfer(served, caller, 20 << 20);
    served.close();
    awaitFailure(caller);

    follower.open(SESSION, 2, client).close();
    awaitFailure(leader.take());
    await(() -> follower.metric(Metric.CONNECTIONS_FORWARDED) == 0);
  }

  @Test
  void shouldServeOthersWhileOneCallerNeverReads() throws Exception {
    listen(false, ROOMY);
    final SocketStream deaf = follower.open(SESSION, 2, null);
    final SocketStream stuck = leader.take();
    final SocketStream caller = follower.open(SESSION, 2, null);
    final SocketStream served = leader.take();
    final ByteBuffer block = ByteBuffer.allocate(1 << 20);
    long written = 0;
    for (int i = 0; i < 200; i++) {
      written += stuck.write(block.clear());
      transfer(served, caller, 1000);
    }
    assertTrue(written < 100 << 20, "the follower does not read what it cannot write");
    transfer(deaf, stuck, 1000);
  }

  @Test
  void shouldRefuseAnUnknownOrDeadOrReplacedMemberAndTheServiceOfMembers() throws Exception {
    listen(false, ROOMY);
    leader.listener.forwardTo(Map.of(4, follower.endpoint()));
    follower.listener.forwardTo(
        Map.of(2, leader.endpoint(), 3, new Endpoint("127.0.0.1", 1), 4, leader.endpoint()));
    for (final int id : new int[] {3, 4, 5}) {
      final SocketStream stream = follower.connect(SESSION, id, null);
      assertTrue(awaitFailure(stream).contains("cannot forward to node " + id), stream.failure());
      assertFalse(stream.isRefused());
    }
    assertTrue(awaitFailure(follower.connect(MEMBER, 2, null)).contains("cannot forward"));
  }

  @Test
  @Tag("thorough")
  void shouldResolveNamesWithoutDelayingOthers() throws Exception {
    listen(false, ROOMY);
    try (TestDns dns = TestDns.install()) {
      dns.put("leader.test", "127.0.0.1");
      follower.listener.forwardTo(
          Map.of(
              2,
              new Endpoint("leader.test", leader.endpoint().port()),
              3,
              new Endpoint(TestDns.SLOW, 1)));
      final SocketStream slow = follower.connect(SESSION, 3, null);
      transfer(follower.open(SESSION, 2, null), leader.take(), 1000);
      assertTrue(awaitFailure(slow).contains("cannot forward"));
    }
  }

  @Test
  void shouldShareTheLimitBetweenAddresses() throws Exception {
    listen(false, new ListenerLimits(16, 16, 4, 600_000, 600_000));
    final Socket oldest = follower.socket(1);
    assertEquals(Status.CLEAR, greet(oldest, HELLO).status());
    for (int i = 1; i < 8; i++) {
      assertEquals(i < 4 ? Status.CLEAR : Status.BUSY, greet(follower.socket(1), HELLO).status());
    }
    assertEquals(TestPort.welcome(Status.CLEAR, 2), greet(follower.socket(2), HELLO));
    assertEquals(-1, oldest.getInputStream().read());
  }

  @Test
  void shouldAdmitOtherAddressesWhileForwardedHandshakesFillTheLeader() throws Exception {
    listen(true, ROOMY, new ListenerLimits(16, 16, 16, 600_000, 600_000));
    for (int i = 0; i < 20; i++) {
      assertEquals(i < 16 ? Status.TLS : Status.BUSY, greet(follower.socket(1), HELLO).status());
    }

    final Socket honest = follower.socket(2);
    assertEquals(Status.TLS, greet(honest, HELLO).status());
    for (int i = 0; i < 20; i++) {
      assertEquals(Status.BUSY, greet(follower.socket(1), HELLO).status());
    }
    leader.secure(honest, client).startHandshake();
    leader.take();
  }

  @Test
  void shouldGiveNoLargerShareToAnAddressThatStatesManyOrigins() throws Exception {
    listen(true, ROOMY, new ListenerLimits(16, 16, 16, 600_000, 600_000));
    final Socket honest = follower.socket(1);
    greet(honest, HELLO);
    for (int origin = 1; origin <= 40; origin++) {
      final Socket liar = leader.socket(2);
      liar.getOutputStream().write(Greeting.forwardedFor(origin).encode().array());
      greet(liar, HELLO);
    }
    leader.secure(honest, client).startHandshake();
    leader.take();
  }

  @Test
  @Tag("thorough")
  void shouldNoticeAMemberThatAcceptsButNeverWelcomes() throws Exception {
    listen(false, ROOMY);
    final ServerSocket mute = follower.own(new ServerSocket(0));
    follower.listener.forwardTo(Map.of(2, new Endpoint("127.0.0.1", mute.getLocalPort())));
    follower.socket(1).getOutputStream().write(HELLO.encode().array());
    await(() -> follower.listener.cannotForwardTo(2));

    follower.listener.forwardTo(Map.of(2, leader.endpoint()));
    await(() -> !follower.listener.cannotForwardTo(2));
    assertEquals(List.of(), List.copyOf(leader.warnings));
  }

  @Test
  @Tag("thorough")
  void shouldCloseASilentConnectionButNotABusyOne() throws Exception {
    listen(false, new ListenerLimits(16, 16, 4, 600_000, 2_000));
    final SocketStream busy = follower.open(SESSION, 2, null);
    final SocketStream served = leader.take();
    final SocketStream silent = follower.open(SESSION, 2, null);
    await(
        () -> {
          transfer(busy, served, 1);
          return silent.read(ByteBuffer.allocate(1)) == SocketStream.END;
        });
    awaitFailure(leader.take());
    transfer(busy, served, 1);
  }
}
