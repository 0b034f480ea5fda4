package io.synod.bench.jmh;

import io.synod.bench.flow.FlowProfile;
import io.synod.bench.flow.GeneratedFlow;
import io.synod.bench.flow.NoOpCommandContext;
import io.synod.bench.flow.TradingDays;
import io.synod.bench.load.CommandSupplier;
import io.synod.examples.exchange.codec.Reason;
import io.synod.examples.exchange.engine.ExchangeMachine;
import java.util.concurrent.TimeUnit;
import org.agrona.concurrent.UnsafeBuffer;
import org.openjdk.jmh.annotations.Benchmark;
import org.openjdk.jmh.annotations.BenchmarkMode;
import org.openjdk.jmh.annotations.Mode;
import org.openjdk.jmh.annotations.OutputTimeUnit;
import org.openjdk.jmh.annotations.Param;
import org.openjdk.jmh.annotations.Scope;
import org.openjdk.jmh.annotations.Setup;
import org.openjdk.jmh.annotations.State;
import org.openjdk.jmh.annotations.TearDown;

/**
 * Measures the exchange under a generated flow. The cost of generating the flow is measured
 * separately, so that it can be subtracted.
 */
@State(Scope.Thread)
@BenchmarkMode(Mode.AverageTime)
@OutputTimeUnit(TimeUnit.NANOSECONDS)
public class ExchangeBenchmark extends ForkedBenchmark {
  private static final int SYMBOLS = 64;
  private static final int ORDERS_PER_SYMBOL = 512;
  private static final long SEED = 1;
  private static final int FILLED = 200_000;

  /** Every profile trades far more often than this. */
  private static final int MAX_COMMANDS_PER_TRADE = 1000;

  private final UnsafeBuffer command = new UnsafeBuffer(new byte[256]);
  private final NoOpCommandContext context = new NoOpCommandContext();

  @Param({"ITCH", "MARKET_MAKER"})
  private FlowProfile profile;

  private GeneratedFlow orders;
  private CommandSupplier flow;
  private ExchangeMachine machine;
  private long applied;

  /** Fills the books with orders. */
  @Setup
  public void open() {
    orders = new GeneratedFlow(profile, SYMBOLS, ORDERS_PER_SYMBOL, 1, SEED);
    flow = orders.withDefinitions();
    machine = TradingDays.afterFirstDay();
    for (int i = 0; i < FILLED; i++) {
      flowAndApply();
    }
  }

  /** Checks that the exchange accepted every command, and that orders traded. */
  @TearDown
  public void check() {
    WorkCheck.exactly(0, context.rejections(), "rejected commands");
    WorkCheck.atLeast(applied / MAX_COMMANDS_PER_TRADE, machine.exchange().tradeCount(), "trades");
    TradingDays.reportEnded(applied > FILLED ? orders.endedDays() : 0);
  }

  /** Generates a command and applies it. */
  @Benchmark
  public Reason flowAndApply() {
    final int length = flow.next(command, 0);
    machine.onCommand(context, command, 0, length);
    applied++;
    return context.reason();
  }

  /** Generates a command without applying it. */
  @Benchmark
  public int flowAlone() {
    return flow.next(command, 0);
  }
}
