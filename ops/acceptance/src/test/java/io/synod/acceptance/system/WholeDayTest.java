package io.synod.acceptance.system;

import static io.synod.test.Await.polling;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.synod.api.ReadConsistency;
import io.synod.bench.process.Hosts;
import io.synod.bench.process.LoopbackCluster;
import io.synod.cli.AdminClient;
import io.synod.cli.CommandRun;
import io.synod.client.FeedSubscriber;
import io.synod.client.SynodClient;
import io.synod.examples.exchange.client.ExchangeCommands;
import io.synod.examples.exchange.codec.AccountStateDecoder;
import io.synod.examples.exchange.codec.MessageHeaderDecoder;
import io.synod.examples.exchange.codec.Reason;
import io.synod.examples.exchange.codec.ResultDecoder;
import io.synod.examples.exchange.codec.Side;
import io.synod.examples.exchange.codec.TimeInForce;
import io.synod.examples.exchange.protocol.AccountLimits;
import io.synod.examples.exchange.protocol.ClientOrderId;
import io.synod.examples.exchange.protocol.InstrumentSpec;
import io.synod.examples.exchange.protocol.Messages;
import io.synod.examples.exchange.protocol.Symbols;
import io.synod.net.tls.Identity.Role;
import io.synod.server.internal.runtime.metrics.Metric;
import io.synod.test.TestPorts;
import java.io.PrintWriter;
import java.io.Writer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.concurrent.Callable;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import org.agrona.CloseHelper;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Sends the orders of 6.5 hours at 1,000 a second to three processes as fast as they accept them,
 * and prints the live memory and the longest gaps between two replies. The ids are as long as a
 * UUID. Half of the orders are day orders that trade, and the others find no liquidity.
 */
@Tag("slow")
@Tag("day")
class WholeDayTest {
  static final int DIGITS = 8;

  private static final int ORDERS = Integer.getInteger("synod.test.orders", 23_400_000);
  private static final int MEMBERS = 20;
  private static final int WINDOW = 2_000;
  private static final int MAX_UNRECONCILED = 200_000;
  private static final long SYMBOL = Symbols.pack("DAY");
  private static final long CENT = 100;
  private static final long MID = 10_000 * CENT;
  private static final Duration TIMEOUT = Duration.ofMinutes(10);

  private final long dayEndS = Instant.now().plus(Duration.ofHours(12)).getEpochSecond();
  private final ExchangeCommands commands = new ExchangeCommands();
  private final MessageHeaderDecoder header = new MessageHeaderDecoder();
  private final ResultDecoder result = new ResultDecoder();
  private final UnsafeBuffer idText = new UnsafeBuffer(new byte[ClientOrderId.LENGTH]);
  private final ClientOrderId id = ClientOrderId.of("00000000-9dad-11d1-80b4-00c04fd430c8");
  private final SplittableRandom random = new SplittableRandom(1);
  private final DayLedger ledger = new DayLedger(MEMBERS, ORDERS);
  private final List<SynodClient> members = new ArrayList<>();
  private LoopbackCluster cluster;
  private FeedSubscriber feed;
  private Reason expected = Reason.NONE;
  private int inFlight;
  private int nextOrder;
  private long waitingSinceNs;
  private long longestGapNs;

  @AfterEach
  void close() {
    CloseHelper.closeAll(members);
    CloseHelper.closeAll(feed, cluster);
  }

  @Test
  @Timeout(value = 2, unit = TimeUnit.HOURS)
  void shouldRememberEveryOrderOfADayIn2Gib(@TempDir final Path directory) throws Exception {
    open(directory);
    trade("the default capacity", 10, () -> null);
    trade("a raised capacity", 20, this::raiseCapacity);
    for (int percent = 40; percent <= 80; percent += 20) {
      trade("growth", percent, () -> null);
    }
    trade("a snapshot", 90, this::takeSnapshot);
    trade("a failover", 100, this::killAndRestartLeader);

    reconcile();
    await(start(this::checkReplicas));

    longestGapNs = 0;
    expected = Reason.NONE;
    commands.setDayEnd(Messages.END_DAY_NOW);
    members.forEach(this::send);
    ledger.forget(2);
    sendOrder(2);
    pollUntil(() -> inFlight == 0 && ledger.isAccepted(2));
    System.out.printf("trading day: the end of the day: longest gap %.1f ms%n", longestGapNs / 1e6);
  }

