package io.synod.server.internal.runtime;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReferenceArray;
import org.slf4j.helpers.MessageFormatter;

/**
 * A node's most recent events. It is both the queue of the thread that writes the log and the
 * history that the admin API serves. Any thread may add or read events without a lock. A new event
 * overwrites the oldest one, so a reader that falls behind sees a gap in the numbers.
 */
final class EventRing {
  static final int CAPACITY = 1024;

  /** An event whose message is not formatted yet. Its cause may be null. */
  record Entry(
      long number,
      long timeMs,
      NodeEvent.Level level,
      NodeEvent.Kind kind,
      String format,
      Object[] arguments,
      Throwable cause) {
    String message() {
      return arguments.length == 0 ? format : MessageFormatter.basicArrayFormat(format, arguments);
    }

    NodeEvent toEvent() {
      return new NodeEvent(
          number,
          timeMs,
          level,
          kind,
          cause == null ? message() : message() + ": " + describeCause());
    }

    /** The cause may be a user's exception, whose methods may throw. */
    private String describeCause() {
      try {
        return cause.toString();
      } catch (final Throwable e) {
        return cause.getClass().getName();
      }
    }
  }

  private final AtomicReferenceArray<Entry> slots = new AtomicReferenceArray<>(CAPACITY);
  private final AtomicLong last = new AtomicLong();

  void add(
      final NodeEvent.Level level,
      final NodeEvent.Kind kind,
      final String format,
      final Object[] arguments,
      final Throwable cause) {
    final long number = last.incrementAndGet();
    final Entry entry =
        new Entry(number, System.currentTimeMillis(), level, kind, format, arguments, cause);
    // A thread that was preempted for a whole lap must not overwrite a newer event.
    slots.accumulateAndGet(
        index(number), entry, (old, own) -> old != null && old.number > own.number ? old : own);
  }

  /** Returns the number of the newest event, or 0 if there is none. */
  long last() {
    return last.get();
  }

  /** Returns the retained events after the given number, in order. */
  List<Entry> after(final long number) {
    final long end = last.get();
    final List<Entry> entries = new ArrayList<>();
    for (long next = Math.max(number, end - CAPACITY) + 1; next <= end; next++) {
      final Entry entry = slots.get(index(next));
      if (entry == null || entry.number < next) {
        // This event is still being added. A later call returns it and its successors.
        break;
      }
      if (entry.number == next) {
        entries.add(entry);
      }
    }
    return entries;
  }

  private static int index(final long number) {
    return (int) (number % CAPACITY);
  }
}
