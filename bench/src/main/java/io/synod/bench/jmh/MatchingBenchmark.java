package io.synod.bench.jmh;

import io.synod.bench.flow.NoOpCommandContext;
import io.synod.bench.flow.OrderFlow;
import io.synod.bench.flow.TradingDays;
import io.synod.examples.exchange.client.ExchangeCommands;
import io.synod.examples.exchange.codec.NewOrderDecoder;
import io.synod.examples.exchange.engine.ExchangeMachine;
import io.synod.examples.exchange.protocol.ClientOrderId;
import io.synod.examples.exchange.protocol.Messages;
import java.util.List;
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
 * Measures the whole state machine of the exchange on an {@link OrderMix}: decoding, risk checks,
 * matching, execution reports, market data and the reply. Each pass through the mix has new ids,
 * and the trading day ends when those of another pass would not fit.
 */
@State(Scope.Thread)
@BenchmarkMode(Mode.AverageTime)
@OutputTimeUnit(TimeUnit.NANOSECONDS)
public class MatchingBenchmark extends ForkedBenchmark {
  private static final int ID_OFFSET =
      Messages.HEADER_LENGTH + NewOrderDecoder.clientOrderIdEncodingOffset();
  private static final int NEW_ORDER_LENGTH = Messages.HEADER_LENGTH + NewOrderDecoder.BLOCK_LENGTH;

  private final ExchangeCommands dayEnd = new ExchangeCommands();
  private final ExchangeMachine machine = TradingDays.afterFirstDay();
  private final NoOpCommandContext context = new NoOpCommandContext();

  @Param private OrderMix.Shares mix;

  private UnsafeBuffer log;
  private int[] offsets;
  private String[] principals;
  private int next;
  private long passes;
  private long tradesPerPass;
  private long passesPerDay;

  /** Defines the instruments and the accounts, and lays out the commands one after another. */
  @Setup
  public void open() {
    final OrderMix recorded = new OrderMix(mix);
    for (final OrderMix.Step step : recorded.definitions()) {
      context.principal(step.principal());
      machine.onCommand(context, new UnsafeBuffer(step.command()), 0, step.command().length);
    }
    final List<OrderMix.Step> steps = recorded.steps();
    tradesPerPass = recorded.tradeCount();
    passesPerDay = OrderFlow.DEFAULT_CAPACITY / recorded.idCount();
    dayEnd.setDayEnd(Messages.END_DAY_NOW);
    log = new UnsafeBuffer(new byte[steps.stream().mapToInt(step -> step.command().length).sum()]);
    offsets = new int[steps.size() + 1];
    principals = new String[steps.size()];
    for (int i = 0; i < steps.size(); i++) {
      final OrderMix.Step step = steps.get(i);
      log.putBytes(offsets[i], step.command());
      offsets[i + 1] = offsets[i] + step.command().length;
      principals[i] = step.principal();
    }
    // The first pass creates the objects of the open orders.
    steps.forEach(step -> exchange());
  }

  /** Completes the pass through the mix, and checks that every pass made the recorded trades. */
  @TearDown
  public void check() {
    while (next != 0) {
      exchange();
    }
    WorkCheck.exactly(0, context.rejections(), "rejected commands");
    WorkCheck.atLeast(1, tradesPerPass, "trades in the mix");
    WorkCheck.exactly(passes * tradesPerPass, machine.exchange().tradeCount(), "trades");
    TradingDays.reportEnded(passes / passesPerDay);
  }

  /** Applies one command. */
  @Benchmark
  public void exchange() {
    context.principal(principals[next]);
    final int length = offsets[next + 1] - offsets[next];
    stampPass(offsets[next] + ID_OFFSET);
    if (length != NEW_ORDER_LENGTH) {
      stampPass(offsets[next] + ID_OFFSET + ClientOrderId.LENGTH);
    }
    machine.onCommand(context, log, offsets[next], length);
    if (++next == principals.length) {
      next = 0;
      if (++passes % passesPerDay == 0) {
        OrderMix.PRINCIPALS.forEach(this::endDay);
      }
    }
  }

  /** Replaces the leading zeros of an id with the number of the pass. */
  private void stampPass(final int idOffset) {
    log.putShort(idOffset + 1, (short) passes);
  }

  private void endDay(final String principal) {
    context.principal(principal);
    machine.onCommand(context, dayEnd.buffer(), 0, dayEnd.length());
  }
}
