package io.synod.server.internal.replica.group;

import io.synod.server.internal.runtime.metrics.Metric;
import io.synod.server.internal.runtime.metrics.Metrics;
import java.util.concurrent.TimeUnit;
import org.agrona.concurrent.EpochNanoClock;

/**
 * What the archiver has last reported, and how far that lags behind the log. The node measures the
 * lag itself, so the lag also grows after the archiver has died.
 *
 * <p>The age of a value is taken from samples of the chosen prefix. Reading it from an old record
 * could make the leader wait for its disk.
 */
public final class ArchiveProgress {
  /** The position before any report, and the time if every value is archived. */
  public static final long NONE = -1;

  private static final int MAX_SAMPLES = 1024;
  private static final long SAMPLE_INTERVAL_NS = TimeUnit.MILLISECONDS.toNanos(250);

  private final EpochNanoClock wallClock;

  /** Each sample has the last instance of a range, and the time at which its first was chosen. */
  private final long[] instances = new long[MAX_SAMPLES];

  private final long[] timesNs = new long[MAX_SAMPLES];
  private int count;
  private long lagInstances;
  private volatile long archivedThrough = NONE;
  private volatile long gaps;
  private volatile long oldestNs = NONE;

  ArchiveProgress(final EpochNanoClock wallClock) {
    this.wallClock = wallClock;
  }

  /** Adopts the values that the node had before its restart. Call this before the group starts. */
  public void restore(final long archivedThrough, final long gaps, final long oldestNs) {
    report(archivedThrough, gaps);
    this.oldestNs = oldestNs;
    instances[0] = archivedThrough + 1;
    timesNs[0] = oldestNs;
    count = oldestNs == NONE ? 0 : 1;
  }

  /**
   * Records a report. Any thread may call this and the getters. The last report counts, except that
   * 0 replaces no earlier one: an archiver reports it until it has reached its store.
   */
  public synchronized void report(final long archivedThrough, final long gaps) {
    if (archivedThrough == 0 && this.archivedThrough != NONE) {
      return;
    }
    this.gaps = gaps;
    this.archivedThrough = archivedThrough;
  }

  public long archivedThrough() {
    return archivedThrough;
  }

  /** Returns the number of gaps that no operator has acknowledged. */
  public long gaps() {
    return gaps;
  }

  /** Returns the time since the epoch at which the oldest unarchived value was chosen. */
  public long oldestNs() {
    return oldestNs;
  }

  /** Returns the age of the oldest unarchived value, or 0 if there is none. */
  public long lagNs() {
    final long sinceNs = oldestNs;
    return sinceNs == NONE ? 0 : Math.max(0, wallClock.nanoTime() - sinceNs);
  }

  void doSlowWork(final long chosenThrough) {
    final long position = archivedThrough;
    if (position == NONE) {
      return;
    }
    int archived = 0;
    while (archived < count && instances[archived] <= position) {
      archived++;
    }
    if (archived > 0) {
      count -= archived;
      System.arraycopy(instances, archived, instances, 0, count);
      System.arraycopy(timesNs, archived, timesNs, 0, count);
    }
    if (chosenThrough > (count == 0 ? position : instances[count - 1])) {
      sample(chosenThrough, wallClock.nanoTime());
    }
    lagInstances = Math.max(0, chosenThrough - position);
    oldestNs = count == 0 ? NONE : timesNs[0];
  }

  void registerMetrics(final Metrics metrics) {
    metrics.register(Metric.ARCHIVE_INSTANCE, () -> ifReported(archivedThrough));
    metrics.register(Metric.ARCHIVE_LAG_INSTANCES, () -> ifReported(lagInstances));
    metrics.register(Metric.ARCHIVE_LAG_NANOSECONDS, () -> ifReported(lagNs()));
    metrics.register(Metric.ARCHIVE_GAPS, () -> ifReported(gaps));
  }

  private long ifReported(final long value) {
    return archivedThrough == NONE ? Metrics.ABSENT : value;
  }

  /** Merging two samples can only overstate an age. */
  private void sample(final long chosenThrough, final long nowNs) {
    if (count == MAX_SAMPLES) {
      count /= 2;
      for (int i = 0; i < count; i++) {
        instances[i] = instances[2 * i + 1];
        timesNs[i] = timesNs[2 * i];
      }
    }
    if (count == 0 || nowNs - timesNs[count - 1] >= SAMPLE_INTERVAL_NS) {
      timesNs[count++] = nowNs;
    }
    instances[count - 1] = chosenThrough;
  }
}
