package io.synod.verification.mutation;

import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideInAPackage;
import static org.junit.jupiter.api.Assertions.assertEquals;

import com.tngtech.archunit.core.domain.JavaClass;
import io.synod.simulator.internal.run.CountedRuns;
import io.synod.verification.MainCode;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.ObjIntConsumer;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.jacoco.core.analysis.Analyzer;
import org.jacoco.core.analysis.CoverageBuilder;
import org.jacoco.core.analysis.ICounter;
import org.jacoco.core.analysis.ISourceFileCoverage;
import org.jacoco.core.data.ExecutionData;
import org.jacoco.core.data.ExecutionDataStore;
import org.jacoco.core.data.SessionInfoStore;
import org.jacoco.core.instr.Instrumenter;
import org.jacoco.core.runtime.IRuntime;
import org.jacoco.core.runtime.LoggerRuntime;
import org.jacoco.core.runtime.RuntimeData;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/**
 * Counts the seeds of a default campaign that execute each line of the deterministic code. It lists
 * the rare branches of the {@link ProtocolArea}s, and fails if no seed reaches one of them. The
 * list is measured, so it includes every new branch.
 */
@Tag("slow")
@Tag("simulation")
class RareBranchesTest {
  private static final int SEEDS = Integer.getInteger("synod.test.coverageSeeds", 200);

  /**
   * While a branch is still unreached, the campaign continues with that branch's {@link
   * BranchBias}, up to this seed. The limit is high because every change of the code gives each
   * seed another run.
   */
  private static final int MAX_SEEDS = Integer.getInteger("synod.test.maxCoverageSeeds", 3000);

  private static final int SEEDS_PER_CHECK = 10;

  /** Faults that every run has, for work on one situation. */
  private static final List<String> FAULTS =
      Pattern.compile(",")
          .splitAsStream(System.getProperty("synod.test.faults", ""))
          .filter(name -> !name.isEmpty())
          .toList();

  /** A branch is listed if at most this share of the seeds reach it. */
  private static final double RARE_SHARE = 0.05;

  private static final double MIN_PACKAGE_COVERAGE = 0.9;

  private static final String SNAPSHOTS = "io.synod.server.internal.storage.snapshot";

  private record Line(String packageName, String type, int number) {}

  /** A branch or a situation, with the reason why the campaign need not reach it or null. */
  private record Branch(String text, int seeds, String excuse) {
    boolean isMissed() {
      return seeds == 0 && excuse == null;
    }
  }

  private final Map<String, Integer> seedsBySituation = new ConcurrentSkipListMap<>();
  private final Map<String, byte[]> classes = new HashMap<>();
  private final Map<Line, Integer> seedsByLine = new ConcurrentHashMap<>();
  private final ExecutionDataStore campaign = new ExecutionDataStore();
  private final AtomicLong lastSeed = new AtomicLong();
  private final AtomicLong seedsDone = new AtomicLong();
  private volatile List<Branch> missed = List.of();
  private volatile boolean isComplete;
  private final List<String> report = new ArrayList<>();
  private final List<String> problems = new ArrayList<>();

  @Test
  @Timeout(value = 1, unit = TimeUnit.HOURS)
  void shouldReachEveryRareBranch() throws Exception {
    readClasses();
    final int threads = Runtime.getRuntime().availableProcessors();
    final ExecutorService executor = Executors.newFixedThreadPool(threads);
    try {
      final Callable<Void> worker = this::runSeeds;
      for (final Future<Void> done : executor.invokeAll(Collections.nCopies(threads, worker))) {
        done.get();
      }
    } finally {
      executor.shutdownNow();
    }
    rareBranches().forEach(this::report);
    reportPackages();
    report.addAll(problems);
    Files.write(Files.createDirectories(Path.of("target")).resolve("RareBranchesTest.txt"), report);

    assertEquals(List.of(), problems);
  }

  private void readClasses() throws IOException {
    for (final JavaClass type :
        MainCode.CLASSES.that(MainCode.IS_DETERMINISTIC.or(resideInAPackage(SNAPSHOTS)))) {
      try (InputStream in =
          ClassLoader.getSystemResourceAsStream(type.getName().replace('.', '/') + ".class")) {
        classes.put(type.getName(), in.readAllBytes());
      }
    }
  }

