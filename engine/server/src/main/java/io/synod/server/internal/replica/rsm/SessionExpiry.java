package io.synod.server.internal.replica.rsm;

import java.util.function.Consumer;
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

  /** If this many clients reconnect between two scans, more are assumed to be waiting. */
  private static final int RECONNECT_BURST = 8;

  private final CommandApplier applier;
  private final CommandProposer proposer;
  private final EpochNanoClock clock;
  private final Presence presence;
  private final Consumer<ClientSession> scanner = this::scan;
  private final Consumer<ClientSession> counter = this::count;
  private final long intervalNs;
  private boolean isLeading;
  private long timeoutStartNs;
  private long dueNs;
  private long nowNs;
  private long clusterNowNs;
  private int work;
  private long inheritedThrough;
  private int present;
  private int maxPresent;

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
    intervalNs = timeoutNs / (2 * INTERVAL_DIVISOR);
  }

  /** Starts the timeout of every session, because this node has become the leader. */
  public void onLeading(final long nowNs) {
    isLeading = true;
    maxPresent = 0;
    inheritedThrough = proposer.lastInstance();
    timeoutStartNs = nowNs;
    dueNs = nowNs + intervalNs;
  }

  /** Stops scanning, because this node does not lead. */
  public void onFollowing() {
    isLeading = false;
  }

  /**
   * Reports that this node was paused. After a long pause, every client gets its whole timeout
   * again. A short pause cannot make a live session overdue, and repeated short pauses must not
   * keep dead sessions open forever.
   *
   * @param nowNs the monotonic time in nanoseconds.
   * @param lengthNs the length of the pause, which may be 0.
   */
  public void onStall(final long nowNs, final long lengthNs) {
    if (lengthNs >= intervalNs) {
      timeoutStartNs = nowNs;
    }
  }

  /**
   * Scans the sessions if that is due, and returns the number of entries added to the proposer.
   *
   * @param nowNs the monotonic time in nanoseconds.
   */
  public int doWork(final long nowNs) {
    if (!isLeading || nowNs - dueNs < 0) {
      return 0;
    }
    this.nowNs = nowNs;
    dueNs = nowNs + intervalNs;
    clusterNowNs = Math.max(applier.clusterTimeNs(), clock.nanoTime());
    work = 0;
    present = 0;
    applier.sessions().forEach(counter);
    if (present >= maxPresent + RECONNECT_BURST) {
      timeoutStartNs = nowNs;
    }
    maxPresent = Math.max(maxPresent, present);
    applier.sessions().forEach(scanner);
    return work;
  }

  /** Counts a session if it was opened before this leadership and its client has reconnected. */
  private void count(final ClientSession session) {
    if (SessionTable.instanceOf(session.id()) <= inheritedThrough && isPresent(session)) {
      present++;
    }
  }

  private boolean isPresent(final ClientSession session) {
    return presence.lastHeardNs(session, Long.MIN_VALUE) != Long.MIN_VALUE;
  }

  private void scan(final ClientSession session) {
    final long inactiveNs = clusterNowNs - session.lastActiveNs();
    if (inactiveNs < session.timeoutNs() / INTERVAL_DIVISOR) {
      return;
    }
    final long silentNs =
        nowNs - Math.max(timeoutStartNs, presence.lastHeardNs(session, timeoutStartNs));
    if (silentNs >= session.timeoutNs()) {
      work += session.hasTimedOut(clusterNowNs) && proposer.expireSession(session.id()) ? 1 : 0;
    } else if (isPresent(session) && silentNs < session.timeoutNs() / 2) {
      work += proposer.keepAlive(session.id(), 0) ? 1 : 0;
    }
  }
}
