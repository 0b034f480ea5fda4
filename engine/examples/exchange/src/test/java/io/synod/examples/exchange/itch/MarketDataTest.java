package io.synod.examples.exchange.itch;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertIterableEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.paritytrading.juncture.nasdaq.itch50.ITCH50Parser;
import com.paritytrading.nassau.moldudp64.MoldUDP64Client;
import com.paritytrading.nassau.moldudp64.MoldUDP64ClientState;
import com.paritytrading.nassau.moldudp64.MoldUDP64ClientStatusListener;
import com.paritytrading.nassau.soupbintcp.SoupBinTCP;
import com.paritytrading.nassau.soupbintcp.SoupBinTCPClient;
import com.paritytrading.nassau.soupbintcp.SoupBinTCPClientStatusListener;
import io.synod.api.ReadConsistency;
import io.synod.client.FeedReader;
import io.synod.client.SynodClient;
import io.synod.examples.exchange.cli.ExchangeCommand;
import io.synod.examples.exchange.client.ExchangeCommands;
import io.synod.examples.exchange.codec.BookPageDecoder;
import io.synod.examples.exchange.codec.ExecutionReportDecoder;
import io.synod.examples.exchange.codec.MessageHeaderDecoder;
import io.synod.examples.exchange.codec.OrderStatus;
import io.synod.examples.exchange.codec.OrderType;
import io.synod.examples.exchange.codec.SelfTradePrevention;
import io.synod.examples.exchange.codec.Side;
import io.synod.examples.exchange.codec.TimeInForce;
import io.synod.examples.exchange.engine.Exchange;
import io.synod.examples.exchange.engine.ExchangeMachine;
import io.synod.examples.exchange.engine.Instrument;
import io.synod.examples.exchange.engine.Order;
import io.synod.examples.exchange.protocol.AccountLimits;
import io.synod.examples.exchange.protocol.ClientOrderId;
import io.synod.examples.exchange.protocol.InstrumentSpec;
import io.synod.examples.exchange.protocol.Symbols;
import io.synod.testkit.LocalCluster;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.NetworkInterface;
import java.net.Socket;
import java.net.SocketAddress;
import java.net.SocketException;
import java.net.StandardProtocolFamily;
import java.nio.ByteBuffer;
import java.nio.channels.DatagramChannel;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import org.agrona.CloseHelper;
import org.agrona.DirectBuffer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import picocli.CommandLine;

/** Tests the market data of real nodes with a subscriber that is built from Nassau and Juncture. */
@Timeout(180)
class MarketDataTest {
  private static final String SESSION = "TEST1";
  private static final Duration TIMEOUT = Duration.ofSeconds(60);
  private static final long[] SYMBOLS = {Symbols.pack("ACME"), Symbols.pack("ABCDEFGH")};
  private static final long TICK = 100;
  private static final long MIDDLE = 1_000_000;

  /** The length of each type of message according to the specification. */
  private static final Map<Character, Integer> LENGTHS =
      Map.of('S', 12, 'R', 39, 'H', 25, 'A', 36, 'E', 31, 'X', 23, 'D', 19, 'U', 35);

  private final Random random = new Random(1);
  private final ExchangeCommands commands = new ExchangeCommands();
  private final List<ExchangeMachine> machines = new ArrayList<>();
  private final List<AutoCloseable> resources = new ArrayList<>();
  private final List<Publisher> publishers = new ArrayList<>();
  private final List<Subscriber> subscribers = new ArrayList<>();
  private final List<String> warnings = new CopyOnWriteArrayList<>();
  private final List<Long> prices = new ArrayList<>();
  private LocalCluster cluster;
  private SynodClient client;

  @AfterEach
  void close() {
    CloseHelper.closeAll(publishers);
    CloseHelper.closeAll(resources);
    CloseHelper.closeAll(client, cluster);
  }

