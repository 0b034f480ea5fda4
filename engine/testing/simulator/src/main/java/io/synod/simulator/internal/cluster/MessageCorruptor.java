package io.synod.simulator.internal.cluster;

import io.synod.simulator.internal.plan.SeededRandom;
import java.util.Arrays;

/**
 * Corrupts messages in transit: it flips bits, changes the length, overwrites ranges or substitutes
 * garbage.
 */
public final class MessageCorruptor {
  /**
   * A message that its receiver must drop.
   *
   * @param flaw describes the defect, as a phrase that follows "it is".
   */
  public record Flawed(byte[] bytes, String flaw) {}

  static final String CORRUPT = "corrupt";

  private static final int MAX_FLIPS = 5;
  private static final int MAX_GARBAGE = 300;
  private static final int MAX_RANGE_LENGTH = 100;

  private final SeededRandom random;

  public MessageCorruptor(final SeededRandom random) {
    this.random = random;
  }

  /** Returns a corrupted copy that differs from the original. */
  public Flawed corrupt(final byte[] original) {
    byte[] bytes = mutate(original);
    while (Arrays.equals(bytes, original)) {
      bytes = mutate(original);
    }
    return new Flawed(bytes, CORRUPT);
  }

  private byte[] mutate(final byte[] original) {
    return switch (random.nextInt(5)) {
      case 0 -> flipped(original);
      case 1 -> Arrays.copyOf(original, random.nextInt(original.length));
      case 2 -> Arrays.copyOf(original, original.length + 1 + random.nextInt(MAX_RANGE_LENGTH));
      case 3 -> overwritten(original);
      default -> garbage();
    };
  }

  private byte[] flipped(final byte[] original) {
    final byte[] bytes = original.clone();
    for (int i = random.nextInt(MAX_FLIPS); i >= 0; i--) {
      bytes[random.nextInt(bytes.length)] ^= (byte) (1 << random.nextInt(Byte.SIZE));
    }
    return bytes;
  }

  private byte[] overwritten(final byte[] original) {
    final byte[] bytes = original.clone();
    final int from = random.nextInt(bytes.length);
    final int to = Math.min(bytes.length, from + 1 + random.nextInt(MAX_RANGE_LENGTH));
    Arrays.fill(bytes, from, to, (byte) (random.nextBoolean() ? 0 : random.nextInt()));
    return bytes;
  }

  private byte[] garbage() {
    final byte[] bytes = new byte[random.nextInt(MAX_GARBAGE)];
    for (int i = 0; i < bytes.length; i++) {
      bytes[i] = (byte) random.nextInt();
    }
    return bytes;
  }
}
