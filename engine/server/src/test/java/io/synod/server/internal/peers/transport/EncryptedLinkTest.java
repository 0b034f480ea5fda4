package io.synod.server.internal.peers.transport;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.synod.net.protocol.Endpoint;
import io.synod.net.tls.Identity;
import io.synod.net.tls.Identity.Role;
import io.synod.net.tls.TlsContext;
import io.synod.paxos.Configuration;
import io.synod.paxos.Member;
import io.synod.paxos.Quorums;
import io.synod.pki.TemporaryAuthority;
import io.synod.server.common.DriverMode;
import io.synod.server.internal.peers.cipher.CipherLibrary;
import io.synod.server.internal.peers.cipher.DatagramCipher;
import io.synod.server.internal.peers.cipher.KeyOffer;
import io.synod.server.internal.peers.cipher.KeyRing;
import io.synod.server.internal.peers.control.ControlMessage.Link;
import io.synod.server.internal.peers.control.TestService;
import io.synod.server.internal.peers.wire.PeerNetwork;
import io.synod.server.internal.peers.wire.PeerStream;
import io.synod.test.TestPorts;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.DatagramChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.function.IntSupplier;
import java.util.stream.IntStream;
import org.agrona.CloseHelper;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/** Real transports with TLS. The datagrams to node 2 pass a relay, where an attacker sees them. */
@Tag("slow")
@Tag("essential")
class EncryptedLinkTest {
  private static final KeyOffer OFFER = new KeyOffer(1, new byte[KeyOffer.KEY_LENGTH]);
  private static final long BALLOT = TestCluster.BALLOT;
  private static final String SECRET = "an order that nobody else may read";

  private final int outsidePort = TestPorts.reserve(1);
  private final int insidePort = TestPorts.reserve(1);
  private final Queue<ByteBuffer> seen = new ConcurrentLinkedQueue<>();
  private final Map<Integer, TlsContext> contexts = new HashMap<>();

  @TempDir private Path directory;
  private TemporaryAuthority authority;
  private UdpRelay relay;
  private DatagramChannel attacker;
  private TestCluster cluster;
  private int instance;

  @BeforeEach
  void open() throws IOException {
    authority = new TemporaryAuthority(directory.resolve("own"), TestCluster.CLUSTER_ID);
    attacker = DatagramChannel.open();
    attacker.configureBlocking(false);
    relay = new UdpRelay(outsidePort, insidePort);
    relay.drop(
        bytes -> !seen.add(ByteBuffer.allocate(bytes.remaining()).put(bytes.duplicate()).flip()));
  }

  @AfterEach
  void close() {
    CloseHelper.closeAll(cluster, relay, attacker);
  }

  @ParameterizedTest
  @EnumSource(names = {"INVOKER", "DEDICATED"})
  void shouldHideValuesKeepTheMtuAndRepairLosses(final DriverMode mode) {
    start(2, s -> s.driverMode(mode));
    exchange(1, 2);
    for (final ByteBuffer datagram : seen) {
      assertFalse(
          StandardCharsets.ISO_8859_1.decode(datagram.duplicate()).toString().contains(SECRET));
    }
    assertEquals(1_408, seen.stream().mapToInt(ByteBuffer::remaining).max().orElseThrow(), 4);

    final AtomicInteger count = new AtomicInteger();
    relay.drop(bytes -> count.incrementAndGet() % 5 == 0);
    IntStream.range(0, 20).forEach(i -> exchange(1, 2));

    relay.dropLongerThan(1_372);
    awaitWarning(1, "or set mtu=1344");
    exchange(1, 2);
    assertEquals(0, dropped(2, DatagramDrop.REPLAYED) + dropped(2, DatagramDrop.FORGED));
  }

  @Test
  void shouldNeitherUseNorAnswerTheDatagramsOfAnAttacker() throws IOException {
    start(2, s -> {});
    exchange(1, 2);
    final ByteBuffer recorded =
        seen.stream()
            .filter(each -> each.remaining() > 1_000)
            .reduce((first, last) -> last)
            .orElseThrow();
    exchange(1, 2);
    final RawFrames frames = new RawFrames(5, StreamIds.of(1, 1, PeerStream.BULK), 0);

    assertDropped(2, DatagramDrop.REPLAYED, recorded.duplicate());
    assertDropped(1, DatagramDrop.UNKNOWN_KEY, recorded.duplicate());
    // The highest counter would shut the real sender out if it moved the window.
    assertDropped(2, DatagramDrop.FORGED, recorded.put(10, (byte) 0x7F));
    assertDropped(2, DatagramDrop.UNKNOWN_KEY, frames.setup(1 << 16));
    assertDropped(2, DatagramDrop.UNKNOWN_KEY, frames.heartbeat(0, 0));
    assertDropped(2, DatagramDrop.UNKNOWN_KEY, ByteBuffer.allocate(0));

    exchange(1, 2);
    assertNull(attacker.receive(ByteBuffer.allocate(64)));
    assertEquals(3, Set.copyOf(cluster.node(2).events()).size());
  }

