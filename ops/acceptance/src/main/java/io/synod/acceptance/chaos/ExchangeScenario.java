package io.synod.acceptance.chaos;

import io.synod.acceptance.chaos.Reconciler.ClientView;
import io.synod.acceptance.chaos.Reconciler.Report;
import io.synod.cli.Choice;
import io.synod.cli.UserException;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Random;
import java.util.SplittableRandom;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import quickfix.ConfigError;
import quickfix.FileLogFactory;
import quickfix.MemoryStore;
import quickfix.MessageStore;
import quickfix.SessionID;
import quickfix.SessionSettings;
import quickfix.SocketInitiator;
import quickfix.fix44.MessageFactory;

/**
 * The round of {@code synod chaos --exchange}. FIX clients in this process trade with each other
 * through two gateways, while leaders and gateways are killed. Every step leaves a quorum and one
 * gateway running. The seed chooses the gateways and the moments of the kills.
 */
final class ExchangeScenario {
  /** The steps in their order. The cluster and the clients recover after each. */
  enum Step {
    KILL_LEADER("the leader is killed"),
    KILL_GATEWAY("a gateway is killed, and again while it recovers"),
    KILL_BOTH("the leader and a gateway are killed together"),
    CRASH_HOSTS("the leader is killed; a gateway's host then loses power");

    final String description;

    Step(final String description) {
      this.description = description;
    }

    @Override
    public String toString() {
      return Choice.word(this);
    }
  }

  private static final Duration CALM = Duration.ofSeconds(1);
  private static final Duration SETTLE_TIMEOUT = Duration.ofSeconds(60);
  private static final int MAX_KILL_DELAY_MS = 100;
  private static final String CLIENT_SETTINGS =
      """
      [session]
      ConnectionType=initiator
      BeginString=FIX.4.4
      SenderCompID=%s
      TargetCompID=SYNOD
      SocketConnectHost=%s
      SocketConnectPort=%s
      HeartBtInt=30
      LogonTimeout=60
      ReconnectInterval=1
      NonStopSession=Y
      UseDataDictionary=Y
      DataDictionary=FIX44.xml
      FileLogPath=%s
      """;

  private final RoundPlan plan;
  private final Testbed testbed;
  private final Monitor monitor;
  private final Injector injector;
  private final Venue venue;
  private final Random random;
  private final List<FixTrader> traders = new ArrayList<>();
  private final ScheduledExecutorService timer = Executors.newSingleThreadScheduledExecutor();
  private int gatewayIndex;
  private long reports;
  private int trades;

  ExchangeScenario(
      final RoundPlan plan, final Testbed testbed, final Monitor monitor, final Injector injector) {
    this.plan = plan;
    this.testbed = testbed;
    this.monitor = monitor;
    this.injector = injector;
    venue = new Venue(testbed::clientContext);
    random = new Random(new SplittableRandom(plan.seed()).nextLong());
    gatewayIndex = random.nextInt(Venue.GATEWAYS.size());
  }

  /** Opens the accounts, and starts the clients. They end with this process. */
  void start(final Path directory) throws IOException, InterruptedException {
    monitor.awaitQuorum();
    venue.open();
    for (final int number : Schedule.CLIENTS) {
      traders.add(connect(new FixTrader(number, plan.seed(), directory), directory));
    }
    require(
        () -> traders.stream().allMatch(t -> t.logons() > 0) ? "" : "a client has not logged on");
    schedule();
  }

  /** Runs a step, and checks that only the clients of a killed gateway were logged out. */
  void run(final Step step) throws IOException, InterruptedException {
    try {
      disrupt(step);
    } catch (final UserException e) {
      // A Logout or a Reject explains why a client is not served.
      checkSessions();
      throw e;
    }
  }

  private void disrupt(final Step step) throws IOException, InterruptedException {
    final int leader = monitor.leader();
    final int gateway =
        step == Step.KILL_LEADER ? 0 : Venue.GATEWAYS.get(gatewayIndex++ % Venue.GATEWAYS.size());
    final List<FixTrader> others =
        traders.stream().filter(trader -> Venue.gateway(trader.number) != gateway).toList();
    final int logouts = others.stream().mapToInt(FixTrader::logouts).sum();
    switch (step) {
      case KILL_LEADER -> restart(ChaosFault.KILL_NODE, List.of(leader));
      case KILL_GATEWAY -> killTwice(gateway);
      case KILL_BOTH -> restart(ChaosFault.KILL_NODE, List.of(leader, gateway));
      case CRASH_HOSTS -> {
        testbed.crash(leader);
        Thread.sleep(random.nextInt(MAX_KILL_DELAY_MS));
        restart(
            plan.hasLoopDevices() ? ChaosFault.POWER_LOSS_NODE : ChaosFault.KILL_NODE,
            List.of(gateway));
        testbed.start(leader);
      }
    }
    monitor.awaitRecovery();
    monitor.sleep(CALM);
    require(() -> "");
    if (others.stream().mapToInt(FixTrader::logouts).sum() != logouts) {
      throw new UserException("a client was logged out although its gateway kept running");
    }
  }