  @Test
  @Tag("slow")
  void shouldRebuildTheBooksDespiteLossAFailoverAndAKilledPublisher() throws Exception {
    start(3, 64 << 20);
    final int leader = cluster.awaitLeader();
    final int second = leader % 3 + 1;
    final int third = second % 3 + 1;
    final Subscriber lossy =
        new Subscriber(open().bind(loopback()), serve(second, "127.0.0.0/8", 100_000), 0.1);
    final Subscriber late =
        new Subscriber(open().bind(loopback()), serve(third, "127.0.0.0/8", 100_000), 0);
    final Publisher first = publish(leader, lossy);
    await(() -> lossy.next > 1);
    trade(800);

    cluster.isolate(leader);
    trade(400);
    cluster.stop(leader);
    trade(400);
    await(() -> lossy.next > lastSequence());
    publishers.remove(first);
    first.close();
    trade(200);

    lossy.requestFrom(serve(third, "127.0.0.1", 100_000));
    publish(second, lossy, late);
    trade(400);
    publish(third, lossy);
    trade(800);
    awaitExpiries();
    commands.setHalted(SYMBOLS[1], true);
    call();
    cluster.awaitSameState();
    await(() -> lossy.next > lastSequence() && late.next > lastSequence());

    final List<String> replicated = lines(machines.get(second - 1).exchange());
    assertTrue(replicated.size() > 50, replicated::toString);
    assertEquals(replicated, lossy.books.lines());
    assertEquals(replicated, late.books.lines());
    assertEquals(LENGTHS, lossy.lengths);
    assertTrue(lossy.dropped > 0);
  }

  @Test
  @Tag("slow")
  void shouldJoinFromASnapshotDuringTradingAndAFailover() throws Exception {
    start(3, 64 << 20);
    final int leader = cluster.awaitLeader();
    final int survivor = leader % 3 + 1;
    final SocketAddress requests = serve(survivor, "127.0.0.1", 100_000);
    final SocketAddress snapshots = serveSnapshots("127.0.0.1", TIMEOUT);
    final Subscriber early = new Subscriber(open().bind(loopback()), requests, 0);
    publish(survivor, early);
    trade(300);
    final Subscriber before = join(new Glimpse(snapshots, ""), requests, survivor);
    final Glimpse interrupted = new Glimpse(snapshots, SESSION);
    cluster.stop(leader);
    final Subscriber during = join(interrupted, requests, survivor);
    trade(200);
    awaitExpiries();
    final long last = lastSequence();
    await(() -> subscribers.stream().allMatch(each -> each.next > last));

    assertTrue(early.books.lines().size() > 20, early.books.lines()::toString);
    assertIterableEquals(early.books.lines(), before.books.lines());
    assertIterableEquals(early.books.lines(), during.books.lines());
  }

  @Test
  @Tag("slow")
  void shouldJoinFromASnapshotAfterTheFirstEventsAreGone() throws Exception {
    start(1, 16 << 20);
    trade(300);
    commands.setHalted(SYMBOLS[0], false);
    call();
    commands.newOrder(id(-1), SYMBOLS[0], Side.BUY, MIDDLE - 8 * TICK, 10);
    call();
    for (long quantity = 20; lastSequence() < 100_000; ) {
      for (int i = 0; i < 5_000; i++, quantity += 10) {
        commands.replace(id(-1), id(-1), MIDDLE - 8 * TICK, quantity);
        offer();
      }
      call();
    }
    final Exception lost =
        assertThrows(
            IllegalStateException.class,
            () -> {
              try (FeedReader reader = FeedReader.create(cluster.clientContext())) {
                reader.read(1, (number, timeNs, event, at, length) -> {});
              }
            });
    assertTrue(lost.getMessage().contains("retains events 1 to"), lost::getMessage);
    final Glimpse glimpse = new Glimpse(serveSnapshots("127.0.0.1", TIMEOUT), "");
    final Subscriber late = join(glimpse, serve(1, "127.0.0.1", 100_000), 1);
    trade(200);
    awaitExpiries();
    final long last = lastSequence();
    await(() -> late.next > last);
    assertIterableEquals(lines(machines.get(0).exchange()), late.books.lines());
  }

  /** The rejections put more than a page of other events between the messages. */
  @Test
  @Tag("slow")
  void shouldFindARequestedMessageAmongManyReports() throws Exception {
    start(1, 64 << 20);
    for (int i = 0; i < 20_000; i++) {
      commands.newOrder(id(i), SYMBOLS[0], Side.BUY, i % 2_500 < 500 ? MIDDLE : 1, 10);
      offer();
    }
    call();
    final SocketAddress server = serve(1, "127.0.0.1", 100_000);
    final DatagramChannel channel = open().bind(loopback());
    channel.configureBlocking(false);
    final ByteBuffer response = ByteBuffer.allocate(1 << 16);

    for (final long sequence : List.of(3_006L, lastSequence(), 505L, 506L, 1L, 2_000L)) {
      await(
          () ->
              channel.send(request(SESSION, sequence, 1), server) > 0
                  && channel.receive(response.clear()) != null
                  && response.getLong(10) == sequence);
      // Five messages open the session, and then the reference numbers start at 1.
      assertTrue(sequence == 1 || response.getLong(22 + 11) == sequence - 5);
    }
  }

