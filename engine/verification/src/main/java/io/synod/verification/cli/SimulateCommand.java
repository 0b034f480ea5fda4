package io.synod.verification.cli;

import io.synod.cli.internal.Arguments;
import io.synod.cli.internal.DurationConverter;
import io.synod.cli.internal.Termination;
import io.synod.simulator.SimulationFailure;
import io.synod.simulator.SimulationResult;
import io.synod.simulator.internal.plan.Fault;
import io.synod.simulator.internal.plan.PlanChanges;
import io.synod.simulator.internal.plan.SimulationPlan;
import io.synod.simulator.internal.report.RunTrace;
import io.synod.simulator.internal.report.SequenceDiagram;
import io.synod.simulator.internal.report.Shrinker;
import io.synod.simulator.internal.run.SimulationRun;
import io.synod.verification.disk.JournalRun;
import io.synod.verification.scenario.Campaign;
import io.synod.verification.workload.ReconfigurationRun;
import io.synod.verification.workload.StandardWorkload;
import java.io.PrintWriter;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.StringJoiner;
import java.util.concurrent.Callable;
import picocli.CommandLine.ArgGroup;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/**
 * The {@code synod simulate} command, which runs the deterministic simulator, the model checker or
 * the mutation tests.
 */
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
      "  ./ops/synod simulate --model-check",
      "  ./ops/synod simulate --journal --seeds 100",
      "  ./ops/synod simulate --reconfigure --seeds 100",
      "  ./ops/synod simulate --mutants"
    })