  /** Stops the trading, waits for the last reports, and returns the violations. */
  List<String> reconcile() throws IOException, InterruptedException {
    timer.shutdown();
    timer.awaitTermination(SETTLE_TIMEOUT.toSeconds(), TimeUnit.SECONDS);
    // If the clients never settle, the reconciler explains why.
    monitor.poll(SETTLE_TIMEOUT, () -> isSettled() ? "" : "reports are missing");
    final Reconciler reconciler = new Reconciler();
    for (final FixTrader trader : traders) {
      final ClientView view = trader.view();
      final List<String> ids = view.latestReports().stream().map(Report::id).toList();
      reconciler.add(view, venue.read(view.account(), ids));
      reports += view.reports().size();
    }
    require(() -> "");
    trades = reconciler.trades();
    return trades == 0
        ? List.of("the clients have not traded")
        : reconciler.finish(venue.readFeed(traders.get(0).view().account()));
  }

  /** Describes how much {@link #reconcile} has checked. */
  String totals() {
    return "reconciled " + reports + " reports and " + trades + " trades with the market data";
  }

  private boolean isSettled() {
    return traders.stream().allMatch(FixTrader::isSettled)
        && traders.stream()
            .map(FixTrader::view)
            .allMatch(
                view ->
                    view.reports().size() >= venue.read(view.account(), List.of()).lastSequence());
  }

  /** The second kill follows the first response to a resent request. */
  private void killTwice(final int gateway) throws IOException, InterruptedException {
    final FixTrader client =
        traders.stream().filter(t -> Venue.gateway(t.number) == gateway).findFirst().orElseThrow();
    restart(ChaosFault.KILL_NODE, List.of(gateway));
    monitor.awaitService(client.number, System.nanoTime());
    restart(ChaosFault.KILL_NODE, List.of(gateway));
  }

  private void restart(final ChaosFault fault, final List<Integer> hosts)
      throws IOException, InterruptedException {
    final Disruption disruption = new Disruption(fault, hosts, List.of(), 0, Duration.ZERO, "");
    injector.inject(disruption);
    monitor.sleep(Duration.ofMillis(random.nextInt(10 * MAX_KILL_DELAY_MS)));
    injector.heal(disruption);
  }

  @SuppressWarnings("FutureReturnValueIgnored") // A client whose task fails is no longer served.
  private void schedule() {
    final long intervalNs = TimeUnit.SECONDS.toNanos(1) / plan.rate();
    timer.scheduleAtFixedRate(
        () -> traders.forEach(FixTrader::trade), 0, intervalNs, TimeUnit.NANOSECONDS);
  }

  /** Waits for a condition, and fails at once if a client has a session-level problem. */
  private void require(final Monitor.Condition condition) throws IOException, InterruptedException {
    monitor.require(
        () -> {
          checkSessions();
          return condition.obstacle();
        });
  }

  private void checkSessions() {
    for (final FixTrader trader : traders) {
      if (!trader.problems().isEmpty()) {
        throw new UserException(trader.problems().get(0));
      }
    }
  }

  private static FixTrader connect(final FixTrader trader, final Path directory) {
    final String host = EmulatedHost.address(Venue.gateway(trader.number));
    final String text =
        CLIENT_SETTINGS.formatted(
            trader.session.getSenderCompID(), host, Venue.FIX_PORT, directory.resolve("fix"));
    try {
      final SessionSettings settings =
          new SessionSettings(new ByteArrayInputStream(text.getBytes(StandardCharsets.UTF_8)));
      new SocketInitiator(
              trader,
              ExchangeScenario::createStore,
              settings,
              new FileLogFactory(settings),
              new MessageFactory())
          .start();
      return trader;
    } catch (final ConfigError e) {
      throw new IllegalStateException(e);
    }
  }

  /** One thread sends while another resends, and {@link MemoryStore} is not thread-safe. */
  private static MessageStore createStore(final SessionID id) {
    try {
      return new MemoryStore(id) {
        @Override
        public synchronized boolean set(final int sequence, final String message)
            throws IOException {
          return super.set(sequence, message);
        }

        @Override
        public synchronized void get(final int first, final int last, final Collection<String> to)
            throws IOException {
          super.get(first, last, to);
        }
      };
    } catch (final IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
