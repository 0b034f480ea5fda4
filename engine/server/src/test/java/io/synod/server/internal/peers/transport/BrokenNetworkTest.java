package io.synod.server.internal.peers.transport;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.aeron.protocol.DataHeaderFlyweight;
import io.aeron.protocol.HeaderFlyweight;
import io.synod.net.protocol.Endpoint;
import io.synod.paxos.PeerSender;
import io.synod.paxos.VoteRanges;
import io.synod.server.common.DriverMode;
import io.synod.server.internal.config.HostNames;
import io.synod.server.internal.peers.wire.MessageKind;
import io.synod.server.internal.peers.wire.PeerStream;
import io.synod.test.TestPorts;
import java.io.IOException;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.NetworkInterface;
import java.net.UnknownHostException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A fault on the way to one peer is named, affects no other peer, and ends when it is removed. */
@Tag("slow")
class BrokenNetworkTest {
  private static final long BALLOT = TestCluster.BALLOT;
  private static final long CHECK_INTERVAL_MS = 20;
  private static final int VALUE_BYTES = 2_000;

  private final UnsafeBuffer value = new UnsafeBuffer(PeerTransportTest.random(VALUE_BYTES));
  private final int outsidePort = TestPorts.reserve(1);
  private final int insidePort = TestPorts.reserve(1);
  private int sequence = 100;

  /** The operating system refuses to send to the broadcast address from an ordinary socket. */
  @Test
  void shouldServeTheOtherPeerIfSendingToOneFails() {
    try (TestCluster cluster = cluster(3, s -> s.address(3, at("255.255.255.255")))) {
      start(cluster, 1, 2);
      assertAcceptsArrive(cluster, 2, 1_000);
      awaitWarning(cluster, 1, "cannot send to node 3 at UDP 255.255.255.255");
      assertFalse(cluster.node(1).transport().reportsDown(3));
    }
  }

  /** A host that limits the rate of its ICMP errors appears closed and silent in turn. */
  @Test
  void shouldLogEachSymptomOfAnOutageOnce() throws IOException {
    final InetSocketAddress address =
        new InetSocketAddress(InetAddress.getLoopbackAddress(), outsidePort);
    try (TestCluster cluster = cluster(2, s -> s.address(2, at("127.0.0.1")))) {
      start(cluster, 1);
      for (int i = 0; i < 2; i++) {
        awaitWarning(cluster, 1, "does not listen");
        try (DatagramSocket silent = new DatagramSocket(null)) {
          silent.bind(address);
          awaitWarning(cluster, 1, "does not answer");
        }
      }
      final List<String> logged = cluster.node(1).listener().warnings();
      assertEquals(logged.stream().distinct().toList(), logged);
      assertTrue(cluster.node(1).transport().reportsDown(2));
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"[::1]", "127.0.0.1"})
  void shouldReachIpv6AndIpv4PeersTogether(final String thirdHost) throws IOException {
    assumeTrue(NetworkInterface.getByInetAddress(HostNames.SYSTEM.resolve("[::1]").get(0)) != null);
    final Consumer<TestSettings> hosts =
        s -> {
          for (int id = 1; id <= 3; id++) {
            s.address(id, new Endpoint(id == 3 ? thirdHost : "[::1]", s.address(id).port()));
          }
        };
    try (TestCluster cluster = cluster(3, hosts).startAll()) {
      assertAcceptsArrive(cluster, 2, 10);
      assertAcceptsArrive(cluster, 3, 10);
    }
  }

  @ParameterizedTest
  @EnumSource(
      value = DriverMode.class,
      names = {"INVOKER", "DEDICATED"})
  void shouldServeTheOtherPeerWhileALookUpHangs(final DriverMode mode) {
    final CompletableFuture<String> address = new CompletableFuture<>();
    final HostNames names =
        host -> HostNames.SYSTEM.resolve(host.equals("slow_2") ? address.join() : host);
    try (TestCluster cluster =
        cluster(3, named(2, "slow_2", names).andThen(s -> s.driverMode(mode)))) {
      start(cluster, 1, 2, 3);
      assertAcceptsArrive(cluster, 3, 10);
      address.complete("127.0.0.1");
      assertAcceptsArrive(cluster, 2, 10);
    } finally {
      address.complete("127.0.0.1");
    }
  }

