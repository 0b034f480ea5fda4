package io.synod.bench.load;

import static org.junit.jupiter.api.Assertions.assertEquals;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

class ArrivalsTest {
  private static final int COUNT = 1_000_000;

  @ParameterizedTest
  @EnumSource
  void shouldKeepTheMeanRate(final Arrivals arrivals) {
    final CommandSupplier source = arrivals.of(CommandSupplier.echo(8), 1);
    double sum = 0;
    for (int i = 0; i < COUNT; i++) {
      sum += source.gap();
    }
    assertEquals(1, sum / COUNT, 0.02);
  }

  /**
   * The replies of a short run are compared with the requested rate, so bursts must not distort
   * that rate.
   */
  @Test
  void shouldKeepTheRateOfAShortRunOfBursts() {
    for (int seed = 1; seed <= 20; seed++) {
      final CommandSupplier source = Arrivals.BURSTS.of(CommandSupplier.echo(8), seed);
      double sum = 0;
      for (int i = 0; i < COUNT / 100; i++) {
        sum += source.gap();
      }
      assertEquals(1, sum / (COUNT / 100), 0.15, "seed=" + seed);
    }
  }
}