  @Test
  @Tag("slow")
  void shouldServeSnapshotsDespiteHostileSubscribers() throws Exception {
    start(1, 64 << 20);
    trade(50);
    assertEquals("", converse(connect(serveSnapshots("10.0.0.0/8", TIMEOUT), 1), ""));
    final SocketAddress server = serveSnapshots("127.0.0.0/8", TIMEOUT);
    final String login = "\0/L%16s%10s%20s".formatted("", "OTHER", "1");
    assertEquals("\0\2JS", converse(connect(server, 1), login));
    for (final String garbage : List.of("\0\0", "GET / HTTP/1.1", "\0\1L", "\0\1U", "\0\1O")) {
      assertEquals("", converse(connect(server, 1), garbage));
    }
    final List<Socket> idle = new ArrayList<>();
    for (int i = 0; i < 8; i++) {
      idle.add(connect(server, 2));
    }
    final Socket excess = connect(server, 2);
    final String valid = login.replace("OTHER", SESSION);
    assertEquals("", converse(excess, valid));
    final Glimpse honest = new Glimpse(server, "");
    await(honest::poll);
    assertEquals("", converse(idle.get(0), ""), "a connection without a login is closed");

    cluster.stop(1);
    final String waited =
        converse(connect(serveSnapshots("127.0.0.1", Duration.ofSeconds(3)), 1), valid);
    assertTrue(waited.matches("\0\37A {5}TEST1 {19}1(\0\1H)+"), waited);
  }

  @Test
  @Tag("slow")
  void shouldKeepFewSnapshotsForSubscribersThatDoNotRead() throws Exception {
    start(1, 64 << 20);
    final int orders = 30_000;
    commands.defineAccount("", AccountLimits.ofOpenOrders(orders));
    call();
    for (int i = 0; i < orders; i++) {
      commands.newOrder(id(i), SYMBOLS[0], Side.BUY, MIDDLE, 10);
      offer();
    }
    final SocketAddress server = serveSnapshots("127.0.0.1", TIMEOUT);
    final String login = "\0/L%46s".formatted("1");
    for (int i = 0; i < 4; i++) {
      commands.cancel(id(i), id(i));
      call();
      final Socket stalled = connect(server, 1);
      stalled.getOutputStream().write(login.getBytes(StandardCharsets.US_ASCII));
      stalled.getInputStream().readNBytes(1_000);
    }
    final long next = lastSequence() + 1;
    commands.cancel(id(4), id(4));
    call();

    final String shared = converse(connect(server, 1), login);
    assertTrue(shared.length() > 39 * (orders - 4));
    assertTrue(shared.endsWith("G%20s\0\1Z".formatted(next)), "it is the fourth snapshot");
  }

  @Test
  @Tag("slow")
  void shouldAnswerOnlyValidRequestsOfAllowedNetworksAtALimitedRate() throws Exception {
    start(1, 64 << 20);
    trade(200);
    final DatagramChannel channel = open().bind(loopback());
    channel.configureBlocking(false);
    channel.send(request(SESSION, 1, 1), serve(1, "10.0.0.0/8", 1000));
    await(() -> !warnings.isEmpty());
    assertTrue(warnings.get(0).contains("not allowed"), warnings::toString);

    final SocketAddress server = serve(1, "127.0.0.1", 1000);
    for (final ByteBuffer hostile :
        List.of(
            ByteBuffer.allocate(0),
            request(SESSION, 1, 1).limit(19),
            request(SESSION, 1, 1).limit(21),
            request("TEST2", 1, 1),
            request(SESSION, 0, 1),
            request(SESSION, Long.MIN_VALUE, 1),
            request(SESSION, Long.MAX_VALUE, 0xFFFF),
            request(SESSION, 1_000_000, 1),
            request(SESSION, 1, 0))) {
      channel.send(hostile, server);
    }
    channel.send(request(SESSION, 2, 0xFFFF), server);
    channel.send(request(SESSION, 3, 2), server);
    final ByteBuffer response = ByteBuffer.allocate(1 << 16);
    await(() -> channel.receive(response.clear()) != null);
    assertEquals(2, response.getLong(10));
    assertTrue(response.position() <= 1400, response::toString);
    await(() -> channel.receive(response.clear()) != null);
    assertEquals(request(SESSION, 3, 2), response.limit(20).position(0));

    final SocketAddress limited = serve(1, "127.0.0.1", 1);
    await(
        () ->
            channel.send(request(SESSION, 1, 1), limited) > 0
                && warnings.stream().anyMatch(warning -> warning.contains("rate limit")));
  }

