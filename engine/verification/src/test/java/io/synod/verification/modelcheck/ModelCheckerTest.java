package io.synod.verification.modelcheck;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.Arrays;
import java.util.SplittableRandom;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("slow")
@Tag("models")
class ModelCheckerTest {
  private static final long MAX_STATES = 1L << 29;
  private static final int WALKS = 500;
  private static final int WALK_LENGTH = 60;

  /**
   * Returns the bounds to explore. The default takes about a minute. Set other bounds with {@code
   * -Dsynod.exploration=campaigns,proposals,crashes,ticks,granularity[,change]}, and separate
   * several with semicolons.
   */
  private static Stream<String> sizes() {
    final String given = System.getProperty("synod.exploration", "");
    return given.isEmpty()
        ? Stream.of(
            "2,0,1,0,WHOLE",
            "1,0,1,0,SYNC_APART",
            "1,0,0,0,FINE",
            "1,0,1,0,WHOLE,REMOVE_LEADER",
            "2,0,0,0,WHOLE,SHRINK",
            "3,3,0,0,WHOLE,STALE_VOTES",
            "3,1,0,0,WHOLE,OVERTAKEN")
        : Arrays.stream(given.split(";"));
  }

  @ParameterizedTest
  @MethodSource("sizes")
  void shouldSatisfyEveryInvariantInEveryState(final String size) {
    explore(size);
  }

  @ParameterizedTest
  @Tag("core")
  @ValueSource(strings = {"2,0,0,0,WHOLE", "1,0,0,0,WHOLE,REMOVE_LEADER"})
  void shouldSatisfyEveryInvariantInTheSmallestModels(final String size) {
    explore(size);
  }

  private static ModelChecker explore(final String size) {
    final Bounds bounds = bounds(size);
    final long startNs = System.nanoTime();
    final ModelChecker checker = new ModelChecker(bounds);
    final Result result = checker.run();
    final double seconds = (System.nanoTime() - startNs) / 1e9;
    System.out.printf("exploration %s: %s in %.1f s%n", size, result, seconds);
    assertNull(result.violation(), () -> String.valueOf(result.violation()));
    assertTrue(result.complete());
    assertTrue(result.instances() >= bounds.proposals() + 1, result.toString());
    assertTrue(bounds.change() == ChangeModel.NONE || result.instances() >= 3, result.toString());
    return checker;
  }

  /**
   * States are identified by digests. A replica that reaches a known state along a different path
   * must continue exactly like the replica that first reached it.
   */
  @ParameterizedTest
  @MethodSource("walkedSizes")
  void shouldBehaveIdenticallyIfDigestsAreEqual(final String size) {
    final ModelChecker exploration = explore(size);
    final SplittableRandom random = new SplittableRandom(1);
    int steps = 0;
    for (final NodeStates states : exploration.nodes()) {
      for (int walk = 0; walk < WALKS; walk++) {
        final ExploredNode node = states.leadTo(0);
        int state = 0;
        for (int i = 0; i < WALK_LENGTH && states.get(state).knownInputs().length > 0; i++) {
          final int[] inputs = states.get(state).knownInputs();
          final int input = inputs[random.nextInt(inputs.length)];
          final int next = states.get(state).next(input);
          node.apply(input);
          final int from = state;
          assertEquals(next, states.find(node), () -> "state=" + from + " input=" + input);
          steps += next == state ? 0 : 1;
          state = next;
        }
      }
    }
    assertTrue(steps > WALKS, "the random walks changed too few states: steps=" + steps);
  }

  /** These bounds are checked like the others before the walks begin. */
  private static Stream<String> walkedSizes() {
    return Stream.of(
        "2,0,0,0,WHOLE",
        "1,1,1,0,WHOLE",
        "1,1,0,1,WHOLE",
        "1,1,0,0,SYNC_APART",
        "1,0,0,1,WHOLE,REMOVE_LEADER");
  }

  @Test
  void shouldBeDeterministic() {
    final Bounds bounds = bounds("1,1,0,0,WHOLE");
    assertEquals(new ModelChecker(bounds).run(), new ModelChecker(bounds).run());
  }

  @Test
  void shouldSayThatItIsNotCompleteWhenThereAreTooManyStates() {
    final Bounds bounds = new Bounds(3, 2, 2, 0, 0, 0, StepGranularity.WHOLE, 1000);
    final Result result = new ModelChecker(bounds).run();
    assertFalse(result.complete());
    assertNull(result.violation());
    assertTrue(result.toString().endsWith("incomplete"), result.toString());
  }

  @Test
  void shouldRejectInvalidBounds() {
    final var ex =
        assertThrows(
            IllegalArgumentException.class,
            () -> new Bounds(3, 4, 1, 0, 0, 0, StepGranularity.WHOLE, 1000));
    assertEquals("proposers=4 must be from 1 to 3", ex.getMessage());
  }

  private static Bounds bounds(final String size) {
    final String[] parts = size.split(",");
    final int[] numbers = Arrays.stream(parts).limit(4).mapToInt(Integer::parseInt).toArray();
    return new Bounds(
        3,
        2,
        numbers[0],
        numbers[1],
        numbers[2],
        numbers[3],
        parts.length > 5 ? ChangeModel.valueOf(parts[5]) : ChangeModel.NONE,
        StepGranularity.valueOf(parts[4]),
        MAX_STATES);
  }
}
