package io.synod.bench.demo;

import io.synod.bench.flow.OrderFlow;
import io.synod.bench.run.FlowRun;
import io.synod.bench.run.LoadOptions;
import io.synod.bench.run.Market;
import io.synod.cli.internal.process.LoopbackCluster;
import io.synod.client.ClientContext;
import io.synod.client.SharedSecret;
import io.synod.client.SynodClient;
import io.synod.codec.internal.frame.PrivateFile;
import io.synod.examples.exchange.engine.ExchangeMachine;
import io.synod.examples.exchange.protocol.AccountLimits;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.SecureRandom;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The clients of the demo, each of which authenticates with a secret of its own. */
final class DemoAccounts {
  static final String MAKER = "maker";
  static final String TAKER = "taker";

  /** The account of the user's FIX client. */
  static final String TRADER = "trader";

  private static final int SECRET_BYTES = 16;

  private final Path file;
  private final Map<String, String> secrets;

  /** Reads the secrets of an earlier run in this directory, or creates them. */
  DemoAccounts(final Path directory) throws IOException {
    file = directory.resolve("clients");
    createPrivate(
        file,
        Stream.of(ExchangeMachine.OPERATOR, MAKER, TAKER, TRADER)
            .map(name -> name + "=" + newSecret() + "\n")
            .collect(Collectors.joining()));
    secrets = PrivateFile.pairs(file);
  }

  /** Returns the settings with which the nodes admit only these clients. */
  Map<String, String> nodeSettings() {
    return Map.of("clients.file", file.toString());
  }

  String secret(final String name) {
    return secrets.get(name);
  }

  ClientContext client(final LoopbackCluster cluster, final String name) {
    return cluster.client().credentials(new SharedSecret(name, secret(name)));
  }

  /** Opens the sessions of a load. The taker has its own session if the load consists of orders. */
  FlowRun connect(final LoopbackCluster cluster, final LoadOptions options, final PrintWriter out) {
    return new FlowRun(
        options,
        options.pacing().window(),
        () -> client(cluster, MAKER),
        options.hasBooks() ? () -> client(cluster, TAKER) : null,
        out);
  }

  /** Has the operator define the flow's instruments, the maker, the taker and other accounts. */
  void define(
      final LoopbackCluster cluster, final OrderFlow flow, final Map<String, AccountLimits> more) {
    final AccountLimits maker = flow.limits();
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
            maker.maxReports()));
    try (SynodClient operator = SynodClient.connect(client(cluster, ExchangeMachine.OPERATOR))) {
      new Market(flow).define(operator, accounts);
    }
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

  /** Creates a file that only its owner can read, unless the file exists. */
  static void createPrivate(final Path file, final String text) throws IOException {
    if (!Files.exists(file)) {
      Files.createFile(
          file, PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-------")));
      Files.writeString(file, text);
    }
  }
}
