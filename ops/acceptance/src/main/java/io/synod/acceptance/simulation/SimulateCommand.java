package io.synod.acceptance.simulation;

import io.synod.cli.Arguments;
import io.synod.cli.DurationConverter;
import io.synod.cli.Termination;
import io.synod.simulator.SimulationFailure;
import io.synod.simulator.SimulationResult;
import io.synod.simulator.internal.plan.Fault;
import io.synod.simulator.internal.plan.PlanChanges;
import io.synod.simulator.internal.plan.SimulationPlan;
import io.synod.simulator.internal.report.RunTrace;
import io.synod.simulator.internal.report.SequenceDiagram;
import io.synod.simulator.internal.report.Shrinker;
import io.synod.simulator.internal.run.SimulationRun;
import io.synod.verification.campaign.Campaign;
import io.synod.verification.campaign.SeededRuns;
import java.io.PrintWriter;
import java.time.Duration;
import java.util.EnumSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.StringJoiner;
import java.util.concurrent.Callable;
import java.util.stream.Collectors;
import picocli.CommandLine.ArgGroup;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** The {@code synod simulate} command, which runs the deterministic simulator. */
@Command(
    name = "simulate",
    description = {
      "Simulates clusters and their clients under network, process, disk and clock faults. A"
          + " seed determines the whole run.",
      "Every run is checked for safety, for linearizability, and for liveness after the"
          + " faults have stopped."
    },
    footer = {
      "%nExamples:",
      "  ./ops/synod simulate --seeds 1000",
      "  ./ops/synod simulate --duration 10m",
      "  ./ops/synod simulate --seed 42 --shrink",
      "  ./ops/synod simulate --journal --seeds 100",
      "  ./ops/synod simulate --fault UPGRADE --seeds 100"
    })
public final class SimulateCommand implements Callable<Integer> {
  private static final String FIRST = "--first";
  private static final int MAX_THREADS = 1024;

  private static final double NS_PER_SECOND = 1e9;

  @Spec private CommandSpec spec;

  @ArgGroup(multiplicity = "1")
  private Extent extent;

  @Option(
      names = FIRST,
      paramLabel = "N",
      description = "The first seed for --seeds or --duration (default: 1).")
  private Long first;

  @Option(
      names = "--threads",
      paramLabel = "N",
      description =
          "The number of concurrent runs for --seeds or --duration (default: the number of"
              + " cores).")
  private Integer threads;

  @Option(
      names = "--journal",
      description =
          "Give every node the real journal, on files that lose unsynced pages in a crash."
              + " Otherwise one seed in 16 uses it.")
  private boolean journal;

  @Option(
      names = "--fault",
      paramLabel = "NAME",
      split = ",",
      description =
          "Include this fault in every run, in addition to those that the seed draws. The faults"
              + " are ${COMPLETION-CANDIDATES}. The Javadoc of the simulator's enum Fault describes them.")
  private Set<Fault> faults = EnumSet.noneOf(Fault.class);

  @Option(names = "--reconfigure", description = "The same as --fault RECONFIGURATION.")
  private boolean reconfigure;

  @Option(
      names = "--shrink",
      arity = "0..1",
      fallbackValue = "1m",
      paramLabel = "TIME",
      converter = DurationConverter.class,
      description =
          "Shrink the run of --seed, or the first run that fails, until it is small enough"
              + " to read. Takes up to TIME (default: 1m).")
  private Duration shrink;

  @Option(
      names = "--with",
      paramLabel = "CHANGES",
      description =
          "Reduce the run of --seed, in the format that --shrink prints:"
              + " rounds=1,clients=1,faults=LOSS+CRASH. Other keys are commands and window (per"
              + " client), servers, length (in events) and run-seed (the seed of the random"
              + " choices during the run).")
  private String changes;

  /** The mutually exclusive options that select what to run. */
  private static final class Extent {
    @Option(names = "--seed", required = true, paramLabel = "N", description = "Run this seed.")
    private Long seed;

    @Option(names = "--seeds", required = true, paramLabel = "N", description = "Run N seeds.")
    private Long seeds;

    @Option(
        names = "--duration",
        required = true,
        paramLabel = "TIME",
        converter = DurationConverter.class,
        description =
            "Start new seeds for this long, such as 30s, 10m or 1h. Runs in progress then"
                + " finish, which can take up to a minute.")
    private Duration duration;
  }

  private PrintWriter out;
  private SeededRuns runs;

  @Override
  public Integer call() throws Exception {
    out = spec.commandLine().getOut();
    if (reconfigure) {
      faults.add(Fault.RECONFIGURATION);
    }
    checkOptions();
    runs = new SeededRuns(faults, journal);
    try {
      runs.plan(1);
    } catch (final IllegalArgumentException ex) {
      throw new ParameterException(spec.commandLine(), "--fault: " + ex.getMessage(), ex);
    }
    return extent.seed != null ? runOne(extent.seed) : runMany();
  }

  private void checkOptions() {
    Arguments.check(
        spec,
        extent.seed == null || (first == null && threads == null),
        "--first and --threads are for --seeds and --duration");
    Arguments.check(spec, changes == null || extent.seed != null, "--with is for --seed");
    Arguments.checkRange(spec, "--threads", threads == null ? 1 : threads, 1, MAX_THREADS);
    Arguments.checkPositive(spec, "--seeds", extent.seeds);
    Arguments.check(
        spec,
        extent.seeds == null || first == null || first <= Long.MAX_VALUE - extent.seeds,
        "--first=" + first + " is too high for --seeds=" + extent.seeds);
  }