  @Test
  @Tag("slow")
  void shouldNameTheSettingIfTheNodesHaveNoFeed() throws Exception {
    start(1, 0);
    open().send(request(SESSION, 1, 1), serve(1, "127.0.0.1", 1000));
    await(() -> !warnings.isEmpty());
    assertTrue(warnings.get(0).contains("set feed.max.bytes"), warnings::toString);
    publish(1);
    final Exception thrown = assertThrows(IllegalStateException.class, () -> await(() -> false));
    assertTrue(thrown.getMessage().contains("set feed.max.bytes"), thrown::getMessage);
  }

  @Test
  @Tag("slow")
  void shouldServeALateSubscriberOfAMulticastGroupFromTheCommandLine() throws Exception {
    start(1, 64 << 20);
    trade(100);
    final InetSocketAddress server;
    try (DatagramChannel free = DatagramChannel.open().bind(loopback())) {
      server = (InetSocketAddress) free.getLocalAddress();
    }
    final NetworkInterface network = NetworkInterface.getByInetAddress(server.getAddress());
    final DatagramChannel group = DatagramChannel.open(StandardProtocolFamily.INET).bind(null);
    resources.add(group);
    group.join(InetAddress.getByName("239.20.30.42"), network);
    final Subscriber subscriber = new Subscriber(group, server, 0);
    final String[] arguments = {
      "market-data",
      "--nodes=" + cluster.endpoint(1),
      "--cluster=" + cluster.clusterId(),
      "--to=239.20.30.42:" + group.socket().getLocalPort(),
      "--interface=" + network.getName(),
      "--ttl=0",
      "--listen=127.0.0.1:" + server.getPort()
    };
    final FutureTask<Integer> command =
        new FutureTask<>(() -> new CommandLine(new ExchangeCommand()).execute(arguments));
    final Thread thread = new Thread(command);
    thread.start();
    try {
      await(() -> command.isDone() || subscriber.next > lastSequence());
      final Glimpse glimpse = new Glimpse(server, "SYNOD00001");
      await(glimpse::poll);
    } finally {
      thread.interrupt();
    }
    assertEquals(0, command.get());
  }

  @Test
  void shouldMatchNetworks() throws IOException {
    assertTrue(Network.parse("10.1.128.0/17").contains(InetAddress.getByName("10.1.255.3")));
    assertFalse(Network.parse("10.1.128.0/17").contains(InetAddress.getByName("10.1.127.3")));
    assertFalse(Network.parse("10.1.0.1").contains(InetAddress.getByName("10.1.0.0")));
    assertTrue(Network.parse("fd00::/8").contains(InetAddress.getByName("fdff::1")));
    assertFalse(Network.parse("::/0").contains(InetAddress.getByName("10.1.0.0")));
    assertThrows(IllegalArgumentException.class, () -> Network.parse("10.0.0.0/33"));
  }

  private void start(final int size, final long feedBytes) {
    cluster =
        LocalCluster.start(
            size,
            () -> {
              machines.add(new ExchangeMachine(96 << 20));
              return machines.get(machines.size() - 1);
            },
            node -> node.feedMaxBytes(feedBytes));
    client = SynodClient.connect(cluster.clientContext());
    commands.defineAccount("", AccountLimits.ofOpenOrders(4096));
    call();
    for (final long symbol : SYMBOLS) {
      define(symbol, 20);
      call();
    }
  }

  private void define(final long symbol, final int ticks) {
    commands.defineInstrument(
        new InstrumentSpec(symbol, TICK, 10, MIDDLE - ticks * TICK, MIDDLE + ticks * TICK));
  }

