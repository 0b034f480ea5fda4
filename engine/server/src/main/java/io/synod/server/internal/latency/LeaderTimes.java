package io.synod.server.internal.latency;

import java.util.Arrays;
import java.util.concurrent.atomic.AtomicLong;
import org.agrona.BitUtil;
import org.agrona.concurrent.NanoClock;

/**
 * Records when each instance that this node proposes passes each stage, in a ring indexed by
 * instance. Re-proposed values and no-ops are left out, because no client is waiting for them.
 *
 * <p>The arrival of a command is known only as a period. The commands of an instance are taken to
 * have arrived at even intervals, so that a pause shows as it does to a client with a steady rate.
 */
final class LeaderTimes {
  /**
   * The ring holds one window of in-flight instances and one of chosen instances that are not
   * applied yet.
   */
  private static final int WINDOWS = 2;

  private static final int SLOT = 16;

  /** This field of a slot holds the instance until its commit is recorded. */
  private static final int PENDING = 0;

  /**
   * This field holds the instance until the leader's own vote is recorded, which may be after the
   * commit.
   */
  private static final int UNJOURNALED = 1;

  private static final int POLLED = 2;
  private static final int JOURNALED = 3;
  private static final int SENT = 4;
  private static final int FIRST = 5;
  private static final int QUORUM = 6;
  private static final int CHOSEN = 7;
  private static final int APPLIED = 8;
  private static final int REPLIED = 9;
  private static final int COMMANDS = 10;
  private static final int TOTAL_QUEUED = 11;
  private static final int MAX_QUEUED = 12;

  /** The commands of an instance are recorded in groups that differ by this part of its time. */
  private static final int RESOLUTION = 16;

  private final boolean isSynced;
  private final NanoClock clock;
  private final StageHistograms histograms;
  private final CommitSampler sampler;
  private final SlowCommitRing slowCommits = new SlowCommitRing();
  private final long[] slots;
  private final int capacity;
  private long pollNs;
  private long batchNs;
  private long arrivedFromNs;
  private long arrivedToNs;
  private long batchCommands;
  private long batchTotalQueuedNs;
  private long batchMaxQueuedNs;
  private long acceptedNs;
  private long proposedThrough;
  private long firstThrough;
  private long chosenThrough;
  private long durableThrough;
  private long appliedThrough;
  private int applying = -1;
  private long firstReplied;
  private long lastReplied;
  private final AtomicLong missed = new AtomicLong();

  LeaderTimes(
      final int window,
      final boolean isSynced,
      final NanoClock clock,
      final StageHistograms histograms,
      final CommitSampler sampler) {
    this.isSynced = isSynced;
    this.clock = clock;
    this.histograms = histograms;
    this.sampler = sampler;
    capacity = WINDOWS * BitUtil.findNextPositivePowerOfTwo(window);
    slots = new long[capacity * SLOT];
  }

  long missed() {
    return missed.get();
  }

  SlowCommitRing slowCommits() {
    return slowCommits;
  }

  void reset() {
    flush();
    Arrays.fill(slots, 0);
    applying = -1;
    proposedThrough = 0;
    firstThrough = 0;
    chosenThrough = 0;
    durableThrough = 0;
    appliedThrough = 0;
  }

  void onPoll(final long startNs, final boolean isBatchEmpty) {
    pollNs = startNs;
    if (isBatchEmpty) {
      startBatch();
    }
  }

  void onArrived(final long fromNs, final long toNs) {
    arrivedFromNs = fromNs;
    arrivedToNs = toNs;
  }

  void onBatched(final int commands) {
    final long longestNs = Math.max(0, batchNs - arrivedFromNs);
    final long shortestNs = Math.max(0, batchNs - arrivedToNs);
    batchCommands += commands;
    batchTotalQueuedNs += commands * ((longestNs + shortestNs) / 2);
    batchMaxQueuedNs = Math.max(batchMaxQueuedNs, longestNs);
  }

