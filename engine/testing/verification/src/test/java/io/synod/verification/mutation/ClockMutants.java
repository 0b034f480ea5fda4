package io.synod.verification.mutation;

import static io.synod.verification.mutation.Mutant.mutant;

import io.synod.simulator.internal.plan.Fault;
import java.util.List;

/** Breaks the rules that keep cluster time with the majority of the clocks. */
final class ClockMutants {
  private static final String LEFT = "has left the correct clocks";

  static final List<Mutant> ALL =
      List.of(
          mutant("clock ahead is trusted", "one clock cannot move cluster time ahead")
              .edit("ClusterClock", "ownNs <= minNs + maxSkewNs", "true")
              .caughtBy(LEFT),
          mutant("fastest clock sets the time", "a majority must have reached cluster time")
              .edit("PeerClocks", "isNearer ? rank : earliest", "sampledAcceptors - 1")
              .caughtBy(LEFT),
          mutant("time drifts between disputed clocks", "a monotonic clock only bridges samples")
              .edit(
                  "ClusterClock",
                  "Math.min(offsetNs, maxNs)",
                  "Math.min(offsetNs, clocks.latestNs())")
              .needs(Fault.WRONG_CLOCK)
              .caughtBy(LEFT),
          mutant("time jumps with the monotonic clock", "only new samples confirm a long pause")
              .edit("ClusterClock", "nowNs - updatedNs > 2 * UPDATE_INTERVAL_NS", "false")
              .needs(Fault.WRONG_CLOCK)
              .caughtBy(LEFT),
          mutant("half of a clock's jump passes", "a long pause does not count as passed time")
              .edit("ClusterClock", "Math.min(nowNs, lastUptimeNs + pauseNs)", "lastUptimeNs")
              .needs(Fault.WRONG_CLOCK)
              .caughtBy(LEFT),
          mutant(
                  "claimed clocks move time",
                  "only a confirmed configuration has a majority of clocks")
              .edit("ClusterClock", "isConfirmed && clocks.hasMajority()", "clocks.hasMajority()")
              .failsTest(
                  "server.internal.statemachine.ClusterClockTest",
                  "shouldNotFollowTheClocksOfAConfigurationThatIsOnlyClaimed"));

  private ClockMutants() {}
}
