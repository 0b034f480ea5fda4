package io.synod.server.internal.latency;

import io.synod.server.internal.latency.LatencyEvent.Kind;
import io.synod.server.internal.statemachine.Callback;
import io.synod.server.internal.statemachine.CallbackGate;
import java.util.Arrays;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;
import org.agrona.concurrent.NanoClock;

/**
 * Finds the cause of each pause of the node's thread. That thread only reports when its duty cycles
 * begin. The {@link HiccupMeter}'s thread does the rest in {@link #sample}, without allocating.
 *
 * <p>The time that the collector and the host have taken is measured, and is subtracted first, so
 * the code that they happen to interrupt is not blamed. The remainder is divided according to what
 * the samples saw the thread doing.
 */
public final class PauseSampler {
  /** The view that the JVM and the operating system have of the node's thread. */
  public interface Probe {
    /** Returns the CPU time of the calling thread, which is the node's. */
    long cpuNs();

    /** Returns the total length of the collector's pauses. */
    long collectorNs();

    /** Returns the total time for which the thread has waited for a core. */
    long runQueueNs();

    /** Returns the same for the sampling thread. */
    long samplerRunQueueNs();

    /** Returns what the thread is waiting for against its will, or null. */
    Kind blocker();
  }

  private static final int CAPACITY = 1024;
  private static final int CPU_READS_PER_PAUSE = 2;
  private static final long LATE_NS = TimeUnit.MILLISECONDS.toNanos(1);
  private static final Kind[] KINDS = Kind.values();

  private final long pauseNs;
  private final long intervalNs;
  private final NanoClock clock;
  private final Probe probe;
  private final CallbackGate gate;
  private final LongSupplier pendingSyncNs;
  private final LatencyEventRing events;

  // The node's thread writes these: the current cycle, and a ring of the pauses that have ended.
  private final AtomicLong cycleStartNs = new AtomicLong();
  private final AtomicLong reported = new AtomicLong();
  private final long[] startsNs = new long[CAPACITY];
  private final long[] lengthsNs = new long[CAPACITY];
  private final long[] onCoreNs = new long[CAPACITY];
  private long cpuReadNs;
  private long cpuNs;

  private final LostTime collector = new LostTime();
  private final LostTime runQueue = new LostTime();
  private final LostTime samplerRunQueue = new LostTime();
  private final LostTime stopped = new LostTime();
  private final long[] sharesNs = new long[KINDS.length];
  private long explained;
  private long sampledNs;
  private long syncAgeNs;
  private long syncWaitNs;

  // The samples of one cycle, and the call that most of them saw.
  private final long[] samples = new long[KINDS.length];
  private long sampledCycleNs;
  private long sampleCount;
  private volatile Kind activity = Kind.UNSAMPLED;
  private volatile Callback callback = Callback.COMMAND;
  private String principal = "";
  private long lead;

  /**
   * Creates a sampler of a thread whose first cycle begins now.
   *
   * @param pauseNs the shortest cycle that counts as a pause.
   * @param intervalNs the time between two samples if the process is not held up.
   * @param pendingSyncNs the age of the oldest unfinished fsync that may delay votes, or 0.
   */
  public PauseSampler(
      final long pauseNs,
      final long intervalNs,
      final NanoClock clock,
      final Probe probe,
      final CallbackGate gate,
      final LongSupplier pendingSyncNs,
      final LatencyEventRing events) {
    this.pauseNs = pauseNs;
    this.intervalNs = intervalNs;
    this.clock = clock;
    this.probe = probe;
    this.gate = gate;
    this.pendingSyncNs = pendingSyncNs;
    this.events = events;
    collector.totalNs = probe.collectorNs();
    runQueue.totalNs = probe.runQueueNs();
    sampledNs = clock.nanoTime();
    cpuReadNs = sampledNs;
    cpuNs = probe.cpuNs();
    cycleStartNs.set(sampledNs);
  }

  /** Called by the node's thread at the start of each duty cycle. */
  public void onCycle(final long nowNs) {
    final long beforeNs = cycleStartNs.getPlain();
    // Reading the CPU time is a system call, so most cycles must do without it.
    if (nowNs - cpuReadNs >= pauseNs / CPU_READS_PER_PAUSE) {
      final long latestCpuNs = probe.cpuNs();
      if (nowNs - beforeNs >= pauseNs) {
        final int slot = (int) (reported.getPlain() % CAPACITY);
        startsNs[slot] = beforeNs;
        lengthsNs[slot] = nowNs - beforeNs;
        onCoreNs[slot] = latestCpuNs - cpuNs - (beforeNs - cpuReadNs);
        reported.incrementAndGet();
      }
      cpuReadNs = nowNs;
      cpuNs = latestCpuNs;
    }
    cycleStartNs.setRelease(nowNs);
  }

  /** Names the cause of a pause that still lasts, without a principal. Any thread may call this. */
  public String currentCause() {
    return activity.cause(callback.ordinal(), "");
  }

  /** Records the pauses that have ended, and samples the node's thread if its cycle is late. */
  public void sample() {
    // In this order, the measurements cover all pauses that this call explains.
    final long cycleNs = cycleStartNs.get();
    final long end = reported.get();
    final boolean isOnTime = measureLostTime();
    for (explained = Math.max(explained, end - CAPACITY / 2); explained < end; explained++) {
      final int slot = (int) (explained % CAPACITY);
      divide(startsNs[slot], lengthsNs[slot], Math.max(0, onCoreNs[slot]));
      recordShares(startsNs[slot], lengthsNs[slot]);
    }
    final long ageNs = sampledNs - cycleNs;
    collector.limit(ageNs);
    runQueue.limit(ageNs);
    stopped.limit(ageNs);
    selectCycle(cycleNs);
    if (isOnTime && ageNs >= pauseNs) {
      sampleThread();
    }
    sampleSync();
  }

