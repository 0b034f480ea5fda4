package io.synod.bench.compare;

import io.synod.bench.load.Pacing;
import io.synod.bench.report.Spread;
import io.synod.cli.Durations;
import io.synod.cli.Table;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** Expresses the latencies of a comparison as multiples of the median bare round trip. */
final class RoundTrips {
  static final String EXPLANATION =
      """
      Each latency is divided by the median round trip that the same run measured between the \
      client and the first node, over plain Aeron with one message in flight. This ratio carries \
      over between machines better than a time does. The minimum is 2: one round trip to the leader \
      and one to a follower. Aeron's published figures correspond to 2.7 to 4.5 round trips for the \
      open-source cluster, and 2.3 to 3.2 for the paid one. If the processes share cores, the ratio \
      is higher, because a round trip needs two of them and a commit needs at least three.""";

  /** The p50 and the p99 of one system and load, in round trips. */
  record Multiple(
      Setup setup,
      Pacing load,
      SystemUnderTest system,
      double roundTripUs,
      Spread p50,
      Spread p99) {}

  private RoundTrips() {}

  /** Omits the loads that queue: all but one command in flight and the lowest rate. */
  static List<Multiple> of(final Results results) {
    final List<Multiple> multiples = new ArrayList<>();
    for (final Setup setup : results.setups()) {
      final List<LoadResult> roundTrips =
          results.of(SystemUnderTest.ROUND_TRIP, setup, Trial.SINGLE);
      final Stream<Pacing> lowest = results.loads(setup).stream().filter(Pacing::isOpen).limit(1);
      for (final Pacing load : Stream.concat(Stream.of(Trial.SINGLE), lowest).toList()) {
        for (final SystemUnderTest system : results.systems(setup, load)) {
          final List<LoadResult> measured = results.of(system, setup, load);
          final Optional<Spread> p50 =
              Results.ratio(Statistic.P50, measured, Statistic.P50, roundTrips);
          if (system != SystemUnderTest.ROUND_TRIP && p50.isPresent()) {
            multiples.add(
                new Multiple(
                    setup,
                    load,
                    system,
                    results
                        .spread(Statistic.P50, SystemUnderTest.ROUND_TRIP, setup, Trial.SINGLE)
                        .median(),
                    p50.get(),
                    Results.ratio(Statistic.P99, measured, Statistic.P50, roundTrips)
                        .orElseThrow()));
          }
        }
      }
    }
    return multiples;
  }

  static Table table(final List<Multiple> multiples) {
    final Table table =
        new Table(
            "system", "load", "setup", "round trip", "p50 in round trips", "p99 in round trips");
    for (final Multiple each : multiples) {
      table.row(
          each.system().toString(),
          Trial.describeLoad(each.load()),
          each.setup().toString(),
          Durations.format(each.roundTripUs()),
          each.p50().format(value -> "%.1f".formatted(value)),
          each.p99().format(value -> "%.1f".formatted(value)));
    }
    return table;
  }
}
