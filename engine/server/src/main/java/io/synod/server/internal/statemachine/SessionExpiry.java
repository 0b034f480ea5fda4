package io.synod.server.internal.statemachine;

import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.agrona.collections.LongArrayQueue;
import org.agrona.concurrent.EpochNanoClock;

/**
 * Keeps sessions alive and expires them, on the leader. It periodically proposes a keep-alive entry
 * for each session whose client is heard but sends no commands, and an expiry entry for each
 * session whose client is silent. The {@link CommandApplier} makes the final decision, by cluster
 * time.
 *
 * <p>A client counts as silent only if this leader has not heard from it for the whole timeout, so
 * a long outage does not expire every session at once. The timeout also restarts while many clients
 * are still reconnecting, because a thousand clients may need longer than one timeout for that.
 *
 * <p>A keep-alive entry restarts the timeout in the log, so it is proposed only right after a
 * message. A session therefore outlasts its timeout by at most three intervals between scans.
 */
public final class SessionExpiry {
  /** Tells when this node last heard from a client. */
  @FunctionalInterface
  public interface Presence {
    /**
     * Returns the monotonic time in nanoseconds at which this node last heard from a session's
     * client, or {@code defaultNs} if it has not.
     */
    long lastHeardNs(ClientSession session, long defaultNs);
  }

  /** A session is considered only after it has been inactive for this fraction of its timeout. */
  private static final int INTERVAL_DIVISOR = 4;

  private static final int STALLS_PER_TIMEOUT = 2 * INTERVAL_DIVISOR;

  private static final long MAX_SCAN_INTERVAL_NS = TimeUnit.MILLISECONDS.toNanos(100);

  /** Whenever this many further clients have reconnected, more are assumed to be waiting. */
  private static final int RECONNECT_BURST = 8;

  private final CommandApplier applier;
  private final CommandProposer proposer;
  private final EpochNanoClock clock;
  private final Presence presence;
  private final Consumer<ClientSession> scanner = this::scan;
  private final Consumer<ClientSession> counter = this::count;
  private final long intervalNs;
  private final long scanIntervalNs;

  /**
   * The ids of the sessions whose entries did not fit the window. They precede the next scan, which
   * would otherwise serve the same first sessions for ever.
   */
  private final LongArrayQueue deferred = new LongArrayQueue();

  // A ring of the latest stalls. A whole timeout has passed since any earlier one.
  private final long[] stallEndsNs = new long[STALLS_PER_TIMEOUT];
  private final long[] stallLengthsNs = new long[STALLS_PER_TIMEOUT];
  private int lastStall;

  private boolean isLeading;
  private long timeoutStartNs;
  private long dueNs;
  private long nowNs;
  private long clusterNowNs;
  private int work;
  private long inheritedThrough;
  private int present;
  private int presentAtRestart;

  /**
   * Creates an instance that does nothing until {@link #onLeading} is called.
   *
   * @param clock the source of cluster time, which advances even if nothing is proposed.
   * @param timeoutNs the timeout of new sessions, which determines the interval between scans.
   */
  public SessionExpiry(
      final CommandApplier applier,
      final CommandProposer proposer,
      final EpochNanoClock clock,
      final Presence presence,
      final long timeoutNs) {
    this.applier = applier;
    this.proposer = proposer;
    this.clock = clock;
    this.presence = presence;
    intervalNs = timeoutNs / STALLS_PER_TIMEOUT;
    scanIntervalNs = Math.min(intervalNs, MAX_SCAN_INTERVAL_NS);
  }

  /** Starts the timeout of every session, because this node has become the leader. */
  public void onLeading(final long nowNs) {
    isLeading = true;
    deferred.clear();
    presentAtRestart = 0;
    inheritedThrough = proposer.lastInstance();
    timeoutStartNs = nowNs;
    dueNs = nowNs + scanIntervalNs;
  }

  /** Stops scanning, because this node does not lead. */
  public void onFollowing() {
    isLeading = false;
  }

  /** Returns true if a scan is unfinished. Every duty cycle must then call {@link #doWork}. */
  public boolean isBackPressured() {
    return isLeading && !deferred.isEmpty();
  }

