package io.synod.verification.workload;

import io.synod.simulator.CommandSource;
import java.util.random.RandomGenerator;

/**
 * Generates commands for {@link OrderBookMachine}: orders at a few prices, so that they match, and
 * commands for orders that another client may have sent. An order's id determines its symbol.
 */
final class OrderCommands implements CommandSource {
  private static final long IDS_PER_CLIENT = 1_000_000;
  private static final int LATEST = 8;
  private static final int DEPTH = 3;

  private final int symbols;
  private final int clients;

  OrderCommands(final int symbols, final int clients) {
    this.symbols = symbols;
    this.clients = clients;
  }

  @Override
  public byte[] next(final RandomGenerator random, final int client, final long sequence) {
    final long known =
        orderId(random.nextInt(clients), Math.max(1, sequence - random.nextInt(LATEST)));
    return switch (random.nextInt(10)) {
      case 0 -> BookCommand.cancel(symbol(known), known);
      case 1 -> BookCommand.reduce(symbol(known), known, size(random));
      case 2 -> BookCommand.replace(symbol(known), known, price(random), size(random));
      case 3 -> BookCommand.topOfBook(random.nextInt(symbols));
      case 4 -> BookCommand.depth(random.nextInt(symbols), DEPTH);
      default -> newOrder(random, orderId(client, sequence));
    };
  }

  /** Generates a query. The signature is that of {@link CommandSource}. */
  byte[] query(final RandomGenerator random, final int client, final long sequence) {
    final int symbol = random.nextInt(symbols);
    return random.nextBoolean() ? BookCommand.topOfBook(symbol) : BookCommand.depth(symbol, DEPTH);
  }

  private byte[] newOrder(final RandomGenerator random, final long id) {
    return BookCommand.newOrder(
        symbol(id), id, random.nextBoolean(), price(random), size(random), random.nextInt(4) == 0);
  }

  private static long orderId(final int client, final long sequence) {
    return client * IDS_PER_CLIENT + sequence;
  }

  private int symbol(final long orderId) {
    return (int) (orderId % symbols);
  }

  private static long price(final RandomGenerator random) {
    return 100L + random.nextInt(6);
  }

  private static long size(final RandomGenerator random) {
    return 1L + random.nextInt(9);
  }
}
