package io.synod.examples.exchange;

import io.synod.examples.exchange.client.ExchangeCommands;
import io.synod.examples.exchange.codec.ExecutionReportDecoder;
import io.synod.examples.exchange.codec.Flag;
import io.synod.examples.exchange.codec.MessageHeaderDecoder;
import io.synod.examples.exchange.codec.NewOrderDecoder;
import io.synod.examples.exchange.codec.NewOrderEncoder;
import io.synod.examples.exchange.codec.OrderType;
import io.synod.examples.exchange.codec.Reason;
import io.synod.examples.exchange.codec.ReplaceOrderDecoder;
import io.synod.examples.exchange.codec.ResultDecoder;
import io.synod.examples.exchange.codec.SelfTradePrevention;
import io.synod.examples.exchange.codec.Side;
import io.synod.examples.exchange.codec.TimeInForce;
import io.synod.examples.exchange.engine.ExchangeMachine;
import io.synod.examples.exchange.protocol.AccountLimits;
import io.synod.examples.exchange.protocol.ClientOrderId;
import io.synod.examples.exchange.protocol.InstrumentSpec;
import io.synod.examples.exchange.protocol.Messages;
import io.synod.server.NodeContext;
import io.synod.simulator.CommandSource;
import io.synod.simulator.Simulation;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;
import org.agrona.concurrent.UnsafeBuffer;

/** Runs the exchange in simulated clusters with random faults. */
public final class ExchangeSimulation implements Supplier<Simulation<AuditedExchange>> {
  /** The limits are so tight that every run reaches them. */
  static final AccountLimits LIMITS = new AccountLimits(9, 12, 1_500, 3, 700, 1_000);

  private static final long HEAP_BYTES = 1 << 20;
  private static final long START_NS =
      Duration.ofSeconds(Simulation.START_TIME.getEpochSecond()).toNanos();

  private final ExchangeCommands commands = new ExchangeCommands();
  private final byte[] opening = openingSnapshot();

  @Override
  public Simulation<AuditedExchange> get() {
    Simulation<AuditedExchange> simulation =
        Simulation.of(this::newMachine)
            .commands(this::newTraders)
            .queries(this::query)
            .throttle(AuditedExchange::throttle)
            .formatter(new ExchangeFormatter()::format)
            .invariant("the book is not crossed", m -> Invariants.isUncrossed(m.exchange()))
            .outputInvariant("the reports, the market data and the positions agree", Ledger::new);
    for (RiskAudit.Control control : RiskAudit.Control.values()) {
      simulation.invariant(
          "the control " + control + " holds", m -> !m.audit().broken.contains(control));
    }
    return simulation;
  }

  /** Returns an exchange with one instrument, and an account for each principal of a simulation. */
  private static byte[] openingSnapshot() {
    Venue venue = new Venue(HEAP_BYTES, new NodeContext());
    venue.define("", LIMITS);
    for (int client = 0; client < Simulation.MAX_CLIENTS; client++) {
      venue.define(Simulation.principal(client), LIMITS);
    }
    return venue.harness.snapshotRoundTrip();
  }

  AuditedExchange newMachine() {
    ExchangeMachine machine = new ExchangeMachine(HEAP_BYTES);
    ByteBuffer snapshot = ByteBuffer.wrap(opening);
    machine.loadSnapshot((buffer, offset, length) -> buffer.putBytes(offset, snapshot, length));
    return new AuditedExchange(machine);
  }

  CommandSource newTraders() {
    return new Traders();
  }

  /** Clients that learn from their replies and execution reports which of their orders are open. */
  private final class Traders implements CommandSource {
    private final Map<Integer, List<ClientOrderId>> open = new HashMap<>();

    @Override
    public byte[] next(RandomGenerator random, int client, long sequence) {
      if (sequence == 1) {
        // The end of the previous session may have cancelled orders.
        open(client).clear();
        commands.subscribe();
        return commands.toBytes();
      }
      return command(random, client, sequence, open(client));
    }

    @Override
    public void onReply(int client, byte[] command, byte[] reply) {
      UnsafeBuffer request = new UnsafeBuffer(command);
      ResultDecoder result =
          new ResultDecoder()
              .wrapAndApplyHeader(new UnsafeBuffer(reply), 0, new MessageHeaderDecoder());
      int template = new MessageHeaderDecoder().wrap(request, 0).templateId();
      boolean isOpen = result.reason() == Reason.NONE && result.leavesQuantity() > 0;
      if (isOpen && template == NewOrderDecoder.TEMPLATE_ID) {
        open(client).add(read(request, NewOrderDecoder.clientOrderIdEncodingOffset()));
      } else if (isOpen && template == ReplaceOrderDecoder.TEMPLATE_ID) {
        open(client).add(read(request, ReplaceOrderDecoder.clientOrderIdEncodingOffset()));
      }
    }

