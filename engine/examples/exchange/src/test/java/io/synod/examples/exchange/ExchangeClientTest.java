package io.synod.examples.exchange;

import static io.synod.examples.exchange.Trader.id;
import static io.synod.examples.exchange.Venue.ACME;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.synod.client.ClientContext;
import io.synod.client.FeedReader;
import io.synod.client.SessionEndedException;
import io.synod.client.SynodClient;
import io.synod.examples.exchange.client.ExchangeClient;
import io.synod.examples.exchange.client.ExchangeCommands;
import io.synod.examples.exchange.client.ExchangeListener;
import io.synod.examples.exchange.client.ReportPosition;
import io.synod.examples.exchange.codec.ExecutionReportDecoder;
import io.synod.examples.exchange.codec.Flag;
import io.synod.examples.exchange.codec.MessageHeaderDecoder;
import io.synod.examples.exchange.codec.Reason;
import io.synod.examples.exchange.codec.ResultDecoder;
import io.synod.examples.exchange.codec.Side;
import io.synod.examples.exchange.protocol.AccountLimits;
import io.synod.examples.exchange.protocol.Messages;
import io.synod.server.internal.storage.datadir.UnsafeMark;
import io.synod.test.DiskImage;
import io.synod.testkit.LocalCluster;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.agrona.DirectBuffer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Tests the native client against real nodes that authenticate their clients. */
@Tag("slow")
@Timeout(120)
class ExchangeClientTest {

  private static final int ORDERS = 4_000;
  private static final int RATE = 5;

  private final ExchangeCommands commands = new ExchangeCommands();
  private final List<Account> polled = new ArrayList<>();
  private LocalCluster cluster;
  private int sessionsPerPrincipal;
  private Path data;
  private long feedBytes = 64 << 20;

  @AfterEach
  void close() {
    polled.forEach(account -> account.client.close());
    if (cluster != null) {
      cluster.close();
    }
  }

  @Test
  void shouldDeliverEachReportOfASweepOnceDespiteAFailoverAndARestart() throws IOException {
    start(3);
    final Account maker = connect("maker");
    final Account taker = connect("taker");
    final Account bystander = connect("bystander");
    for (int i = 0; i < ORDERS; i++) {
      send(
          maker,
          c -> c.newOrder(id("m" + maker.offered), ACME, Side.SELL, 1 + maker.offered % 1_000, 1));
    }
    await(() -> maker.reports.size() == ORDERS);

    // The maker does not poll while its fills are pushed. Then the leader disappears.
    polled.remove(maker);
    send(taker, c -> c.newOrder(id("sweep"), ACME, Side.BUY, 1_000, ORDERS));
    await(() -> taker.reports.size() > 1);
    final int leader = cluster.awaitLeader();
    cluster.isolate(leader);
    cluster.stop(leader);

    // The maker crashes while it catches up.
    maker.failAt = ORDERS + ORDERS / 2;
    polled.add(maker);
    assertThrows(ArithmeticException.class, () -> await(() -> false));
    polled.remove(maker);
    maker.client.synod().detach();
    final Account restarted = connect("maker", maker.client.position());
    await(
        () ->
            maker.reports.size() + restarted.reports.size() >= 2 * ORDERS
                && taker.reports.size() > ORDERS);

    maker.reports.addAll(restarted.reports);
    assertConsecutive(maker.reports, 2 * ORDERS, "m");
    assertConsecutive(taker.reports, ORDERS + 1, "sweep");
    assertEquals(tradeIds(maker.reports), tradeIds(taker.reports));
    assertEquals(LongStream.rangeClosed(1, ORDERS).boxed().toList(), tradeIds(taker.reports));
    assertEquals(List.of(), bystander.reports);
    cluster.awaitSameState();
  }

  @Test
  void shouldRecoverOrExplainIfSomethingIsWrong() throws IOException {
    start(1);
    assertFails("stranger", ReportPosition.OLDEST, "has no account");
    assertFails("maker", new ReportPosition(5, 1), "check that this is the right cluster");
    final Account maker = connect("maker");
    maker.failAt = 1;
    send(maker, c -> c.newOrder(id("m1"), ACME, Side.SELL, 100, 1));
    assertThrows(ArithmeticException.class, () -> await(() -> false));
    maker.failAt = 0;
    await(() -> maker.reports.size() == 1);

    // Another client takes the pushes, so only the account's state reveals the next report.
    final Account latest = connect("maker", ReportPosition.NOW);
    await(latest.client.synod()::isConnected);
    send(latest, c -> c.newOrder(id("m2"), ACME, Side.SELL, 100, 1));
    await(() -> maker.reports.size() == 2 && !latest.reports.isEmpty());
    assertConsecutive(maker.reports, 2, "m");
    assertEquals(maker.reports.subList(1, 2), latest.reports);
  }

