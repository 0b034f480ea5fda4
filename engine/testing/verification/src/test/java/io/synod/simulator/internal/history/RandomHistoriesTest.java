package io.synod.simulator.internal.history;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.synod.simulator.internal.history.SearchResult.Verdict;
import io.synod.verification.workload.KeyValueMachine;
import io.synod.verification.workload.KeyValueModel;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Checks long random histories of a real map. */
@Tag("slow")
@Tag("simulation")
class RandomHistoriesTest {
  @ParameterizedTest
  @CsvSource({
    "1, 10, 1, 0,    5000",
    "2, 10, 1, 0.02, 3000",
    "3, 10, 5, 0.05, 5000",
    "4, 3,  1, 0.05, 3000",
    "5, 10, 8, 0.3,  5000",
    "6, 1,  1, 0.5,  2000",
    "7, 10, 4, 0.1,  4000",
  })
  void shouldExplainMapsWhenTheyAreLinearizable(
      final long seed, final int clients, final int keys, final double loss, final int operations) {
    for (final boolean isHinted : List.of(true, false)) {
      final Script script = keyValue(seed, clients, keys, loss, operations, isHinted);
      assertExplained(script);
      if (isHinted) {
        assertEquals(
            Optional.empty(),
            new LogOrderCheck(KeyValueMachine::new).check(script.history, script.log));
      }
    }
  }

  private static void assertExplained(final Script script) {
    final SearchResult result =
        new LinearizabilitySearch<>(new KeyValueModel()).search(script.history);
    assertEquals(Verdict.LINEARIZABLE, result.verdict(), () -> "" + result.violation());
    assertTrue(result.steps() > script.history.size() / 2, "steps=" + result.steps());
  }

  static Script keyValue(
      final long seed,
      final int clients,
      final int keys,
      final double loss,
      final int operations,
      final boolean isHinted) {
    final RandomClients random =
        new RandomClients(seed, clients, new KeyValueMachine(), Commands.keyValue(keys, true))
            .loss(loss);
    return (isHinted ? random : random.hidesInstances()).run(operations);
  }
}
