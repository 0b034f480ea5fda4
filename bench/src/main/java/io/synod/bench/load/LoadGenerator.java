package io.synod.bench.load;

import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import org.HdrHistogram.Histogram;
import org.agrona.BitUtil;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.Agent;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * An agent that sends commands and records the latency of each, ignoring duplicate replies. It does
 * not allocate after construction. One thread runs it, and other threads may read its counters and
 * histograms.
 */
public final class LoadGenerator implements Agent {
  private static final long HIGHEST_NS = TimeUnit.MINUTES.toNanos(2);
  private static final int DIGITS = 3;
  private static final int SEND_LIMIT = 64;
  private static final long LATE_NS = TimeUnit.SECONDS.toNanos(5);

  private final Connection connection;
  private final CommandSupplier source;
  private final Pacing pacing;
  private final Connection.ReplyHandler replyHandler = this::onReply;
  private final UnsafeBuffer command = new UnsafeBuffer(new byte[CommandSupplier.MAX_LENGTH]);
  private final AtomicReference<Histogram> empty = new AtomicReference<>();
  private final AtomicReference<Histogram> full = new AtomicReference<>();
  private final int mask;
  private final long[] sequences;
  private final long[] startsNs;
  private final double meanGapNs;

  private Histogram latencies = histogram();
  private int commandLength;
  private volatile boolean ended;
  private double dueNs;
  private int inFlight;
  private long lastReplyNs;
  private volatile boolean stopped;

  /** The time at which an open loop was told to stop, or 0 while it runs. */
  private volatile long lastDueNs;

  /** The time at which the next command is due. */
  private final AtomicLong nextDueNs = new AtomicLong();

  private volatile long unsent;
  private long lastSequence;
  private final AtomicLong sent = new AtomicLong();
  private final AtomicLong replied = new AtomicLong();
  private final AtomicLong longestGapNs = new AtomicLong();
  private final AtomicBoolean gapReset = new AtomicBoolean();

  /** Creates a generator, which both sends on the connection and polls it. */
  public LoadGenerator(
      final Connection connection, final CommandSupplier source, final Pacing pacing) {
    this.connection = connection;
    this.source = source;
    this.pacing = pacing;
    final int capacity = BitUtil.findNextPositivePowerOfTwo(pacing.window());
    mask = capacity - 1;
    sequences = new long[capacity];
    startsNs = new long[capacity];
    meanGapNs = pacing.isOpen() ? 1e9 / pacing.ratePerSecond() : 0;
  }

  @Override
  public void onStart() {
    dueNs = System.nanoTime();
    lastReplyNs = System.nanoTime();
  }

  @Override
  public int doWork() {
    if (gapReset.get()) {
      gapReset.set(false);
      longestGapNs.set(0);
      lastReplyNs = System.nanoTime();
    }
    if (empty.get() != null) {
      final Histogram recorded = latencies;
      latencies = empty.getAndSet(null);
      full.set(recorded);
    }
    final int workCount = connection.poll(replyHandler);
    return stopped ? workCount : workCount + send();
  }

  @Override
  public String roleName() {
    return "synod-load";
  }

  /**
   * Stops sending, but continues to wait for the commands in flight. An open loop first sends the
   * commands that are already due, for up to five seconds. Otherwise a stall at the end of a run
   * would not appear in the latencies.
   */
  public void stop() {
    if (pacing.isOpen()) {
      lastDueNs = System.nanoTime();
    } else {
      stopped = true;
    }
  }

  /**
   * Returns true if the generator has stopped or its source has ended, and all replies have
   * arrived.
   */
  public boolean isDone() {
    return (stopped || ended) && replied.get() == sent.get();
  }

  public long sent() {
    return sent.get();
  }

  /** Returns the number of commands that have been answered. */
  public long replied() {
    return replied.get();
  }

  /**
   * Returns the number of commands of an open loop that were due but never sent. It is final once
   * {@link #isDone()} is true.
   */
  public long unsent() {
    return unsent;
  }

  /**
   * Returns the number of commands of an open loop that have been due so far, whether or not they
   * were sent.
   */
  public long due() {
    return sent.get() + overdue(System.nanoTime(), (double) nextDueNs.get());
  }

  private long overdue(final long nowNs, final double nextNs) {
    return nextNs > nowNs ? 0 : 1 + (long) ((nowNs - nextNs) / meanGapNs);
  }

  /** Restarts the measurement of the longest gap between replies. */
  public void resetLongestGap() {
    gapReset.set(true);
  }

  /** Returns the longest time between two replies since the last reset, in nanoseconds. */
  public long longestGapNs() {
    return longestGapNs.get();
  }

  /** Returns an empty histogram for latencies in nanoseconds. */
  static Histogram histogram() {
    return new Histogram(HIGHEST_NS, DIGITS);
  }

  /**
   * Requests the latencies recorded since the previous swap. Only one other thread may call this.
   * The threads swap histograms because a concurrent recorder would add about a tenth to the cost
   * of handling a reply.
   *
   * @param next the histogram to record to from now on, which this method resets.
   */
  void swap(final Histogram next) {
    next.reset();
    empty.set(next);
  }

  /**
   * Returns the histogram that {@link #swap} requested, or null if it has not been handed over yet.
   */
  Histogram recorded() {
    return full.getAndSet(null);
  }

  private int send() {
    int count = 0;
    boolean isLast = false;
    // Read the clock once per batch. This can overstate a latency but never understates it.
    final long nowNs = System.nanoTime();
    while (count < SEND_LIMIT && inFlight < pacing.window() && !ended && !stopped) {
      if (commandLength == 0 && !take()) {
        break;
      }
      if (lastDueNs != 0 && (dueNs > lastDueNs || nowNs - lastDueNs > LATE_NS)) {
        unsent = overdue(lastDueNs, dueNs);
        isLast = true;
        break;
      }
      if ((pacing.isOpen() && nowNs < dueNs) || sequences[slot(lastSequence + 1)] != 0) {
        break;
      }
      final long sequence = connection.offer(command, 0, commandLength);
      if (sequence <= 0) {
        break;
      }
      lastSequence = sequence;
      final int slot = slot(sequence);
      sequences[slot] = sequence;
      startsNs[slot] = pacing.isOpen() ? (long) dueNs : nowNs;
      commandLength = 0;
      inFlight++;
      count++;
    }
    if (pacing.isOpen()) {
      nextDueNs.setRelease((long) dueNs);
    }
    if (count > 0) {
      sent.setRelease(sent.getPlain() + count);
    }
    // Publish the count first, because a thread that sees the stop flag takes the count as final.
    // Only ever write true, because another thread may call stop() concurrently.
    if (isLast) {
      stopped = true;
    }
    return count;
  }

  private int slot(final long sequence) {
    return (int) sequence & mask;
  }

  private boolean take() {
    commandLength = source.next(command, 0);
    if (commandLength == 0) {
      ended = true;
      return false;
    }
    dueNs += source.gap() * meanGapNs;
    return true;
  }

  private void onReply(
      final long sequence, final DirectBuffer buffer, final int offset, final int length) {
    final int slot = slot(sequence);
    if (sequences[slot] != sequence) {
      return;
    }
    sequences[slot] = 0;
    final long nowNs = System.nanoTime();
    latencies.recordValue(Math.min(nowNs - startsNs[slot], HIGHEST_NS));
    final long gapNs = nowNs - lastReplyNs;
    lastReplyNs = nowNs;
    if (gapNs > longestGapNs.getPlain()) {
      longestGapNs.setRelease(gapNs);
    }
    inFlight--;
    replied.setRelease(replied.getPlain() + 1);
  }
}