  private void trade(final int count) throws IOException {
    for (int i = 0; i < count; i++) {
      encodeRandomCommand();
      call();
      pump();
    }
  }

  private void encodeRandomCommand() {
    final long symbol = SYMBOLS[random.nextInt(SYMBOLS.length)];
    final Side side = random.nextBoolean() ? Side.BUY : Side.SELL;
    final long price = MIDDLE + (side == Side.BUY ? -TICK : TICK) * (random.nextInt(16) - 3);
    final long quantity = 10L * (1 + random.nextInt(20));
    final int kind = prices.isEmpty() ? 999 : random.nextInt(1000);
    final int older = Math.max(0, prices.size() - 1 - random.nextInt(30));
    if (kind < 2) {
      commands.massCancel().symbol(symbol).side(side);
    } else if (kind < 6) {
      define(symbol, 8 + random.nextInt(12));
    } else if (kind < 40) {
      commands.setHalted(symbol, kind < 10);
    } else if (kind < 140) {
      commands.cancel(id(older), id(older));
    } else if (kind < 340) {
      commands.replace(id(older), id(older), kind < 240 ? price : prices.get(older), quantity);
    } else {
      final OrderType type = OrderType.get((short) (kind < 420 ? 1 + kind % 2 : 0));
      final boolean isMarket = type == OrderType.MARKET;
      final TimeInForce timeInForce =
          TimeInForce.get((short) (random.nextInt(3) == 0 ? random.nextInt(4) : 0));
      commands
          .newOrder(id(prices.size()), symbol, side, isMarket ? 0 : price, quantity)
          .orderType(type)
          .timeInForce(isMarket ? TimeInForce.IOC : timeInForce)
          .selfTradePrevention(SelfTradePrevention.get((short) (kind > 850 ? kind % 4 : 0)))
          .expireTimeNs(timeInForce == TimeInForce.GTD && !isMarket ? inMs(50) : 0);
      prices.add(price);
    }
  }

  /** Enters an order that expires after all others, and waits for that. */
  private void awaitExpiries() throws Exception {
    commands.setHalted(SYMBOLS[0], false);
    call();
    final ClientOrderId id = ClientOrderId.of("last");
    commands
        .newOrder(id, SYMBOLS[0], Side.BUY, MIDDLE - 8 * TICK, 10)
        .timeInForce(TimeInForce.GTD)
        .expireTimeNs(inMs(1000));
    call();
    commands.orderQuery(id);
    await(
        () ->
            new ExecutionReportDecoder()
                    .wrapAndApplyHeader(
                        client.query(
                            commands.buffer(),
                            0,
                            commands.length(),
                            ReadConsistency.LINEARIZABLE,
                            TIMEOUT),
                        0,
                        new MessageHeaderDecoder())
                    .status()
                == OrderStatus.EXPIRED);
  }

  private void offer() throws InterruptedException {
    while (client.offer(commands.buffer(), 0, commands.length()) < 0) {
      if (client.poll() == 0) {
        Thread.sleep(1);
      }
    }
  }

  private void call() {
    client.call(commands.buffer(), 0, commands.length(), TIMEOUT);
  }

  private long lastSequence() {
    commands.bookPageQuery(0);
    final DirectBuffer page =
        client.query(
            commands.buffer(), 0, commands.length(), ReadConsistency.LINEARIZABLE, TIMEOUT);
    return new BookPageDecoder()
        .wrapAndApplyHeader(page, 0, new MessageHeaderDecoder())
        .lastSequence();
  }

  private Publisher publish(final int node, final Subscriber... receivers) throws IOException {
    final List<InetSocketAddress> destinations = new ArrayList<>();
    for (final Subscriber receiver : receivers) {
      destinations.add((InetSocketAddress) receiver.live.getLocalAddress());
    }
    final List<String> nodes = new ArrayList<>(List.of(cluster.endpoint(node)));
    cluster.nodeIds().stream().filter(id -> id != node).map(cluster::endpoint).forEach(nodes::add);
    publishers.add(
        new Publisher(
            cluster.clientContext().ingressEndpoints(nodes.toArray(String[]::new)),
            SESSION,
            open(),
            destinations,
            warnings::add));
    return publishers.get(publishers.size() - 1);
  }

