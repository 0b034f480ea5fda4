package io.synod.server.internal.observe.latency;

import io.synod.server.internal.node.runtime.ErrorLogger;
import io.synod.server.internal.node.runtime.NodeEvent;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicLongArray;

/**
 * A ring of a node's most recent latency events. Any thread may read it, or record an event without
 * blocking or allocating.
 */
public final class LatencyEventRing {
  /** The number of events that are retained. */
  public static final int CAPACITY = 1 << 12;

  /** Pauses of the host or the JVM from this length on also appear in the node's log. */
  private static final long LOGGED_PAUSE_NS = TimeUnit.MILLISECONDS.toNanos(50);

  private static final int SLOT = 5;
  private static final int KIND = 1;
  private static final int START = 2;
  private static final int DURATION = 3;
  private static final int DETAIL = 4;
  private static final LatencyEvent.Kind[] KINDS = LatencyEvent.Kind.values();
  private static final LatencyJfrEvent PROBE = new LatencyJfrEvent();

  private final int nodeId;
  private final ErrorLogger logger;
  private final AtomicLongArray slots = new AtomicLongArray(CAPACITY * SLOT);
  private final AtomicLong last = new AtomicLong();

  /** Creates an empty log that also reports long pauses to the node's log. */
  public LatencyEventRing(final int nodeId, final ErrorLogger logger) {
    this.nodeId = nodeId;
    this.logger = logger;
  }

  /**
   * Records a latency event that has ended.
   *
   * @param startNs the start of the event by {@link System#nanoTime}.
   * @param detail a number whose meaning depends on the kind.
   */
  public void add(
      final LatencyEvent.Kind kind, final long startNs, final long durationNs, final long detail) {
    final long number = last.incrementAndGet();
    final int at = at(number);
    slots.set(at, 0);
    slots.set(at + KIND, kind.ordinal());
    slots.set(at + START, startNs);
    slots.set(at + DURATION, durationNs);
    slots.set(at + DETAIL, detail);
    slots.set(at, number);
    final boolean isGc = kind == LatencyEvent.Kind.GC;
    if (durationNs >= LOGGED_PAUSE_NS && (isGc || kind == LatencyEvent.Kind.PAUSE)) {
      logger.onInfo(
          NodeEvent.Kind.PAUSE,
          "was paused for {} ms by {}",
          TimeUnit.NANOSECONDS.toMillis(durationNs),
          isGc ? "a garbage collection" : "its host or JVM");
    }
    if (PROBE.isEnabled()) {
      final LatencyJfrEvent event = new LatencyJfrEvent();
      event.node = nodeId;
      event.kind = kind.label();
      event.length = durationNs;
      event.detail = detail;
      event.commit();
    }
  }

  /**
   * Returns the retained events after the given one, in order.
   *
   * @param number the number of the last event that the caller has seen, or 0 for none.
   */
  public List<LatencyEvent> after(final long number) {
    // The wall clock can be stepped, so its offset from the monotonic clock is computed on every
    // call.
    final long epochNs =
        TimeUnit.MILLISECONDS.toNanos(System.currentTimeMillis()) - System.nanoTime();
    final long end = last.get();
    final List<LatencyEvent> latencyEvents = new ArrayList<>();
    for (long i = Math.max(number, end - CAPACITY) + 1; i <= end; i++) {
      final int at = at(i);
      final long before = slots.get(at);
      final LatencyEvent event =
          new LatencyEvent(
              i,
              KINDS[(int) slots.get(at + KIND)],
              TimeUnit.NANOSECONDS.toMicros(epochNs + slots.get(at + START)),
              TimeUnit.NANOSECONDS.toMicros(slots.get(at + DURATION)),
              slots.get(at + DETAIL));
      if (before == i && slots.get(at) == i) {
        latencyEvents.add(event);
      } else if (before < i) {
        // This event is still being written. A later call returns it and its successors.
        break;
      }
    }
    return latencyEvents;
  }

  private static int at(final long number) {
    return (int) (number & CAPACITY - 1) * SLOT;
  }
}
