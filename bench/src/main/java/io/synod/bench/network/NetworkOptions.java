package io.synod.bench.network;

import io.synod.cli.Arguments;
import io.synod.cli.DurationConverter;
import java.time.Duration;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** The options that select the networks on which a benchmark runs. */
public final class NetworkOptions {
  private static final int MAX_ROUND_TRIP_MS = 100;
  private static final int MAX_LOSS_PERCENT = 50;

  @Spec(Spec.Target.MIXEE)
  private CommandSpec spec;

  @Option(
      names = "--round-trip",
      paramLabel = "TIME",
      split = ",",
      converter = DurationConverter.OrZero.class,
      defaultValue = "0",
      description =
          "Round trips between the nodes, such as 1ms,20ms, up to 100ms. They are emulated in a"
              + " network namespace (default: 0, which is plain loopback).")
  private List<Duration> roundTrips;

  @Option(
      names = "--client",
      paramLabel = "near|far",
      split = ",",
      defaultValue = "near,far",
      description =
          "Whether the client is beside the leader, or a --round-trip away from it (default:"
              + " ${DEFAULT-VALUE}).")
  private List<Placement> placements;

  @Option(
      names = "--loss",
      paramLabel = "PERCENT",
      split = ",",
      defaultValue = "0",
      description =
          "Shares of the packets that a --round-trip drops in each direction (default:"
              + " ${DEFAULT-VALUE}).")
  private List<Double> lossPercents;

  private enum Placement {
    NEAR,
    FAR
  }

  /** Returns true if no network is emulated. */
  public boolean areLoopback() {
    return roundTrips.stream().allMatch(Duration::isZero);
  }

  /** Checks the options, and returns every combination of them. Plain loopback occurs only once. */
  public List<EmulatedNetwork> all() {
    check();
    final Set<EmulatedNetwork> networks = new LinkedHashSet<>();
    for (final Duration roundTrip : roundTrips) {
      for (final double loss : lossPercents) {
        for (final Placement placement : placements) {
          networks.add(
              roundTrip.isZero()
                  ? EmulatedNetwork.LOOPBACK
                  : new EmulatedNetwork(
                      (int) roundTrip.toMillis(), placement == Placement.FAR, loss));
        }
      }
    }
    return List.copyOf(networks);
  }

  private void check() {
    Arguments.check(
        spec,
        roundTrips.stream().allMatch(each -> each.toMillis() <= MAX_ROUND_TRIP_MS),
        "--round-trip must be at most " + MAX_ROUND_TRIP_MS + "ms, and needs a unit, as in 20ms");
    Arguments.check(
        spec,
        lossPercents.stream().allMatch(each -> each >= 0 && each <= MAX_LOSS_PERCENT),
        "--loss must be from 0 to " + MAX_LOSS_PERCENT);
    Arguments.check(
        spec,
        !areLoopback() || lossPercents.stream().allMatch(each -> each == 0),
        "--loss needs a --round-trip, such as 1ms");
    Arguments.check(
        spec,
        !areLoopback() || placements.contains(Placement.NEAR),
        "--client=far needs a --round-trip, such as 1ms");
  }
}
