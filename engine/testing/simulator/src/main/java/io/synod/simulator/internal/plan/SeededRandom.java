package io.synod.simulator.internal.plan;

import java.util.random.RandomGenerator;

/**
 * The only source of randomness in a simulation, a SplitMix64 generator. It draws bounded numbers
 * itself, because the JDK's algorithms may differ between versions.
 */
public final class SeededRandom implements RandomGenerator {
  private static final long GAMMA = 0x9E3779B97F4A7C15L;
  private static final double UNIT = 0x1.0p-53;

  private long state;

  public SeededRandom(final long seed) {
    state = seed;
  }

  /** Scrambles the bits of a value. Different values give different results. */
  public static long mix(final long value) {
    long mixed = (value ^ (value >>> 30)) * 0xBF58476D1CE4E5B9L;
    mixed = (mixed ^ (mixed >>> 27)) * 0x94D049BB133111EBL;
    return mixed ^ (mixed >>> 31);
  }

  /** Returns an independent generator, so that drawing from one does not shift the other. */
  public SeededRandom split() {
    return new SeededRandom(nextLong());
  }

  /** Returns true with the given probability, from 0 to 1. */
  public boolean chance(final double probability) {
    return probability > 0 && nextDouble() < probability;
  }

  @Override
  public long nextLong() {
    state += GAMMA;
    return mix(state);
  }

  @Override
  public long nextLong(final long bound) {
    if (bound <= 0) {
      throw new IllegalArgumentException("bound=" + bound + " must be above 0");
    }
    return (nextLong() >>> 1) % bound;
  }

  @Override
  public int nextInt() {
    return (int) (nextLong() >>> 32);
  }

  @Override
  public int nextInt(final int bound) {
    return (int) nextLong(bound);
  }

  @Override
  public int nextInt(final int origin, final int bound) {
    return origin + nextInt(bound - origin);
  }

  @Override
  public long nextLong(final long origin, final long bound) {
    return origin + nextLong(bound - origin);
  }

  @Override
  public double nextDouble() {
    return (nextLong() >>> 11) * UNIT;
  }

  @Override
  public boolean nextBoolean() {
    return nextLong() < 0;
  }
}
