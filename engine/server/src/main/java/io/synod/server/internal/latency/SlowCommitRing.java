package io.synod.server.internal.latency;

import java.lang.invoke.VarHandle;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;

/** A leader's most recent slow commits. One thread adds without allocating, and any may read. */
final class SlowCommitRing {
  static final int CAPACITY = 1 << 14;

  /** This is the slowest hundredth of a second's commits, for up to 100,000 commits. */
  static final int MAX_RETURNED = 1024;

  private static final int SLOT = 5;

  private final long[] slots = new long[CAPACITY * SLOT];
  private final AtomicLong last = new AtomicLong();

  /** Adds a commit. All timestamps are from {@link System#nanoTime}. */
  void add(
      final long arrivedNs,
      final long sentNs,
      final long quorumNs,
      final long repliedNs,
      final long commands) {
    final long number = last.getPlain() + 1;
    final int at = at(number);
    slots[at] = arrivedNs;
    slots[at + 1] = sentNs - arrivedNs;
    slots[at + 2] = quorumNs - arrivedNs;
    slots[at + 3] = repliedNs - arrivedNs;
    slots[at + 4] = commands;
    last.set(number);
  }

  /** Returns the slowest of the retained commits after the given number, the slowest first. */
  List<SlowCommit> after(final long number) {
    final long epochNs = LatencyEventRing.epochNs();
    final long end = last.get();
    final List<SlowCommit> commits = new ArrayList<>();
    for (long i = Math.max(number, end - CAPACITY) + 1; i <= end; i++) {
      final int at = at(i);
      final long startUs = (epochNs + slots[at]) / 1000;
      commits.add(
          new SlowCommit(i, startUs, slots[at + 1], slots[at + 2], slots[at + 3], slots[at + 4]));
    }
    VarHandle.acquireFence();
    final long overwritten = last.get() + 1 - CAPACITY;
    return commits.stream()
        .filter(each -> each.number() > overwritten)
        .sorted(Comparator.comparingLong(SlowCommit::durationNs).reversed())
        .limit(MAX_RETURNED)
        .toList();
  }

  private static int at(final long number) {
    return (int) (number & CAPACITY - 1) * SLOT;
  }
}
