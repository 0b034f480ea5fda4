package io.synod.server.internal.transport;

import java.util.ArrayList;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.agrona.collections.ArrayListUtil;
import org.agrona.collections.Long2ObjectHashMap;

/**
 * Decides which of a driver's publications, or which of its images, a cycle serves.
 *
 * <p>An event or its timer makes a stream active, and it stays active while it has work or a
 * backlog. Every stream has a timer, so a missed event can delay a stream but cannot stall it.
 *
 * @param <A> Aeron's class for a stream.
 * @param <S> the class that schedules it.
 */
final class ActiveStreams<A, S extends ScheduledStream> {
  /** Each timer is checked once in this time. The checks are spread evenly over the cycles. */
  static final long SWEEP_NS = TimeUnit.MILLISECONDS.toNanos(20);

  private final Function<A, S> factory;
  private final List<S> all = new ArrayList<>();
  private final ArrayList<S> active = new ArrayList<>();
  private final Long2ObjectHashMap<S> byKey = new Long2ObjectHashMap<>();
  private final IdentityHashMap<A, S> bySource = new IdentityHashMap<>();
  private A[] sources;
  private int sweepIndex;
  private long sweptNs;

  ActiveStreams(final Function<A, S> factory) {
    this.factory = factory;
  }

  /**
   * Adopts the driver's current streams, and holds the new ones active for their handshakes.
   *
   * @param current an array that the driver replaces whenever its streams change.
   */
  void update(final A[] current, final long nowNs) {
    if (current == sources) {
      return;
    }
    sweptNs = sources == null ? nowNs : sweptNs;
    sources = current;
    final IdentityHashMap<A, S> previous = new IdentityHashMap<>(bySource);
    bySource.clear();
    all.clear();
    for (final A source : current) {
      final S known = previous.remove(source);
      final S stream = known == null ? create(source, nowNs) : known;
      bySource.put(source, stream);
      all.add(stream);
    }
    for (final S removed : previous.values()) {
      byKey.remove(removed.key, removed);
      active.remove(removed);
    }
  }

  /** Returns all streams. The caller must not change the list. */
  List<S> all() {
    return all;
  }

  /** Returns the active streams. The caller must not change the list. */
  List<S> active() {
    return active;
  }

  /** Returns the number of streams that can become idle. */
  int unpinnedCount() {
    return byKey.size();
  }

  /** Returns the stream with a key, or null if it is unknown or pinned. */
  S find(final long key) {
    return byKey.get(key);
  }

  /** Has the next cycle serve a stream. */
  void wake(final S stream) {
    if (!stream.isActive) {
      stream.isActive = true;
      active.add(stream);
    }
  }

  /** Keeps a stream active for a while, so that Aeron's short timers run. */
  void hold(final S stream, final long nowNs) {
    stream.heldUntilNs = nowNs + ScheduledStream.HOLD_NS;
    wake(stream);
  }

  /** Serves the active streams and those whose timers are due. Returns the work count. */
  int serve(final long nowNs) {
    sweep(nowNs);
    int total = 0;
    int i = 0;
    while (i < active.size()) {
      final S stream = active.get(i);
      // This is checked first, so that the last visit sees the final positions of other threads.
      final boolean mayIdle = !stream.isHeld(nowNs) && !stream.hasBacklog();
      final int work = stream.serve(nowNs);
      total += work;
      if (mayIdle && work == 0) {
        stream.isActive = false;
        ArrayListUtil.fastUnorderedRemove(active, i);
      } else {
        i++;
      }
    }
    return total;
  }

  private S create(final A source, final long nowNs) {
    final S stream = factory.apply(source);
    stream.dueNs = nowNs;
    hold(stream, nowNs);
    if (!stream.isPinned) {
      byKey.put(stream.key, stream);
    }
    return stream;
  }

  private void sweep(final long nowNs) {
    final int size = all.size();
    final long count = Math.min(nowNs - sweptNs, SWEEP_NS) * size / SWEEP_NS;
    sweptNs = count == size ? nowNs : sweptNs + count * SWEEP_NS / size;
    for (int i = 0; i < count; i++) {
      sweepIndex = sweepIndex + 1 < size ? sweepIndex + 1 : 0;
      final S stream = all.get(sweepIndex);
      if (nowNs - stream.dueNs >= 0) {
        stream.onTimer(nowNs);
        wake(stream);
      }
    }
  }
}