  private void open(final Path directory) throws Exception {
    cluster =
        new LoopbackCluster(
            Hosts.LOOPBACK,
            LoopbackCluster.IDS,
            directory,
            TestPorts.cluster(),
            Map.of(
                "feed.max.bytes",
                "2GiB",
                "session.timeout.ms",
                "120000",
                "idle.strategy",
                "back-off"),
            List.of("--application=exchange"));
    cluster.useTls();
    cluster.addJvmFlag("-Xmx4g");
    LoopbackCluster.IDS.forEach(cluster::start);
    try (SynodClient operator = SynodClient.connect(cluster.client("operator"))) {
      commands.defineInstrument(new InstrumentSpec(SYMBOL, CENT, 1, MID / 2, 2 * MID));
      operator.call(commands.buffer(), 0, commands.length(), TIMEOUT);
      for (int member = 0; member < MEMBERS; member++) {
        commands.defineAccount("member" + member, AccountLimits.ofOpenOrders(10_000));
        operator.call(commands.buffer(), 0, commands.length(), TIMEOUT);
        members.add(
            SynodClient.connect(
                cluster
                    .client("member" + member)
                    .queryTimeoutMs(TIMEOUT.toMillis())
                    .replyListener(
                        (sequence, instance, buffer, offset, length) -> onReply(buffer, offset))
                    .queryListener(
                        (number, instance, buffer, offset, length) -> onStatus(buffer, offset))));
      }
    }
    feed = FeedSubscriber.connect(cluster.client("operator"), 1, ledger);
    commands.setDayEnd((int) (dayEndS % TimeUnit.DAYS.toSeconds(1)));
    members.forEach(this::send);
    pollUntil(() -> inFlight == 0);
  }

  /** Sends orders up to a percentage of the day, while another thread performs an operation. */
  private void trade(final String phase, final int percent, final Callable<?> operation)
      throws Exception {
    final long startNs = System.nanoTime();
    final int first = nextOrder;
    final FutureTask<?> task = start(operation);
    longestGapNs = 0;
    while (nextOrder < (long) ORDERS * percent / 100) {
      pollUntil(() -> nextOrder - ledger.acceptedOrders < MAX_UNRECONCILED);
      sendOrder(nextOrder++);
    }
    pollUntil(() -> inFlight == 0);
    System.out.printf(
        "trading day: to order %,d, with %s: %,.0f orders/s, longest gap %.0f ms%n",
        nextOrder,
        phase,
        (nextOrder - first) * 1e9 / (System.nanoTime() - startNs),
        longestGapNs / 1e6);
    await(task);
  }

  private int raiseCapacity() {
    final CommandRun run =
        CommandRun.of(
            "exchange",
            "capacity",
            "--heap-mib=3000",
            "--identity=" + cluster.identity(Role.CLIENT, "operator"));
    assertEquals(0, run.exitCode(), run.err());
    return run.exitCode();
  }

  private long takeSnapshot() throws Exception {
    final int follower = leader() % LoopbackCluster.NODES + 1;
    return cluster
        .admin()
        .takeSnapshot(cluster.endpoint(follower).adminApi(), new PrintWriter(Writer.nullWriter()));
  }

  private int killAndRestartLeader() throws InterruptedException {
    final int leader = leader();
    cluster.kill(leader);
    cluster.awaitExit(leader);
    cluster.start(leader);
    polling(1_000)
        .forever()
        .until(
            () -> {
              final boolean isDone = cluster.isReady(leader);
              if (!isDone) {
                cluster.checkAlive();
              }
              return isDone;
            });
    return leader;
  }

  private int leader() {
    return LoopbackCluster.IDS.stream()
        .filter(node -> cluster.metric(node, Metric.IS_LEADER) == 1)
        .findAny()
        .orElseThrow();
  }

  private void reconcile() {
    for (int member = 0; member < MEMBERS; member++) {
      commands.accountQuery("");
      final DirectBuffer reply =
          members
              .get(member)
              .query(
                  commands.buffer(), 0, commands.length(), ReadConsistency.LINEARIZABLE, TIMEOUT);
      final AccountStateDecoder account =
          new AccountStateDecoder().wrapAndApplyHeader(reply, 0, header);
      final long lastEvent = account.lastEvent();
      final AccountStateDecoder.PositionsDecoder positions = account.positions();
      final long position = positions.hasNext() ? positions.next().netQuantity() : 0;
      pollUntil(() -> feed.nextEventNumber() > lastEvent);
      assertEquals(position, ledger.positions[member]);
    }
    ledger.checkSettled();
    assertEquals(ORDERS, ledger.acceptedOrders);
    expected = Reason.DUPLICATE_CLIENT_ORDER_ID;
    int sampled = 0;
    for (int order = 0; order < ORDERS; order += 23, sampled++) {
      final SynodClient member = members.get(order % MEMBERS);
      commands.orderQuery(id(order));
      offer(
          () ->
              member.offerQuery(
                      commands.buffer(), 0, commands.length(), ReadConsistency.LINEARIZABLE)
                  > 0);
      sendOrder(order);
    }
    pollUntil(() -> inFlight == 0);
    System.out.printf(
        "trading day: reconciled %,d orders and %,d trades; queried and resent %,d orders%n",
        ORDERS, ledger.trades, sampled);
  }

