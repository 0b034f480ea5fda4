package io.synod.bench.demo;

import io.synod.bench.process.LoopbackCluster;
import io.synod.bench.run.Market;
import io.synod.cli.UserException;
import io.synod.examples.exchange.fix.FixGateway;
import io.synod.examples.exchange.fix.GatewaySettings;
import io.synod.examples.exchange.protocol.AccountLimits;
import io.synod.examples.exchange.protocol.InstrumentSpec;
import io.synod.examples.exchange.protocol.Prices;
import io.synod.examples.exchange.protocol.Symbols;
import io.synod.net.tls.Identity.Role;
import java.io.IOException;
import java.io.PrintWriter;
import java.math.BigDecimal;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/** The FIX gateway of {@code synod demo --fix}, with one session for the user's account. */
final class DemoGateway implements AutoCloseable {
  /** These limits are small enough for a user to reach them by hand. */
  static final AccountLimits LIMITS =
      new AccountLimits(
          1_000,
          10_000,
          Prices.toUnits(BigDecimal.valueOf(1_000_000)),
          100,
          Long.MAX_VALUE,
          Integer.MAX_VALUE);

  private static final String COMP_ID = "TRADER";

  private final String password = DemoAccounts.newSecret();
  private final Path identity;
  private final FixGateway gateway;

  /** Starts the gateway, which keeps its files in a directory. */
  DemoGateway(final LoopbackCluster cluster, final Path directory, final int port)
      throws IOException {
    identity = cluster.identity(Role.CLIENT, DemoAccounts.TRADER);
    final GatewaySettings settings =
        new GatewaySettings()
            .set(GatewaySettings.PORT, port)
            .session(
                COMP_ID,
                Map.of(
                    GatewaySettings.IDENTITY,
                    identity.toString(),
                    GatewaySettings.PASSWORD,
                    password));
    try {
      gateway = FixGateway.start(settings, directory.resolve("gateway"), cluster::client);
    } catch (final IOException e) {
      throw new UserException(
          "no FIX gateway at port %d: %s; choose another --port".formatted(port, e.getMessage()),
          e);
    }
  }

  /**
   * Prints the settings of a client, and an order to try. The client resets its sequence numbers,
   * because it may have kept those of an earlier demo.
   */
  void describe(final List<InstrumentSpec> instruments, final PrintWriter out) {
    final InstrumentSpec first = instruments.get(0);
    out.printf("%nSettings for a QuickFIX client:%n%n");
    out.println(gateway.clientSettings().replace("<password>", password) + "ResetOnLogon=Y");
    out.printf(
        "%nSymbols: %s%nPrices: %s to %s in steps of %s%nLimits of your account: %s%n",
        instruments.stream()
            .map(spec -> Symbols.unpack(spec.symbol()))
            .collect(Collectors.joining(" ")),
        Market.dollars(first.lowPrice()),
        Market.dollars(first.highPrice()),
        Market.dollars(first.tickSize()),
        DemoAccounts.describe(LIMITS));
    out.printf(
        "Example order, which buys 100 shares at the market (add 60=TransactTime):%n"
            + "  35=D|11=order-1|55=%s|54=1|38=100|40=1|59=3%n",
        Symbols.unpack(first.symbol()));
  }

  /** Prints commands that show the market, in a form that can be pasted into a shell. */
  void describeCommands(final long symbol, final PrintWriter out) {
    final String command =
        (System.getProperty("synod.project") == null ? "synod" : "./ops/synod") + " exchange";

    out.println("Your positions, a book, and the ITCH market data:");
    out.printf("  %s positions --identity=%s%n", command, identity);
    out.printf("  %s depth %s --identity=%s%n", command, Symbols.unpack(symbol), identity);
    out.printf("  %s market-data --identity=%s --to=127.0.0.1:31000%n", command, identity);
  }

  @Override
  public void close() {
    gateway.close();
  }
}
