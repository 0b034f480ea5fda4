package io.synod.verification.scenario;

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
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import java.util.function.LongFunction;

/** Runs a range of simulator seeds on several threads, and collects their totals and failures. */
public final class Campaign {
  /** A run that failed, with a description of the violation. */
  public record Failure(long seed, String violation) {}

  /** A run in progress, with the seconds since it started. */
  public record UnderWay(long seed, long seconds) {}

  private final LongFunction<SimulationRun> runs;
  private final long lastSeed;

  /** The start time of each run in progress, by seed. */
  private final TreeMap<Long, Long> running = new TreeMap<>();

  private long nextSeed;
  private final AtomicLong done = new AtomicLong();
  private final AtomicLong events = new AtomicLong();
  private final AtomicLong cpuNs = new AtomicLong();
  private final AtomicLong simulatedNs = new AtomicLong();
  private final AtomicLong chosen = new AtomicLong();
  private final AtomicLong replies = new AtomicLong();
  private final AtomicLong changes = new AtomicLong();
  private final AtomicLong undecided = new AtomicLong();
  private final AtomicLong fingerprint = new AtomicLong();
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
  public long done() {
    return done.get();
  }

  /** Returns the number of simulator events in all runs. */
  public long events() {
    return events.get();
  }

  /**
   * Returns the events per second of CPU time, which does not depend on other load on the machine.
   * Returns 0 if no CPU time is known.
   */
  public double eventsPerCpuSecond() {
    final long ns = cpuNs.get();
    return ns == 0 ? 0 : events.get() * 1e9 / ns;
  }

  /** Returns the simulated time of all runs in nanoseconds. */
  public long simulatedNs() {
    return simulatedNs.get();
  }

  /** Returns the number of instances chosen in all runs. */
  public long chosen() {
    return chosen.get();
  }

  /** Returns the number of configuration changes chosen in all runs. */
  public long changes() {
    return changes.get();
  }

  /** Returns the number of commands answered in all runs. */
  public long replies() {
    return replies.get();
  }

  /** Returns the number of runs whose linearizability search reached no verdict. */
  public long undecided() {
    return undecided.get();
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

  /**
   * Returns a hash of all runs that does not depend on their order. The same seeds and code give
   * the same hash.
   */
  public long fingerprint() {
    return fingerprint.get();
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

  private synchronized void end(final long seed) {
    running.remove(seed);
    done.incrementAndGet();
  }

  private void work(final BooleanSupplier stops) {
    final ThreadMXBean threads = ManagementFactory.getThreadMXBean();
    long startNs = threads.getCurrentThreadCpuTime();
    while (!stops.getAsBoolean()) {
      final long seed = begin();
      if (seed > lastSeed) {
        return;
      }
      try {
        final SimulationRun run = runs.apply(seed);
        final SimulationResult result = run.run();
        changes.addAndGet(run.changes());
        events.addAndGet(result.events());
        simulatedNs.addAndGet(result.simulatedNs());
        chosen.addAndGet(result.chosen());
        replies.addAndGet(result.replies());
        undecided.addAndGet(result.isInconclusive() ? 1 : 0);
        fingerprint.addAndGet(SeededRandom.mix(result.fingerprint() + seed));
      } catch (final SimulationFailure ex) {
        failures.add(new Failure(seed, ex.getMessage()));
      } catch (final RuntimeException | Error ex) {
        // Otherwise the thread would die, and the campaign would end without reporting a failure.
        failures.add(new Failure(seed, "the run threw an exception: " + ex));
      }
      final long nowNs = threads.getCurrentThreadCpuTime();
      cpuNs.addAndGet(nowNs - startNs);
      startNs = nowNs;
      end(seed);
    }
  }
}