  @Test
  void shouldNotLetOneMemberSpeakForAnother() throws IOException {
    start(3, s -> {});
    exchange(3, 2);
    final DatagramCipher third = new DatagramCipher(cluster.node(3).runtime().keys());
    final RawFrames ofFirst = new RawFrames(5, StreamIds.of(1, 1, PeerStream.CONTROL), 0);

    assertDropped(
        2, DatagramDrop.FORGED, third.encrypt(2, DatagramCipher.DATA_LANE, ofFirst.setup(1 << 16)));
    assertRefused(contexts.get(3), "needs a certificate for the member");
  }

  @Test
  void shouldGiveKeysOnlyToTheCertificateOfTheMember() {
    start(2, s -> {});
    final String name = contexts.get(1).own().name();

    assertRefused(null, "requires TLS");
    assertRefused(authority.context(Role.CLIENT, "app"), "for members");
    assertRefused(authority.context(Role.OPERATOR, "alice"), "needs a certificate for the member");
    assertRefused(TlsContext.of(authority.issue(Role.MEMBER, name, Duration.ofDays(-1))), "");
    assertRefused(
        new TemporaryAuthority(directory.resolve("other"), TestCluster.CLUSTER_ID)
            .context(Role.MEMBER, name),
        "");
    assertRefused(
        new TemporaryAuthority(directory.resolve("foreign"), 8).context(Role.MEMBER, name), "");
    exchange(1, 2);
  }

  @Test
  void shouldWithdrawTheKeysOfARemovedOrRevokedMember() {
    start(3, s -> {});
    exchange(1, 2);
    exchange(3, 2);
    final Configuration old = cluster.settings(2).configuration();
    final List<Member> remaining = List.of(old.member(2), old.member(3));

    cluster.node(2).reconfigure(old.next(1, remaining, Quorums.majority(2), old.agreed(), 0));
    final long before = dropped(2, DatagramDrop.UNKNOWN_KEY);
    cluster.await("node 1 is not heard", () -> dropped(2, DatagramDrop.UNKNOWN_KEY) > before);
    assertRefused(contexts.get(1), "knows no member 1");

    cluster.node(2).revoked.add(contexts.get(3).own().serial());
    awaitWarning(2, "that is not revoked");
    cluster.await("node 3 is cut off", () -> !cluster.node(3).transport().isConnected(2));
  }

  @Test
  void shouldWithdrawTheKeyOfARevokedCertificateThatTheMemberHasReplaced() throws IOException {
    start(2, s -> {});
    exchange(1, 2);
    cluster.stop(1);
    final TlsContext stolen = contexts.get(1);
    final Identity former = stolen.own();
    final IntSupplier thief = senderOf(stolen);
    final IntSupplier member = senderOf(authority.context(Role.MEMBER, former.name()));
    assertEquals(1, thief.getAsInt());

    cluster.node(2).revoked.add(former.serial());

    cluster.await("the key is withdrawn", () -> thief.getAsInt() == DatagramCipher.UNKNOWN_KEY);
    assertEquals(1, member.getAsInt());
  }

  @ParameterizedTest
  @CsvSource({"50, 3600000", "1000000000, 50"})
  void shouldReplaceKeysWithoutLosingADatagram(final long datagrams, final long ms) {
    start(2, s -> s.keyLimits(datagrams, ms));
    exchange(1, 2);
    final long unknown = dropped(2, DatagramDrop.UNKNOWN_KEY);
    final Set<Integer> associations = new HashSet<>();

    cluster.await(
        "the key has been replaced several times",
        () -> {
          // A node keeps only a few keys, so a pause of the relay must not span many exchanges.
          cluster.node(1).calls.drainPermits();
          cluster.node(2).calls.drainPermits();
          cluster.node(1 + instance % 2).calls.release();
          exchange(1, 2);
          seen.removeIf(
              datagram -> associations.add(datagram.getInt(0)) || datagram.hasRemaining());
          return associations.size() > 10;
        });

    assertEquals(unknown, dropped(2, DatagramDrop.UNKNOWN_KEY));
    assertEquals(0, cluster.node(1).counts().reopened());
  }

  @Test
  void shouldKeepItsKeysIfTheCertificatesHaveExpired() {
    start(2, s -> s.keyLimits(1, 1));
    exchange(1, 2);

    for (final TlsContext tls : contexts.values()) {
      // A certificate that has expired already would not be loaded.
      do {
        authority.issue(Role.MEMBER, tls.own().name(), Duration.ofSeconds(2));
      } while (!tls.reload());
    }

    awaitWarning(1, "cannot open a control connection to node 2");
    exchange(1, 2);
    exchange(2, 1);
  }