  /** The maker's own commands survive, so its session does not notice the loss. */
  @Test
  void shouldRefuseAPositionAfterReportsThatWereLost() throws Exception {
    start(1);
    final Account maker = connect("maker");
    send(maker, c -> c.newOrder(id("m1"), ACME, Side.SELL, 100, 5));
    await(() -> maker.reports.size() == 1);
    final ReportPosition safe = maker.client.position();
    cluster.stop(1);
    final DiskImage image = DiskImage.take(data);
    cluster.restart(1);
    trade("lost");
    await(() -> maker.reports.size() == 2);
    final ReportPosition lost = maker.client.position();

    cluster.stop(1);
    image.rollBack();
    UnsafeMark.write(data);
    cluster.restart(1);
    trade("new1");
    trade("new2");

    assertThrows(IllegalStateException.class, () -> await(() -> maker.reports.size() > 2));
    polled.remove(maker);
    maker.client.close();
    assertFails("maker", lost, "the last safe event is");
    final Account resumed = connect("maker", safe);
    await(() -> resumed.reports.size() == 2);
    assertEquals(List.of(2L, 3L), resumed.reports.stream().map(Report::sequence).toList());
  }

  private void trade(final String orderId) {
    try (SynodClient taker = SynodClient.connect(context("taker"))) {
      call(taker, c -> c.newOrder(id(orderId), ACME, Side.BUY, 100, 1));
    }
  }

  @Test
  void shouldNameTheSettingIfTheNodesHaveNoFeed() throws IOException {
    feedBytes = 0;
    start(1);
    assertFails("maker", ReportPosition.NOW, "set feed.max.bytes");
  }

  @Test
  void shouldHideTheReportsOfOthersInTheFeed() throws Exception {
    start(1);
    enterOrders("maker", 1);
    final List<Integer> lengths = new ArrayList<>();
    while (lengths.size() < 2) {
      lengths.clear();
      try (FeedReader reader = FeedReader.create(context("taker"))) {
        reader.read(4, (n, timeNs, event, at, length) -> lengths.add(length));
      }
    }
    assertEquals(List.of(0, Messages.ITCH_OFFSET + 36), lengths);
  }

  /** A client without a throttle of its own has to wait for the node, and loses its session. */
  @Test
  void shouldHoldAFloodBackBeforeTheLogAndCancelOnDisconnect() throws IOException {
    start(1);
    final Account slow = connect("slow");
    send(slow, c -> c.newOrder(id("m1"), ACME, Side.SELL, 100, 1));
    final long startNs = System.nanoTime();
    try (SynodClient flooder = SynodClient.connect(context("slow"))) {
      for (int i = 0; i < 1_000; i++) {
        commands.newOrder(id("m-" + i), ACME, Side.SELL, 100, 1).cancelOnDisconnect(Flag.YES);
        await(
            () ->
                flooder.poll() >= 0 && flooder.offer(commands.buffer(), 0, commands.length()) > 0);
      }
      assertThrows(SessionEndedException.class, () -> await(() -> flooder.poll() < 0));
    }
    final double allowed = 1 + (RATE + 1) * (1.1 + (System.nanoTime() - startNs) / 1e9);

    send(slow, c -> c.cancel(id("m2"), id("m1")));
    await(() -> slow.reports.stream().anyMatch(report -> report.clientOrderId.equals("m2")));
    final int orders = slow.reports.size() / 2;
    assertConsecutive(slow.reports, 2 * orders, "m");
    assertTrue(orders >= RATE && orders <= allowed, "orders=" + orders);
    assertEquals("m-0", slow.reports.get(orders).clientOrderId);
    commands.massCancel();
    await(() -> slow.client.offer(commands) == ExchangeClient.THROTTLED);
  }

  @Test
  void shouldDeliverNothingAfterTheListenerHasClosedTheClient() throws IOException {
    start(1);
    enterOrders("maker", 3);
    final Account maker = connect("maker");
    maker.beforeStoring = maker.client::close;

    await(() -> !maker.reports.isEmpty());

    assertConsecutive(maker.reports, 1, "m");
  }

  @Test
  void shouldKeepOneAccountFromUsingUpTheSessions() throws IOException {
    sessionsPerPrincipal = 2;
    start(1);
    final List<Account> hogs = Stream.generate(() -> connect("taker")).limit(3).toList();
    final Predicate<Account> isRefused =
        hog -> hog.client.synod().connectionProblem().contains("session.limit.per.principal=2");
    final Predicate<Account> isConnected = account -> account.client.synod().isConnected();
    await(() -> hogs.stream().allMatch(isConnected.or(isRefused)));
    final Account maker = connect("maker");
    await(() -> isConnected.test(maker));

    final List<Account> admitted = hogs.stream().filter(isConnected).toList();
    assertEquals(2, admitted.size());
    polled.remove(admitted.get(0));
    admitted.get(0).client.close();
    await(() -> polled.stream().allMatch(isConnected));
  }

