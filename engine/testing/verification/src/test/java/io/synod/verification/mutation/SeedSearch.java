package io.synod.verification.mutation;

import io.synod.simulator.internal.plan.Fault;
import java.util.Deque;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedDeque;
import java.util.stream.Collectors;
import java.util.stream.LongStream;

/** Searches for a seed that catches a mutant. */
final class SeedSearch {
  /**
   * The result of a search.
   *
   * @param seeds the number of seeds that were tried, which is 0 for a scripted test.
   * @param violation the first line of the failure, or null if the mutant was not caught.
   */
  record Finding(Mutant mutant, long seeds, double seconds, String violation) {
    boolean isCaught() {
      return violation != null;
    }
  }

  /** The violations of the unchanged code, by the arguments of {@code synod simulate}. */
  private static final Map<String, Optional<String>> CONTROLS = new ConcurrentHashMap<>();

  /** The mutants of one class that are searched for among the same runs. */
  private record Family(String type, Set<Fault> faults, boolean needsJournals) {
    static Family of(final Mutant mutant) {
      final Mutant.Edit last = mutant.edits().get(mutant.edits().size() - 1);
      return new Family(last.type(), mutant.faults(), mutant.needsJournals());
    }
  }

  /**
   * The seeds that have caught a mutant. A search tries those of its family first, because they are
   * known to stress the class, and have passed their control runs.
   */
  private static final Map<Family, Deque<Long>> CATCHERS = new ConcurrentHashMap<>();

  private static final ThreadLocal<WarmClasses> CLASSES = ThreadLocal.withInitial(WarmClasses::new);

  private SeedSearch() {}

  /**
   * Tries the seeds from 1 to {@code seeds} until a run fails as the mutant requires, or runs its
   * scripted test.
   *
   * @throws MutationException if that run also fails without the mutant.
   */
  static Finding run(final Mutant mutant, final long seeds) {
    return mutant.test().isEmpty()
        ? CLASSES
            .get()
            .with(mutant, loader -> search(mutant, SeedRunner.drawn(loader, mutant), seeds))
        : runTest(mutant);
  }

  private static Finding runTest(final Mutant mutant) {
    final String control = ScriptedTest.violation(CLASSES.get().unchanged(), mutant.test());
    if (control != null) {
      throw new MutationException("the unchanged code fails " + mutant.test() + ": " + control);
    }
    final long startNs = System.nanoTime();
    final String violation =
        CLASSES.get().with(mutant, loader -> ScriptedTest.violation(loader, mutant.test()));
    return new Finding(mutant, 0, (System.nanoTime() - startNs) / 1e9, violation);
  }

  private static Finding search(final Mutant mutant, final SeedRunner runner, final long seeds) {
    final long startNs = System.nanoTime();
    final Deque<Long> catchers =
        CATCHERS.computeIfAbsent(Family.of(mutant), family -> new ConcurrentLinkedDeque<>());
    final Set<Long> order = new LinkedHashSet<>(catchers);
    LongStream.rangeClosed(1, seeds).forEach(order::add);
    long tried = 0;
    for (final long seed : order) {
      tried++;
      final String violation = runner.violation(seed);
      if (violation != null && violation.contains(mutant.violation())) {
        checkControl(mutant, seed);
        catchers.addFirst(seed);
        return new Finding(mutant, tried, (System.nanoTime() - startNs) / 1e9, violation);
      }
    }
    return new Finding(mutant, seeds, (System.nanoTime() - startNs) / 1e9, null);
  }

  private static void checkControl(final Mutant mutant, final long seed) {
    final String arguments =
        "--seed "
            + seed
            + (mutant.needsJournals() ? " --journal" : "")
            + mutant.faults().stream()
                .map(fault -> " --fault " + fault)
                .collect(Collectors.joining());
    final SeedRunner unchanged = SeedRunner.drawn(SeedSearch.class.getClassLoader(), mutant);
    CONTROLS
        .computeIfAbsent(arguments, key -> Optional.ofNullable(unchanged.violation(seed)))
        .ifPresent(
            violation -> {
              throw new MutationException(
                  "the unchanged code fails: ./ops/synod simulate " + arguments + ": " + violation);
            });
  }
}
