package io.synod.server.internal.clients.feed;

import static io.synod.server.internal.clients.listener.TestPort.CLUSTER;
import static io.synod.server.internal.clients.listener.TestPort.TIMEOUT_MS;
import static io.synod.test.Await.await;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.synod.api.Authoriser;
import io.synod.api.EventFilter;
import io.synod.client.ClientContext;
import io.synod.client.FeedListener;
import io.synod.client.FeedReader;
import io.synod.client.FeedSubscriber;
import io.synod.codec.frame.FeedFrame;
import io.synod.net.protocol.Greeting;
import io.synod.net.protocol.Service;
import io.synod.net.socket.BlockingStream;
import io.synod.net.socket.SocketStream;
import io.synod.net.tls.Identity.Role;
import io.synod.net.tls.TlsContext;
import io.synod.pki.TemporaryAuthority;
import io.synod.server.EchoMachine;
import io.synod.server.TcpProxy;
import io.synod.server.internal.clients.listener.TestPort;
import io.synod.server.internal.statemachine.Histories;
import io.synod.server.internal.statemachine.UserCode;
import io.synod.test.TestPorts;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.stream.LongStream;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the feed on real sockets. The test's thread plays the thread of every node. */
@Timeout(120)
class FeedServerTest {
  private static final int LIMIT = 8;

  @TempDir private Path directory;

  private final List<Node> nodes = new ArrayList<>();
  private final Set<String> revoked = ConcurrentHashMap.newKeySet();
  private final UnsafeBuffer payload = new UnsafeBuffer(new byte[1 << 20]);
  private TemporaryAuthority authority;
  private Authoriser authoriser;
  private EventFilter filter;

  private record Node(TestPort port, FeedAdmission admission, EventFeed feed) {
    String endpoint() {
      return port.endpoint().toString();
    }

    void close() {
      feed.close();
      port.close();
    }
  }

  /** Fails at the first event that is out of order or damaged. */
  private static final class Checker implements FeedListener {
    private long last;

    @Override
    public void onEvent(
        final long number,
        final long timeNs,
        final DirectBuffer buffer,
        final int offset,
        final int length) {
      assertEquals(++last, number);
      assertEquals(number, buffer.getLong(offset + length - Long.BYTES));
    }
  }

