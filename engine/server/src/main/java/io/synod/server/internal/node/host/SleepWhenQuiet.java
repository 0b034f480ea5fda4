package io.synod.server.internal.node.host;

import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.agrona.concurrent.IdleStrategy;
import org.agrona.concurrent.NanoClock;

/**
 * The idle strategy of a node's thread with {@code idle.strategy=sleep}. It backs off while the
 * node serves clients, and takes long sleeps after a quiet period.
 *
 * <p>The work count cannot tell the two apart. An idle node still exchanges about a hundred
 * heartbeats and status messages a second, and each would restart the back-off. A wake-up costs far
 * more than the work that it finds, because it runs from cold caches.
 */
final class SleepWhenQuiet implements IdleStrategy {
  static final long SLEEP_NS = TimeUnit.MILLISECONDS.toNanos(15);
  static final long QUIET_NS = TimeUnit.MILLISECONDS.toNanos(100);

  private final IdleStrategy awake;
  private final IdleStrategy asleep;
  private final LongSupplier progress;
  private final NanoClock clock;
  private long lastProgress;
  private long lastProgressNs;

  /**
   * Creates a strategy that starts awake.
   *
   * @param progress a number that changes whenever the node serves a client.
   */
  SleepWhenQuiet(
      final IdleStrategy awake,
      final IdleStrategy asleep,
      final LongSupplier progress,
      final NanoClock clock) {
    this.awake = awake;
    this.asleep = asleep;
    this.progress = progress;
    this.clock = clock;
    lastProgressNs = clock.nanoTime();
  }

  @Override
  public void idle(final int workCount) {
    if (workCount > 0) {
      reset();
    } else {
      idle();
    }
  }

  @Override
  public void idle() {
    final long nowNs = clock.nanoTime();
    final long current = progress.getAsLong();
    if (current != lastProgress) {
      lastProgress = current;
      lastProgressNs = nowNs;
    }
    (nowNs - lastProgressNs < QUIET_NS ? awake : asleep).idle();
  }

  @Override
  public void reset() {
    awake.reset();
  }
}
