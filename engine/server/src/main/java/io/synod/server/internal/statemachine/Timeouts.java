package io.synod.server.internal.statemachine;

import java.util.concurrent.TimeUnit;

/** The times that govern calls of the user's code and the sampling of clocks. */
public final class Timeouts {
  /** A step of the duty cycle starts no further call of the user's code after this time. */
  static final long SLICE_NS = TimeUnit.MILLISECONDS.toNanos(1);

  /** The same for queries. Their slice is shorter, because every commit may wait for it. */
  static final long QUERY_SLICE_NS = TimeUnit.MICROSECONDS.toNanos(100);

  /** A call that takes this long is slow: the watchdog steps in, and its step rests afterwards. */
  public static final long SLOW_CALL_NS = TimeUnit.MILLISECONDS.toNanos(10);

  private Timeouts() {}
}