  /** Each thread has its own copy of the classes, so that it counts only its own seeds. */
  private Void runSeeds() throws Exception {
    final IRuntime runtime = new LoggerRuntime();
    final Map<String, byte[]> instrumented = new HashMap<>();
    for (final Map.Entry<String, byte[]> type : classes.entrySet()) {
      instrumented.put(
          type.getKey(), new Instrumenter(runtime).instrument(type.getValue(), type.getKey()));
    }
    final RuntimeData data = new RuntimeData();
    runtime.startup(data);
    try {
      final ObjIntConsumer<String> situations =
          (name, count) -> seedsBySituation.merge(name, count, Integer::sum);
      final ClassLoader loader = new MutantLoader(instrumented);
      for (long seed = lastSeed.incrementAndGet();
          seed <= MAX_SEEDS && !isComplete;
          seed = lastSeed.incrementAndGet()) {
        final List<String> faults = faultsOf(seed);
        final String violation =
            new SeedRunner(loader, CountedRuns.class, faults, situations).violation(seed);
        if (violation != null) {
          final String option = faults.isEmpty() ? "" : " --fault " + String.join(",", faults);
          fail("./ops/synod simulate --seed " + seed + option + ": " + violation);
        }
        count(take(data));
        if (seedsDone.incrementAndGet() % SEEDS_PER_CHECK == 0) {
          checkProgress();
        }
      }
    } finally {
      runtime.shutdown();
    }
    return null;
  }

  private List<String> faultsOf(final long seed) {
    final List<Branch> targets = missed;
    return seed <= SEEDS || targets.isEmpty()
        ? FAULTS
        : BranchBias.faultsFor(targets.get((int) (seed % targets.size())).text());
  }

  /** Returns what has been executed since the last call. */
  private static ExecutionDataStore take(final RuntimeData data) {
    final ExecutionDataStore executions = new ExecutionDataStore();
    data.collect(
        each ->
            executions.put(
                new ExecutionData(each.getId(), each.getName(), each.getProbes().clone())),
        new SessionInfoStore(),
        true);
    return executions;
  }

  private void count(final ExecutionDataStore executions) throws IOException {
    lines(executions, ProtocolArea::contains)
        .forEach((line, isReached) -> seedsByLine.merge(line, isReached ? 1 : 0, Integer::sum));
    synchronized (this) {
      executions.accept(campaign);
    }
  }

  /** Tells for each line whether it was executed. The analysis is slow, so it selects the files. */
  private Map<Line, Boolean> lines(
      final ExecutionDataStore executions, final Predicate<String> types) throws IOException {
    final CoverageBuilder coverage = new CoverageBuilder();
    final Analyzer analyzer = new Analyzer(executions, coverage);
    for (final Map.Entry<String, byte[]> type : classes.entrySet()) {
      final String name = type.getKey();
      if (types.test(name.substring(name.lastIndexOf('.') + 1).split("\\$", 2)[0])) {
        analyzer.analyzeClass(type.getValue(), name);
      }
    }
    final Map<Line, Boolean> lines = new HashMap<>();
    for (final ISourceFileCoverage file : coverage.getSourceFiles()) {
      final String type = file.getName().replace(".java", "");
      for (int number = file.getFirstLine(); number <= file.getLastLine(); number++) {
        final int status = file.getLine(number).getStatus();
        if (status != ICounter.EMPTY) {
          lines.put(new Line(file.getPackageName(), type, number), status != ICounter.NOT_COVERED);
        }
      }
    }
    return lines;
  }

  private synchronized void checkProgress() throws IOException {
    missed =
        rareBranches().values().stream().flatMap(List::stream).filter(Branch::isMissed).toList();
    System.out.println(
        seedsDone
            + "/"
            + SEEDS
            + " seeds, "
            + missed.size()
            + " branches not reached"
            + (missed.isEmpty() ? "" : ", such as " + missed.get(0).text()));
    Files.write(
        Files.createDirectories(Path.of("target")).resolve("RareBranchesTest.txt"),
        missed.stream().map(each -> "not reached yet: " + each.text()).toList());
    isComplete =
        missed.isEmpty()
            && seedsDone.get() >= SEEDS
            && (seedsDone.get() >= 3L * SEEDS
                || packageShares().entrySet().stream().noneMatch(RareBranchesTest::isTooLow));
  }

  private Map<String, List<Branch>> rareBranches() {
    final Map<String, List<Branch>> areas = new LinkedHashMap<>();
    for (final ProtocolArea area : ProtocolArea.ALL) {
      areas.put(
          area.name(),
          area.types().stream().flatMap(type -> branchesOf(area, type).stream()).toList());
    }
    areas.put(
        "situations",
        seedsBySituation.entrySet().stream()
            .map(each -> new Branch(each.getKey(), each.getValue(), null))
            .toList());
    areas.replaceAll(
        (name, all) ->
            all.stream().filter(each -> each.seeds() <= RARE_SHARE * seedsDone.get()).toList());
    return areas;
  }