  @Test
  void shouldNeedTcpInOnlyOneDirectionAndFindARestartedPeer() {
    start(2, s -> {});
    cluster.node(1).canCall = false;
    exchange(1, 2);

    cluster.stop(2);
    cluster.start(2, 2, new RecordingHandler());

    exchange(1, 2);
    exchange(2, 1);
  }

  @Test
  void shouldRaiseACrashHintOnlyIfThePeerEnds() {
    start(2, s -> s.keyLimits(1, 1));
    final Set<Integer> associations = new HashSet<>();
    final PeerTransport transport = cluster.node(1).transport();
    cluster.await(
        "the connection has been replaced several times",
        () -> {
          seen.forEach(datagram -> associations.add(datagram.getInt(0)));
          return associations.size() > 5;
        });
    assertEquals(PeerNetwork.NO_HINT, transport.takeCrashHint());

    cluster.stop(2);

    cluster.await("the hint arrives", () -> transport.takeCrashHint() == 2);
  }

  private void start(final int size, final Consumer<TestSettings> tuning) {
    cluster =
        new TestCluster(
            size,
            s -> {
              s.address(2, new Endpoint("127.0.0.1", outsidePort)).reopenMs(50);
              s.bindAddress(s.nodeId() == 2 ? new Endpoint("127.0.0.1", insidePort) : null);
              s.tls(
                  contexts.computeIfAbsent(
                      s.nodeId(), id -> authority.context(Role.MEMBER, s.address(id).toString())));
              tuning.accept(s);
            });
    for (int id = 1; id <= size; id++) {
      cluster.start(id, 1, new RecordingHandler());
    }
  }

  /** Sends a value of several datagrams, and repeats it whenever the stream is new. */
  private void exchange(final int from, final int to) {
    final byte[] value = SECRET.repeat(100).getBytes(StandardCharsets.US_ASCII);
    final String event =
        "learn " + from + " " + ++instance + " " + BALLOT + " " + RecordingHandler.value(value);
    final long[] dueNs = {System.nanoTime()};
    cluster.await(
        "node " + to + " hears node " + from,
        () -> {
          if (System.nanoTime() - dueNs[0] >= 0
              && cluster
                  .node(from)
                  .peers()
                  .learn(to, instance, BALLOT, new UnsafeBuffer(value), 0, value.length)) {
            dueNs[0] = System.nanoTime() + TimeUnit.SECONDS.toNanos(3);
          }
          return cluster.node(to).events().contains(event);
        });
  }

  private void assertDropped(final int id, final DatagramDrop reason, final ByteBuffer datagram)
      throws IOException {
    final long before = dropped(id, reason);
    attacker.send(
        datagram,
        new InetSocketAddress(
            InetAddress.getLoopbackAddress(), cluster.settings(id).bindAddress().port()));
    cluster.await("it is dropped as " + reason, () -> dropped(id, reason) > before);
  }

  /** Asks node 2 for the keys of node 1. */
  private KeyOffer askForKey(final TlsContext caller) throws IOException {
    final Link request = new Link(1, 2, OFFER);
    return ((Link) TestService.ask(new Endpoint("127.0.0.1", insidePort), caller, request)).offer();
  }

  /** Obtains a key. The supplier encrypts a datagram with it, and has node 2 decrypt that. */
  private IntSupplier senderOf(final TlsContext caller) throws IOException {
    final KeyRing ring = new KeyRing(CipherLibrary.choose(warning -> {}));
    ring.open(2, 1).complete(OFFER, askForKey(caller), () -> true);
    final DatagramCipher sender = new DatagramCipher(ring);
    final DatagramCipher receiver = new DatagramCipher(cluster.node(2).runtime().keys());
    return () ->
        receiver.decrypt(
            ByteBuffer.allocate(DatagramCipher.OVERHEAD)
                .put(sender.encrypt(2, DatagramCipher.DATA_LANE, ByteBuffer.allocate(0))));
  }

  private void assertRefused(final TlsContext caller, final String reason) {
    final IOException refusal = assertThrows(IOException.class, () -> askForKey(caller));
    assertTrue(refusal.getMessage().contains(reason), refusal.getMessage());
  }

  private long dropped(final int id, final DatagramDrop reason) {
    return cluster.node(id).runtime().dropped(reason);
  }

  private void awaitWarning(final int id, final String part) {
    cluster.await(
        "node " + id + " warns: " + part,
        () -> cluster.node(id).transport().warnings().toString().contains(part));
  }
}
