package io.synod.acceptance.chaos;

import io.synod.acceptance.chaos.RoundPlan.Kind;
import io.synod.cli.Arguments;
import io.synod.cli.DurationConverter;
import io.synod.cli.Termination;
import io.synod.cli.UserException;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** Runs a fault campaign against real processes. */
@Command(
    name = "chaos",
    sortOptions = false,
    description = {
      "Injects faults into real nodes and clients, and checks linearizability and availability.",
      "",
      "Each round starts a new cluster in private network namespaces and injects each fault once,"
          + " in an order given by the round's seed. It fails on a safety violation, on a process"
          + " that exits by itself or does not recover, and on a gap in commits above --max-gap"
          + " while a quorum is connected. A round with all faults takes about six minutes.",
      "",
      "Needs Linux, root or user namespaces, iproute2 and nftables. Clock steps need libfaketime,"
          + " and power loss needs root and loop devices. See engine/docs/internals/fault-campaign.md.",
      ""
    },
    footerHeading = "%nExamples:%n",
    footer = {
      "  synod chaos --duration 1h",
      "  synod chaos --topology five --seed 7",
      "  synod chaos --topology three --fault kill-leader,send-errors --rounds 5",
      "  synod chaos --membership --topology three",
      "  synod chaos --exchange --topology three",
      "  synod chaos --large-state --topology three,witness"
    },
    exitCodeList = {
      "0:all rounds passed",
      "1:a round failed",
      "2:wrong arguments",
      "3:this machine cannot run a campaign"
    })
public final class ChaosCommand implements Callable<Integer> {
  private static final int FAILED = 1;
  private static final int UNAVAILABLE = 3;
  private static final int MAX_RATE = 10_000;

  /** The reconciliation needs all events, and at this rate the feed holds those of a slow round. */
  private static final int MAX_EXCHANGE_RATE = 200;

  /** A round that has less time than this would do little more than start its cluster. */
  private static final long MIN_ROUND_MS = 20_000;

  @Spec private CommandSpec spec;

  @Option(
      names = "--duration",
      paramLabel = "TIME",
      converter = DurationConverter.class,
      description = "Run rounds for about this long, such as 2m or 1h.")
  private Duration duration;

  @Option(
      names = "--rounds",
      paramLabel = "N",
      description =
          "Run at most this many rounds (default without --duration: one for each topology).")
  private Integer rounds;

  @Option(
      names = "--topology",
      paramLabel = "TOPOLOGY",
      split = ",",
      description = "Clusters to use in turn (default: all): ${COMPLETION-CANDIDATES}.")
  private List<Topology> topologies = List.of(Topology.values());

  @Option(
      names = "--fault",
      paramLabel = "FAULT",
      split = ",",
      description = "Faults to inject (default: all): ${COMPLETION-CANDIDATES}.")
  private List<ChaosFault> selectedFaults = List.of(ChaosFault.values());

  @Option(names = "--skip", paramLabel = "FAULT", split = ",", description = "Faults to leave out.")
  private List<ChaosFault> skippedFaults = List.of();

  @Option(
      names = "--membership",
      description =
          "Instead of the faults: replace all three nodes, grow to five, shrink to three and upgrade"
              + " the state machine, with a kill in every step. Uses only topologies of three servers.")
  private boolean isMembership;

  @Option(
      names = "--exchange",
      description =
          "Instead of the faults: run the example exchange with TLS and FIX clients, kill leaders and"
              + " gateways, and reconcile the clients' reports with the replicated state.")
  private boolean isExchange;

  @Option(
      names = "--large-state",
      description =
          "Instead of the faults: take snapshots, kill nodes and replace a disk while the state has a million entries.")
  private boolean isLargeState;

  @Option(
      names = "--adapter",
      paramLabel = "COMMAND",
      description =
          "The adapter of a client in any language, as for synod conformance, or 'java' (the default). If the option is repeated, the three clients use the adapters in turn.")
  private List<String> adapters = List.of(RoundPlan.JAVA);

  @Option(
      names = "--seed",
      paramLabel = "N",
      description = "Seed of the first round; each later round adds one (default: random).")
  private long seed = ThreadLocalRandom.current().nextInt(1_000_000);

  @Option(
      names = "--max-gap",
      paramLabel = "TIME",
      defaultValue = "10s",
      converter = DurationConverter.class,
      description =
          "Longest acceptable time without a commit while a quorum is connected"
              + " (default: ${DEFAULT-VALUE}).")
  private Duration maxGap;

  @Option(
      names = "--rate",
      paramLabel = "N",
      defaultValue = "150",
      description =
          "Operations per second of each of the three clients (default: ${DEFAULT-VALUE}).")
  private int rate;

  @Option(
      names = "--out",
      paramLabel = "DIR",
      description =
          "New or empty directory for the results and the logs of failed rounds (default: a new"
              + " temporary directory).")
  private Path output;

  @Option(
      names = "--warm-up",
      description = "Start the nodes with warm.up=auto and a timeout of 5 seconds.")
  private boolean warmsUp;

  @Option(names = "--keep", description = "Also keep the logs and histories of rounds that pass.")
  private boolean keepsLogs;

