package io.synod.server.internal.replica.group;

import io.synod.server.internal.peers.wire.MemberReport;
import io.synod.server.internal.replica.health.NodeHealth;
import io.synod.server.internal.replica.membership.MemberSurvey;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.IntPredicate;
import java.util.function.IntSupplier;
import org.agrona.collections.Int2IntCounterMap;

/**
 * Decides when a leader transfers its leadership unasked: if another node would have served clearly
 * better for some seconds. A peer serves better if it has no fault, and the leader has one, is much
 * slower, or is less preferred.
 *
 * <p>Some faults follow the leadership. Each transfer for a fault or for slowness therefore raises
 * the time that the next one needs, on any node.
 */
final class TransferRule {
  /** The time between two checks. */
  static final long INTERVAL_NS = TimeUnit.SECONDS.toNanos(1);

  private enum Cause {
    /** A leader with a fault may serve nobody, so it backs off only briefly. */
    FAULT(2, 5),
    /** The leader still commits, and steps down by itself if its journal becomes full. */
    LACK_OF_SPACE(2, 300),
    SLOWNESS(2, 300),
    PREFERENCE(4, 300);

    private final int seconds;
    private final int maxBackoff;

    Cause(final int seconds, final int maxBackoff) {
      this.seconds = seconds;
      this.maxBackoff = maxBackoff;
    }
  }

  /** After a single pause of any length, the slowness falls below this within two seconds. */
  private static final int SLOW_PERCENT = 40;

  private static final long NO_ROUND = -1;
  private static final int SLOWNESS_RATIO = 4;
  private static final int FIRST_BACKOFF = 4;
  private static final int BACKOFF_FACTOR = 3;

  /** A backoff is forgotten this many seconds after it has passed. */
  private static final int BACKOFF_MEMORY = 120;

  private final int nodeId;
  private final List<Integer> preferred;
  private final MemberSurvey survey;
  private final NodeHealth health;
  private final IntSupplier slowness;

  /** By peer: the number of consecutive seconds in which it would have served better. */
  private final Int2IntCounterMap betterSeconds = new Int2IntCounterMap(0);

  private Cause cause = Cause.PREFERENCE;
  private long round = NO_ROUND;
  private int ownBackoff;
  private int ownBackoffAge;
  private int clusterBackoff;
  private volatile String warning = "";

  /**
   * Creates the rule of one node.
   *
   * @param preferred the ids of the preferred leaders, best first.
   * @param slowness returns {@link SlownessMeter#percent}.
   */
  TransferRule(
      final int nodeId,
      final List<Integer> preferred,
      final MemberSurvey survey,
      final NodeHealth health,
      final IntSupplier slowness) {
    this.nodeId = nodeId;
    this.preferred = preferred;
    this.survey = survey;
    this.health = health;
    this.slowness = slowness;
  }

  /**
   * Compares this node with the peers' answers to the previous check. It asks them again only if it
   * has a cause, so a healthy leader sends and allocates nothing.
   *
   * @param elapsedNs the time since the previous check, which a slow node makes late.
   * @param isCaughtUp tells whether this node leads and a peer follows it closely.
   * @return true if any peer {@linkplain #isSuccessor should take over}.
   */
  boolean check(
      final long nowNs, final long elapsedNs, final int[] peers, final IntPredicate isCaughtUp) {
    final int seconds = (int) TimeUnit.NANOSECONDS.toSeconds(elapsedNs);
    final Cause previousCause = cause;
    updateOwnState(seconds);
    boolean hasRival = false;
    int longest = 0;
    for (final int id : peers) {
      final MemberReport report = round == NO_ROUND ? null : survey.reportSince(round, id);
      final boolean isRival = isCaughtUp.test(id) && isCandidate(id, cause);
      hasRival |= isRival;
      if (report != null) {
        clusterBackoff = Math.max(clusterBackoff, report.backoffSeconds());
      }
      // The seconds count only if the cause held at both ends, so a single pause does not count.
      if (isRival && isCandidate(id, previousCause) && report != null && servesBetter(report)) {
        longest = Math.max(longest, betterSeconds.addAndGet(id, seconds));
      } else {
        betterSeconds.remove(id);
      }
    }
    round = hasRival ? survey.startRound(nowNs) : NO_ROUND;
    return longest >= requiredSeconds();
  }

  boolean isSuccessor(final int id) {
    return betterSeconds.get(id) >= requiredSeconds();
  }

  /** Returns the cause of a transfer for the log. */
  String describeCause() {
    return switch (cause) {
      case FAULT, LACK_OF_SPACE -> "because it " + health.handicap();
      case SLOWNESS ->
          "because it is much slower than that node: it is held up for "
              + slowness.getAsInt()
              + "% of its time";
      case PREFERENCE -> "because of preferred.leaders";
    };
  }

  /** Starts again after an attempted transfer. A failed one has held up the clients too. */
  void onAttempt() {
    betterSeconds.clear();
    if (cause != Cause.PREFERENCE) {
      ownBackoff =
          Math.max(FIRST_BACKOFF, Math.min(cause.maxBackoff, BACKOFF_FACTOR * clusterBackoff));
      ownBackoffAge = 0;
    }
    if (cause == Cause.SLOWNESS) {
      warning = "is much slower than its peers: check its host's load, CPU quota and memory";
    }
  }

  boolean isSlow() {
    return slowness.getAsInt() >= SLOW_PERCENT;
  }

  /** Returns the additional seconds that this node's last transfer demands of the next one. */
  int backoffSeconds() {
    return ownBackoff;
  }

  /** Returns a warning or an empty string. Any thread may call this. */
  String warning() {
    return warning;
  }

  private void updateOwnState(final int seconds) {
    if (!health.handicap().isEmpty()) {
      cause = health.isShortOfSpace() ? Cause.LACK_OF_SPACE : Cause.FAULT;
    } else {
      cause = isSlow() ? Cause.SLOWNESS : Cause.PREFERENCE;
    }
    if (!isSlow()) {
      warning = "";
    }
    ownBackoffAge += seconds;
    if (ownBackoffAge > ownBackoff + BACKOFF_MEMORY) {
      ownBackoff = 0;
    }
    clusterBackoff = ownBackoff;
  }

  private boolean servesBetter(final MemberReport peer) {
    return !peer.isHandicapped()
        && switch (cause) {
          case FAULT, LACK_OF_SPACE -> true;
          case SLOWNESS -> peer.slownessPercent() * SLOWNESS_RATIO <= slowness.getAsInt();
          case PREFERENCE -> peer.slownessPercent() < SLOW_PERCENT;
        };
  }

  private boolean isCandidate(final int id, final Cause ofCause) {
    return ofCause != Cause.PREFERENCE || isPreferred(id);
  }

  private boolean isPreferred(final int id) {
    for (int i = 0; i < preferred.size() && preferred.get(i) != nodeId; i++) {
      if (preferred.get(i) == id) {
        return true;
      }
    }
    return false;
  }

  private int requiredSeconds() {
    return cause.seconds + Math.min(cause.maxBackoff, clusterBackoff);
  }
}
