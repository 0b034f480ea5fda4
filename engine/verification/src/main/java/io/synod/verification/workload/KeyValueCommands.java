package io.synod.verification.workload;

import io.synod.simulator.CommandSource;
import java.nio.charset.StandardCharsets;
import java.util.random.RandomGenerator;

/**
 * Generates commands for {@link io.synod.verification.workload.KeyValueMachine} on a few keys, so
 * that clients contend. Every written value is unique, and a compare-and-set expects a value that
 * another client may have written.
 */
final class KeyValueCommands implements CommandSource {
  private final int keys;
  private final int clients;
  private final int padding;

  KeyValueCommands(final int keys, final int clients, final int padding) {
    this.keys = keys;
    this.clients = clients;
    this.padding = padding;
  }

  @Override
  public byte[] next(final RandomGenerator random, final int client, final long sequence) {
    final String key = "k" + random.nextInt(keys);
    final String value = value(client, sequence, padding, random);
    final String command =
        switch (random.nextInt(5)) {
          case 0, 1 -> "get " + key;
          case 2 -> "delete " + key;
          case 3 -> "cas " + key + " " + expected(random, clients, sequence) + " " + value;
          default -> "put " + key + " " + value;
        };
    return command.getBytes(StandardCharsets.US_ASCII);
  }

  /**
   * Returns the expected value of a compare-and-set: nil, or a value that some client may have
   * written recently.
   */
  static String expected(final RandomGenerator random, final int clients, final long sequence) {
    return random.nextInt(4) == 0
        ? "nil"
        : random.nextInt(clients) + "." + Math.max(1, sequence - random.nextInt(3));
  }

  /** Returns a value that no other command writes. */
  static String value(
      final int client, final long sequence, final int padding, final RandomGenerator random) {
    final String value = client + "." + sequence;
    return random.nextInt(8) == 0 ? value + "-".repeat(random.nextInt(padding)) : value;
  }
}