  @Override
  public Integer call() throws Exception {
    final List<ChaosFault> faults = new ArrayList<>(selectedFaults.stream().distinct().toList());
    faults.removeAll(skippedFaults);
    checkArguments(faults);
    final Sandbox sandbox;
    try {
      sandbox = Sandbox.probe();
    } catch (final UserException e) {
      return unavailable(
          "it needs Linux, root or user namespaces, iproute2 and nftables: " + e.getMessage());
    }
    faults.removeIf(fault -> kind() == Kind.FAULTS && !isAvailable(fault, sandbox));
    if (topologiesFor(faults).isEmpty()) {
      return unavailable("none of the selected faults is available");
    }
    final ChaosCampaign campaign = new ChaosCampaign(sandbox, createOutput(), keepsLogs, out());
    return Termination.holdBack(() -> run(campaign, sandbox, faults), campaign::stop);
  }

  private int run(
      final ChaosCampaign campaign, final Sandbox sandbox, final List<ChaosFault> faults)
      throws IOException, InterruptedException {
    final List<Topology> cycle = topologiesFor(faults);
    final int maxRounds =
        rounds != null ? rounds : duration == null ? cycle.size() : Integer.MAX_VALUE;
    final long maxMs = duration == null ? Long.MAX_VALUE : duration.toMillis();
    final boolean hasLoopDevices = !sandbox.unavailable().containsKey(ChaosFault.Action.CUT_POWER);
    final long startNs = System.nanoTime();
    for (int i = 0; i < maxRounds && campaign.mayContinue(); i++) {
      final long leftMs = maxMs - TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - startNs);
      if (i > 0 && leftMs < MIN_ROUND_MS) {
        break;
      }
      final Topology topology = cycle.get(i % cycle.size());
      campaign.run(
          new RoundPlan(
              topology,
              seed + i,
              kind(),
              faults,
              adapters,
              rate,
              maxGap.toMillis(),
              leftMs,
              hasLoopDevices,
              warmsUp));
    }
    final List<?> steps =
        switch (kind()) {
          case FAULTS -> faults;
          case MEMBERSHIP -> List.of(MembershipScenario.Step.values());
          case EXCHANGE -> List.of(ExchangeScenario.Step.values());
          case LARGE_STATE -> List.of(LargeStateScenario.Step.values());
        };
    return campaign.finish(steps) ? 0 : FAILED;
  }

  private Kind kind() {
    if (isLargeState) {
      return Kind.LARGE_STATE;
    }
    return isExchange ? Kind.EXCHANGE : isMembership ? Kind.MEMBERSHIP : Kind.FAULTS;
  }

  private void checkArguments(final List<ChaosFault> faults) {
    Arguments.checkPositive(spec, "--rounds", rounds);
    Arguments.checkRange(spec, "--rate", rate, 1, MAX_RATE);
    if (isLargeState) {
      Arguments.check(
          spec,
          !isMembership && !isExchange && faults.size() == ChaosFault.values().length,
          "--large-state has its own faults: leave out --membership, --exchange, --fault and --skip");
    }
    if (isExchange) {
      Arguments.check(
          spec,
          !isMembership && faults.size() == ChaosFault.values().length,
          "--exchange has its own faults: leave out --membership, --fault and --skip");
      Arguments.check(
          spec,
          adapters.equals(List.of(RoundPlan.JAVA)),
          "--exchange has FIX clients: leave out --adapter");
      Arguments.checkRange(spec, "--rate", rate, 1, MAX_EXCHANGE_RATE);
    }
    if (isMembership) {
      Arguments.check(
          spec,
          faults.size() == ChaosFault.values().length,
          "--membership has its own faults: leave out --fault and --skip");
      Arguments.check(
          spec,
          !topologiesFor(faults).isEmpty(),
          "--membership starts with three servers: choose --topology three, replicated-three or tls");
    }
    if (topologiesFor(faults).isEmpty()) {
      throw new ParameterException(
          spec.commandLine(),
          faults.isEmpty()
              ? "--skip leaves no fault to inject"
              : "only durable clusters survive power-loss-all, and missed-change needs three"
                  + " voters: choose --topology three");
    }
  }

  private List<Topology> topologiesFor(final List<ChaosFault> faults) {
    return topologies.stream()
        .filter(
            topology -> !isMembership || (topology.servers == 3 && topology.nodes().size() == 3))
        .filter(topology -> faults.stream().anyMatch(fault -> fault.appliesTo(topology)))
        .toList();
  }

  private boolean isAvailable(final ChaosFault fault, final Sandbox sandbox) {
    final String reason = sandbox.unavailable().get(fault.action);
    if (reason != null) {
      out().println("skipping " + fault + ": " + reason);
    }
    return reason == null;
  }

  private Path createOutput() throws IOException {
    if (output == null) {
      return Files.createTempDirectory("synod-chaos-");
    }
    output.toFile().mkdirs();
    final String[] entries = output.toFile().list();
    Arguments.check(
        spec,
        entries != null && entries.length == 0,
        "--out " + output + " must be a new or empty, writable directory");
    return output.toAbsolutePath();
  }

  private int unavailable(final String reason) {
    spec.commandLine().getErr().println("synod: chaos cannot run here: " + reason);
    return UNAVAILABLE;
  }

  private PrintWriter out() {
    return spec.commandLine().getOut();
  }
}