  private void enterOrders(final String name, final int count) {
    try (SynodClient client = SynodClient.connect(context(name))) {
      for (int i = 0; i < count; i++) {
        final String id = "m" + i;
        call(client, c -> c.newOrder(id(id), ACME, Side.SELL, 100, 1));
      }
    }
  }

  private void start(final int nodes) throws IOException {
    final ExchangeNodes exchanges = new ExchangeNodes();
    cluster =
        LocalCluster.startWithTls(
            nodes,
            exchanges::newMachine,
            node ->
                data =
                    exchanges
                        .configure(node)
                        .set("session.timeout.ms", 600_000)
                        .set("session.limit.per.principal", sessionsPerPrincipal)
                        .set("reply.buffer.length", 256 * 1024)
                        .feedMaxBytes(feedBytes)
                        .dataDirectory());
    try (SynodClient operator = SynodClient.connect(context("operator"))) {
      call(operator, c -> c.defineInstrument(Venue.SPEC));
      call(operator, c -> c.defineAccount("maker", AccountLimits.ofOpenOrders(ORDERS)));
      call(operator, c -> c.defineAccount("taker", AccountLimits.ofOpenOrders(1)));
      call(
          operator,
          c -> c.defineAccount("slow", new AccountLimits(1, ORDERS, 1L << 40, ORDERS, 100, RATE)));
      call(operator, c -> c.defineAccount("bystander", Venue.LIMITS));
    }
  }

  private ClientContext context(final String name) {
    return cluster.clientContext(name);
  }

  private Account connect(final String name) {
    return connect(name, ReportPosition.OLDEST);
  }

  private Account connect(final String name, final ReportPosition from) {
    final Account account = new Account();
    account.client = ExchangeClient.connect(context(name), from, account);
    polled.add(account);
    return account;
  }

  private void assertFails(final String name, final ReportPosition from, final String cause) {
    final Account account = connect(name, from);
    final String message =
        assertThrows(IllegalStateException.class, () -> await(() -> false)).getMessage();
    polled.remove(account);
    account.client.close();
    assertTrue(message.contains(cause), message);
  }

  private void call(final SynodClient client, final Consumer<ExchangeCommands> command) {
    command.accept(commands);
    final DirectBuffer reply =
        client.call(commands.buffer(), 0, commands.length(), Duration.ofSeconds(60));
    assertEquals(
        Reason.NONE,
        new ResultDecoder().wrapAndApplyHeader(reply, 0, new MessageHeaderDecoder()).reason());
  }

  private void send(final Account account, final Consumer<ExchangeCommands> command) {
    command.accept(commands);
    await(() -> account.client.offer(commands) > 0);
    account.offered++;
  }

  private void await(final BooleanSupplier condition) {
    final long startNs = System.nanoTime();
    while (!condition.getAsBoolean()) {
      assertTrue(System.nanoTime() - startNs < Duration.ofSeconds(60).toNanos(), "timed out");
      if (polled.stream().mapToInt(account -> account.client.poll()).sum() == 0) {
        LockSupport.parkNanos(100_000);
      }
    }
  }

  private static void assertConsecutive(
      final List<Report> reports, final int count, final String idPrefix) {
    assertEquals(count, reports.size());
    for (int i = 0; i < count; i++) {
      assertEquals(i + 1, reports.get(i).sequence);
      assertTrue(reports.get(i).clientOrderId.startsWith(idPrefix), "another account's report");
    }
  }

  private static List<Long> tradeIds(final List<Report> reports) {
    return reports.stream().map(Report::tradeId).filter(tradeId -> tradeId != 0).toList();
  }

  private record Report(long sequence, String clientOrderId, long tradeId) {}

  private static final class Account implements ExchangeListener {
    private final List<Report> reports = new ArrayList<>();
    private ExchangeClient client;
    private Runnable beforeStoring = () -> {};
    private long failAt;
    private int offered;

    @Override
    public void onReport(final ExecutionReportDecoder report) {
      beforeStoring.run();
      if (report.sequence() == failAt) {
        throw new ArithmeticException("the application cannot store this report");
      }
      reports.add(new Report(report.sequence(), report.clientOrderId(), report.tradeId()));
    }

    @Override
    public void onResult(final long sequence, final ResultDecoder result) {
      assertEquals(Reason.NONE, result.reason());
    }
  }
}
