package io.synod.server.internal.replica.rsm;

import java.util.ArrayDeque;
import java.util.EnumSet;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.agrona.concurrent.NanoClock;

/**
 * Shares the node's thread by time: between the protocol and the user's code, and between the
 * parties that ask for calls of that code.
 *
 * <p>A call cannot be pre-empted, so the user's code rests after a slow one. An election needs
 * several prompt round trips, which a series of slow calls would otherwise prevent for ever. The
 * time since the previous slow call counts towards the rest, so an isolated one needs none.
 *
 * <p>The parties whose calls were slow take turns after each rest. The others are served meanwhile,
 * until one of them is slow too.
 */
public final class TimeShare {
  /** Someone who asks for calls that only this node makes, such as a client with its queries. */
  public static final class Party {
    private final Callback kind;
    private boolean isWaiting;

    /** Creates a party. Those of one kind rest together if several of them are slow. */
    public Party(final Callback kind) {
      this.kind = kind;
    }
  }

  private static final long SLOW_CALL_NS = TimeUnit.MILLISECONDS.toNanos(1);
  private static final long SLOW_INSTANCE_NS = TimeUnit.MILLISECONDS.toNanos(10);

  /** A duty cycle starts to apply no further instance after this time. */
  private static final long APPLY_SLICE_NS = TimeUnit.MILLISECONDS.toNanos(1);

  /** All clients wait for the log, so it rests only for this fraction of a slow instance. */
  private static final int LOG_REST_DIVISOR = 16;

  /** During an election, rests are this many times as long, so that those of a quorum overlap. */
  private static final int ELECTION_REST_FACTOR = 4;

  private final ArrayDeque<Party> waiting = new ArrayDeque<>();
  private final Set<Callback> restingKinds = EnumSet.noneOf(Callback.class);
  private NanoClock clock = () -> 0;

  // The time of slow calls for which a rest is still due. A negative debt is a rest in advance.
  private long callDebtNs = Long.MIN_VALUE / 2;
  private long logDebtNs = Long.MIN_VALUE / 2;

  private long startNs;
  private long sliceLeftNs;

  // The use of the current duty cycle.
  private long cycleStartNs;
  private long slowCallsNs;
  private long slowLogNs;
  private long outputNs;

  /** Sets the monotonic clock. By default, calls take no time. */
  public void clock(final NanoClock value) {
    clock = value;
    cycleStartNs = clock.nanoTime();
  }

  /**
   * Starts a duty cycle.
   *
   * @param isElecting whether this node knows no leader, or is handing its leadership over.
   */
  public void onCycle(final long nowNs, final boolean isElecting) {
    final long withoutCallsNs = Math.max(0, nowNs - cycleStartNs - slowCallsNs);
    final long restedNs = Math.max(0, withoutCallsNs - slowLogNs);
    callDebtNs -= isElecting ? restedNs / ELECTION_REST_FACTOR : withoutCallsNs;
    logDebtNs -= isElecting ? restedNs / ELECTION_REST_FACTOR : restedNs * LOG_REST_DIVISOR;
    cycleStartNs = nowNs;
    slowCallsNs = 0;
    slowLogNs = 0;
    outputNs = 0;
    if (callDebtNs <= 0 && !waiting.isEmpty()) {
      restingKinds.clear();
      waiting.remove().isWaiting = false;
    }
  }

  /** Returns false if a party's next call must wait for a later duty cycle. */
  public boolean mayCall(final Party party) {
    return !party.isWaiting && !restingKinds.contains(party.kind);
  }

  /** Starts a part of the duty cycle, which should make no further call after the given time. */
  public void beginSlice(final long lengthNs) {
    sliceLeftNs = lengthNs;
  }

  public boolean isSliceOver() {
    return sliceLeftNs <= 0;
  }

  /** Returns true if this duty cycle may apply another instance after the given number. */
  public boolean mayApply(final int applied) {
    if (applied == 0) {
      beginSlice(APPLY_SLICE_NS);
      beginCall();
    }
    return logDebtNs <= 0 && !isSliceOver();
  }

  /** Charges an instance that {@link #mayApply} has allowed. */
  public void onApplied() {
    final long elapsedNs = lap();
    if (elapsedNs >= SLOW_INSTANCE_NS) {
      slowLogNs += elapsedNs;
      logDebtNs = Math.max(0, logDebtNs + elapsedNs);
    }
  }

  /** Returns the time that slow instances have taken in this duty cycle. */
  public long slowLogNs() {
    return slowLogNs;
  }

  /** Returns the time of this duty cycle's slow calls and long outputs, which no peer shares. */
  public long localWorkNs() {
    return slowCallsNs + outputNs;
  }

  public long nanoTime() {
    return clock.nanoTime();
  }

  void onOutput(final long sinceNs) {
    outputNs += clock.nanoTime() - sinceNs;
  }

  long beginCall() {
    startNs = clock.nanoTime();
    return startNs;
  }

  void endCall(final Party party) {
    final long elapsedNs = lap();
    if (elapsedNs < SLOW_CALL_NS) {
      return;
    }
    if (callDebtNs > 0) {
      restingKinds.add(party.kind);
    }
    slowCallsNs += elapsedNs;
    callDebtNs = Math.max(0, callDebtNs + elapsedNs);
    if (!party.isWaiting) {
      party.isWaiting = true;
      waiting.add(party);
    }
  }

  private long lap() {
    final long previousNs = startNs;
    final long elapsedNs = beginCall() - previousNs;
    sliceLeftNs -= elapsedNs;
    return elapsedNs;
  }
}
