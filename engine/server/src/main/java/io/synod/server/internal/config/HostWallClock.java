package io.synod.server.internal.config;

import java.util.concurrent.TimeUnit;
import org.agrona.concurrent.EpochNanoClock;
import org.agrona.concurrent.OffsetEpochNanoClock;

/**
 * The host's wall clock in nanoseconds, read without allocation. Unlike a plain {@link
 * OffsetEpochNanoClock}, which samples the wall clock once an hour, it follows a step at once.
 */
public final class HostWallClock implements EpochNanoClock {
  private static final long MAX_ERROR_MS = 2;

  private final OffsetEpochNanoClock clock = new OffsetEpochNanoClock();

  @Override
  public long nanoTime() {
    final long beforeMs = System.currentTimeMillis();
    final long timeNs = clock.nanoTime();
    final long timeMs = TimeUnit.NANOSECONDS.toMillis(timeNs);
    if (timeMs >= beforeMs - MAX_ERROR_MS && timeMs <= System.currentTimeMillis() + MAX_ERROR_MS) {
      return timeNs;
    }
    clock.sample();
    return clock.nanoTime();
  }
}
