package io.synod.server.internal.latency;

import io.synod.server.internal.runtime.ErrorLogger;
import io.synod.server.internal.runtime.metrics.Metrics;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicLongArray;
import java.util.concurrent.atomic.AtomicReferenceArray;

/**
 * A ring of a node's most recent latency events. Any thread may read it, or record an event without
 * blocking or allocating. All events of one kind must come from one thread.
 */
public final class LatencyEventRing {
  /** The number of events that are retained. */
  public static final int CAPACITY = 1 << 12;

  private static final int SLOT = 5;
  private static final int KIND = 1;
  private static final int START = 2;
  private static final int DURATION = 3;
  private static final int DETAIL = 4;
  private static final LatencyEvent.Kind[] KINDS = LatencyEvent.Kind.values();
  private static final LatencyJfrEvent PROBE = JfrEvents.register(new LatencyJfrEvent());

  private final int nodeId;
  private final Map<LatencyEvent.Kind, PauseLog> pauses = new EnumMap<>(LatencyEvent.Kind.class);
  private final AtomicReferenceArray<String> principals = new AtomicReferenceArray<>(CAPACITY);
  private final AtomicLongArray slots = new AtomicLongArray(CAPACITY * SLOT);
  private final AtomicLong last = new AtomicLong();

  /** Creates an empty log that also reports long pauses to the node's log. */
  public LatencyEventRing(final int nodeId, final ErrorLogger logger) {
    this.nodeId = nodeId;
    for (final LatencyEvent.Kind kind : KINDS) {
      if (kind.isPause()) {
        pauses.put(kind, new PauseLog(kind, logger));
      }
    }
  }

  public void registerMetrics(final Metrics metrics) {
    pauses.values().forEach(log -> log.registerMetrics(metrics));
  }

  /**
   * Records a latency event that has ended.
   *
   * @param startNs the start of the event by {@link System#nanoTime}.
   * @param detail a number whose meaning depends on the kind.
   */
  public void add(
      final LatencyEvent.Kind kind, final long startNs, final long durationNs, final long detail) {
    add(kind, startNs, durationNs, detail, "");
  }

  void add(
      final LatencyEvent.Kind kind,
      final long startNs,
      final long durationNs,
      final long detail,
      final String principal) {
    final long number = last.incrementAndGet();
    final int at = at(number);
    slots.set(at, 0);
    slots.set(at + KIND, kind.ordinal());
    slots.set(at + START, startNs);
    slots.set(at + DURATION, durationNs);
    slots.set(at + DETAIL, detail);
    principals.set(at / SLOT, principal);
    slots.set(at, number);
    if (kind.isPause()) {
      pauses.get(kind).onPause(startNs, durationNs, detail, principal);
    }
    if (PROBE.isEnabled()) {
      final LatencyJfrEvent event = new LatencyJfrEvent();
      event.node = nodeId;
      event.kind = kind.label();
      event.length = durationNs;
      event.detail = detail;
      event.description = kind.describe(detail, principal);
      event.commit();
    }
  }

  /**
   * Returns the retained events after the given one, in order.
   *
   * @param number the number of the last event that the caller has seen, or 0 for none.
   */
  public List<LatencyEvent> after(final long number) {
    final long epochNs = epochNs();
    final long end = last.get();
    final List<LatencyEvent> latencyEvents = new ArrayList<>();
    for (long i = Math.max(number, end - CAPACITY) + 1; i <= end; i++) {
      final int at = at(i);
      final long before = slots.get(at);
      final LatencyEvent.Kind kind = KINDS[(int) slots.get(at + KIND)];
      final long startUs = TimeUnit.NANOSECONDS.toMicros(epochNs + slots.get(at + START));
      final long durationUs = TimeUnit.NANOSECONDS.toMicros(slots.get(at + DURATION));
      final long detail = slots.get(at + DETAIL);
      final String principal = principals.get(at / SLOT);
      if (before == i && slots.get(at) == i) {
        latencyEvents.add(
            new LatencyEvent(
                i, kind, startUs, durationUs, detail, kind.describe(detail, principal)));
      } else if (before < i) {
        // This event is still being written. A later call returns it and its successors.
        break;
      }
    }
    return latencyEvents;
  }

  /** Returns the wall clock's lead over {@link System#nanoTime}, which a step of it changes. */
  static long epochNs() {
    return ChronoUnit.NANOS.between(Instant.EPOCH, Instant.now()) - System.nanoTime();
  }

  private static int at(final long number) {
    return (int) (number & CAPACITY - 1) * SLOT;
  }
}
