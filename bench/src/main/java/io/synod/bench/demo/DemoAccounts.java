package io.synod.bench.demo;

import io.synod.bench.process.LoopbackCluster;
import io.synod.bench.run.FlowRun;
import io.synod.bench.run.LoadOptions;
import io.synod.bench.run.Market;
import io.synod.examples.exchange.engine.ExchangeMachine;
import io.synod.examples.exchange.protocol.AccountLimits;
import java.io.PrintWriter;
import java.security.SecureRandom;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.Locale;
import java.util.Map;

/** The clients of the demo, each of which has a certificate of its own. */
final class DemoAccounts {
  static final String MAKER = "maker";
  static final String TAKER = "taker";

  /** The account of the user's FIX client. */
  static final String TRADER = "trader";

  private static final int SECRET_BYTES = 16;

  private DemoAccounts() {}

  /** Opens the sessions of a load. The taker has its own session if the load consists of orders. */
  static FlowRun connect(
      final LoopbackCluster cluster, final LoadOptions options, final PrintWriter out) {
    return new FlowRun(
        options,
        options.pacing().window(),
        () -> cluster.client(MAKER),
        options.hasBooks() ? () -> cluster.client(TAKER) : null,
        out);
  }

  /** Defines the instruments and the accounts, and cancels the orders of an earlier load. */
  static void prepare(
      final LoopbackCluster cluster,
      final FlowRun flow,
      final AccountLimits maker,
      final Map<String, AccountLimits> more) {
    final Map<String, AccountLimits> accounts = new LinkedHashMap<>(more);
    accounts.put(MAKER, maker);
    // The taker's orders never rest.
    accounts.put(
        TAKER,
        new AccountLimits(
            maker.maxOrderQuantity(),
            maker.maxPosition(),
            maker.maxNotional(),
            0,
            Long.MAX_VALUE,
            Integer.MAX_VALUE));
    flow.define(cluster.client(ExchangeMachine.OPERATOR), accounts);
    flow.clearAccounts();
  }

  /** Describes the risk limits in one line. */
  static String describe(final AccountLimits limits) {
    return limits.maxPosition() == Long.MAX_VALUE
        ? String.format(Locale.ROOT, "%,d open orders", limits.maxOpenOrders())
        : String.format(
            Locale.ROOT,
            "order %,d, position %,d, open notional $%,.0f",
            limits.maxOrderQuantity(),
            limits.maxPosition(),
            Market.dollars(limits.maxNotional()));
  }

  static String newSecret() {
    final byte[] random = new byte[SECRET_BYTES];
    new SecureRandom().nextBytes(random);
    return HexFormat.of().formatHex(random);
  }
}