  /** The histogram of the classes counts the objects that survive a full collection. */
  private Void checkReplicas() throws Exception {
    final String jcmd = Path.of(System.getProperty("java.home"), "bin", "jcmd").toString();
    for (final int node : LoopbackCluster.IDS) {
      final Process process =
          new ProcessBuilder(jcmd, Long.toString(cluster.pid(node)), "GC.class_histogram").start();
      final String text =
          new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8).strip();
      final long bytes = Long.parseLong(text.substring(text.lastIndexOf(' ') + 1));
      System.out.printf("trading day: node %d: %,d MiB of live heap%n", node, bytes >> 20);
      assertTrue(bytes <= 2L << 30);
    }
    final List<AdminClient.Hash> hashes =
        polling(1_000).atMost(TIMEOUT).until(this::hashReplicas, WholeDayTest::areOfOneInstance);
    assertEquals(1, hashes.stream().distinct().count(), hashes::toString);
    return null;
  }

  /** The log can grow meanwhile, because a client that reconnects changes the table of sessions. */
  private List<AdminClient.Hash> hashReplicas() throws Exception {
    final List<FutureTask<AdminClient.Hash>> tasks =
        LoopbackCluster.IDS.stream()
            .map(
                node ->
                    start(() -> cluster.admin().fullStateHash(cluster.endpoint(node).adminApi())))
            .toList();
    final List<AdminClient.Hash> hashes = new ArrayList<>();
    for (final FutureTask<AdminClient.Hash> task : tasks) {
      hashes.add(task.get());
    }
    System.out.println("trading day: the replicas report " + hashes);
    return hashes;
  }

  private static boolean areOfOneInstance(final List<AdminClient.Hash> hashes) {
    return hashes.stream().map(AdminClient.Hash::appliedThrough).distinct().count() == 1;
  }

  private void sendOrder(final int order) {
    final boolean trades = order / MEMBERS % 2 == 1;
    final Side side = random.nextBoolean() ? Side.BUY : Side.SELL;
    final long premium = (trades ? random.nextInt(3) : -10) * CENT;
    commands
        .newOrder(
            id(order),
            SYMBOL,
            side,
            side == Side.BUY ? MID + premium : MID - premium,
            100L * random.nextInt(1, 6))
        .timeInForce(trades ? TimeInForce.DAY : TimeInForce.IOC)
        .expireTimeNs(trades ? TimeUnit.SECONDS.toNanos(dayEndS) : 0)
        .label("DESK-001");
    send(members.get(order % MEMBERS));
  }

  private ClientOrderId id(final int order) {
    id.write(idText, 0);
    idText.putNaturalPaddedIntAscii(0, DIGITS, order);
    return id.read(idText, 0);
  }

  private void send(final SynodClient member) {
    offer(() -> member.offer(commands.buffer(), 0, commands.length()) > 0);
  }

  private void offer(final BooleanSupplier attempt) {
    if (inFlight == 0) {
      waitingSinceNs = System.nanoTime();
    }
    pollUntil(() -> inFlight < WINDOW && attempt.getAsBoolean());
    inFlight++;
  }

  private void onReply(final DirectBuffer buffer, final int offset) {
    assertEquals(expected, result.wrapAndApplyHeader(buffer, offset, header).reason());
    final long nowNs = System.nanoTime();
    longestGapNs = Math.max(longestGapNs, nowNs - waitingSinceNs);
    waitingSinceNs = nowNs;
    inFlight--;
  }

  private void onStatus(final DirectBuffer buffer, final int offset) {
    ledger.checkStatus(buffer, offset);
    inFlight--;
  }

  private void pollUntil(final BooleanSupplier condition) {
    final long startNs = System.nanoTime();
    while (!condition.getAsBoolean()) {
      if (feed.poll() + members.stream().mapToInt(SynodClient::poll).sum() == 0) {
        assertTrue(System.nanoTime() - startNs < TIMEOUT.toNanos(), "no progress");
        LockSupport.parkNanos(200_000);
      }
    }
  }

  private static <T> FutureTask<T> start(final Callable<T> operation) {
    final FutureTask<T> task = new FutureTask<>(operation);
    new Thread(task, "operator").start();
    return task;
  }

  private void await(final FutureTask<?> task) throws Exception {
    pollUntil(task::isDone);
    task.get();
  }
}
