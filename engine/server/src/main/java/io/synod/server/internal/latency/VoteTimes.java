package io.synod.server.internal.latency;

import java.util.Arrays;
import java.util.concurrent.atomic.AtomicLong;
import org.agrona.BitUtil;
import org.agrona.concurrent.NanoClock;

/** Records when each vote of a follower passes each stage, in a ring indexed by instance. */
final class VoteTimes {
  private static final int SLOT = 4;

  /** This field of a slot holds the instance until its vote is recorded. */
  private static final int PENDING = 0;

  private static final int POLLED = 1;
  private static final int JOURNALED = 2;
  private static final int ANSWERED = 3;

  private final NanoClock clock;
  private final StageHistograms histograms;
  private final CommitSampler sampler;
  private final long[] slots;
  private final int capacity;
  private long pollNs;
  private long journaledNs;
  private long durableThrough;
  private long answeredThrough;
  private long recordedThrough;
  private final AtomicLong missed = new AtomicLong();

  VoteTimes(
      final int window,
      final NanoClock clock,
      final StageHistograms histograms,
      final CommitSampler sampler) {
    this.clock = clock;
    this.sampler = sampler;
    this.histograms = histograms;
    capacity = 2 * BitUtil.findNextPositivePowerOfTwo(window);
    slots = new long[capacity * SLOT];
  }

  long missed() {
    return missed.get();
  }

  void reset() {
    flush();
    Arrays.fill(slots, 0);
    durableThrough = 0;
    answeredThrough = 0;
    recordedThrough = 0;
  }

  void onPoll(final long startNs) {
    pollNs = startNs;
  }

  void onVoted(final long instance) {
    final int at = at(instance);
    if (slots[at + PENDING] == instance || instance <= answeredThrough) {
      return;
    }
    if (slots[at + PENDING] != 0) {
      flush();
    }
    if (slots[at + PENDING] != 0) {
      missed.incrementAndGet();
    }
    slots[at + PENDING] = instance;
    slots[at + POLLED] = pollNs;
  }

  void onDurable(final long through) {
    if (through > durableThrough) {
      durableThrough = through;
      journaledNs = clock.nanoTime();
    }
  }

  void onAnswered(final long through) {
    if (through <= answeredThrough) {
      return;
    }
    final long nowNs = clock.nanoTime();
    for (long i = after(answeredThrough, through); i <= through; i++) {
      final int at = at(i);
      slots[at + JOURNALED] = journaledNs;
      slots[at + ANSWERED] = nowNs;
    }
    answeredThrough = through;
  }

  /** Moves the timings of acknowledged votes into the histograms. */
  void flush() {
    if (recordedThrough == answeredThrough) {
      return;
    }
    histograms.begin();
    for (long i = after(recordedThrough, answeredThrough); i <= answeredThrough; i++) {
      final int at = at(i);
      if (slots[at + PENDING] == i) {
        histograms.record(Stage.VOTE, slots[at + ANSWERED] - slots[at + POLLED]);
        histograms.record(Stage.VOTE_JOURNALED, slots[at + JOURNALED] - slots[at + POLLED]);
        histograms.record(Stage.VOTE_ACKNOWLEDGED, slots[at + ANSWERED] - slots[at + JOURNALED]);
        sampler.onVote(i, slots[at + POLLED], slots[at + JOURNALED], slots[at + ANSWERED]);
        slots[at + PENDING] = 0;
      }
    }
    histograms.end();
    recordedThrough = answeredThrough;
  }

  /** Returns the first instance after the given one that the ring may still hold. */
  private long after(final long instance, final long last) {
    return Math.max(instance + 1, last - capacity + 1);
  }

  private int at(final long instance) {
    return (int) (instance & capacity - 1) * SLOT;
  }
}
