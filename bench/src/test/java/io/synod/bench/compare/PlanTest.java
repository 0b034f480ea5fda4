package io.synod.bench.compare;

import static io.synod.bench.compare.SystemUnderTest.AERON_CLUSTER;
import static io.synod.bench.compare.SystemUnderTest.BASELINE;
import static io.synod.bench.compare.SystemUnderTest.ORDER_BOOK;
import static io.synod.bench.compare.SystemUnderTest.ROUND_TRIP;
import static io.synod.bench.compare.SystemUnderTest.SYNOD;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.synod.bench.load.Idle;
import io.synod.bench.load.Pacing;
import io.synod.bench.network.EmulatedNetwork;
import java.nio.file.Path;
import java.util.List;
import java.util.function.Function;
import org.junit.jupiter.api.Test;

class PlanTest {
  private static final List<Pacing> LOADS =
      List.of(Trial.SINGLE, Pacing.closed(256), Pacing.open(1000));

  private List<Situation> situations = List.of(Situation.STEADY);
  private List<Setup> setups = List.of(Trials.SETUP);
  private Tuning tuning = Trials.TUNING;

  @Test
  void shouldRestartAeronClusterIfOneCommandInFlightNeedsAnotherIdleStrategy() {
    tuning = tuning.withIdle(Idle.YIELD, Idle.BACK_OFF, Idle.YIELD);
    assertEquals(
        List.of(LOADS.subList(0, 1), LOADS.subList(1, 3), LOADS),
        trials(1, Trial::loads, AERON_CLUSTER, SYNOD));
    assertEquals(
        List.of(Idle.BACK_OFF, Idle.YIELD),
        trials(1, trial -> trial.tuning().idle(), AERON_CLUSTER));
  }

  @Test
  void shouldRestartAeronClusterOnlyIfTheOpenLoopNeedsAnotherIdleStrategy() {
    assertEquals(List.of(LOADS), trials(1, Trial::loads, AERON_CLUSTER));
    tuning = tuning.withIdle(Idle.YIELD, Idle.YIELD, Idle.BACK_OFF);
    assertEquals(
        List.of(LOADS.subList(0, 2), LOADS.subList(2, 3)), trials(1, Trial::loads, AERON_CLUSTER));
  }

  @Test
  void shouldMeasureOrdersAtOnlyOneLength() {
    setups = List.of(Trials.SETUP, new Setup(false, 288), new Setup(true, 64));

    assertEquals(
        List.of(SYNOD, ORDER_BOOK, SYNOD, SYNOD, ORDER_BOOK),
        trials(1, Trial::system, SYNOD, ORDER_BOOK));
  }

  @Test
  void shouldRunASituationOnEveryNetwork() {
    final Setup distant = Trials.SETUP.withNetwork(new EmulatedNetwork(20, true, 0));
    situations = List.of(Situation.FAILOVER);
    setups = List.of(Trials.SETUP, distant, new Setup(true, 64).withNetwork(distant.network()));

    assertEquals(List.of(Trials.SETUP, distant), trials(1, Trial::setup, SYNOD));
  }

  @Test
  void shouldMeasureTheRoundTripWithOneMessageInFlightWhateverTheLoadsAre() {
    assertEquals(List.of(List.of(Trial.SINGLE)), trials(1, Trial::loads, ROUND_TRIP));
  }

  @Test
  void shouldInterleaveTheSystemsOfEachSituationInTheFirstSetupOnly() {
    situations = List.of(Situation.FAILOVER, Situation.MANY_CLIENTS);
    setups = List.of(Trials.SETUP, new Setup(true, 64));
    assertEquals(
        List.of(SYNOD, AERON_CLUSTER, SYNOD, AERON_CLUSTER),
        trials(2, Trial::system, AERON_CLUSTER, SYNOD, BASELINE));
    assertEquals(List.of(Trials.SETUP, Trials.SETUP), trials(1, Trial::setup, AERON_CLUSTER));
  }

  @Test
  void shouldInterleaveTheSystemsForEachSizeOfALargeState() {
    situations = List.of(Situation.LARGE_STATE);

    assertEquals(
        List.of(10, 10, 1000, 1000),
        trials(1, trial -> trial.setup().stateMb(), AERON_CLUSTER, SYNOD, BASELINE));
  }

  private <T> List<T> trials(
      final int round, final Function<Trial, T> property, final SystemUnderTest... systems) {
    return new Plan(
            2,
            situations,
            List.of(systems),
            setups,
            LOADS,
            Trials.WORKLOAD,
            9000,
            tuning,
            new TrialRunner(Path.of("."), null),
            RemoteHosts.NONE)
        .trials(round).stream().map(property).toList();
  }
}