  private SocketAddress serve(final int node, final String network, final int maxRate)
      throws IOException {
    final DatagramChannel channel = open().bind(loopback());
    final Thread thread =
        new Thread(
            new RequestServer(
                cluster.clientContext().ingressEndpoints(cluster.endpoint(node)),
                SESSION,
                channel,
                List.of(Network.parse(network)),
                maxRate,
                warnings::add));
    thread.start();
    resources.add(thread::join);
    return channel.getLocalAddress();
  }

  private SocketAddress serveSnapshots(final String network, final Duration timeout)
      throws IOException {
    final ServerSocketChannel channel = ServerSocketChannel.open().bind(loopback());
    final Thread thread =
        new Thread(
            new GlimpseServer(
                cluster::clientContext,
                SESSION,
                channel,
                List.of(Network.parse(network)),
                timeout,
                warnings::add));
    thread.start();
    resources.add(channel);
    resources.add(thread::join);
    return channel.getLocalAddress();
  }

  /** Trades until the snapshot has arrived, and continues its books with a new publisher. */
  private Subscriber join(final Glimpse glimpse, final SocketAddress requests, final int node)
      throws Exception {
    await(
        () -> {
          trade(5);
          return glimpse.poll();
        });
    final Subscriber subscriber =
        new Subscriber(open().bind(loopback()), requests, 0, glimpse.books, glimpse.next);
    publish(node, subscriber);
    return subscriber;
  }

  /** Connects from the address 127.0.0.{@code host}. */
  private Socket connect(final SocketAddress server, final int host) throws IOException {
    final Socket socket = new Socket();
    resources.add(socket);
    socket.bind(new InetSocketAddress("127.0.0." + host, 0));
    socket.connect(server);
    socket.setSoTimeout((int) TIMEOUT.toMillis());
    return socket;
  }

  /** Returns all that the server sends until it closes the connection. */
  private static String converse(final Socket socket, final String request) throws IOException {
    final ByteArrayOutputStream received = new ByteArrayOutputStream();
    try {
      socket.getOutputStream().write(request.getBytes(StandardCharsets.US_ASCII));
      socket.getInputStream().transferTo(received);
    } catch (final SocketException e) {
      // The server resets a connection whose bytes it has not read.
    }
    return received.toString(StandardCharsets.US_ASCII);
  }

  private DatagramChannel open() throws IOException {
    final DatagramChannel channel = DatagramChannel.open();
    resources.add(channel);
    return channel;
  }

  private void pump() throws IOException {
    publishers.forEach(Publisher::poll);
    for (final Subscriber subscriber : subscribers) {
      subscriber.poll();
    }
  }

  private void await(final Callable<Boolean> condition) throws Exception {
    final long startNs = System.nanoTime();
    while (!condition.call()) {
      assertTrue(System.nanoTime() - startNs < TIMEOUT.toNanos(), warnings::toString);
      client.poll();
      pump();
      Thread.sleep(1);
    }
  }

  private static List<String> lines(final Exchange exchange) {
    final List<String> lines = new ArrayList<>();
    for (final Instrument instrument : exchange.instruments()) {
      final InstrumentSpec spec = instrument.spec();
      lines.add(
          Symbols.unpack(spec.symbol())
              + " lot "
              + spec.lotSize()
              + " halted "
              + instrument.isHalted());
      for (final Side side : List.of(Side.BUY, Side.SELL)) {
        for (final Order order : instrument.book().orders(side)) {
          lines.add(
              "%s %d at %d reference %d"
                  .formatted(side, order.leavesQuantity(), order.price(), order.reference()));
        }
      }
    }
    lines.add(exchange.tradeCount() + " trades");
    return lines;
  }

  private static ByteBuffer request(final String session, final long sequence, final int count) {
    return ByteBuffer.allocate(21)
        .put("%10s".formatted(session).getBytes(StandardCharsets.US_ASCII))
        .putLong(sequence)
        .putShort((short) count)
        .flip();
  }

  private static ClientOrderId id(final int number) {
    return new ClientOrderId().set(number);
  }

  private static long inMs(final long delayMs) {
    return TimeUnit.MILLISECONDS.toNanos(System.currentTimeMillis() + delayMs);
  }

