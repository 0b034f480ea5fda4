package io.synod.server.internal.latency;

import java.nio.ByteBuffer;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import org.HdrHistogram.Histogram;
import org.HdrHistogram.WriterReaderPhaser;

/**
 * One histogram of nanoseconds for each stage. One thread records, without locking or allocating.
 * Any other thread reads by swapping the histograms for empty ones, as HdrHistogram's {@code
 * Recorder} does. The swap happens between commits, so a reader sees all stages of a commit or
 * none.
 *
 * <p>Readers borrow the histograms instead of copying them, because their garbage would cause
 * collections that also pause the node's thread.
 */
public final class StageHistograms {
  /** Longer durations are recorded as this value. */
  public static final long HIGHEST_NS = TimeUnit.MINUTES.toNanos(1);

  /** About the clock's resolution. Finer buckets would only cost memory and cache misses. */
  private static final long LOWEST_NS = 16;

  /** An error below 1%. A third digit would make every histogram seven times as large. */
  private static final int DIGITS = 2;

  private static final Stage[] STAGES = Stage.values();

  private final WriterReaderPhaser phaser = new WriterReaderPhaser();
  private final Histogram[] totals = histograms();
  private final Histogram[] interval = histograms();
  private final RecentIntervals recent = new RecentIntervals();
  private final ByteBuffer encoded = ByteBuffer.allocate(totals[0].getNeededByteBufferCapacity());
  private volatile Histogram[] active = histograms();
  private Histogram[] inactive = histograms();
  private Histogram[] recording;
  private long phase;
  private volatile long slowNs;

  /** Starts a group of records that readers see atomically. Call {@link #end} afterwards. */
  void begin() {
    phase = phaser.writerCriticalSectionEnter();
    recording = active;
  }

  /** Records a duration. Call this between {@link #begin} and {@link #end}. */
  void record(final Stage stage, final long durationNs) {
    record(stage, durationNs, 1);
  }

  /** Records a duration that several commands share. */
  void record(final Stage stage, final long durationNs, final long count) {
    recording[stage.ordinal()].recordValueWithCount(
        Math.max(0, Math.min(durationNs, HIGHEST_NS)), count);
  }

  void end() {
    phaser.writerCriticalSectionExit(phase);
  }

  /** Returns the p90 of the commits in the last interval, or 0 if it had none. */
  long slowNs() {
    return slowNs;
  }

  /** Records a wake-up delay. Unlike {@link #record}, this may wait for a reader. */
  synchronized void recordPause(final long durationNs, final long expectedIntervalNs) {
    inactive[Stage.MACHINE_PAUSE.ordinal()].recordValueWithExpectedInterval(
        Math.max(0, Math.min(durationNs, HIGHEST_NS)), expectedIntervalNs);
  }

  /** Ends the current interval and adds its summary to {@link #recent}, without allocating. */
  synchronized void endInterval(final long nowMs) {
    collect();
    recent.add(nowMs, interval);
    slowNs = interval[Stage.COMMIT.ordinal()].getValueAtPercentile(90);
    for (final Histogram histogram : interval) {
      if (histogram.getTotalCount() > 0) {
        histogram.reset();
      }
    }
  }

  /**
   * Returns the intervals that ended after a time in epoch milliseconds. Any thread may call this.
   */
  public synchronized List<LatencyInterval> recent(final long afterMs) {
    return recent.after(afterMs);
  }

  /**
   * Lends the cumulative histogram of each stage that has occurred to a reader. Any thread may call
   * this. The reader must neither change nor keep a histogram, and must not block.
   */
  public synchronized void read(final BiConsumer<Stage, Histogram> reader) {
    collect();
    for (final Stage stage : STAGES) {
      if (totals[stage.ordinal()].getTotalCount() > 0) {
        reader.accept(stage, totals[stage.ordinal()]);
      }
    }
  }

  /** Returns the histograms of {@link #read} in the format of {@link LatencyStats#encode}. */
  public Map<Stage, String> encode() {
    final Map<Stage, String> texts = new EnumMap<>(Stage.class);
    read((stage, total) -> texts.put(stage, LatencyStats.encode(total, encoded)));
    return texts;
  }

  /** Takes the writer's histograms, and adds them to the totals and to the current interval. */
  private void collect() {
    // Pauses are recorded in the inactive histograms, which the writer must receive empty.
    drain(Stage.MACHINE_PAUSE);
    phaser.readerLock();
    try {
      final Histogram[] taken = active;
      active = inactive;
      inactive = taken;
      phaser.flipPhase(TimeUnit.MICROSECONDS.toNanos(100));
    } finally {
      phaser.readerUnlock();
    }
    for (final Stage stage : STAGES) {
      drain(stage);
    }
  }

  private void drain(final Stage stage) {
    final Histogram taken = inactive[stage.ordinal()];
    if (taken.getTotalCount() > 0) {
      totals[stage.ordinal()].add(taken);
      interval[stage.ordinal()].add(taken);
      taken.reset();
    }
  }

  private static Histogram[] histograms() {
    final Histogram[] histograms = new Histogram[STAGES.length];
    for (int i = 0; i < STAGES.length; i++) {
      histograms[i] = new Histogram(LOWEST_NS, HIGHEST_NS, DIGITS);
    }
    return histograms;
  }
}
