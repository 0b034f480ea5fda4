package io.synod.server.internal.clients.frontend;

import io.synod.server.internal.statemachine.TimeShare;
import java.util.concurrent.TimeUnit;

/**
 * Limits the commands that one client has in the log and that are not yet applied. Every later
 * command must wait for them, so they may be worth only a short time of the state machine. The
 * client's other commands wait in its socket.
 *
 * <p>The cost of a command is unknown until it is applied, so the window relies on the client's
 * recent commands. As in TCP, it starts small, and shrinks again while it is not used (RFC 7661).
 */
final class CommandWindow {
  private static final long USE_LIFETIME_NS = TimeUnit.MILLISECONDS.toNanos(250);
  private static final int INITIAL_LIMIT = 4;

  /** A client with fast commands may always send this many at once. */
  private static final int BURST = 16;

  private long admittedAfter;
  private long acceptedThrough;
  private long appliedThrough;

  /** The mean cost of the commands of about one window, and their number. */
  private double costNs;

  private long samples;

  /** The most commands that were recently in flight, and when that was. */
  private long used;

  private long usedNs;

  /** Starts again for a session whose commands are applied through a sequence number. */
  void reset(final long sequence) {
    admittedAfter = sequence;
    acceptedThrough = sequence;
    appliedThrough = sequence;
    samples = 0;
    used = 1;
  }

  /** Returns how many commands may be accepted from a sequence number on. It may be negative. */
  long allowance(final long first, final long nowNs) {
    return appliedThrough + limit(nowNs) - (first - 1);
  }

  /** Returns true if the command before a sequence number is neither accepted nor applied. */
  boolean followsGap(final long first) {
    return first - 1 > Math.max(acceptedThrough, appliedThrough);
  }

  void onAccepted(final long last) {
    acceptedThrough = Math.max(acceptedThrough, last);
  }

  void onApplied(final long through, final int count, final long elapsedNs, final long nowNs) {
    final long inFlight = Math.max(count, acceptedThrough - appliedThrough);
    appliedThrough = through;
    samples = Math.min(samples, Math.max(BURST, inFlight));
    costNs = (costNs * samples + elapsedNs) / (samples + count);
    samples += count;
    if (inFlight >= recentUse(nowNs)) {
      used = inFlight;
      usedNs = nowNs;
    }
  }

  /**
   * The window grows with the square of its use, so that a long burst waits for one round trip. A
   * new client must first show some fast commands.
   */
  private long limit(final long nowNs) {
    if (samples == 0) {
      return INITIAL_LIMIT;
    }
    final long use = recentUse(nowNs);
    final long trusted =
        Math.min(BURST * use * use, BURST + INITIAL_LIMIT * (appliedThrough - admittedAfter));
    return Math.max(1, Math.min(trusted, (long) (TimeShare.MAX_PROPOSED_NS / costNs)));
  }

  private long recentUse(final long nowNs) {
    return nowNs - usedNs < USE_LIFETIME_NS ? used : 1;
  }
}
