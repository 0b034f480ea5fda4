package io.synod.verification.mutation;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import com.tngtech.archunit.core.domain.JavaClass;
import io.synod.verification.MainCode;
import io.synod.verification.workload.CrashHintRun;
import io.synod.verification.workload.ReconfigurationRun;
import io.synod.verification.workload.TailLossRun;
import java.io.IOException;
import java.io.InputStream;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.stream.LongStream;
import org.jacoco.core.analysis.Analyzer;
import org.jacoco.core.analysis.CoverageBuilder;
import org.jacoco.core.analysis.ICounter;
import org.jacoco.core.analysis.IPackageCoverage;
import org.jacoco.core.data.ExecutionDataStore;
import org.jacoco.core.data.SessionInfoStore;
import org.jacoco.core.instr.Instrumenter;
import org.jacoco.core.runtime.IRuntime;
import org.jacoco.core.runtime.LoggerRuntime;
import org.jacoco.core.runtime.RuntimeData;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Prints the line coverage that the simulator alone achieves in each deterministic package. The
 * seeds are the first of those that the campaigns of the slow tier run.
 */
@Tag("slow")
class SimulationCoverageTest {
  private static final int SEEDS = Integer.getInteger("synod.test.coverageSeeds", 120);
  private static final int RECONFIGURATION_SEEDS = 40;
  private static final int TAIL_LOSS_SEEDS = 10;
  private static final int CRASH_HINT_SEEDS = 10;
  private static final int JOURNAL_SEEDS = 10;
  private static final double MIN_COVERAGE = 0.9;

  @Test
  void shouldCoverEveryDeterministicPackage() throws Exception {
    final Map<String, byte[]> classes = deterministicClasses();
    final CoverageBuilder coverage = new CoverageBuilder();
    final Analyzer analyzer = new Analyzer(simulate(classes), coverage);
    for (final Map.Entry<String, byte[]> type : classes.entrySet()) {
      analyzer.analyzeClass(type.getValue(), type.getKey());
    }
    final List<IPackageCoverage> packages =
        new ArrayList<>(coverage.getBundle("synod").getPackages());
    packages.sort(Comparator.comparing(IPackageCoverage::getName));
    packages.forEach(SimulationCoverageTest::print);

    assertFalse(packages.isEmpty());
    assertEquals(
        List.of(),
        packages.stream()
            .filter(each -> each.getLineCounter().getCoveredRatio() < MIN_COVERAGE)
            .map(IPackageCoverage::getName)
            .toList());
  }

  private static ExecutionDataStore simulate(final Map<String, byte[]> classes) throws Exception {
    final IRuntime runtime = new LoggerRuntime();
    final Instrumenter instrumenter = new Instrumenter(runtime);
    final Map<String, byte[]> instrumented = new HashMap<>();
    for (final Map.Entry<String, byte[]> type : classes.entrySet()) {
      instrumented.put(type.getKey(), instrumenter.instrument(type.getValue(), type.getKey()));
    }
    final RuntimeData data = new RuntimeData();
    runtime.startup(data);
    try {
      final ClassLoader loader = new MutantLoader(instrumented);
      run(new SeedRunner(SeedRunner.IN_MEMORY, loader), SEEDS);
      run(new SeedRunner(ReconfigurationRun.class.getName(), loader), RECONFIGURATION_SEEDS);
      run(new SeedRunner(TailLossRun.class.getName(), loader), TAIL_LOSS_SEEDS);
      run(new SeedRunner(CrashHintRun.class.getName(), loader), CRASH_HINT_SEEDS);
      run(new SeedRunner(SeedRunner.WITH_JOURNALS, loader), JOURNAL_SEEDS);
      final ExecutionDataStore executions = new ExecutionDataStore();
      data.collect(executions, new SessionInfoStore(), false);
      return executions;
    } finally {
      runtime.shutdown();
    }
  }

  private static void run(final SeedRunner runner, final int seeds) {
    assertEquals(
        List.of(),
        LongStream.rangeClosed(1, seeds)
            .parallel()
            .mapToObj(runner::violation)
            .filter(Objects::nonNull)
            .toList());
  }

  private static Map<String, byte[]> deterministicClasses() throws IOException {
    final Map<String, byte[]> classes = new HashMap<>();
    for (final JavaClass type : MainCode.CLASSES.that(MainCode.IS_DETERMINISTIC)) {
      try (InputStream in =
          ClassLoader.getSystemResourceAsStream(type.getName().replace('.', '/') + ".class")) {
        classes.put(type.getName(), in.readAllBytes());
      }
    }
    return classes;
  }

  /** Prints a package's coverage, and the files in which most lines were missed. */
  private static void print(final IPackageCoverage coverage) {
    final ICounter lines = coverage.getLineCounter();
    System.out.printf(
        Locale.ROOT,
        "%-36s %5.1f%% of %,5d lines; most missed: %s%n",
        coverage.getName().replace('/', '.'),
        100 * lines.getCoveredRatio(),
        lines.getTotalCount(),
        coverage.getSourceFiles().stream()
            .sorted(Comparator.comparingInt(file -> -file.getLineCounter().getMissedCount()))
            .limit(4)
            .map(
                file ->
                    file.getName().replace(".java", " ") + file.getLineCounter().getMissedCount())
            .toList());
  }
}