  void onProposing(final long instance) {
    final int at = at(instance);
    if (slots[at + REPLIED] != 0) {
      flush();
    }
    if (proposedThrough != instance && (slots[at + PENDING] | slots[at + UNJOURNALED]) != 0) {
      missed.incrementAndGet();
    }
    proposedThrough = instance;
    if (slots[at + CHOSEN] != 0 && slots[at + PENDING] > appliedThrough) {
      // If new instances replaced those that wait to be applied, a long backlog would hide all.
      return;
    }
    Arrays.fill(slots, at, at + SLOT, 0);
    slots[at + PENDING] = instance;
    slots[at + UNJOURNALED] = instance;
    slots[at + POLLED] = batchNs;
    slots[at + COMMANDS] = Math.max(1, batchCommands);
    slots[at + TOTAL_QUEUED] = batchTotalQueuedNs;
    slots[at + MAX_QUEUED] = batchMaxQueuedNs;
  }

  void onWritten(final long instance) {
    final int at = at(instance);
    if (slots[at + PENDING] == instance && !isSynced) {
      slots[at + JOURNALED] = clock.nanoTime();
    }
    if (instance == proposedThrough) {
      // Commands that are polled from now on go into the next value.
      startBatch();
    }
  }

  void onSent(final long instance) {
    final int at = at(instance);
    if (slots[at + PENDING] == instance) {
      slots[at + SENT] = clock.nanoTime();
    }
  }

  void onAccepted(final long through) {
    acceptedNs = pollNs;
    final long last = Math.min(through, proposedThrough);
    for (long i = after(firstThrough, last); i <= last; i++) {
      final int at = at(i);
      if (slots[at + PENDING] == i) {
        slots[at + FIRST] = pollNs;
      }
    }
    firstThrough = Math.max(firstThrough, last);
  }

  void onQuorum(final long through) {
    final long nowNs = clock.nanoTime();
    // If no Accepted arrived in this duty cycle, the leader's own journal completed the quorum.
    final long quorumNs = acceptedNs == pollNs ? pollNs : nowNs;
    for (long i = after(chosenThrough, through); i <= through; i++) {
      final int at = at(i);
      if (slots[at + PENDING] == i) {
        slots[at + QUORUM] = quorumNs;
        slots[at + CHOSEN] = nowNs;
      }
    }
    chosenThrough = through;
  }

  void onDurable(final long through) {
    final long last = Math.min(through, proposedThrough);
    if (!isSynced || last <= durableThrough) {
      return;
    }
    final long nowNs = clock.nanoTime();
    for (long i = after(durableThrough, last); i <= last; i++) {
      final int at = at(i);
      if (slots[at + PENDING] == i) {
        slots[at + JOURNALED] = nowNs;
      } else if (slots[at + UNJOURNALED] == i) {
        histograms.begin();
        histograms.record(Stage.JOURNALED, nowNs - slots[at + POLLED], slots[at + COMMANDS]);
        histograms.end();
        slots[at + UNJOURNALED] = 0;
      }
    }
    durableThrough = last;
  }

  void onApplying(final long instance) {
    appliedThrough = instance;
    final int at = at(instance);
    if (slots[at + PENDING] == instance && slots[at + CHOSEN] != 0) {
      applying = at;
    }
  }

  void onReplying() {
    // Each client gets its own message, but the clock is read only for the first.
    if (applying >= 0 && slots[applying + APPLIED] == 0) {
      slots[applying + APPLIED] = clock.nanoTime();
    }
  }

  void onApplied() {
    if (applying >= 0) {
      slots[applying + REPLIED] = clock.nanoTime();
      lastReplied = slots[applying + PENDING];
      if (firstReplied == 0) {
        firstReplied = lastReplied;
      }
      applying = -1;
    }
  }

  /** Moves the timings of completed commits into the histograms. */
  void flush() {
    if (firstReplied == 0) {
      return;
    }
    histograms.begin();
    for (long i = firstReplied; i <= lastReplied; i++) {
      final int at = at(i);
      if (slots[at + PENDING] == i) {
        record(at);
      }
    }
    histograms.end();
    firstReplied = 0;
  }

