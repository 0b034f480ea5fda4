package io.synod.simulator.internal.check;

import java.util.Comparator;
import java.util.HashMap;
import java.util.Map;
import java.util.TreeMap;

/**
 * An independent model of the timers that state machines have scheduled. It predicts which timer
 * fires next by the documented rules.
 */
final class TimerModel {
  private record Due(long deadlineNs, long id) {}

  private final TreeMap<Due, Long> intervals =
      new TreeMap<>(Comparator.comparingLong(Due::deadlineNs).thenComparingLong(Due::id));
  private final Map<Long, Due> byId = new HashMap<>();

  void schedule(final long id, final long deadlineNs, final long intervalNs) {
    cancel(id);
    final Due due = new Due(deadlineNs, id);
    byId.put(id, due);
    intervals.put(due, intervalNs);
  }

  void cancel(final long id) {
    final Due due = byId.remove(id);
    if (due != null) {
      intervals.remove(due);
    }
  }

  /** Returns the next deadline, or {@link Long#MAX_VALUE} if no timer is set. */
  long nextDeadlineNs() {
    return intervals.isEmpty() ? Long.MAX_VALUE : intervals.firstKey().deadlineNs;
  }

  /** Returns true if a timer is due and is the next to fire. */
  boolean isNext(final long id, final long nowNs) {
    return nextDeadlineNs() <= nowNs && intervals.firstKey().id == id;
  }

  /** Fires the next timer, and schedules it again if it repeats. */
  void fire(final long nowNs) {
    final Map.Entry<Due, Long> first = intervals.firstEntry();
    final Due due = first.getKey();
    final long intervalNs = first.getValue();
    cancel(due.id);
    if (intervalNs > 0) {
      long nextNs = due.deadlineNs;
      while (nextNs <= nowNs) {
        nextNs += intervalNs;
      }
      schedule(due.id, nextNs, intervalNs);
    }
  }
}