  /** Consecutive lines of a method that the same number of seeds reach are one branch. */
  private List<Branch> branchesOf(final ProtocolArea area, final String type) {
    final Source source = new Source(type);
    final List<Branch> branches = new ArrayList<>();
    String previous = "";
    for (final Line line : linesOf(type)) {
      final int seeds = seedsByLine.get(line);
      final String text = source.describe(line.number());
      final String key = seeds + text.substring(0, text.indexOf(':'));
      if (!key.equals(previous) && source.isBranch(line.number())) {
        branches.add(new Branch(text, seeds, area.whyUnreachable(text)));
      }
      previous = key;
    }
    return branches;
  }

  private void report(final String area, final List<Branch> branches) {
    report.add(
        "\n" + area + ": the rare branches, and how many of " + seedsDone + " seeds reach each");
    for (final Branch branch : branches) {
      final String excuse = branch.excuse() == null ? "" : "  (" + branch.excuse() + ")";
      report.add(String.format(Locale.ROOT, "%5d  %s%s", branch.seeds(), branch.text(), excuse));
      if (branch.isMissed()) {
        fail("no seed reaches " + branch.text());
      }
    }
  }

  private List<Line> linesOf(final String type) {
    final List<Line> lines =
        seedsByLine.keySet().stream()
            .filter(line -> line.type().equals(type))
            .sorted(Comparator.comparingInt(Line::number))
            .toList();
    if (lines.isEmpty()) {
      fail(type + " is not a deterministic class");
    }
    return lines;
  }

  private Map<String, Double> packageShares() throws IOException {
    return lines(campaign, type -> true).entrySet().stream()
        .collect(
            Collectors.groupingBy(
                line -> line.getKey().packageName().replace('/', '.'),
                TreeMap::new,
                Collectors.averagingInt(line -> line.getValue() ? 1 : 0)));
  }

  private static boolean isTooLow(final Map.Entry<String, Double> share) {
    // Only the host reads the warnings and the probes.
    return share.getValue() < MIN_PACKAGE_COVERAGE && !share.getKey().endsWith(".health");
  }

  private void reportPackages() throws IOException {
    report.add("");
    for (final Map.Entry<String, Double> share : packageShares().entrySet()) {
      report.add(
          String.format(
              Locale.ROOT, "%5.1f%% of the lines of %s", 100 * share.getValue(), share.getKey()));
      if (isTooLow(share)) {
        fail("the campaign reaches too little of " + share.getKey());
        reportUnreachedLines(share.getKey());
      }
    }
  }

  private void reportUnreachedLines(final String packageName) throws IOException {
    lines(campaign, type -> true).entrySet().stream()
        .filter(line -> !line.getValue())
        .map(Map.Entry::getKey)
        .filter(line -> line.packageName().replace('/', '.').equals(packageName))
        .sorted(Comparator.comparing(Line::type).thenComparingInt(Line::number))
        .forEach(line -> report.add("       " + new Source(line.type()).describe(line.number())));
  }

  private synchronized void fail(final String problem) {
    problems.add(problem);
  }

  /** The source of a production class, as the formatter lays it out. */
  private static final class Source {
    private static final Pattern METHOD =
        Pattern.compile("^ {2,4}(?:[\\w.<>\\[\\]?,]+ )+(?<!new |return |else |throw )(\\w+)\\(");

    private static final Pattern NO_BRANCH = Pattern.compile("\\b(throw|static final|enum) ");

    private final String type;
    private final List<String> lines;

    Source(final String type) {
      this.type = type;
      lines = MutantCompiler.read(type).lines().toList();
    }

    /**
     * Returns the class, the method and the text of a line, numbered from 1. The first line of a
     * block is followed by its condition.
     */
    String describe(final int number) {
      final String before = lines.get(number - 2).strip();
      final String text =
          lines.get(number - 1).strip() + (before.endsWith("{") ? " <- " + before : "");
      for (int i = number - 1; i >= 0; i--) {
        final Matcher method = METHOD.matcher(lines.get(i));
        if (method.find()) {
          return type + "." + method.group(1) + ": " + text;
        }
      }
      return type + ": " + text;
    }

    /**
     * Returns false for a static initialiser, which runs once, and for an exception, which reports
     * a broken invariant or a wrong call. A correct run has neither.
     */
    boolean isBranch(final int number) {
      return !NO_BRANCH.matcher(lines.get(number - 1)).find();
    }
  }
}
