package io.synod.simulator.internal.run;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.synod.server.internal.statemachine.SnapshotBytes;
import io.synod.simulator.CommandSource;
import io.synod.simulator.internal.history.Operation;
import io.synod.simulator.internal.history.SearchResult;
import io.synod.simulator.internal.history.SearchResult.Verdict;
import io.synod.simulator.internal.history.Text;
import io.synod.simulator.internal.plan.SimulationPlan;
import io.synod.simulator.internal.plan.Workload;
import io.synod.verification.workload.KeyValueMachine;
import io.synod.verification.workload.StandardWorkload;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.HashSet;
import java.util.IntSummaryStatistics;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class WorkloadTest {
  private static final int SEEDS = 40;
  private static final byte[] NEVER = "never".getBytes(StandardCharsets.US_ASCII);

  @Test
  void shouldDrawOneKeyAsWellAsMany() {
    final Set<Long> keyCounts = new HashSet<>();
    for (long seed = 1; seed <= SEEDS; seed++) {
      final List<String> commands = commands(StandardWorkload.plan(seed).workload(), 1000);
      keyCounts.add(commands.stream().map(each -> each.split(" ", -1)[1]).distinct().count());
    }
    assertEquals(Set.of(1L, 2L, 4L, 32L), keyCounts);
  }

  @Test
  void shouldCauseEmptyAndLongReplies() {
    final KeyValueMachine machine = new KeyValueMachine();
    final IntSummaryStatistics lengths = new IntSummaryStatistics();
    for (final String command : commands(new StandardWorkload(1), 200)) {
      lengths.accept(machine.execute(Text.encode(command)).length());
    }
    assertEquals(0, lengths.getMin());
    assertTrue(lengths.getMax() > 4096, lengths::toString);
  }

  @Test
  void shouldSometimesOutgrowOnePartOfASnapshot() {
    int large = 0;
    for (long seed = 1; seed <= 200; seed++) {
      final SimulationPlan plan = StandardWorkload.plan(seed);
      final KeyValueMachine machine = new KeyValueMachine();
      final CommandSource source = plan.workload().commands(1, plan.valuePadding());
      final SplittableRandom random = new SplittableRandom(seed);
      for (int i = 1; i <= plan.clients() * plan.commandsPerClient(); i++) {
        machine.execute(source.next(random, 0, i));
      }
      if (SnapshotBytes.save(machine, 1).length > plan.snapshots(1).partLength()) {
        large++;
      }
    }
    assertTrue(large >= 10, "large=" + large);
  }

  @Test
  void shouldKeepTheWorkloadWhenAPlanIsShrunk() {
    final SimulationPlan plan = StandardWorkload.plan(1);
    assertEquals(plan.workload(), plan.withSeed(2).withRounds(1).withLoad(1, 1, 1).workload());
  }

  @Test
  void shouldSayHowToRunAPlanForAnotherStateMachine() {
    final SimulationPlan plan = SimulationPlan.draw(1);
    assertThrows(IllegalArgumentException.class, () -> new SimulationRun(plan));
  }

  /** The search decides most histories, and would notice one wrong reply in them. */
  @ParameterizedTest
  @ValueSource(ints = {1, 4, 32})
  @Tag("slow")
  @Tag("simulation")
  void shouldDecideTheHistoriesOfItsClients(final int keys) {
    final StandardWorkload workload = new StandardWorkload(keys);
    final Map<Verdict, Integer> verdicts = new EnumMap<>(Verdict.class);
    final Map<Verdict, Integer> changed = new EnumMap<>(Verdict.class);
    for (long seed = 1; seed <= SEEDS; seed++) {
      final SimulationRun run =
          new SimulationRun(StandardWorkload.plan(seed).withWorkload(workload));
      run.run();
      final List<Operation> operations = run.history().modelledOperations();
      final SearchResult result = workload.search(0).search(operations);
      verdicts.merge(result.verdict(), 1, Integer::sum);
      if (result.verdict() == Verdict.LINEARIZABLE) {
        changed.merge(
            workload.search(0).search(withWrongReply(operations)).verdict(), 1, Integer::sum);
      }
    }
    assertNull(verdicts.get(Verdict.VIOLATION));
    assertTrue(verdicts.get(Verdict.LINEARIZABLE) > SEEDS / 2, verdicts::toString);
    assertNull(changed.get(Verdict.LINEARIZABLE));
    assertTrue(changed.get(Verdict.VIOLATION) > SEEDS / 3, changed::toString);
  }

  private static List<String> commands(final Workload workload, final int count) {
    final CommandSource source = workload.commands(1, 200);
    final SplittableRandom random = new SplittableRandom(1);
    return IntStream.rangeClosed(1, count)
        .mapToObj(sequence -> Text.decode(source.next(random, 0, sequence)))
        .toList();
  }

  private static List<Operation> withWrongReply(final List<Operation> operations) {
    final List<Operation> changed = new ArrayList<>(operations);
    for (int i = changed.size() / 2; i < changed.size(); i++) {
      final Operation operation = changed.get(i);
      if (operation.isCompleted()) {
        changed.set(
            i,
            new Operation(
                operation.number(),
                operation.client(),
                operation.session(),
                operation.sequence(),
                operation.invokeTimeNs(),
                operation.invokedAt(),
                operation.command(),
                operation.returnTimeNs(),
                operation.returnedAt(),
                operation.instance(),
                NEVER));
        return changed;
      }
    }
    throw new AssertionError("no operation was completed");
  }
}
