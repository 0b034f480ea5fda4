package io.synod.simulator.internal.history;

import java.util.SplittableRandom;
import java.util.function.Function;

/** Random commands for the map of these tests. */
final class Commands {
  private Commands() {}

  /** Generates commands for a map. No value is put twice, and no read shows only a part of one. */
  static Function<SplittableRandom, byte[]> keyValue(final int keys, final boolean hasDeletions) {
    final String[] last = new String[keys];
    final int[] next = new int[1];
    return random -> {
      final int key = random.nextInt(keys);
      final String value = "v" + next[0]++;
      final String guess = last[key] == null ? "nil" : last[key];
      final String command =
          switch (random.nextInt(10)) {
            case 0 -> (hasDeletions ? "delete k" : "get k") + key;
            case 1, 2 -> "cas k" + key + " " + guess + " " + value;
            case 3, 4, 5 -> "put k" + key + " " + value;
            case 6 -> "read k" + key + " " + 8 * random.nextInt(4);
            default -> "get k" + key;
          };
      if (command.endsWith(value)) {
        last[key] = value;
      }
      return Text.encode(command);
    };
  }
}