  @Test
  @EnabledOnOs(OS.LINUX) // Other systems have only one loopback address.
  void shouldFollowANameThatAppearsAndMoves() {
    final Map<String, String> dns = new ConcurrentHashMap<>(Map.of("127.0.0.1", "127.0.0.1"));
    final HostNames names =
        host -> {
          if (!dns.containsKey(host)) {
            throw new UnknownHostException(host);
          }
          return HostNames.SYSTEM.resolve(dns.get(host));
        };
    final Consumer<TestSettings> pod =
        s ->
            s.address(2, at("pod"))
                .hostNames(names)
                .bindAddress(s.nodeId() == 2 ? at(dns.get("pod")) : null);
    try (TestCluster cluster = cluster(2, pod)) {
      start(cluster, 1);
      awaitWarning(cluster, 1, "cannot resolve pod");
      for (final String address : List.of("127.0.0.2", "127.0.0.3")) {
        dns.put("pod", address);
        cluster.start(2, sequence, new RecordingHandler());
        assertAcceptsArrive(cluster, 2, 10);
        awaitNoWarning(cluster);
        cluster.stop(2);
      }
    }
  }

  @Test
  void shouldNameTheMtuAndFallBackToItWithoutDisturbingTheOtherPeer() throws IOException {
    try (UdpRelay relay = relay();
        TestCluster cluster = cluster(3, relayed(3)).startAll()) {
      awaitNoWarning(cluster);
      relay.dropLongerThan(1_372);
      assertAcceptsArrive(cluster, 2, 10);
      awaitWarning(cluster, 1, "or set mtu=1344");
      assertAcceptsArrive(cluster, 3, 10);
      assertEquals(20, cluster.node(2).counts().received(MessageKind.ACCEPT));
      assertEquals(1, cluster.node(1).transport().warnings().size());

      relay.drop(bytes -> false);
      awaitNoWarning(cluster);
      final AtomicInteger longest = new AtomicInteger();
      relay.drop(
          bytes ->
              isBroadcastData(bytes) && longest.accumulateAndGet(bytes.remaining(), Math::max) < 0);
      assertAcceptsArrive(cluster, 3, 10);
      assertEquals(1_408, longest.get());
    }
  }

  @Test
  void shouldFragmentControlMessagesOnAVeryNarrowPathAndSendNothingBelowThat() throws IOException {
    final VoteRanges ranges = new VoteRanges();
    for (int i = 0; i < VoteRanges.MAX_PER_PAGE; i++) {
      ranges.record(2L * i + 1, 2L * i + 1, BALLOT, VoteRanges.VOTE);
    }
    try (UdpRelay relay = relay();
        TestCluster cluster = cluster(2, relayed(2)).startAll()) {
      final PeerSender peers = cluster.node(1).peers();
      relay.dropLongerThan(548);
      awaitWarning(cluster, 1, "limited to 544 bytes");
      assertAcceptsArrive(cluster, 2, 1);
      cluster.send(() -> peers.promise(2, BALLOT, 1, 0, 0, 1, ranges, 0, ranges.size()));
      cluster.await(
          "the promise arrives", () -> cluster.node(2).counts().received(MessageKind.PROMISE) == 1);

      relay.dropLongerThan(300);
      awaitWarning(cluster, 1, "Not even 512 bytes arrive");
      cluster.work();
      assertFalse(peers.heartbeat(BALLOT, 1, 0, 0, 1, PeerSender.NO_INCARNATIONS));
      assertFalse(peers.preVote(2, BALLOT, 0));

      relay.drop(bytes -> false);
      awaitNoWarning(cluster);
      assertAcceptsArrive(cluster, 2, 10);
    }
  }

  @Test
  void shouldNotAskForPreVotesWhileItsBroadcastHasAGap() throws IOException {
    try (UdpRelay relay = relay();
        TestCluster cluster =
            cluster(2, relayed(2).andThen(s -> s.rejoinMs(3_600_000))).startAll()) {
      final PeerSender peers = cluster.node(1).peers();
      relay.drop(BrokenNetworkTest::isBroadcastData);
      cluster.send(() -> peers.heartbeat(BALLOT, 1, 0, 0, 7, PeerSender.NO_INCARNATIONS));
      cluster.await("the pre-vote request is withheld", () -> isWithheld(cluster));
      assertEquals(0, cluster.node(1).counts().refused(SendFailure.BACK_PRESSURED));
      assertTrue(peers.preVoteReply(2, BALLOT, true));

      relay.drop(bytes -> false);
      cluster.awaitEvent(2, TestCluster.heartbeat(BALLOT, 7));
      cluster.send(() -> peers.preVote(2, BALLOT, 0));
    }
  }

