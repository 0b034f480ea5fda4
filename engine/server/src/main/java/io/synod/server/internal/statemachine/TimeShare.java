package io.synod.server.internal.statemachine;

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
    private long askedInCycle;

    /** Creates a party. Those of one kind rest together if several of them are slow. */
    public Party(final Callback kind) {
      this.kind = kind;
    }
  }

  /** The work that one party may have in the log, where everybody else must wait for it. */
  public static final long MAX_PROPOSED_NS = TimeUnit.MILLISECONDS.toNanos(25);

  private static final long SLOW_CALL_NS = TimeUnit.MILLISECONDS.toNanos(1);
  private static final long LONG_CALL_NS = TimeUnit.MILLISECONDS.toNanos(10);

  /** A duty cycle starts to apply no further instance after this time. */
  private static final long APPLY_SLICE_NS = TimeUnit.MILLISECONDS.toNanos(1);

  /** All clients wait for the log, so it rests only for this fraction of a slow instance. */
  private static final int LOG_REST_DIVISOR = 16;

  /** During an election, rests are this many times as long, so that those of a quorum overlap. */
  private static final int ELECTION_REST_FACTOR = 4;

  /** The debt of a node that has made no slow call yet. */
  private static final long RESTED = Long.MIN_VALUE / 2;

  // Calls of a few milliseconds must not wait for the rests that calls of seconds have caused.
  private final Rest afterSlowCalls = new Rest();
  private final Rest afterLongCalls = new Rest();

  private NanoClock clock = () -> 0;
  private long logDebtNs = RESTED;
  private long cycle;
  private long startNs;
  private long sliceLeftNs;
  private long sessionCallsNs;

  // The use of the current duty cycle.
  private long cycleStartNs;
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
   * @param isElecting whether this node knows no leader, or is transferring its leadership.
   */
  public void onCycle(final long nowNs, final boolean isElecting) {
    final long cycleNs = nowNs - cycleStartNs;
    final long restedNs = Math.max(0, cycleNs - afterLongCalls.usedNs - slowLogNs);
    final long electingNs = restedNs / ELECTION_REST_FACTOR;
    afterSlowCalls.onCycle(cycleNs - afterSlowCalls.usedNs);
    afterLongCalls.onCycle(isElecting ? electingNs : cycleNs - afterLongCalls.usedNs);
    logDebtNs =
        Math.max(RESTED, logDebtNs - (isElecting ? electingNs : restedNs * LOG_REST_DIVISOR));
    cycle++;
    cycleStartNs = nowNs;
    slowLogNs = 0;
    outputNs = 0;
  }

  /** Returns false if a party's next call must wait for a later duty cycle. */
  public boolean mayCall(final Party party) {
    party.askedInCycle = cycle;
    return !party.isWaiting
        && !afterSlowCalls.kinds.contains(party.kind)
        && !afterLongCalls.kinds.contains(party.kind);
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
    if (elapsedNs >= LONG_CALL_NS) {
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
    return afterSlowCalls.usedNs + afterLongCalls.usedNs + outputNs;
  }

  public long nanoTime() {
    return clock.nanoTime();
  }

  /** Returns the time of all calls so far that have reported an opened or a closed session. */
  long sessionCallsNs() {
    return sessionCallsNs;
  }

  void onSessionCall(final long sinceNs) {
    sessionCallsNs += clock.nanoTime() - sinceNs;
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
    if (elapsedNs >= LONG_CALL_NS) {
      afterLongCalls.charge(party, elapsedNs);
    } else if (elapsedNs >= SLOW_CALL_NS) {
      afterSlowCalls.charge(party, elapsedNs);
    }
  }

  private long lap() {
    final long previousNs = startNs;
    final long elapsedNs = beginCall() - previousNs;
    sliceLeftNs -= elapsedNs;
    return elapsedNs;
  }

  /** The rest that some calls have made necessary, and the parties that wait for its end. */
  private final class Rest {
    private final ArrayDeque<Party> waiting = new ArrayDeque<>();

    /** The kinds of which no party is served. */
    private final Set<Callback> kinds = EnumSet.noneOf(Callback.class);

    /**
     * The time of the calls for which a rest is still due. A negative debt is a rest in advance.
     */
    private long debtNs = RESTED;

    /** The time of the calls in this duty cycle. */
    private long usedNs;

    void charge(final Party party, final long elapsedNs) {
      if (debtNs > 0) {
        kinds.add(party.kind);
      }
      usedNs += elapsedNs;
      debtNs = Math.max(0, debtNs + elapsedNs);
      if (!party.isWaiting) {
        party.isWaiting = true;
        waiting.add(party);
      }
    }

    /** A party that has stopped asking, perhaps because it has gone, does not use up a turn. */
    void onCycle(final long restedNs) {
      usedNs = 0;
      debtNs -= Math.max(0, restedNs);
      while (debtNs <= 0 && !waiting.isEmpty()) {
        kinds.clear();
        final Party next = waiting.remove();
        next.isWaiting = false;
        if (next.askedInCycle == cycle) {
          return;
        }
      }
    }
  }
}