  private static InetSocketAddress loopback() {
    return new InetSocketAddress(InetAddress.getLoopbackAddress(), 0);
  }

  /** Downloads a snapshot. */
  private final class Glimpse implements SoupBinTCPClientStatusListener {
    private final ItchBooks books = new ItchBooks();
    private final ITCH50Parser parser = new ITCH50Parser(books);
    private final SoupBinTCPClient soup;
    private long next;
    private boolean hasEnded;

    Glimpse(final SocketAddress server, final String session) throws IOException {
      final SocketChannel channel = SocketChannel.open(server);
      channel.configureBlocking(false);
      soup = new SoupBinTCPClient(channel, this::onMessage, this);
      resources.add(soup);
      final SoupBinTCP.LoginRequest login = new SoupBinTCP.LoginRequest();
      login.setUsername("");
      login.setPassword("");
      login.setRequestedSession(session);
      login.setRequestedSequenceNumber(1);
      soup.login(login);
    }

    boolean poll() throws IOException {
      soup.keepAlive();
      assertTrue(soup.receive() >= 0, warnings::toString);
      return hasEnded;
    }

    private void onMessage(final ByteBuffer message) throws IOException {
      final char type = (char) message.get(message.position());
      assertEquals(type == 'G' ? 21 : (int) LENGTHS.get(type), message.remaining());
      if (type == 'G') {
        next =
            Long.parseLong(
                StandardCharsets.US_ASCII.decode(message).toString().substring(1).strip());
        books.endSnapshot();
      } else {
        parser.message(message);
      }
    }

    @Override
    public void loginAccepted(
        final SoupBinTCPClient session, final SoupBinTCP.LoginAccepted accepted) {
      assertEquals(1, accepted.getSequenceNumber());
    }

    @Override
    public void loginRejected(
        final SoupBinTCPClient session, final SoupBinTCP.LoginRejected rejected) {
      throw new AssertionError("the login was rejected");
    }

    @Override
    public void heartbeatTimeout(final SoupBinTCPClient session) {
      throw new AssertionError("the server is silent");
    }

    @Override
    public void endOfSession(final SoupBinTCPClient session) {
      hasEnded = true;
    }
  }

  /** Starts at the first message or after a snapshot, and drops a share of the live packets. */
  private final class Subscriber implements MoldUDP64ClientStatusListener {
    private final DatagramChannel live;
    private final DatagramChannel requests = open().bind(loopback());
    private final ItchBooks books;
    private final ITCH50Parser parser;
    private final Map<Character, Integer> lengths = new TreeMap<>();
    private final Random losses = new Random(2);
    private final double lossRate;
    private MoldUDP64Client mold;
    private long next;
    private long dropped;
    private boolean dropsNext;

    Subscriber(final DatagramChannel live, final SocketAddress server, final double lossRate)
        throws IOException {
      this(live, server, lossRate, new ItchBooks(), 1);
    }

    Subscriber(
        final DatagramChannel live,
        final SocketAddress server,
        final double lossRate,
        final ItchBooks books,
        final long next)
        throws IOException {
      this.books = books;
      this.next = next;
      parser = new ITCH50Parser(books);
      this.live = live;
      this.lossRate = lossRate;
      live.configureBlocking(false);
      requests.configureBlocking(false);
      requestFrom(server);
      subscribers.add(this);
    }

    void requestFrom(final SocketAddress server) {
      mold = new MoldUDP64Client(live, requests, server, this::onMessage, this, next);
    }

    void poll() throws IOException {
      while (dropsNext ? live.receive(ByteBuffer.allocate(1)) != null : mold.receive()) {
        if (dropsNext) {
          dropped++;
        }
        dropsNext = !dropsNext && losses.nextDouble() < lossRate;
      }
      while (mold.receiveResponse()) {
        // Each response may cause the next request.
      }
    }

    private void onMessage(final ByteBuffer message) throws IOException {
      lengths.put((char) message.get(message.position()), message.remaining());
      parser.message(message);
      next++;
    }

    @Override
    public void state(final MoldUDP64Client session, final MoldUDP64ClientState state) {}

    @Override
    public void downstream(final MoldUDP64Client session, final long sequence, final int count) {}

    @Override
    public void request(final MoldUDP64Client session, final long sequence, final int count) {}

    @Override
    public void endOfSession(final MoldUDP64Client session) {}
  }
}
