package io.synod.verification.workload;

import io.synod.simulator.CommandSource;
import java.nio.charset.StandardCharsets;
import java.util.random.RandomGenerator;

/**
 * Generates commands for {@link io.synod.verification.workload.RegisterMachine}. Every written
 * value is unique, and a compare-and-set expects a value that another client may have written.
 */
final class RegisterCommands implements CommandSource {
  private final int clients;
  private final int padding;

  RegisterCommands(final int clients, final int padding) {
    this.clients = clients;
    this.padding = padding;
  }

  @Override
  public byte[] next(final RandomGenerator random, final int client, final long sequence) {
    final String value = KeyValueCommands.value(client, sequence, padding, random);
    final String command =
        switch (random.nextInt(4)) {
          case 0, 1 -> "read";
          case 2 -> "cas " + KeyValueCommands.expected(random, clients, sequence) + " " + value;
          default -> "write " + value;
        };
    return command.getBytes(StandardCharsets.US_ASCII);
  }
}
