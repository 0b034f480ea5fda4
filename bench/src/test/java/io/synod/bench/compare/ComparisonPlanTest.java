package io.synod.bench.compare;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.synod.bench.load.Idle;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;

class ComparisonPlanTest {
  private static final Setup SETUP = new Setup(false, false, 64);

  @Test
  void shouldRestartAeronClusterIfOneCommandInFlightNeedsAnotherIdleStrategy() {
    final Comparison.Plan plan = plan(Idle.BACK_OFF, Idle.YIELD, 1, 256, Trial.OPEN);
    assertEquals(
        List.of(List.of(1), List.of(256, Trial.OPEN)),
        plan.runs(SystemUnderTest.AERON_CLUSTER, SETUP));
    assertEquals(List.of(plan.loads()), plan.runs(SystemUnderTest.SYNOD, SETUP));
    assertEquals(3, plan.trials());
  }

  @Test
  void shouldRestartAeronClusterOnlyIfTheOpenLoopNeedsAnotherIdleStrategy() {
    assertEquals(
        List.of(List.of(1, 256), List.of(Trial.OPEN)),
        plan(Idle.YIELD, Idle.BACK_OFF, 1, 256, Trial.OPEN)
            .runs(SystemUnderTest.AERON_CLUSTER, SETUP));
    assertEquals(2, plan(Idle.YIELD, Idle.YIELD, 1, 256, Trial.OPEN).trials());
  }

  @Test
  void shouldMeasureOrdersOnceAndTheTransportInSetupsWithATarget() {
    final List<Setup> setups =
        List.of(SETUP, new Setup(false, true, 64), new Setup(true, false, 64));
    final List<SystemUnderTest> all =
        List.of(
            SystemUnderTest.SYNOD,
            SystemUnderTest.TRANSPORT,
            SystemUnderTest.JOURNAL,
            SystemUnderTest.ORDER_BOOK);
    final Comparison.Plan plan =
        new Comparison.Plan(
            1,
            all,
            setups,
            List.of(1),
            0,
            1,
            1,
            9000,
            Tuning.DEFAULT,
            Tuning.DEFAULT,
            Path.of("."),
            Agents.NONE);

    assertEquals(
        List.of(all, all.subList(0, 2), all.subList(0, 1)),
        setups.stream().map(setup -> plan.systems(setup)).toList());
  }

  @Test
  void shouldMeasureTheRoundTripWithOneMessageInFlightWhateverTheLoadsAre() {
    assertEquals(
        List.of(List.of(1)),
        plan(Idle.YIELD, Idle.YIELD, 256, Trial.OPEN).runs(SystemUnderTest.ROUND_TRIP, SETUP));
  }

  private static Comparison.Plan plan(final Idle lone, final Idle open, final Integer... loads) {
    final Tuning tuning = Tuning.DEFAULT.withIdle(Idle.YIELD, lone, open);
    return new Comparison.Plan(
        1,
        List.of(SystemUnderTest.AERON_CLUSTER, SystemUnderTest.SYNOD),
        List.of(SETUP),
        List.of(loads),
        0,
        1000,
        1000,
        9000,
        tuning,
        tuning,
        Path.of("."),
        Agents.NONE);
  }
}
