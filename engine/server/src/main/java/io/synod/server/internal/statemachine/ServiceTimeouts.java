package io.synod.server.internal.statemachine;

import java.util.concurrent.TimeUnit;

/** The times that govern calls of the user's code and the sampling of the members' clocks. */
public final class ServiceTimeouts {
  /** A step of the duty cycle starts no further call of the user's code after this time. */
  static final long SLICE_NS = TimeUnit.MILLISECONDS.toNanos(1);

  /** The same for queries. Their slice is shorter, because every commit may wait for it. */
  static final long QUERY_SLICE_NS = TimeUnit.MICROSECONDS.toNanos(100);

  /** A call that takes this long is slow: the watchdog steps in, and its step rests afterwards. */
  public static final long SLOW_CALL_NS = TimeUnit.MILLISECONDS.toNanos(10);

  /** How often each acceptor's clock is probed. */
  public static final long CLOCK_PROBE_INTERVAL_NS = TimeUnit.MILLISECONDS.toNanos(250);

  /** A leader proposes nothing until a majority has answered, so it then probes faster. */
  public static final long FAST_CLOCK_PROBE_INTERVAL_NS = TimeUnit.MILLISECONDS.toNanos(20);

  /** An older sample is discarded, and its node counts as unreachable. */
  public static final long MAX_CLOCK_SAMPLE_AGE_NS = 8 * CLOCK_PROBE_INTERVAL_NS;

  /** Clocks that step together seem to differ until each has been probed again. */
  public static final long CLOCK_WARNING_DELAY_NS = 3 * CLOCK_PROBE_INTERVAL_NS;

  /** The time that a batch of commands should take to apply. */
  static final long BATCH_NS = TimeUnit.MICROSECONDS.toNanos(500);

  private ServiceTimeouts() {}
}