  private void startBatch() {
    batchNs = pollNs;
    batchCommands = 0;
    batchTotalQueuedNs = 0;
    batchMaxQueuedNs = 0;
  }

  private void record(final int at) {
    final long polledNs = slots[at + POLLED];
    final long repliedNs = slots[at + REPLIED];
    final long sentNs = part(at, Stage.SENT, polledNs, slots[at + SENT]);
    final long firstNs = part(at, Stage.FIRST_ACCEPTED, sentNs, first(at));
    final long quorumNs = part(at, Stage.QUORUM_ACCEPTED, firstNs, slots[at + QUORUM]);
    final long chosenNs = part(at, Stage.CHOSEN, quorumNs, slots[at + CHOSEN]);
    final long lastNs = part(at, Stage.APPLIED, chosenNs, applied(at));
    part(at, Stage.REPLIED, lastNs, repliedNs);
    recordCommands(at, sentNs, quorumNs);
    if (slots[at + JOURNALED] != 0) {
      histograms.record(Stage.JOURNALED, slots[at + JOURNALED] - polledNs, slots[at + COMMANDS]);
      slots[at + UNJOURNALED] = 0;
    }
    sampler.onCommit(
        slots[at + PENDING],
        polledNs,
        sentNs,
        firstNs,
        quorumNs,
        chosenNs,
        lastNs,
        repliedNs,
        slots[at + JOURNALED]);
    slots[at + PENDING] = 0;
    slots[at + REPLIED] = 0;
  }

  /** Spreads the commands' times in the queue evenly around their mean, up to the longest. */
  private void recordCommands(final int at, final long sentNs, final long quorumNs) {
    final long commands = slots[at + COMMANDS];
    final long repliedNs = slots[at + REPLIED];
    final long meanNs = slots[at + TOTAL_QUEUED] / commands;
    final long spreadNs = 2 * Math.min(meanNs, slots[at + MAX_QUEUED] - meanNs);
    final long longestNs = Math.max(1, spreadNs + Math.max(0, repliedNs - slots[at + POLLED]));
    final long groups = Math.min(commands, 1 + RESOLUTION * spreadNs / longestNs);
    long first = 0;
    for (long group = 1; group <= groups; group++) {
      final long end = commands * group / groups;
      final long queuedNs = meanNs + spreadNs * (first + end - commands) / (2 * commands);
      final long arrivedNs = slots[at + POLLED] - queuedNs;
      histograms.record(Stage.QUEUED, queuedNs, end - first);
      histograms.record(Stage.COMMIT, repliedNs - arrivedNs, end - first);
      if (repliedNs - arrivedNs > histograms.slowNs()) {
        slowCommits.add(arrivedNs, sentNs, quorumNs, repliedNs, end - first);
      }
      first = end;
    }
  }

  /**
   * Returns the time of the first Accepted, or that of the quorum if it needed no other node's
   * vote.
   */
  private long first(final int at) {
    return slots[at + FIRST] == 0 ? slots[at + QUORUM] : slots[at + FIRST];
  }

  /**
   * Returns the time at which the value was applied. If there were no replies, that is the end of
   * the commit.
   */
  private long applied(final int at) {
    return slots[at + APPLIED] == 0 ? slots[at + REPLIED] : slots[at + APPLIED];
  }

  /**
   * Records a stage and returns its end. Timestamps can be out of order, because a retransmission
   * may reach a follower before the Accept to all followers was sent. The stage is then empty, and
   * the next one starts at the end of the previous one.
   */
  private long part(final int at, final Stage stage, final long beganNs, final long endedNs) {
    final long duration = Math.max(0, endedNs - beganNs);
    histograms.record(stage, duration, slots[at + COMMANDS]);
    return beganNs + duration;
  }

  /** Returns the first instance after the given one that the ring may still hold. */
  private long after(final long instance, final long last) {
    return Math.max(instance + 1, last - capacity + 1);
  }

  private int at(final long instance) {
    return (int) (instance & capacity - 1) * SLOT;
  }
}