  @Test
  void shouldReportAndRejoinAStreamWhoseGapIsNeverRepaired() throws IOException {
    try (UdpRelay relay = relay();
        TestCluster cluster = cluster(2, relayed(2).andThen(s -> s.rejoinMs(600))).startAll()) {
      final AtomicInteger lostOffset = new AtomicInteger(-1);
      relay.drop(
          bytes -> {
            if (!isBroadcastData(bytes)) {
              return false;
            }
            final int offset = new DataHeaderFlyweight(bytes).termOffset();
            return lostOffset.compareAndSet(-1, offset) || lostOffset.get() == offset;
          });
      awaitHeartbeat(cluster, 2);
      assertTrue(cluster.node(2).counts().rejoined() > 0);
      assertTrue(cluster.node(2).listener().warnings().toString().contains("has stalled"));
    }
  }

  @Test
  void shouldReportOnBothSidesThatANodeCannotReceive() throws IOException {
    try (UdpRelay relay = relay();
        TestCluster cluster = cluster(2, relayed(2))) {
      relay.drop(bytes -> true);
      start(cluster, 1, 2);
      awaitWarning(cluster, 2, "reaches node 1 but receives nothing from it");
      awaitWarning(cluster, 1, "node 2 does not answer");
      relay.drop(bytes -> false);
      assertAcceptsArrive(cluster, 2, 10);
      awaitNoWarning(cluster);
    }
  }

  /** Asks at most once per millisecond, so that the control stream never fills up. */
  private static boolean isWithheld(final TestCluster cluster) {
    LockSupport.parkNanos(1_000_000);
    return !cluster.node(1).peers().preVote(2, BALLOT, 0);
  }

  private static boolean isBroadcastData(final ByteBuffer bytes) {
    final DataHeaderFlyweight header = new DataHeaderFlyweight(bytes);
    return bytes.remaining() > DataHeaderFlyweight.HEADER_LENGTH
        && header.headerType() == HeaderFlyweight.HDR_TYPE_DATA
        && StreamIds.is(header.streamId(), PeerStream.BROADCAST);
  }

  private static TestCluster cluster(final int size, final Consumer<TestSettings> tuning) {
    return new TestCluster(size, tuning.andThen(s -> s.reopenMs(CHECK_INTERVAL_MS)));
  }

  private static void start(final TestCluster cluster, final int... ids) {
    for (final int id : ids) {
      cluster.start(id, 1, new RecordingHandler());
    }
  }

  private Endpoint at(final String host) {
    return new Endpoint(host, outsidePort);
  }

  private Consumer<TestSettings> named(final int id, final String host, final HostNames names) {
    return s ->
        s.address(id, at(host))
            .hostNames(names)
            .bindAddress(s.nodeId() == id ? at("127.0.0.1") : null);
  }

  private UdpRelay relay() throws IOException {
    return new UdpRelay(outsidePort, insidePort);
  }

  private Consumer<TestSettings> relayed(final int id) {
    final Endpoint inside = new Endpoint("127.0.0.1", insidePort);
    return s -> s.address(id, at("127.0.0.1")).bindAddress(s.nodeId() == id ? inside : null);
  }

  private void awaitHeartbeat(final TestCluster cluster, final int id) {
    final int awaited = ++sequence;
    cluster.await(
        "node " + id + " hears node 1",
        () -> {
          LockSupport.parkNanos(1_000_000);
          cluster.node(1).peers().heartbeat(BALLOT, 1, 0, 0, awaited, PeerSender.NO_INCARNATIONS);
          return cluster.node(id).events().contains(TestCluster.heartbeat(BALLOT, awaited));
        });
  }

  private void assertAcceptsArrive(final TestCluster cluster, final int id, final int count) {
    // A change of the route takes effect in the next duty cycle, and discards the old streams.
    cluster.work();
    awaitHeartbeat(cluster, id);
    // A lingering stream may still deliver earlier Accepts, so these have their own instance.
    final int instance = ++sequence;
    for (int i = 0; i < count; i++) {
      cluster.send(
          () -> cluster.node(1).peers().accept(BALLOT, 1, instance, 0, value, 0, VALUE_BYTES));
    }
    final String accept = "accept 1 " + BALLOT + " 1 " + instance + " ";
    cluster.await(
        "the Accepts arrive",
        () ->
            cluster.node(id).events().stream().filter(e -> e.startsWith(accept)).count() == count);
  }

  private static void awaitWarning(final TestCluster cluster, final int id, final String part) {
    final TestCluster.Node node = cluster.node(id);
    cluster.await(
        "node " + id + " warns: " + part,
        () ->
            node.transport().warnings().toString().contains(part)
                && node.listener().warnings().toString().contains(part));
  }

  private static void awaitNoWarning(final TestCluster cluster) {
    cluster.await("the warning ends", () -> cluster.node(1).transport().warnings().isEmpty());
  }
}
