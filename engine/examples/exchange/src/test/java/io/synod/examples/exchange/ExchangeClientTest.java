package io.synod.examples.exchange;

import static io.synod.examples.exchange.Trader.id;
import static io.synod.examples.exchange.Venue.ACME;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.synod.api.Authoriser.Operation;
import io.synod.api.ReadConsistency;
import io.synod.client.ClientContext;
import io.synod.client.QueryTimeoutException;
import io.synod.client.RejectedException;
import io.synod.client.SynodClient;
import io.synod.examples.exchange.client.ExchangeClient;
import io.synod.examples.exchange.client.ExchangeCommands;
import io.synod.examples.exchange.client.ExchangeListener;
import io.synod.examples.exchange.codec.AccountStateDecoder;
import io.synod.examples.exchange.codec.ExecutionReportDecoder;
import io.synod.examples.exchange.codec.MessageHeaderDecoder;
import io.synod.examples.exchange.codec.Reason;
import io.synod.examples.exchange.codec.ResultDecoder;
import io.synod.examples.exchange.codec.Side;
import io.synod.examples.exchange.engine.ExchangeMachine;
import io.synod.examples.exchange.protocol.AccountLimits;
import io.synod.testkit.LocalCluster;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicBoolean;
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

  private final ExchangeCommands commands = new ExchangeCommands();
  private final List<Account> polled = new ArrayList<>();
  private final AtomicBoolean refusesCommand = new AtomicBoolean();
  private final AtomicBoolean refusesQuery = new AtomicBoolean();

  private final Semaphore authorising = new Semaphore(1);

  private LocalCluster cluster;
  private int sessionsPerPrincipal;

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
    final Account maker = connect("maker", ExchangeClient.OLDEST);
    final Account taker = connect("taker", 1);
    final Account bystander = connect("bystander", 1);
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

    // The maker crashes after it has stored more reports than it has acknowledged.
    maker.failAt = ORDERS + ORDERS / 2;
    maker.acknowledges = false;
    polled.add(maker);
    assertThrows(ArithmeticException.class, () -> await(() -> false));
    polled.remove(maker);
    maker.client.synod().detach();
    final Account restarted = connect("maker", maker.reports.size() + 1L);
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
    await(() -> oldestRetained(restarted) == 2 * ORDERS + 1);
    cluster.awaitSameState();
  }

  @Test
  void shouldRecoverOrExplainIfSomethingIsWrong() throws IOException {
    start(1);
    assertFails("stranger", 1, "has no account");
    assertFails("maker", 5, "check that this is the right cluster");

    final Account maker = connect("maker", 1);
    maker.failAt = 1;
    send(maker, c -> c.newOrder(id("m1"), ACME, Side.SELL, 100, 1));
    assertThrows(ArithmeticException.class, () -> await(() -> false));
    maker.failAt = 0;
    await(() -> oldestRetained(maker) == 2);
    assertConsecutive(maker.reports, 1, "m");
    assertFails("maker", 1, "acknowledged and discarded");

    assertThrows(IllegalArgumentException.class, () -> maker.client.acknowledge(2));
    assertThrows(IllegalArgumentException.class, () -> connect("maker", -1));
  }

  @Test
  void shouldRepeatItsOwnQueryAfterATimeoutAndReportOnlyOthers() throws IOException {
    start(1);
    try (SynodClient other = SynodClient.connect(context("maker"))) {
      call(other, c -> c.newOrder(id("m1"), ACME, Side.SELL, 100, 1));
    }
    final Account maker = new Account();
    maker.client = ExchangeClient.connect(context("maker").queryTimeoutMs(200), 1, maker);
    polled.add(maker);

    authorising.acquireUninterruptibly();
    try {
      await(maker.client.synod()::isConnected);
      commands.accountQuery("");
      assertEquals(2, maker.client.offerQuery(commands));
      final String message =
          assertThrows(QueryTimeoutException.class, () -> await(() -> false)).getMessage();
      assertTrue(message.contains("number=2 "), message);
    } finally {
      authorising.release();
    }
    await(() -> maker.reports.size() == 1);
  }

  @Test
  void shouldRepeatItsOwnRequestsAfterTheyAreRejected() throws IOException {
    start(1);
    final Account maker = connect("maker", 1);
    maker.acknowledges = false;
    send(maker, c -> c.newOrder(id("m1"), ACME, Side.SELL, 100, 1));
    await(() -> maker.reports.size() == 1 && !maker.client.synod().hasInFlightCommands());

    refusesCommand.set(true);
    maker.client.acknowledge(1);
    assertThrows(RejectedException.class, () -> await(() -> false));
    await(() -> oldestRetained(maker) == 2);

    refusesQuery.set(true);
    assertThrows(RejectedException.class, () -> await(() -> false));
    // Another session takes the pushes, so only a query can deliver the next report.
    try (SynodClient other = SynodClient.connect(context("maker"))) {
      call(other, c -> c.subscribe());
      call(other, c -> c.newOrder(id("m2"), ACME, Side.SELL, 100, 1));
    }
    await(() -> maker.reports.size() == 2);
  }

  /** Without an acknowledgement, an account with a backlog would never get another report. */
  @Test
  void shouldAcknowledgeTheReportsThatWereProcessedBeforeARestart() throws IOException {
    start(1);
    enterOrders("maker", 2);

    final Account restarted = connect("maker", 3);

    await(() -> oldestRetained(restarted) == 3);
    assertEquals(List.of(), restarted.reports);
  }

  @Test
  void shouldRepeatAReportIfTheListenerAcknowledgesItAndThenThrows() throws IOException {
    start(1);
    enterOrders("maker", 1);
    final Account maker = connect("maker", 1);
    maker.beforeStoring = () -> maker.client.acknowledge(1);
    maker.failAt = 1;

    // The retries give a wrong acknowledgement enough time to take effect.
    for (int i = 0; i < 10; i++) {
      assertThrows(ArithmeticException.class, () -> await(() -> false));
    }
    maker.failAt = 0;

    await(() -> oldestRetained(maker) == 2);
    assertConsecutive(maker.reports, 1, "m");
  }

  @Test
  void shouldDeliverNothingAfterTheListenerHasClosedTheClient() throws IOException {
    start(1);
    enterOrders("maker", 3);
    final Account maker = connect("maker", 1);
    maker.beforeStoring = maker.client::close;

    await(() -> !maker.reports.isEmpty());

    assertConsecutive(maker.reports, 1, "m");
  }

  @Test
  void shouldKeepOneAccountFromUsingUpTheSessions() throws IOException {
    sessionsPerPrincipal = 2;
    start(1);
    final List<Account> hogs = Stream.generate(() -> connect("taker", 1)).limit(3).toList();
    final Predicate<Account> isRefused =
        hog -> hog.client.synod().connectionProblem().contains("session.limit.per.principal=2");
    final Predicate<Account> isConnected = account -> account.client.synod().isConnected();
    await(() -> hogs.stream().allMatch(isConnected.or(isRefused)));
    final Account maker = connect("maker", 1);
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
    cluster =
        LocalCluster.startWithTls(
            nodes,
            () -> new ExchangeMachine(ExchangeMachine.DEFAULT_HEAP_BYTES),
            node ->
                node.set("session.timeout.ms", 600_000)
                    .set("session.limit.per.principal", sessionsPerPrincipal)
                    .set("reply.buffer.length", 256 * 1024)
                    .authoriser(
                        (operation, principal, buffer, offset, length) -> refusal(operation)));
    try (SynodClient operator = SynodClient.connect(context("operator"))) {
      call(operator, c -> c.defineInstrument(Venue.SPEC));
      call(operator, c -> c.defineAccount("maker", AccountLimits.ofCapacity(ORDERS, 2 * ORDERS)));
      call(operator, c -> c.defineAccount("taker", AccountLimits.ofCapacity(1, ORDERS + 1)));
      call(operator, c -> c.defineAccount("bystander", Venue.LIMITS));
    }
  }

  private String refusal(final Operation operation) {
    authorising.acquireUninterruptibly();
    authorising.release();
    final AtomicBoolean refuses = operation == Operation.COMMAND ? refusesCommand : refusesQuery;
    return refuses.getAndSet(false) ? "not now" : null;
  }

  private ClientContext context(final String name) {
    return cluster.clientContext(name);
  }

  private Account connect(final String name, final long from) {
    final Account account = new Account();
    account.client = ExchangeClient.connect(context(name), from, account);
    polled.add(account);
    return account;
  }

  private void assertFails(final String name, final long from, final String cause) {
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

  private long oldestRetained(final Account account) {
    commands.accountQuery("");
    final DirectBuffer state =
        account
            .client
            .synod()
            .query(
                commands.buffer(),
                0,
                commands.length(),
                ReadConsistency.LINEARIZABLE,
                Duration.ofSeconds(60));
    return new AccountStateDecoder()
        .wrapAndApplyHeader(state, 0, new MessageHeaderDecoder())
        .firstSequence();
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
    private boolean acknowledges = true;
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
      if (acknowledges) {
        client.acknowledge(report.sequence());
      }
    }

    @Override
    public void onResult(final long sequence, final ResultDecoder result) {
      assertEquals(Reason.NONE, result.reason());
    }
  }
}
