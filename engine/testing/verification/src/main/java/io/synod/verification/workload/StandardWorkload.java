package io.synod.verification.workload;

import io.synod.api.StateMachine;
import io.synod.simulator.CommandSource;
import io.synod.simulator.internal.history.LinearizabilitySearch;
import io.synod.simulator.internal.history.Text;
import io.synod.simulator.internal.plan.SeededRandom;
import io.synod.simulator.internal.plan.SimulationPlan;
import io.synod.simulator.internal.plan.Workload;
import java.util.random.RandomGenerator;

/**
 * The workload with which Synod verifies itself: clients that contend for the keys of a {@link
 * KeyValueMachine}. Every written value is unique, and a compare-and-set expects a value that
 * another client may have written.
 */
public final class StandardWorkload implements Workload {
  /** From this number of keys, every value is padded, so that snapshots have several parts. */
  private static final int MANY_KEYS = 32;

  private static final int[] KEY_COUNTS = {1, 2, 4, MANY_KEYS};
  private static final int MAX_SHORT_READ = 256;
  private static final int MAX_LONG_READ = SimulationPlan.MAX_WORKLOAD_REPLY_LENGTH;
  private static final long MIN_SEARCH_STEPS = 50_000;
  private static final long STEPS_PER_COMMAND = 4;

  private final int keys;

  /** Creates a workload on a number of keys. With one key, all commands contend. */
  public StandardWorkload(final int keys) {
    this.keys = keys;
  }

  /** Returns the plan of a seed, with this workload on a number of keys that the seed selects. */
  public static SimulationPlan plan(final long seed) {
    final SeededRandom random = new SeededRandom(SeededRandom.mix(seed ^ 0xB00C));
    final int keys = KEY_COUNTS[random.nextInt(KEY_COUNTS.length)];
    return SimulationPlan.draw(seed).withWorkload(new StandardWorkload(keys));
  }

  @Override
  public StateMachine machine() {
    return new KeyValueMachine();
  }

  @Override
  public CommandSource commands(final int clients, final int padding) {
    return (random, client, sequence) -> {
      final String key = key(random);
      final boolean isPadded = keys >= MANY_KEYS || random.nextInt(8) == 0;
      final String value =
          client + "." + sequence + "-".repeat(isPadded ? random.nextInt(padding) : 0);
      return Text.encode(
          switch (random.nextInt(8)) {
            case 0, 1 -> "get " + key;
            case 2, 3 -> read(key, random);
            case 4 -> "delete " + key;
            case 5 -> "cas " + key + " " + expected(random, clients, sequence) + " " + value;
            default -> "put " + key + " " + value;
          });
    };
  }

  @Override
  public CommandSource queries() {
    return (random, client, sequence) ->
        Text.encode(random.nextInt(4) == 0 ? read(key(random), random) : "get " + key(random));
  }

  @Override
  public CommandSource longReplies() {
    return (random, client, sequence) ->
        Text.encode(
            "read " + key(random) + " " + (MAX_LONG_READ - random.nextInt(MAX_LONG_READ / 4)));
  }

  @Override
  public LinearizabilitySearch<?> search(final int commands) {
    return new LinearizabilitySearch<>(
        new KeyValueModel(), Math.max(MIN_SEARCH_STEPS, STEPS_PER_COMMAND * commands));
  }

  @Override
  public String toString() {
    return "KEY_VALUE keys=" + keys;
  }

  private String key(final RandomGenerator random) {
    return "k" + random.nextInt(keys);
  }

  /** Returns a request whose reply is empty, short or up to several KiB long. */
  private static String read(final String key, final RandomGenerator random) {
    final int length =
        switch (random.nextInt(4)) {
          case 0 -> 0;
          case 1 -> random.nextInt(MAX_LONG_READ);
          default -> random.nextInt(MAX_SHORT_READ);
        };
    return "read " + key + " " + length;
  }

  /** Returns nil, or a value that some client may have written recently. */
  private static String expected(
      final RandomGenerator random, final int clients, final long sequence) {
    return random.nextInt(4) == 0
        ? Text.NIL
        : random.nextInt(clients) + "." + Math.max(1, sequence - random.nextInt(3));
  }
}
