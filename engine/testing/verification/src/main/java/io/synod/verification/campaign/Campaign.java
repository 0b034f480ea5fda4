package io.synod.verification.campaign;

import io.synod.simulator.SimulationFailure;
import io.synod.simulator.SimulationResult;
import io.synod.simulator.internal.plan.SeededRandom;
import io.synod.simulator.internal.run.SimulationRun;
import java.lang.management.ManagementFactory;
import java.lang.management.ThreadMXBean;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.LongFunction;

/** Runs a range of simulator seeds on several threads, and collects their totals and failures. */
public final class Campaign {
  /** A run that failed, with a description of the violation. */
  public record Failure(long seed, String violation) {}

  /** A run in progress, with the seconds since it started. */
  public record UnderWay(long seed, long seconds) {}

  /**
   * The sums over the runs that have passed.
   *
   * @param chosen the number of instances that were chosen.
   * @param changes the number of configuration changes that were chosen.
   * @param undecided the number of runs whose linearizability search reached no verdict.
   * @param fingerprint a hash that depends on the seeds and the code, but not on their order.
   */
  public record Totals(
      long events,
      long simulatedNs,
      long chosen,
      long replies,
      long changes,
      long undecided,
      long fingerprint) {
    private Totals plus(final long seed, final SimulationRun run, final SimulationResult result) {
      return new Totals(
          events + result.events(),
          simulatedNs + result.simulatedNs(),
          chosen + result.chosen(),
          replies + result.replies(),
          changes + run.changes(),
          undecided + (result.isInconclusive() ? 1 : 0),
          fingerprint + SeededRandom.mix(result.fingerprint() + seed));
    }
  }

  private final LongFunction<SimulationRun> runs;
  private final long lastSeed;

  /** The start time of each run in progress, by seed. */
  private final TreeMap<Long, Long> running = new TreeMap<>();

  private long nextSeed;
  private long done;
  private long cpuNs;
  private Totals totals = new Totals(0, 0, 0, 0, 0, 0, 0);
  private final List<Failure> failures = new CopyOnWriteArrayList<>();

  /**
   * Creates a campaign of {@code seeds} consecutive seeds. {@code runs} creates the run for a seed.
   */
  public Campaign(final LongFunction<SimulationRun> runs, final long firstSeed, final long seeds) {
    this.runs = runs;
    nextSeed = firstSeed;
    lastSeed = firstSeed + seeds - 1;
  }

  /**
   * Runs until all seeds are done or {@code stops} returns true. Seeds in progress are always
   * finished.
   *
   * @throws InterruptedException if the caller is interrupted. The worker threads then exit after
   *     their current seeds.
   */
  public void run(final int threads, final BooleanSupplier stops) throws InterruptedException {
    final List<Thread> workers = new ArrayList<>();
    for (int i = 0; i < threads; i++) {
      final Thread worker = new Thread(() -> work(stops), "simulation-" + i);
      worker.setDaemon(true);
      worker.start();
      workers.add(worker);
    }
    for (final Thread worker : workers) {
      worker.join();
    }
  }

  /** Returns the number of finished seeds. */
  public synchronized long done() {
    return done;
  }

  public synchronized Totals totals() {
    return totals;
  }

  /**
   * Returns the events per second of CPU time, which does not depend on other load on the machine.
   * Returns 0 if no CPU time is known.
   */
  public synchronized double eventsPerCpuSecond() {
    return cpuNs == 0 ? 0 : totals.events() * 1e9 / cpuNs;
  }

  /** Returns the first unfinished seed, at which another campaign can continue. */
  public synchronized long nextSeed() {
    return running.isEmpty() ? nextSeed : running.firstKey();
  }

  /** Returns the longest-running run in progress, or null if there is none. */
  public synchronized UnderWay oldestRunning() {
    return running.entrySet().stream()
        .min(Map.Entry.comparingByValue())
        .map(
            run ->
                new UnderWay(
                    run.getKey(),
                    TimeUnit.NANOSECONDS.toSeconds(System.nanoTime() - run.getValue())))
        .orElse(null);
  }

  /** Returns a live list of the failures, in the order in which they were found. */
  public List<Failure> failures() {
    return failures;
  }

  /** Claims the next seed, or returns the last seed plus one if none remains. */
  private synchronized long begin() {
    if (nextSeed > lastSeed) {
      return nextSeed;
    }
    running.put(nextSeed, System.nanoTime());
    return nextSeed++;
  }

  private synchronized void add(
      final long seed, final SimulationRun run, final SimulationResult result) {
    totals = totals.plus(seed, run, result);
  }

  private synchronized void end(final long seed, final long usedCpuNs) {
    running.remove(seed);
    done++;
    cpuNs += usedCpuNs;
  }

  private void work(final BooleanSupplier stops) {
    final ThreadMXBean threads = ManagementFactory.getThreadMXBean();
    while (!stops.getAsBoolean()) {
      final long seed = begin();
      if (seed > lastSeed) {
        return;
      }
      final long startNs = threads.getCurrentThreadCpuTime();
      try {
        final SimulationRun run = runs.apply(seed);
        add(seed, run, run.run());
      } catch (final SimulationFailure ex) {
        failures.add(new Failure(seed, ex.getMessage()));
      } catch (final RuntimeException | Error ex) {
        // Otherwise the thread would die, and the campaign would end without reporting a failure.
        failures.add(new Failure(seed, "the run threw an exception: " + ex));
      }
      end(seed, threads.getCurrentThreadCpuTime() - startNs);
    }
  }
}
