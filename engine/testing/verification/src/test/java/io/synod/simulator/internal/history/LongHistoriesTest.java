package io.synod.simulator.internal.history;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.synod.simulator.internal.history.SearchResult.Verdict;
import io.synod.verification.workload.KeyValueMachine;
import io.synod.verification.workload.KeyValueModel;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Checks histories of thousands of operations by a few clients, some with unknown outcome. The
 * search's work must grow linearly with the history, both if it is linearizable and if one late
 * reply is wrong.
 */
@Tag("thorough")
class LongHistoriesTest {
  private static final int CLIENTS = 4;
  private static final double LOSS = 0.02;
  private static final int MAX_STEPS_PER_OPERATION = 8;
  private static final byte[] WRONG = Text.encode("never");

  /**
   * Deletions are left out on a single key. They all write the same value, so the work of a
   * refutation grows faster than the number of those whose outcome is unknown.
   */
  @ParameterizedTest(name = "{0} keys, {2} operations")
  @CsvSource({"1, false, 5000", "1, false, 10000", "4, true, 5000", "4, true, 10000"})
  void shouldDecideInWorkThatGrowsWithTheHistory(
      final int keys, final boolean hasDeletions, final int operations) {
    final Script script =
        new RandomClients(
                operations, CLIENTS, new KeyValueMachine(), Commands.keyValue(keys, hasDeletions))
            .loss(LOSS)
            .run(operations);
    final long unknown =
        script.history.operations().stream().filter(each -> !each.isCompleted()).count();
    assertTrue(unknown > operations * LOSS / 2, "unknown=" + unknown);

    final SearchResult good = search(script.history);
    assertEquals(Verdict.LINEARIZABLE, good.verdict(), () -> "" + good.violation());

    final Operation late =
        script.history.operations().stream()
            .filter(each -> each.isCompleted() && each.number() > operations * 9 / 10)
            .findFirst()
            .orElseThrow();
    final SearchResult bad = search(Script.withReply(script.history, late.number(), WRONG));
    assertEquals(Verdict.VIOLATION, bad.verdict());
    assertTrue(
        bad.violation().operations().stream().anyMatch(each -> each.number() == late.number()));
  }

  private static SearchResult search(final History history) {
    final SearchResult result = new LinearizabilitySearch<>(new KeyValueModel()).search(history);
    assertTrue(
        result.steps() < (long) MAX_STEPS_PER_OPERATION * history.size(),
        () -> "steps=" + result.steps());
    return result;
  }
}