  private int runOne(final long seed) throws Exception {
    final SimulationPlan plan = changed(runs.plan(seed));
    say(
        "seed %d%s%s: %s",
        seed,
        changes == null ? "" : " with " + changes,
        runs.hasJournals(seed) ? " with the real journal" : "",
        plan);
    final SimulationRun run = runs.of(seed, plan);
    return Termination.holdBack(() -> runOne(seed, plan, run), run::stop);
  }

  private int runOne(final long seed, final SimulationPlan plan, final SimulationRun run) {
    final RunTrace trace = new RunTrace(run);
    try {
      final SimulationResult result = run.run();
      say(
          "%sno violations found: %,d events in %.3f simulated s, %,d instances chosen, %,d"
              + " commands answered%s, trace hash %016x%s",
          Termination.isInProgress() ? "stopped early; " : "",
          result.events(),
          result.simulatedNs() / NS_PER_SECOND,
          result.chosen(),
          result.replies(),
          plan.has(Fault.RECONFIGURATION) ? ", " + run.changes() + " configuration changes" : "",
          result.fingerprint(),
          result.isInconclusive()
              ? "; the linearizability search was inconclusive, but the history passed the"
                  + " check against the log"
              : "");
      if (shrink != null && !Termination.isInProgress()) {
        say("there is nothing to shrink: the run does not fail");
      }
      return 0;
    } catch (final SimulationFailure ex) {
      report(seed, ex, trace);
      if (shrink != null) {
        shrink(seed, plan);
      }
      return 1;
    }
  }

  private SimulationPlan changed(final SimulationPlan drawn) {
    try {
      return changes == null ? drawn : PlanChanges.apply(drawn, changes);
    } catch (final IllegalArgumentException ex) {
      throw new ParameterException(spec.commandLine(), "--with: " + ex.getMessage(), ex);
    }
  }

  private int runMany() throws Exception {
    final long from = first == null ? 1 : first;
    final long seeds = extent.seeds == null ? Long.MAX_VALUE - Math.max(0, from) : extent.seeds;
    final int cores = Runtime.getRuntime().availableProcessors();
    final Campaign campaign = new Campaign(runs::of, from, seeds);
    final CampaignRun run =
        new CampaignRun(out, campaign, from, options(), seed -> command(seed, ""), extent.duration);
    Termination.guard(() -> run.run(threads == null ? cores : threads));
    if (campaign.failures().isEmpty()) {
      return 0;
    }
    if (shrink != null && !Termination.isInProgress()) {
      final long seed = campaign.failures().get(0).seed();
      Termination.finish(
          () -> {
            shrink(seed, runs.plan(seed));
            return null;
          });
    }
    return 1;
  }

  /** Returns the options as given, without --first. */
  private String options() {
    final StringJoiner text = new StringJoiner(" ");
    final List<String> given = spec.commandLine().getParseResult().originalArgs();
    for (int i = given.indexOf(spec.name()) + 1; i < given.size(); i++) {
      final String argument = given.get(i);
      if (argument.equals(FIRST)) {
        i++;
      } else if (!argument.startsWith(FIRST + "=")) {
        text.add(argument);
      }
    }
    return text.toString();
  }

  private void shrink(final long seed, final SimulationPlan plan) {
    say("");
    say("shrinking the run for up to %d s:", shrink.toSeconds());
    final Shrinker shrinker =
        new Shrinker(each -> runs.of(seed, each), true, shrink, step -> say("  %s", step))
            .stopWhen(Termination::isInProgress);
    final SimulationPlan small = shrinker.shrink(plan).orElse(plan);
    if (Termination.isInProgress()) {
      say("stopped; this is the smallest run so far:");
    } else if (shrinker.isOver()) {
      say(
          "the time limit was reached; more time may give a smaller run: --shrink=%ds",
          4 * shrink.toSeconds());
    }
    final SimulationRun run = runs.of(seed, small);
    final RunTrace trace = new RunTrace(run);
    try {
      run.run();
    } catch (final SimulationFailure ex) {
      say("");
      say("%s", ex.getMessage());
      say("to reproduce it: %s", command(seed, PlanChanges.between(runs.plan(seed), small)));
      say("");
      say("%s", trace.diagram(ex).render(SequenceDiagram.Format.TEXT));
    }
  }

  private void report(final long seed, final SimulationFailure failure, final RunTrace trace) {
    say("violation: %s", failure.getMessage());
    if (spec.findOption("--debug").<Boolean>getValue()) {
      failure.printStackTrace(out);
    }
    if (shrink == null && changes == null) {
      say("for a run that is small enough to read: %s --shrink", command(seed, ""));
    }
    say("");
    say("%s", trace.diagram(failure).render(SequenceDiagram.Format.TEXT));
  }

  private String command(final long seed, final String changes) {
    return "./ops/synod simulate --seed "
        + seed
        + (journal ? " --journal" : "")
        + faults.stream().map(fault -> " --fault " + fault).collect(Collectors.joining())
        + (changes.isEmpty() ? "" : " --with " + changes);
  }

  private void say(final String format, final Object... arguments) {
    out.println(String.format(Locale.ROOT, format, arguments));
  }
}
