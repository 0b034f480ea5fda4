package io.synod.verification.mutation;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.DynamicTest.dynamicTest;

import io.synod.verification.mutation.SeedSearch.Finding;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.TestFactory;

/**
 * Requires a search among random runs to catch each mutant. No seeds are stored, so the simulator
 * and the protocol are free to change.
 */
@Tag("slow")
@Tag("mutants")
class MutantsTest {
  private static final int SEEDS = Integer.getInteger("synod.test.mutantSeeds", 2000);

  /** Selects mutants by their names, or by the names of the classes that they change. */
  private static final Pattern NAMES =
      Pattern.compile(System.getProperty("synod.test.mutants", ""));

  /** A mutant can make a simulation hang. */
  private static final long TIMEOUT_MINUTES = 30;

  private static final ExecutorService EXECUTOR =
      Executors.newFixedThreadPool(Runtime.getRuntime().availableProcessors());
  private static final List<Finding> FINDINGS = new ArrayList<>();

  /** Writes the table of all searches, the longest first. */
  @AfterAll
  static void writeTable() throws IOException {
    EXECUTOR.shutdownNow();
    FINDINGS.sort(Comparator.comparingDouble(Finding::seconds).reversed());
    final List<String> lines = new ArrayList<>();
    lines.add(
        String.format(Locale.ROOT, "%-56s %5s %7s  %s", "mutant", "seeds", "seconds", "caught by"));
    FINDINGS.forEach(finding -> lines.add(row(finding)));
    lines.add(
        FINDINGS.stream().filter(Finding::isCaught).count()
            + " of "
            + FINDINGS.size()
            + " mutants caught");
    Files.write(Files.createDirectories(Path.of("target")).resolve("MutantsTest.txt"), lines);
  }

  @TestFactory
  List<DynamicTest> shouldCatchEachMutant() {
    final List<Mutant> mutants =
        MutantCatalogue.all().stream().filter(MutantsTest::isSelected).toList();
    assertFalse(mutants.isEmpty(), "no mutant matches " + NAMES);
    final List<DynamicTest> tests = new ArrayList<>();
    for (final Mutant mutant : mutants) {
      final Future<Finding> search = EXECUTOR.submit(() -> SeedSearch.run(mutant, SEEDS));
      final String progress = tests.size() + 1 + "/" + mutants.size() + " ";
      tests.add(
          dynamicTest(
              mutant.name(), () -> check(search.get(TIMEOUT_MINUTES, TimeUnit.MINUTES), progress)));
    }
    return tests;
  }

  private static boolean isSelected(final Mutant mutant) {
    return NAMES.matcher(mutant.name()).find()
        || mutant.edits().stream().anyMatch(edit -> NAMES.matcher(edit.type()).matches());
  }

  private static void check(final Finding finding, final String progress) {
    FINDINGS.add(finding);
    System.out.println(progress + row(finding));
    assertTrue(
        finding.isCaught(),
        () -> "no run noticed that this rule is broken: " + finding.mutant().rule());
  }

  private static String row(final Finding finding) {
    return String.format(
        Locale.ROOT,
        "%-56s %5d %7.1f  %.100s",
        finding.mutant().name(),
        finding.seeds(),
        finding.seconds(),
        finding.isCaught() ? finding.violation() : "NOT CAUGHT");
  }
}