  /** Returns the part of a pause that counts against the sessions: an eighth of the timeout. */
  public long intervalNs() {
    return intervalNs;
  }

  /**
   * Excludes a pause of this node from the timeouts. It does not restart them, because repeated
   * pauses would then keep a dead session open for ever.
   *
   * @param nowNs the monotonic time at which the pause has ended, in nanoseconds.
   * @param lengthNs the part of the pause beyond at least one {@link #intervalNs}. It may be 0.
   */
  public void onStall(final long nowNs, final long lengthNs) {
    if (lengthNs > 0) {
      lastStall = (lastStall + 1) % STALLS_PER_TIMEOUT;
      stallEndsNs[lastStall] = nowNs;
      stallLengthsNs[lastStall] = lengthNs;
      timeoutStartNs = Math.min(nowNs, timeoutStartNs + lengthNs);
    }
  }

  /**
   * Scans the sessions if that is due, and returns the number of entries added to the proposer.
   *
   * @param nowNs the monotonic time in nanoseconds.
   */
  public int doWork(final long nowNs) {
    final boolean isDue = nowNs - dueNs >= 0;
    if (!isLeading || (!isDue && !isBackPressured())) {
      return 0;
    }
    this.nowNs = nowNs;
    clusterNowNs = Math.max(applier.clusterTimeNs(), clock.nanoTime());
    work = 0;
    if (isDue) {
      dueNs = nowNs + scanIntervalNs;
      extendForReconnects();
    }
    if (isDue && deferred.isEmpty()) {
      applier.sessions().forEach(scanner);
    } else {
      resume();
    }
    return work;
  }

  private void extendForReconnects() {
    present = 0;
    applier.sessions().forEach(counter);
    if (present >= presentAtRestart + RECONNECT_BURST) {
      timeoutStartNs = nowNs;
      presentAtRestart = present;
    }
  }

  /**
   * Remembers a client's last message beyond the end of its connection. Counts the session if it
   * was opened before this leadership and its client has reconnected.
   */
  private void count(final ClientSession session) {
    session.heardNs(presence.lastHeardNs(session, session.heardNs()));
    if (SessionTable.instanceOf(session.id()) <= inheritedThrough && isPresent(session)) {
      present++;
    }
  }

  private boolean isPresent(final ClientSession session) {
    return presence.lastHeardNs(session, Long.MIN_VALUE) != Long.MIN_VALUE;
  }

  private void scan(final ClientSession session) {
    if (!tryPropose(session)) {
      deferred.addLong(session.id());
    }
  }

  private void resume() {
    while (!deferred.isEmpty()) {
      final ClientSession session = applier.sessions().find(deferred.peekLong());
      if (session != null && !tryPropose(session)) {
        return;
      }
      deferred.pollLong();
    }
  }

  private long silentNs(final ClientSession session) {
    return nowNs - Math.max(timeoutStartNs, presence.lastHeardNs(session, session.heardNs()));
  }

  private boolean isDead(final ClientSession session) {
    final long inactiveNs = clusterNowNs - session.lastActiveNs();
    return silentNs(session) >= session.timeoutNs()
        && session.hasTimedOut(clusterNowNs - stalledNsWithin(inactiveNs));
  }

  private long stalledNsWithin(final long periodNs) {
    long totalNs = 0;
    for (int i = 0; i < STALLS_PER_TIMEOUT; i++) {
      totalNs += Math.max(0, Math.min(stallLengthsNs[i], periodNs - (nowNs - stallEndsNs[i])));
    }
    return totalNs;
  }

  /** Returns false if the session needs an entry for which the window has no room. */
  private boolean tryPropose(final ClientSession session) {
    final long inactiveNs = clusterNowNs - session.lastActiveNs();
    if (inactiveNs < session.timeoutNs() / INTERVAL_DIVISOR) {
      return true;
    }
    final boolean isAppended;
    if (isDead(session)) {
      isAppended = proposer.expireSession(session.id());
    } else if (isPresent(session)
        && silentNs(session) < Math.min(session.timeoutNs() / 2, 2 * MAX_SCAN_INTERVAL_NS)) {
      isAppended = proposer.keepAlive(session.id(), 0);
    } else {
      return true;
    }
    if (isAppended) {
      work++;
    }
    return isAppended;
  }
}