    @Override
    public void onPush(int client, byte[] message) {
      UnsafeBuffer report = new UnsafeBuffer(message);
      if (new ExecutionReportDecoder()
              .wrapAndApplyHeader(report, 0, new MessageHeaderDecoder())
              .leavesQuantity()
          == 0) {
        ClientOrderId closed = read(report, ExecutionReportDecoder.clientOrderIdEncodingOffset());
        // Without authentication, all clients share one account, which has one subscriber.
        open.values().forEach(ids -> ids.remove(closed));
      }
    }

    private List<ClientOrderId> open(int client) {
      return open.computeIfAbsent(client, key -> new ArrayList<>());
    }

    private ClientOrderId read(UnsafeBuffer message, int field) {
      return new ClientOrderId().read(message, Messages.HEADER_LENGTH + field);
    }
  }

  private byte[] command(
      RandomGenerator random, int client, long sequence, List<ClientOrderId> open) {
    ClientOrderId id = id(client, sequence);
    switch (random.nextInt(24)) {
      case 0 -> commands.subscribe();
      case 1 -> commands.setDayEnd(Messages.END_DAY_NOW);
      case 4 -> {
        commands.massCancel().side(side(random));
        open.clear();
      }
      case 5, 11, 12 -> operate(random, Simulation.principal(client), sequence);
      case 6, 7, 8, 9, 10 -> {
        if (!open.isEmpty()) {
          amend(random, id, open.remove(open.size() - 1));
        } else if (random.nextInt(30) == 0) {
          amend(random, id, id(client, sequence - 1));
        } else {
          newOrder(random, id);
        }
      }
      default -> newOrder(random, id);
    }
    return commands.toBytes();
  }

  /**
   * Restrictions are rarer than their reversals, so that the accounts can trade most of the time.
   */
  private void operate(RandomGenerator random, String principal, long sequence) {
    String name = random.nextInt(3) == 0 ? "" : principal;
    switch (random.nextInt(14)) {
      case 0, 1 -> commands.setHalted(Venue.ACME, random.nextInt(8) == 0);
      case 2, 3, 4, 5 -> commands.setSuspended(name, random.nextInt(6) == 0);
      case 6 ->
          commands
              .killOrders(name)
              .orderId(random.nextBoolean() ? 0 : random.nextLong(sequence + 1));
      case 7 -> commands.closeAccount(name, random.nextInt(3) == 0);
      case 8 ->
          commands.defineInstrument(
              new InstrumentSpec(
                  Venue.ACME,
                  1,
                  1,
                  random.nextInt(4) == 0 ? 95 : 1,
                  random.nextInt(4) == 0 ? 105 : 150));
      case 9 ->
          commands.defineAccount(
              name,
              new AccountLimits(
                  random.nextInt(10),
                  random.nextInt(13),
                  random.nextInt(1_500),
                  random.nextInt(4),
                  random.nextInt(700),
                  random.nextInt(10, 100)));
      default -> commands.defineAccount(name, LIMITS);
    }
  }

  private void amend(RandomGenerator random, ClientOrderId id, ClientOrderId earlier) {
    if (random.nextInt(5) < 2) {
      commands.cancel(id, earlier);
    } else {
      commands.replace(id, earlier, price(random, side(random)), quantity(random));
    }
  }

  private void newOrder(RandomGenerator random, ClientOrderId id) {
    Side side = side(random);
    NewOrderEncoder order =
        commands
            .newOrder(id, Venue.ACME, side, price(random, side), quantity(random))
            .selfTradePrevention(SelfTradePrevention.get((short) random.nextInt(4)))
            .cancelOnDisconnect(random.nextBoolean() ? Flag.YES : Flag.NO);
    switch (random.nextInt(10)) {
      case 0 -> order.orderType(OrderType.MARKET).timeInForce(TimeInForce.IOC).price(0).quantity(2);
      case 1 -> order.orderType(OrderType.POST_ONLY);
      case 2 -> order.timeInForce(TimeInForce.IOC);
      case 3 -> order.timeInForce(TimeInForce.FOK);
      case 4, 5, 6 ->
          order
              .timeInForce(TimeInForce.GTD)
              .expireTimeNs(START_NS + random.nextLong(Duration.ofSeconds(5).toNanos()));
      default -> order.timeInForce(TimeInForce.GTC);
    }
  }

  private byte[] query(RandomGenerator random, int client, long sequence) {
    switch (random.nextInt(3)) {
      case 0 -> commands.depthQuery(Venue.ACME, 3);
      case 1 -> commands.accountQuery("");
      default -> commands.orderQuery(id(client, sequence));
    }
    return commands.toBytes();
  }

  private static ClientOrderId id(int client, long sequence) {
    return ClientOrderId.of(client + "/" + sequence);
  }

  private static Side side(RandomGenerator random) {
    return random.nextBoolean() ? Side.BUY : Side.SELL;
  }

  /** A third of the prices are far beyond the other side, at whose prices the order then trades. */
  private static long price(RandomGenerator random, Side side) {
    long away = random.nextInt(3) == 0 ? -50 : 5L * random.nextInt(-1, 4);
    return side == Side.BUY ? 100 - away : 100 + away;
  }

  private static long quantity(RandomGenerator random) {
    return 1L + random.nextInt(10);
  }
}
