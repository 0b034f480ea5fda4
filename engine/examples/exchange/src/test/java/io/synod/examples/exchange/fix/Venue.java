package io.synod.examples.exchange.fix;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.synod.api.ReadConsistency;
import io.synod.client.AsyncClient;
import io.synod.client.ClientContext;
import io.synod.client.SynodClient;
import io.synod.examples.exchange.ExchangeNodes;
import io.synod.examples.exchange.client.ExchangeCommands;
import io.synod.examples.exchange.codec.AccountStateDecoder;
import io.synod.examples.exchange.codec.MessageHeaderDecoder;
import io.synod.examples.exchange.codec.Reason;
import io.synod.examples.exchange.codec.ResultDecoder;
import io.synod.examples.exchange.codec.Side;
import io.synod.examples.exchange.protocol.AccountLimits;
import io.synod.examples.exchange.protocol.ClientOrderId;
import io.synod.examples.exchange.protocol.InstrumentSpec;
import io.synod.examples.exchange.protocol.Symbols;
import io.synod.testkit.LocalCluster;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.Map;
import java.util.stream.Stream;
import org.agrona.DirectBuffer;

/** An exchange in this process that has TLS and lists ACME. */
final class Venue implements AutoCloseable {
  static final String PASSWORD = "open-sesame";

  private static final Duration TIMEOUT = Duration.ofSeconds(60);

  final LocalCluster cluster;
  private final ExchangeCommands commands = new ExchangeCommands();
  private final Path directory;
  private final AsyncClient operator;
  private int accounts;

  Venue(final int size, final Path directory) {
    this.directory = directory;
    final ExchangeNodes exchanges = new ExchangeNodes();
    cluster =
        LocalCluster.startWithTls(
            size, exchanges::newMachine, node -> exchanges.configure(node).feedMaxBytes(16 << 20));
    operator = AsyncClient.launch(cluster.clientContext("operator"));
    list("ACME");
  }

  ClientContext context() {
    return cluster.clientContext();
  }

  /** Lists an instrument with a tick of 0.01 and a band from 50 to 150. */
  void list(final String symbol) {
    commands.defineInstrument(new InstrumentSpec(Symbols.pack(symbol), 100, 1, 500_000, 1_500_000));
    call(operator);
  }

  /** Opens an account, and returns its name. */
  String open() {
    return open(AccountLimits.ofOpenOrders(4096));
  }

  String open(final AccountLimits limits) {
    final String name = "t" + accounts++;
    commands.defineAccount(name, limits);
    call(operator);
    return name;
  }

  /** Returns the gateway's settings for an account. */
  Map<String, String> session(final String name) {
    final String identity = cluster.certificate(name).toString();
    return Map.of(GatewaySettings.IDENTITY, identity, GatewaySettings.PASSWORD, PASSWORD);
  }

  /** Returns the settings of a gateway for some accounts, on a free port and without fsync. */
  GatewaySettings settings(final String... names) {
    final GatewaySettings settings =
        new GatewaySettings().set(GatewaySettings.PORT, 0).set(GatewaySettings.SYNC, "N");
    Stream.of(names).forEach(name -> settings.session(name, session(name)));
    return settings;
  }

  /** Enters an order for an account without FIX, and with a request id if that is not 0. */
  void order(final String name, final String id, final Side side, final long requestId) {
    try (AsyncClient client = AsyncClient.launch(cluster.clientContext(name))) {
      commands
          .newOrder(ClientOrderId.of(id), Symbols.pack("ACME"), side, 1_000_000, 1)
          .requestId(requestId);
      call(client);
    }
  }

  /** Has another account fill the event feed with rejections, until the first events are gone. */
  void overflowTheFeed() throws InterruptedException {
    try (SynodClient client = SynodClient.connect(cluster.clientContext(open()))) {
      commands.cancel(ClientOrderId.of("a"), ClientOrderId.of("b"));
      for (int i = 0; i < 100_000; i++) {
        while (client.offer(commands.buffer(), 0, commands.length()) < 0) {
          Thread.sleep(client.poll() == 0 ? 1 : 0);
        }
      }
      client.call(commands.buffer(), 0, commands.length(), TIMEOUT);
    }
  }

  AccountStateDecoder state(final String name) {
    commands.accountQuery(name);
    final DirectBuffer reply =
        operator
            .query(commands.buffer(), 0, commands.length(), ReadConsistency.LINEARIZABLE, TIMEOUT)
            .buffer();
    return new AccountStateDecoder().wrapAndApplyHeader(reply, 0, new MessageHeaderDecoder());
  }

  Path privateFile(final String name, final String content) throws IOException {
    final Path file = Files.writeString(directory.resolve(name), content);
    return Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rw-------"));
  }

  @Override
  public void close() {
    operator.close();
    cluster.close();
  }

  private void call(final AsyncClient client) {
    final DirectBuffer reply = client.call(commands.buffer(), 0, commands.length(), TIMEOUT);
    assertEquals(
        Reason.NONE,
        new ResultDecoder().wrapAndApplyHeader(reply, 0, new MessageHeaderDecoder()).reason());
  }
}
