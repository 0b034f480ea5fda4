package io.synod.examples.exchange.guide;

import io.synod.client.ClientContext;
import io.synod.examples.exchange.client.ExchangeClient;
import io.synod.examples.exchange.client.ExchangeCommands;
import io.synod.examples.exchange.client.ExchangeListener;
import io.synod.examples.exchange.client.ReportPosition;
import io.synod.examples.exchange.codec.ExecutionReportDecoder;
import io.synod.examples.exchange.codec.Side;
import io.synod.examples.exchange.codec.TimeInForce;
import io.synod.examples.exchange.protocol.ClientOrderId;
import io.synod.examples.exchange.protocol.Symbols;

/** Trades on the exchange with its native client. */
public final class TradingExample implements ExchangeListener, AutoCloseable {
  private final ExchangeCommands commands = new ExchangeCommands();
  private final ExchangeClient client;
  private String awaitedId = "";
  private long filled;

  /** The context has the certificate of the account. */
  public TradingExample(ClientContext context) {
    client = ExchangeClient.connect(context, ReportPosition.NOW, this);
  }

  /** Sends an immediate-or-cancel order, and returns the number of shares that it bought. */
  public long buy(String id, String symbol, long price, long quantity) {
    commands
        .newOrder(ClientOrderId.of(id), Symbols.pack(symbol), Side.BUY, price, quantity)
        .timeInForce(TimeInForce.IOC);
    while (client.offer(commands) < 0) {
      client.poll();
    }
    awaitedId = id;
    while (!awaitedId.isEmpty()) {
      client.poll();
    }
    return filled;
  }

  @Override
  public void onReport(ExecutionReportDecoder report) {
    if (report.clientOrderId().equals(awaitedId) && report.leavesQuantity() == 0) {
      filled = report.filledQuantity();
      awaitedId = "";
    }
  }

  @Override
  public void close() {
    client.close();
  }
}
