package io.synod.acceptance.conformance;

import static io.synod.cli.Table.left;
import static io.synod.cli.Table.right;

import io.synod.cli.Arguments;
import io.synod.cli.LoggingOptions;
import io.synod.cli.Table;
import io.synod.server.internal.storage.datadir.Directories;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.ThreadLocalRandom;
import java.util.regex.Pattern;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** Runs the conformance suite against a client's adapter. */
@Command(
    name = "conformance",
    sortOptions = false,
    description = {
      "Tests a client in any language against the client protocol.",
      "",
      "It drives the client's adapter against scripted nodes that split, delay, reset and corrupt,"
          + " and against a real cluster. See engine/docs/reference/conformance.md.",
      ""
    },
    footerHeading = "%nExamples:%n",
    footer = {
      "  synod conformance -- python3 engine/clients/python/tests/adapter.py",
      "  synod conformance --only 'tls|feed' -- build/synod-adapter"
    },
    exitCodeList = {"0:all cases passed", "1:a case failed", "2:wrong arguments"})
public final class ConformanceCommand implements Callable<Integer> {
  private static final Table RESULTS = new Table(left("", 3), left("", 31), right("", 9));

  /** Scripted cases mostly wait. */
  private static final int CONCURRENT_CASES = 4;

  @Spec private CommandSpec spec;

  @Option(
      names = "--only",
      paramLabel = "REGEX",
      description = "Run the cases whose names contain a match.")
  private Pattern only = Pattern.compile("");

  @Option(names = "--scripted", description = "Run only the cases with scripted nodes.")
  private boolean isScripted;

  @Option(names = "--real", description = "Run only the cases with a real cluster.")
  private boolean isReal;

  @Option(names = "--list", description = "Print the names of the cases instead of running them.")
  private boolean isListing;

  @Option(
      names = "--seed",
      paramLabel = "N",
      description = "Seed of the payloads and the resets (default: random).")
  private long seed = ThreadLocalRandom.current().nextInt(1_000_000);

  @Parameters(
      paramLabel = "ADAPTER",
      description = "The command that starts the adapter (default: the Java client's).")
  private List<String> adapter;

  @Override
  public Integer call() throws Exception {
    try (RealCases real = new RealCases()) {
      final Map<String, CaseRun.Script> cases = new LinkedHashMap<>();
      if (!isReal) {
        SlowNodeCases.addTo(cases);
        SlowConsumerCases.addTo(cases);
        SessionCases.addTo(cases);
        ConnectionCases.addTo(cases);
        FeedCases.addTo(cases);
      }
      if (!isScripted) {
        real.addTo(cases);
      }
      cases.keySet().removeIf(name -> !only.matcher(name).find());
      Arguments.check(
          spec, !cases.isEmpty(), "no case matches these options; --list prints all names");
      if (isListing) {
        cases.keySet().forEach(this::print);
        return 0;
      }
      LoggingOptions.logErrorsOnly();
      final int failed = run(cases);
      print(
          "%d of %d cases passed with --seed %d."
              .formatted(cases.size() - failed, cases.size(), seed));
      return failed == 0 ? 0 : 1;
    }
  }

  private int run(final Map<String, CaseRun.Script> cases) throws Exception {
    final Path root = Files.createTempDirectory("synod-suite-");
    final ExecutorService threads = Executors.newFixedThreadPool(CONCURRENT_CASES);
    try {
      if (adapter != null) {
        // A command that cannot be started is a wrong argument, and not a failure of every case.
        new Adapter(adapter, root.resolve("errors")).close();
      }
      final List<Callable<Boolean>> scripted = new ArrayList<>();
      final List<Callable<Boolean>> real = new ArrayList<>();
      for (final String name : cases.keySet()) {
        // A directory with the case's name would put the expected words into any error message.
        final Path directory = root.resolve(Integer.toString(scripted.size() + real.size()));
        (name.startsWith(RealCases.PREFIX) ? real : scripted)
            .add(() -> passes(name, cases.get(name), directory));
      }
      int failed = 0;
      for (final Future<Boolean> result : threads.invokeAll(scripted)) {
        failed += result.get() ? 0 : 1;
      }
      for (final Callable<Boolean> each : real) {
        failed += each.call() ? 0 : 1;
      }
      return failed;
    } finally {
      threads.shutdownNow();
      Directories.delete(root);
    }
  }

  private boolean passes(final String name, final CaseRun.Script script, final Path directory) {
    final long startNs = System.nanoTime();
    final String report =
        new CaseRun(adapter == null ? Adapter.javaCommand() : adapter, directory, seed).run(script);
    final String line =
        RESULTS.line(
            report.isEmpty() ? "ok" : "FAIL",
            name,
            (System.nanoTime() - startNs) / 1_000_000 + " ms");
    print((line + "\n" + report.indent(5)).stripTrailing());
    return report.isEmpty();
  }

  private void print(final String text) {
    final PrintWriter out = spec.commandLine().getOut();
    out.println(text);
    out.flush();
  }
}
