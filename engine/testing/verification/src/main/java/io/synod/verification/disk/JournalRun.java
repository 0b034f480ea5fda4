package io.synod.verification.disk;

import io.synod.simulator.internal.plan.Fault;
import io.synod.simulator.internal.plan.SeededRandom;
import io.synod.simulator.internal.plan.SimulationPlan;
import io.synod.simulator.internal.run.SimulationRun;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;

/**
 * A simulation in which every node runs the production journal on its own files. The files are in a
 * scratch directory, which is in shared memory if the host has it.
 */
public final class JournalRun {
  private static final int MAX_ROUNDS = 12;
  private static final int MAX_CLIENTS = 4;
  private static final int MAX_COMMANDS = 25;

  static {
    // With assertions enabled, Chronicle would keep a list of every segment's thread locals and
    // scan it for each new segment, so a campaign would become slower with every run.
    System.setProperty("disable.ctl.orphan.tracking", "true");
  }

  private JournalRun() {}

  /**
   * Returns the faults with which a seed's plan is drawn. Half of the seeds also require
   * corruption, and so a cluster with a fragile disk, on which most disk faults depend.
   */
  public static Set<Fault> requiredFaults(final long seed, final Set<Fault> required) {
    if (required.contains(Fault.TORN_TAIL) || SimulationPlan.draw(seed).oneIn(2, "sound disks")) {
      return required;
    }
    final Set<Fault> faults = EnumSet.of(Fault.DISK_CORRUPTION);
    faults.addAll(required);
    return faults;
  }

  /** Returns a plan that is shorter, because files are slow, and that has crashes. */
  public static SimulationPlan adapt(final SimulationPlan whole) {
    final Set<Fault> faults = EnumSet.copyOf(whole.faults());
    faults.addAll(Set.of(Fault.CRASH, Fault.CRASH_IN_STEP, Fault.SLOW_SYNC));
    // These disks have their own errors and workers.
    faults.remove(Fault.SNAPSHOT_ERROR);
    if (whole.fragile() > 0) {
      faults.add(Fault.FAILED_SYNC);
    }
    return whole
        .withFaults(faults)
        .withRounds(Math.min(whole.rounds(), MAX_ROUNDS))
        .withLoad(
            Math.min(whole.clients(), MAX_CLIENTS),
            whole.clientWindow(),
            Math.min(whole.commandsPerClient(), MAX_COMMANDS));
  }

  /** Creates the run for a plan. The run deletes its files when it ends. */
  public static SimulationRun of(final SimulationPlan plan) {
    try {
      final Path scratch = Scratch.create();
      // A node that is wiped gets a disk with another seed, and so with another id.
      final Map<Integer, Long> disks = new HashMap<>();
      return new SimulationRun(
          plan,
          node ->
              new JournalDisk(
                  node,
                  scratch,
                  plan.isDurable(),
                  node == plan.fragile(),
                  plan.historyBytes(),
                  SeededRandom.mix(
                      plan.seed() * 1009 + node + ((disks.merge(node, 1L, Long::sum) - 1) << 40))),
          ForgedRecords::new);
    } catch (final IOException ex) {
      throw new UncheckedIOException(ex);
    }
  }
}