  @AfterEach
  void closeNodes() {
    nodes.forEach(Node::close);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  @Tag("thorough")
  void shouldSendStoredAndThenLiveEventsOfAnyLength(final boolean hasTls) throws Exception {
    final Node node = start(hasTls);
    publish(node, 1, 3000, 4000);
    final Checker checker = new Checker();
    final FeedSubscriber feed = subscribe(context("app", node), checker);
    poll(feed, () -> checker.last == 3000);
    for (int number = 3001; number < 3020; number++) {
      final int expected = number;
      publish(node, number, number, number % 3 == 0 ? 1 << 20 : 8);
      poll(feed, () -> checker.last == expected);
    }
    assertTrue(feed.liveEvents() > 2000, "most events came unasked");

    final FeedReader reader = FeedReader.create(context("app", node));
    final Checker pages = new Checker();
    while (reader.read(pages.last + 1, pages) > 0) {}
    assertEquals(3019, pages.last);
    feed.close();
    reader.close();
    await(() -> node.port.listener.connections() == 0);
    assertThrows(IllegalStateException.class, () -> reader.read(1, pages));
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  @Tag("thorough")
  void shouldLeaveANodeThatIsIsolatedOrBehindOrDead(final boolean hasTls) throws Exception {
    final List<Node> all = List.of(start(hasTls), start(hasTls), start(hasTls));
    final TcpProxy proxy =
        all.get(0)
            .port
            .own(new TcpProxy("127.0.0.1:" + TestPorts.reserve(1), all.get(0).endpoint()));
    announce(1, Map.of(proxy.address(), 1, all.get(1).endpoint(), 2, all.get(2).endpoint(), 3));
    all.forEach(node -> publish(node, 1, 10, 8));
    final Checker checker = new Checker();
    final FeedSubscriber feed =
        subscribe(context("app", all.get(0)).ingressEndpoints(proxy.address()), checker);
    poll(feed, () -> checker.last == 10);
    assertEquals(List.of(proxy.address()), feed.endpoints());

    proxy.block(true);
    all.forEach(node -> publish(node, 11, 20, 8));
    poll(feed, () -> checker.last == 20);
    publish(all.get(2), 21, 30, 8);
    poll(feed, () -> checker.last == 30);
    nodes.remove(2).close();
    publish(all.get(1), 21, 40, 8);
    poll(feed, () -> checker.last == 40);
  }

  /** Only the first node is reachable, and only the second has the first events. */
  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void shouldReachEveryNodeThroughOneAddress(final boolean hasTls) throws Exception {
    final Node gateway = start(hasTls);
    final Node hidden = start(hasTls);
    announce(1, Map.of("127.0.0.1:1", 1, "127.0.0.1:2", 2));
    gateway.port.listener.forwardTo(Map.of(2, hidden.port.endpoint()));
    publish(hidden, 1, 20, 8);
    publish(gateway, 11, 20, 8);
    gateway.port.awaitWarning("lacks the events 1 to 10");
    final Checker checker = new Checker();
    final FeedSubscriber feed = subscribe(context("app", gateway), checker);
    poll(feed, () -> checker.last == 20);

    publish(hidden, 21, 30, 8);
    poll(feed, () -> checker.last == 30);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void shouldLetAMemberFetchWithoutAuthorisation(final boolean hasTls) throws Exception {
    authoriser = (operation, principal, buffer, offset, length) -> "nobody";
    final Node source = start(hasTls);
    final Node late = start(hasTls);
    publish(source, 1, 2000, 1000);
    late.feed.reconfigure(new FeedMembers(2, Map.of(), Map.of(source.endpoint(), 1)));
    await(() -> !source.feed.events().isIncomplete(2000));
    publish(late, 2001, 2001, 8);
    await(() -> !late.feed.events().isIncomplete(2001));
    assertEquals(List.of(), List.copyOf(late.port.warnings));
  }

  @Test
  void shouldAskTheApplicationOnTheNodesThread() throws Exception {
    final Thread nodeThread = Thread.currentThread();
    authoriser =
        (operation, principal, buffer, offset, length) -> {
          assertEquals(nodeThread, Thread.currentThread());
          return principal.equals("app") ? null : operation + " is not for " + principal;
        };
    final Node node = start(true);
    publish(node, 1, 1, 8);
    final Checker checker = new Checker();
    poll(subscribe(context("app", node), checker), () -> checker.last == 1);

    assertDenied(subscribe(context("other", node), checker), "FEED is not for other");
    final ClientContext operator =
        context("unused", node).tls(authority.issue(Role.OPERATOR, "app"));
    assertDenied(subscribe(operator, checker), "FEED is not for operator/app");
  }

  /** An authoriser that only restricts commands allows the feed, and must not open it thereby. */
  @ParameterizedTest
  @CsvSource({"true, false", "true, true", "false, false"})
  void shouldServeOnlyOperatorsAndReadersWithoutAFilter(
      final boolean hasTls, final boolean hasAuthoriser) throws Exception {
    authoriser = hasAuthoriser ? (operation, principal, buffer, offset, length) -> null : null;
    final Node node = start(hasTls);
    publish(node, 1, 1, 8);

    final Checker stranger = new Checker();
    assertDenied(subscribe(context("bob", node).name("bob"), stranger), "add it to feed.readers");
    assertEquals(0, stranger.last);

    final ClientContext operator = context("unused", node);
    if (hasTls) {
      operator.tls(authority.issue(Role.OPERATOR, "bob"));
    }
    for (final ClientContext allowed : List.of(context("ann", node).name("ann"), operator)) {
      final Checker checker = new Checker();
      poll(subscribe(allowed, checker), () -> checker.last == 1);
    }
  }

  @Test
  void shouldNotBelieveThatAClientsCertificateIsAMembers() throws Exception {
    authoriser = (operation, principal, buffer, offset, length) -> "members only";
    final Node node = start(true);
    final BlockingStream stream = open(node, authority.context(Role.CLIENT, "app"));
    stream.write(FeedFrame.request(1, true, true, ""), TIMEOUT_MS);
    assertTrue(readToEnd(stream).contains("members only"));
  }

  @Test
  void shouldAuthoriseAValidStatedNameWithoutTls() throws Exception {
    authoriser = (operation, principal, buffer, offset, length) -> "not for " + principal;
    final Node node = start(false);
    assertDenied(subscribe(context("unused", node).name("ann"), new Checker()), "not for ann");

    final BlockingStream stream = open(node, null);
    stream.write(FeedFrame.request(1, true, false, "operator/ann"), TIMEOUT_MS);
    assertTrue(readToEnd(stream).contains("a client's name must"));
  }

  @Test
  void shouldRefuseANameThatContradictsTheCertificate() throws Exception {
    final BlockingStream stream = open(start(true), authority.context(Role.CLIENT, "eve"));
    stream.write(FeedFrame.request(1, true, false, "ann"), TIMEOUT_MS);
    assertTrue(readToEnd(stream).contains("its certificate is that of eve"));
  }

  @Test
  void shouldRefuseASubscriberIfTheAuthoriserThrows() throws Exception {
    authoriser =
        (operation, principal, buffer, offset, length) -> {
          throw new IllegalStateException("as told");
        };
    assertDenied(subscribe(context("app", start(true)), new Checker()), "authoriser threw");
  }

  @Test
  void shouldRefuseAnArchiver() throws Exception {
    final BlockingStream stream = open(start(true), authority.context(Role.ARCHIVER, "vault"));
    stream.write(FeedFrame.request(1, true, false, ""), TIMEOUT_MS);
    assertTrue(readToEnd(stream).contains("does not read the feed"));
  }

  @Test
  void shouldEndTheConnectionOfARevokedCertificate() throws Exception {
    final Node node = start(true);
    publish(node, 1, 1, 8);
    final BlockingStream stream = open(node, authority.context(Role.CLIENT, "app"));
    stream.write(FeedFrame.request(1, true, false, ""), TIMEOUT_MS);
    stream.read(ByteBuffer.allocate(1), TIMEOUT_MS);
    revoked.add("app");
    assertTrue(readToEnd(stream).contains("revoked"));
    assertDenied(subscribe(context("app", node), new Checker()), "revoked");
  }

  @Test
  @Tag("thorough")
  void shouldServeOthersWhileOnePrincipalHoldsEveryConnectionAndNeverReads() throws Exception {
    final Node node = start(true);
    publish(node, 1, 4000, 4000);
    final TlsContext greedy = authority.context(Role.CLIENT, "greedy");
    for (int i = 0; i < LIMIT; i++) {
      open(node, greedy).write(FeedFrame.request(1 + i, true, false, ""), TIMEOUT_MS);
    }
    await(() -> node.port.listener.connections() == LIMIT);
    assertTrue(readToEnd(open(node, greedy)).contains("feed.connection.limit"));

    final Checker checker = new Checker();
    final FeedSubscriber feed = subscribe(context("app", node), checker);
    publish(node, 4001, 5000, 4000);
    poll(feed, () -> checker.last == 5000);
    await(() -> node.port.listener.connections() <= LIMIT);
  }

  @Test
  void shouldDeliverALiveEventAgainAfterTheListenerHasThrown() throws Exception {
    final Node node = start(false);
    publish(node, 1, 1, 8);
    final List<Long> numbers = new ArrayList<>();
    final FeedListener listener =
        (number, timeNs, buffer, offset, length) -> {
          numbers.add(number);
          if (numbers.size() == 2) {
            throw new ArithmeticException();
          }
        };
    final FeedSubscriber feed =
        node.port.own(FeedSubscriber.connect(context("app", node), 1, listener));
    poll(feed, () -> numbers.size() == 1);
    publish(node, 2, 2, 8);
    assertThrows(ArithmeticException.class, () -> poll(feed, () -> false));
    // Only the connection can still supply the event.
    nodes.remove(0).feed.close();
    poll(feed, () -> numbers.size() == 3);
    node.port.close();
    assertEquals(List.of(1L, 2L, 2L), numbers);
  }

  @Test
  void shouldRefuseGarbageAndOversizedFrames() throws Exception {
    final Node node = start(false);
    publish(node, 1, 10, 8);
    final BlockingStream oversized = open(node, null);
    oversized.write(
        FeedFrame.request(1, true, false, "a".repeat(2 * FeedFrame.MAX_REQUEST_LENGTH)),
        TIMEOUT_MS);
    node.port.awaitWarning("a frame is too long");
    final Random random = new Random(1);
    for (int i = 0; i < 300; i++) {
      final ByteBuffer frame = FeedFrame.request(1, random.nextBoolean(), false, "name");
      frame.put(random.nextInt(frame.limit()), (byte) random.nextInt());
      try (BlockingStream stream = open(node, null)) {
        stream.write(frame, TIMEOUT_MS);
      }
    }
    final Checker checker = new Checker();
    poll(subscribe(context("app", node), checker), () -> checker.last == 10);
  }

  /** The long events fill the socket, so that some frames are sent in parts. */
  @ParameterizedTest
  @ValueSource(ints = {8, 100_000})
  void shouldEmptyTheEventsThatASubscriberMayNotRead(final int length) throws Exception {
    filter =
        (principal, buffer, offset, size) ->
            principal.equals(buffer.getLong(offset + size - Long.BYTES) % 3 == 0 ? "ann" : "bob");
    final Node node = start(true);
    publish(node, 1, 60, length);
    final List<Long> seen = new ArrayList<>();
    final FeedListener listener =
        (number, timeNs, buffer, offset, size) ->
            seen.add(size == 0 ? 0 : buffer.getLong(offset + length - Long.BYTES));
    final FeedSubscriber ann =
        node.port.own(FeedSubscriber.connect(context("ann", node), 1, listener));
    poll(ann, () -> seen.size() == 60);
    publish(node, 61, 120, length);
    poll(ann, () -> seen.size() == 120);

    assertEquals(
        LongStream.rangeClosed(1, 120).map(i -> i % 3 == 0 ? i : 0).boxed().toList(), seen);
    seen.clear();
    node.port.own(FeedReader.create(context("bob", node))).read(2, listener);
    assertEquals(List.of(2L, 0L), seen.subList(0, 2));
  }

  /** The first events come in a page, and the later ones are live. */
  @Test
  @Tag("thorough")
  void shouldReturnFromAPollBetweenTheEventsOfASlowListener() throws Exception {
    final Node node = start(true);
    publish(node, 1, 4, 8);
    final List<Long> seen = new ArrayList<>();
    final FeedListener slow =
        (number, timeNs, buffer, offset, length) -> {
          seen.add(number);
          final long startNs = System.nanoTime();
          await(() -> System.nanoTime() - startNs > 1_100_000_000L);
        };
    try (FeedSubscriber feed = FeedSubscriber.connect(context("ann", node), 1, slow)) {
      await(
          () -> {
            final int before = seen.size();
            feed.poll();
            assertTrue(seen.size() - before <= 2, "one live event and one of a page");
            return seen.size() == 4;
          });
    }
    assertEquals(List.of(1L, 2L, 3L, 4L), seen);
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void shouldFailOnlyTheSubscriberForWhichTheFilterThrows(final boolean readsBeyond)
      throws Exception {
    filter =
        (principal, buffer, offset, length) -> {
          if (length == 16) {
            return true;
          } else if (principal.equals("ann") && !readsBeyond) {
            throw new NoClassDefFoundError();
          }
          return principal.equals("bob") || buffer.getInt(offset + length) != -1;
        };
    final Node node = start(true);
    publish(node, 1, 1, 16);
    publish(node, 2, 3, 8);
    final Checker checker = new Checker();
    final FeedSubscriber feed = subscribe(context("ann", node), checker);

    poll(feed, () -> feed.connectionProblem().contains("cannot read or filter"));
    assertEquals(1, checker.last);
    feed.close();
    final Checker other = new Checker();
    poll(subscribe(context("bob", node), other), () -> other.last == 3);
    assertTrue(
        node.port.warnings.removeIf(line -> line.contains("event 2: the filter (principal=ann)")));
  }

  @Test
  @Tag("slow")
  void shouldReportAFilterThatNeverReturns() throws Exception {
    final CompletableFuture<Boolean> result = new CompletableFuture<>();
    filter = (principal, buffer, offset, length) -> result.join();
    final Node node = start(true);
    publish(node, 1, 1, 8);
    try {
      poll(
          subscribe(context("ann", node), new Checker()),
          () -> node.feed.problem().contains("serves no"));
    } finally {
      result.complete(true);
    }
  }

  @Test
  void shouldServeOthersWhileTheFilterIsSlowForOneSubscriber() throws Exception {
    final AtomicInteger slowCalls = new AtomicInteger();
    final Checker checker = new Checker();
    filter =
        (principal, buffer, offset, length) -> {
          if (principal.equals("ann")) {
            slowCalls.incrementAndGet();
            LockSupport.parkNanos(100_000_000);
          }
          return true;
        };
    final Node node = start(true);
    publish(node, 1, 500, 8);
    poll(subscribe(context("ann", node), new Checker()), () -> slowCalls.get() > 0);

    poll(subscribe(context("bob", node), checker), () -> checker.last == 500);

    assertTrue(slowCalls.get() < 500);
  }

  @Test
  void shouldTellAMissingFeedFromANodeThatIsStarting() throws Exception {
    try (TestPort port = new TestPort(1, null, TestPort.ROOMY)) {
      final FeedReader reader =
          FeedReader.create(
              new ClientContext().clusterId(CLUSTER).ingressEndpoints(port.endpoint().toString()));
      final String starting =
          assertThrows(IllegalStateException.class, () -> reader.read(1, new Checker()))
              .getMessage();
      assertTrue(starting.contains("is starting"), starting);
      port.listener.decline(Service.FEED);
      final String missing =
          assertThrows(IllegalStateException.class, () -> reader.read(1, new Checker()))
              .getMessage();
      assertTrue(missing.contains("set feed.max.bytes"), missing);
      assertFalse(missing.contains("is starting"));
    }
  }

  private Node start(final boolean hasTls) throws IOException {
    final int id = nodes.size() + 1;
    if (hasTls && authority == null) {
      authority = new TemporaryAuthority(directory, CLUSTER);
    }
    final TestPort port =
        new TestPort(
            id, hasTls ? authority.context(Role.MEMBER, "node:" + id) : null, TestPort.ROOMY);
    final FeedAdmission admission =
        new FeedAdmission(
            authoriser,
            filter,
            name -> !name.equals("bob"),
            peer -> !revoked.contains(peer.name()));
    final FeedSettings settings =
        new FeedSettings(
            CLUSTER,
            directory.resolve("feed-" + id),
            64 << 20,
            0,
            LIMIT,
            new FeedMembers(0, Map.of(), Map.of()));
    nodes.add(
        new Node(
            port, admission, new EventFeed(settings, port.listener, admission, bytes -> {}, port)));
    return nodes.get(id - 1);
  }

  private void announce(final int configuration, final Map<String, Integer> members) {
    nodes.forEach(node -> node.feed.reconfigure(new FeedMembers(configuration, members, Map.of())));
  }

  private void publish(final Node node, final long from, final long through, final int length) {
    for (long number = from; number <= through; number++) {
      payload.putLong(length - Long.BYTES, number);
      node.feed.events().onEvent(number, number, payload, 0, length);
    }
  }

  private ClientContext context(final String name, final Node node) {
    final ClientContext context =
        new ClientContext().clusterId(CLUSTER).ingressEndpoints(node.endpoint());
    return authority == null ? context : context.tls(authority.issue(Role.CLIENT, name));
  }

  private FeedSubscriber subscribe(final ClientContext context, final Checker checker) {
    return nodes.get(0).port.own(FeedSubscriber.connect(context, 1, checker));
  }

  private void poll(final FeedSubscriber feed, final BooleanSupplier condition) {
    await(
        () -> {
          nodes.forEach(node -> node.admission.doWork(new UserCode(new EchoMachine())));
          // No replica runs here, so the test completes the linearizable reads.
          final Histories histories = Histories.NONE.withFoundingId(TestPort.HISTORY);
          nodes.forEach(node -> node.feed.barrier().doWork(() -> 0, 0, histories, Long.MAX_VALUE));
          while (feed.poll() > 0) {}
          return condition.getAsBoolean();
        });
  }

  private void assertDenied(final FeedSubscriber feed, final String reason) {
    final String message =
        assertThrows(IllegalStateException.class, () -> poll(feed, () -> false)).getMessage();
    assertTrue(message.contains(reason), message);
  }

  private static BlockingStream open(final Node node, final TlsContext tls) throws IOException {
    final BlockingStream stream =
        node.port.own(
            new BlockingStream(
                SocketStream.connect(
                    node.port.endpoint(),
                    Greeting.hello(Service.FEED, 0, CLUSTER),
                    tls,
                    SocketStream.Owner.NONE)));
    stream.awaitOpen(TIMEOUT_MS);
    return stream;
  }

  private String readToEnd(final BlockingStream stream) {
    final ByteBuffer bytes = ByteBuffer.allocate(4096);
    await(
        () -> {
          nodes.forEach(node -> node.admission.doWork(new UserCode(new EchoMachine())));
          return stream.stream().read(bytes) == SocketStream.END;
        });
    return UTF_8.decode(bytes.flip()).toString();
  }
}
