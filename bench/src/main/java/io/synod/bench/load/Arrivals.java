package io.synod.bench.load;

import java.util.SplittableRandom;
import org.agrona.MutableDirectBuffer;

/**
 * The arrival patterns of an open loop. They determine when commands are due, independently of the
 * mean rate.
 */
public enum Arrivals {
  /** Uses the gaps of the command source. */
  FLOW,
  /** Spaces the commands evenly. */
  EVEN,
  /** A Poisson process, which models many independent clients. */
  POISSON,
  /** Sends 32 commands at once on average, followed by a pause. */
  BURSTS;

  private static final int BURST = 32;

  /**
   * Returns a source of the same commands with this arrival pattern.
   *
   * @param seed the seed of the random gaps.
   */
  public CommandSupplier of(final CommandSupplier source, final long seed) {
    final SplittableRandom random = new SplittableRandom(seed);
    return new CommandSupplier() {
      private int burstLength;

      @Override
      public int next(final MutableDirectBuffer buffer, final int offset) {
        return source.next(buffer, offset);
      }

      @Override
      public double gap() {
        return switch (Arrivals.this) {
          case FLOW -> source.gap();
          case EVEN -> 1;
          case POISSON -> -Math.log(1 - random.nextDouble());
          case BURSTS -> burstGap();
        };
      }

      /**
       * A pause is proportional to its burst, because short runs would otherwise miss their rate.
       */
      private double burstGap() {
        burstLength++;
        if (random.nextInt(BURST) != 0) {
          return 0;
        }
        final double pause = (0.5 + random.nextDouble()) * burstLength;
        burstLength = 0;
        return pause;
      }
    };
  }
}