public final class SimulateCommand implements Callable<Integer> {
  private static final String FIRST = "--first";
  private static final int MAX_THREADS = 1024;
  private static final int JOURNAL_SHARE = 64;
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
              + " Otherwise only every 64th seed of --seeds and --duration uses it.")
  private boolean journal;

  @Option(
      names = "--reconfigure",
      description =
          "Change the members, quorums, addresses, leases and application versions during every"
              + " run. Otherwise only every third seed of --seeds and --duration does.")
  private boolean reconfigure;

  @Option(
      names = "--tail-loss",
      description =
          "Also lose datagrams as Aeron does, and let leaders and clients send tail-loss probes.")
  private boolean tailLoss;

  @Option(
      names = "--crash-hints",
      description = "Also give the nodes true and false hints that their leader has crashed.")
  private boolean crashHints;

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

    @Option(
        names = "--model-check",
        required = true,
        description =
            "Explore every interleaving of small models of the Paxos core, with 3 acceptors"
                + " and 2 proposers. Takes several minutes.")
    private boolean modelCheck;

    @Option(
        names = "--mutants",
        required = true,
        description =
            "Break one rule at a time in a copy of the code, and check that the simulator"
                + " catches each mutant. Needs a source checkout and Maven. Takes four to eight"
                + " minutes on two cores, and longer after a change to the core.")
    private boolean mutants;
  }

  private PrintWriter out;

  @Override
  public Integer call() throws Exception {
    out = spec.commandLine().getOut();
    checkOptions();
    if (extent.modelCheck) {
      return Termination.finish(() -> ExplorationRun.run(out));
    }
    if (extent.mutants) {
      return MutationRun.run(out);
    }
    return extent.seed != null ? runOne(extent.seed) : runMany();
  }

  private void checkOptions() {
    final boolean isCampaign = extent.seeds != null || extent.duration != null;
    final boolean hasSeeds = isCampaign || extent.seed != null;
    Arguments.check(
        spec,
        isCampaign || (first == null && threads == null),
        "--first and --threads are for --seeds and --duration");
    Arguments.check(
        spec, shrink == null || hasSeeds, "--shrink is for --seed, --seeds and --duration");
    Arguments.check(spec, changes == null || extent.seed != null, "--with is for --seed");
    Arguments.check(spec, !journal || hasSeeds, "--journal is for --seed, --seeds and --duration");
    Arguments.check(
        spec, !reconfigure || hasSeeds, "--reconfigure is for --seed, --seeds and --duration");
    Arguments.check(
        spec, !tailLoss || hasSeeds, "--tail-loss is for --seed, --seeds and --duration");
    Arguments.check(
        spec, !crashHints || hasSeeds, "--crash-hints is for --seed, --seeds and --duration");
    Arguments.checkRange(spec, "--threads", threads == null ? 1 : threads, 1, MAX_THREADS);
    Arguments.checkPositive(spec, "--seeds", extent.seeds);
    Arguments.check(
        spec,
        extent.seeds == null || first == null || first <= Long.MAX_VALUE - extent.seeds,
        "--first=" + first + " is too high for --seeds=" + extent.seeds);
  }

  private int runOne(final long seed) throws Exception {
    final boolean hasJournals = hasJournals(seed);
    final SimulationPlan plan = changed(plan(seed));
    say(
        "seed %d%s%s: %s",
        seed,
        changes == null ? "" : " with " + changes,
        hasJournals ? " with the real journal" : "",
        plan);
    final SimulationRun run = run(plan, hasJournals);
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
          reconfigure ? ", " + run.changes() + " configuration changes" : "",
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
        shrink(seed, plan, hasJournals(seed));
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

  /** A campaign runs most seeds on the faster in-memory disks, and a few on the real journal. */
  private boolean hasJournals(final long seed) {
    return journal || (extent.seed == null && seed % JOURNAL_SHARE == JOURNAL_SHARE - 1);
  }

  private static SimulationRun run(final SimulationPlan plan, final boolean hasJournals) {
    return hasJournals ? JournalRun.of(plan) : new SimulationRun(plan);
  }

  private SimulationPlan plan(final long seed) {
    final SimulationPlan drawn =
        hasJournals(seed) ? JournalRun.draw(seed) : StandardWorkload.plan(seed);
    final SimulationPlan lossy = tailLoss ? drawn.withFault(Fault.TAIL_LOSS) : drawn;
    final SimulationPlan plan = crashHints ? lossy.withFault(Fault.CRASH_HINTS) : lossy;
    return reconfigures(seed) ? plan.withReconfiguration() : plan;
  }

  private boolean reconfigures(final long seed) {
    return reconfigure || (extent.seed == null && ReconfigurationRun.isInCampaign(seed));
  }

  private int runMany() throws Exception {
    final long from = first == null ? 1 : first;
    final long seeds = extent.seeds == null ? Long.MAX_VALUE - Math.max(0, from) : extent.seeds;
    final int cores = Runtime.getRuntime().availableProcessors();
    final Campaign campaign = new Campaign(seed -> run(plan(seed), hasJournals(seed)), from, seeds);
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
            shrink(seed, plan(seed), hasJournals(seed));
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

  private void shrink(final long seed, final SimulationPlan plan, final boolean hasJournals) {
    say("");
    say("shrinking the run for up to %d s:", shrink.toSeconds());
    final Shrinker shrinker =
        new Shrinker(each -> run(each, hasJournals), true, shrink, step -> say("  %s", step))
            .stopWhen(Termination::isInProgress);
    final SimulationPlan small = shrinker.shrink(plan).orElse(plan);
    if (Termination.isInProgress()) {
      say("stopped; this is the smallest run so far:");
    } else if (shrinker.isOver()) {
      say(
          "the time limit was reached; more time may give a smaller run: --shrink=%ds",
          4 * shrink.toSeconds());
    }
    final SimulationRun run = run(small, hasJournals);
    final RunTrace trace = new RunTrace(run);
    try {
      run.run();
    } catch (final SimulationFailure ex) {
      say("");
      say("%s", ex.getMessage());
      say("to reproduce it: %s", command(seed, PlanChanges.between(plan(seed), small)));
      say("");
      say("%s", trace.diagram(ex).render(SequenceDiagram.Format.TEXT));
    }
  }

  private void report(final long seed, final SimulationFailure failure, final RunTrace trace) {
    say("violation: %s", failure.getMessage());
    if (shrink == null && changes == null) {
      say("for a run that is small enough to read: %s --shrink", command(seed, ""));
    }
    say("");
    say("%s", trace.diagram(failure).render(SequenceDiagram.Format.TEXT));
  }

  private String command(final long seed, final String changes) {
    return "./ops/synod simulate --seed "
        + seed
        + (hasJournals(seed) ? " --journal" : "")
        + (reconfigures(seed) ? " --reconfigure" : "")
        + (tailLoss ? " --tail-loss" : "")
        + (crashHints ? " --crash-hints" : "")
        + (changes.isEmpty() ? "" : " --with " + changes);
  }

  private void say(final String format, final Object... arguments) {
    out.println(String.format(Locale.ROOT, format, arguments));
  }
}
