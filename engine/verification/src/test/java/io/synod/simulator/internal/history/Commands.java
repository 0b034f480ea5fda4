package io.synod.simulator.internal.history;

import io.synod.verification.workload.BookCommand;
import java.util.SplittableRandom;
import java.util.function.Function;

/** Random commands for the objects of these tests. */
final class Commands {
  private Commands() {}

  /** Generates commands for a map. No value is put twice. */
  static Function<SplittableRandom, byte[]> keyValue(final int keys) {
    final String[] last = new String[keys];
    final int[] next = new int[1];
    return random -> {
      final int key = random.nextInt(keys);
      final String value = "v" + next[0]++;
      final String guess = last[key] == null ? "nil" : last[key];
      final String command =
          switch (random.nextInt(10)) {
            case 0 -> "delete k" + key;
            case 1, 2 -> "cas k" + key + " " + guess + " " + value;
            case 3, 4, 5 -> "put k" + key + " " + value;
            default -> "get k" + key;
          };
      if (command.endsWith(value)) {
        last[key] = value;
      }
      return Text.encode(command);
    };
  }

  /** Generates commands for a register. No value is written twice. */
  static Function<SplittableRandom, byte[]> register() {
    final int[] next = new int[1];
    return random -> {
      final int value = next[0]++;
      return Text.encode(
          switch (random.nextInt(10)) {
            case 0, 1 -> "cas " + (value - 1 - random.nextInt(4)) + " " + value;
            case 2, 3, 4 -> "write " + value;
            default -> "read";
          });
    };
  }

  /** Generates commands for an order book. Each order id belongs to one symbol. */
  static Function<SplittableRandom, byte[]> orderBook(final int symbols) {
    final long[] ids = new long[symbols];
    return random -> {
      final int symbolId = random.nextInt(symbols);
      final boolean isBuy = random.nextBoolean();
      final long price = 100L + random.nextInt(6) + (isBuy ? 0 : 2);
      final long size = 1L + random.nextInt(9);
      final long known = 1 + Math.max(0, ids[symbolId] - random.nextInt(20));
      return switch (random.nextInt(10)) {
        case 0 -> BookCommand.cancel(symbolId, known * symbols + symbolId);
        case 1 -> BookCommand.reduce(symbolId, known * symbols + symbolId, size);
        case 2 -> BookCommand.replace(symbolId, known * symbols + symbolId, price, size);
        case 3 -> BookCommand.topOfBook(symbolId);
        case 4 -> BookCommand.depth(symbolId, 5);
        default ->
            BookCommand.newOrder(
                symbolId,
                (1 + ids[symbolId]++) * symbols + symbolId,
                isBuy,
                price,
                size,
                random.nextInt(4) == 0);
      };
    };
  }
}
