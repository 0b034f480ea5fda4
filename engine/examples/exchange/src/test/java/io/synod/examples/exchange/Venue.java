package io.synod.examples.exchange;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.synod.api.EventFilter;
import io.synod.examples.exchange.codec.ExecutionReportDecoder;
import io.synod.examples.exchange.codec.Reason;
import io.synod.examples.exchange.engine.ExchangeMachine;
import io.synod.examples.exchange.protocol.AccountLimits;
import io.synod.examples.exchange.protocol.InstrumentSpec;
import io.synod.examples.exchange.protocol.Messages;
import io.synod.examples.exchange.protocol.Symbols;
import io.synod.server.NodeContext;
import io.synod.testkit.StateMachineHarness;
import java.util.Arrays;
import java.util.List;

/** An exchange in a harness, with an operator and one instrument. */
public final class Venue {
  public static final long ACME = Symbols.pack("ACME");

  /** Every price from 1 to 1,000 and every quantity is valid. */
  public static final InstrumentSpec SPEC = new InstrumentSpec(ACME, 1, 1, 1, 1_000);

  public static final AccountLimits LIMITS = AccountLimits.ofOpenOrders(100);

  public final StateMachineHarness<ExchangeMachine> harness;
  public final Trader operator;

  public Venue() {
    this(ExchangeMachine.DEFAULT_HEAP_BYTES, new NodeContext());
  }

  public Venue(final long heapBytes, final NodeContext settings) {
    harness = StateMachineHarness.of(() -> new ExchangeMachine(heapBytes), settings);
    operator = connect(ExchangeMachine.OPERATOR);
    assertEquals(Reason.NONE, list(SPEC));
  }

  /** Opens a session, which is not subscribed. */
  public Trader connect(final String principal) {
    return new Trader(harness, harness.openSession(principal));
  }

  /** Defines an account with ample limits, and returns a session that is subscribed to it. */
  public Trader open(final String name) {
    return open(name, LIMITS);
  }

  public Trader open(final String name, final AccountLimits limits) {
    assertEquals(Reason.NONE, define(name, limits));
    final Trader trader = connect(name);
    assertEquals(Reason.NONE, trader.send(commands -> commands.subscribe()));
    return trader;
  }

  public Reason define(final String name, final AccountLimits limits) {
    return operator.send(commands -> commands.defineAccount(name, limits));
  }

  public Reason list(final InstrumentSpec spec) {
    return operator.send(commands -> commands.defineInstrument(spec));
  }

  public Reason halt(final boolean isHalted) {
    return operator.send(commands -> commands.setHalted(ACME, isHalted));
  }

  /** Returns the execution reports that a principal can read in the event feed. */
  public List<ExecutionReportDecoder> feed(final String principal) {
    final EventFilter filter = ExchangeMachine.eventFilter();
    return harness.events().stream()
        .filter(event -> event.capacity() == Messages.REPORT_LENGTH)
        .filter(event -> filter.isVisible(principal, event, 0, event.capacity()))
        .map(event -> Trader.report(event, 0))
        .toList();
  }

  /** Returns the ITCH messages in the event feed. */
  public List<byte[]> marketData() {
    return harness.events().stream()
        .filter(event -> Messages.marketDataSequence(event, 0, event.capacity()) > 0)
        .map(event -> Arrays.copyOfRange(event.byteArray(), Messages.ITCH_OFFSET, event.capacity()))
        .toList();
  }

  /** Returns the levels of ACME, such as {@code BUY 10@99, SELL 5@101}. */
  public String depth() {
    return operator.depth(ACME);
  }
}
