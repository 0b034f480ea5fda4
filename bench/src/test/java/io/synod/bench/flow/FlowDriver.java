package io.synod.bench.flow;

import io.synod.bench.load.CommandSupplier;
import io.synod.examples.exchange.client.ExchangeCommands;
import io.synod.examples.exchange.codec.ExecType;
import io.synod.examples.exchange.codec.ExecutionReportDecoder;
import io.synod.examples.exchange.codec.MessageHeaderDecoder;
import io.synod.examples.exchange.codec.Reason;
import io.synod.examples.exchange.engine.Book;
import io.synod.examples.exchange.engine.ExchangeMachine;
import io.synod.examples.exchange.protocol.AccountLimits;
import io.synod.examples.exchange.protocol.Messages;
import org.agrona.DirectBuffer;
import org.agrona.MutableDirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/** Applies a flow to an exchange with a maker and a taker, and counts the outcomes. */
final class FlowDriver extends NoOpCommandContext {
  final ExchangeMachine machine;
  int rejected;
  int unfilled;
  private final int[] reports = new int[ExecType.values().length];
  private final OrderFlow flow;
  private final MessageHeaderDecoder header = new MessageHeaderDecoder();
  private final ExecutionReportDecoder report = new ExecutionReportDecoder();
  private final MutableDirectBuffer command =
      new UnsafeBuffer(new byte[Messages.MAX_REQUEST_LENGTH]);

  FlowDriver(final OrderFlow flow) {
    this(flow, new ExchangeMachine(ExchangeMachine.DEFAULT_HEAP_BYTES));
  }

  FlowDriver(final OrderFlow flow, final ExchangeMachine machine) {
    this.flow = flow;
    this.machine = machine;
    final CommandSupplier definitions = flow.withDefinitions();
    for (int i = 0; i <= flow.instruments().size(); i++) {
      apply(command, definitions.next(command, 0));
    }
    final ExchangeCommands commands = new ExchangeCommands();
    commands.defineAccount("taker", AccountLimits.ofOpenOrders(0));
    apply(commands.buffer(), commands.length());
    commands.subscribe();
    apply(commands.buffer(), commands.length());
    principal("taker");
    apply(commands.buffer(), commands.length());
  }

  /** Applies commands without allocating, and returns the number applied. */
  int run(final int commands) {
    for (int i = 0; i < commands; i++) {
      final int length = flow.next(command, 0);
      if (length == 0) {
        return i;
      }
      principal(flow.isTaker() ? "taker" : "");
      apply(command, length);
    }
    return commands;
  }

  /** Generates a command that the exchange never sees. */
  void lose() {
    flow.next(command, 0);
  }

  int reports(final ExecType type) {
    return reports[type.ordinal()];
  }

  int openOrders() {
    return machine.exchange().account("").openOrders();
  }

  Book book(final int symbol) {
    return machine.exchange().instruments().get(symbol).book();
  }

  @Override
  public void push(
      final long sessionId, final DirectBuffer buffer, final int offset, final int length) {
    reports[report.wrapAndApplyHeader(buffer, offset, header).execType().ordinal()]++;
    unfilled += report.reason() == Reason.NO_LIQUIDITY ? 1 : 0;
  }

  private void apply(final DirectBuffer buffer, final int length) {
    machine.onCommand(this, buffer, 0, length);
    rejected += reason() == Reason.NONE ? 0 : 1;
  }
}