  /**
   * Returns false if the whole process was held up. A late sample shows that, unless the sampling
   * thread has only waited for a core or for memory itself.
   */
  private boolean measureLostTime() {
    collector.advanceTo(probe.collectorNs());
    runQueue.advanceTo(probe.runQueueNs());
    samplerRunQueue.advanceTo(probe.samplerRunQueueNs());
    final long nowNs = clock.nanoTime();
    final long lateNs = nowNs - sampledNs - intervalNs - samplerRunQueue.claim(Long.MAX_VALUE);
    sampledNs = nowNs;
    final boolean wasStopped = lateNs >= LATE_NS && activity != Kind.ALLOCATION;
    if (wasStopped) {
      stopped.unclaimedNs += lateNs;
    }
    return !wasStopped;
  }

  /** Discards the samples if they belong to another cycle. */
  private void selectCycle(final long cycleNs) {
    if (cycleNs != sampledCycleNs) {
      sampledCycleNs = cycleNs;
      Arrays.fill(samples, 0);
      sampleCount = 0;
      lead = 0;
      activity = Kind.UNSAMPLED;
    }
  }

  private void sampleThread() {
    Kind seen = probe.blocker();
    // A callback answers for its own I/O, but not for a heap that others have filled.
    if (seen != Kind.ALLOCATION && gate.tryBorrow()) {
      vote(gate.callback(), gate.principal());
      gate.release();
      seen = Kind.CALLBACK;
    }
    if (cycleStartNs.get() == sampledCycleNs) {
      activity = seen == null ? Kind.ENGINE : seen;
      samples[activity.ordinal()]++;
      sampleCount++;
    }
  }

  /** A cycle can run many callbacks. Boyer and Moore's vote finds the one that has a majority. */
  private void vote(final Callback seen, final String ofPrincipal) {
    if (lead == 0) {
      callback = seen;
      principal = ofPrincipal;
    }
    lead += seen == callback && ofPrincipal.equals(principal) ? 1 : -1;
  }

  /** Counts samples instead of time, so that a stop of the process is not blamed on the disk. */
  private void sampleSync() {
    final long ageNs = pendingSyncNs.getAsLong();
    if (ageNs <= syncAgeNs || ageNs < intervalNs) {
      if (syncWaitNs > intervalNs) {
        events.add(Kind.FSYNC, sampledNs - syncWaitNs, syncWaitNs, 0);
      }
      syncWaitNs = 0;
    } else {
      syncWaitNs += intervalNs;
    }
    syncAgeNs = ageNs;
  }

  /** The host is not blamed for the time in which the thread was running. */
  private void divide(final long startNs, final long lengthNs, final long runningNs) {
    selectCycle(startNs);
    final long collectorNs = collector.claim(lengthNs);
    // A collection also stops the sampling thread, and the two measures of the host can overlap.
    final long hostNs =
        Math.max(
            stopped.claim(lengthNs) - collectorNs,
            runQueue.claim(Math.max(0, lengthNs - collectorNs - runningNs)));
    final long ownNs = lengthNs - collectorNs - hostNs;
    for (int i = 0; i < sharesNs.length; i++) {
      sharesNs[i] = ownNs / Math.max(1, sampleCount) * samples[i];
    }
    sharesNs[Kind.GC.ordinal()] = collectorNs;
    sharesNs[Kind.HOST.ordinal()] = hostNs;
    sharesNs[Kind.UNSAMPLED.ordinal()] = sampleCount == 0 ? ownNs : 0;
  }

  /**
   * Small shares are within the error of the method, so they go to the largest. The order of the
   * shares is unknown, but together they cover the pause.
   */
  private void recordShares(final long startNs, final long lengthNs) {
    int largest = 0;
    for (int i = 1; i < sharesNs.length; i++) {
      if (sharesNs[i] > sharesNs[largest]) {
        largest = i;
      }
    }
    long remainingNs = lengthNs;
    for (int i = 0; i < sharesNs.length; i++) {
      if (i != largest && sharesNs[i] >= Math.max(PauseLog.LONG_NS, lengthNs / 4)) {
        recordShare(KINDS[i], startNs + lengthNs - remainingNs, sharesNs[i]);
        remainingNs -= sharesNs[i];
      }
    }
    recordShare(KINDS[largest], startNs + lengthNs - remainingNs, remainingNs);
  }

  private void recordShare(final Kind kind, final long startNs, final long lengthNs) {
    events.add(kind, startNs, lengthNs, kind == Kind.CALLBACK ? callback.ordinal() : 0, principal);
  }

  /** The time that one cause has taken from the thread, and that no pause has accounted for yet. */
  private static final class LostTime {
    private long totalNs;
    private long unclaimedNs;

    void advanceTo(final long newTotalNs) {
      unclaimedNs += Math.max(0, newTotalNs - totalNs);
      totalNs = newTotalNs;
    }

    long claim(final long maxNs) {
      final long claimedNs = Math.min(unclaimedNs, maxNs);
      unclaimedNs -= claimedNs;
      return claimedNs;
    }

    /** Forgets what cannot have been lost in the current cycle. */
    void limit(final long cycleAgeNs) {
      unclaimedNs = Math.min(unclaimedNs, cycleAgeNs);
    }
  }
}
