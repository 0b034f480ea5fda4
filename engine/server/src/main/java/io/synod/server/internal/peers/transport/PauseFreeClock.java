package io.synod.server.internal.peers.transport;

import java.util.concurrent.TimeUnit;
import org.agrona.concurrent.NanoClock;

/**
 * A monotonic clock that excludes pauses of the process. It runs only while its owner keeps calling
 * {@link #nanoTime()}, so a pause of any length counts as at most {@link #MAX_STEP_NS}. This class
 * is thread-safe.
 */
final class PauseFreeClock implements NanoClock {
  /** Longer than Aeron's keep-alive interval (500 ms) and shorter than every liveness timeout. */
  public static final long MAX_STEP_NS = TimeUnit.MILLISECONDS.toNanos(750);

  private final NanoClock source;
  private long lastCallNs;
  private long elapsedNs;

  PauseFreeClock(final NanoClock source) {
    this.source = source;
    lastCallNs = source.nanoTime();
  }

  /** Returns the nanoseconds since construction, and records that the owner is running. */
  @Override
  public synchronized long nanoTime() {
    final long nowNs = source.nanoTime();
    elapsedNs += Math.min(nowNs - lastCallNs, MAX_STEP_NS);
    lastCallNs = nowNs;
    return elapsedNs;
  }

  /** Returns the time without recording that the owner is running. */
  public synchronized long peek() {
    return elapsedNs + Math.min(source.nanoTime() - lastCallNs, MAX_STEP_NS);
  }
}
