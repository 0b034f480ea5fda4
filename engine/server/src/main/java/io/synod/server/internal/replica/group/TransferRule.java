package io.synod.server.internal.replica.group;

import io.synod.server.internal.peers.wire.MemberReport;
import io.synod.server.internal.replica.health.Handicap;
import io.synod.server.internal.replica.health.NodeHealth;
import io.synod.server.internal.replica.membership.MemberSurvey;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.IntPredicate;
import java.util.function.IntSupplier;
import org.agrona.collections.Int2IntCounterMap;

/**
 * Decides when a leader transfers its leadership unasked: if another node would have served clearly
 * better for some seconds. A peer serves better if it has no fault, and the leader has a {@link
 * Handicap} or is less preferred.
 *
 * <p>Some faults follow the leadership. Each transfer for a handicap therefore raises the time that
 * the next one needs, on any node.
 */
final class TransferRule {

  /** The seconds for which a peer must have served better, if the leader has a handicap. */
  private static final int HANDICAP_SECONDS = 2;

  private static final int PREFERENCE_SECONDS = 4;

  /** After a single pause of any length, the slowness falls below this within two seconds. */
  private static final int SLOW_PERCENT = 40;

  private static final long NO_ROUND = -1;
  private static final int SLOWNESS_RATIO = 4;
  private static final int FIRST_BACKOFF = 4;
  private static final int BACKOFF_FACTOR = 3;
  private static final int MAX_BACKOFF = 300;
  private static final int MAX_URGENT_BACKOFF = 5;

  /** A backoff is forgotten this many seconds after it has passed. */
  private static final int BACKOFF_MEMORY = 120;

  private final int nodeId;
  private final List<Integer> preferred;
  private final MemberSurvey survey;
  private final NodeHealth health;
  private final IntSupplier slowness;

  /** By peer: the number of consecutive seconds in which it would have served better. */
  private final Int2IntCounterMap betterSeconds = new Int2IntCounterMap(0);

  /** {@link Handicap#NONE} leaves only the preference as a cause. */
  private Handicap cause = Handicap.NONE;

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
    final Handicap previousCause = cause;
    updateOwnState(seconds);
    boolean hasRival = false;
    int longest = 0;
    for (final int id : peers) {
      final MemberReport report = round == NO_ROUND ? null : survey.reportSince(round, id);
      final boolean isRival = isCaughtUp.test(id) && isCandidate(id, cause);
      if (isRival) {
        hasRival = true;
      }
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
      case NONE -> "because of preferred.leaders";
      case SLOW ->
          "because it is much slower than that node: it is held up for "
              + slowness.getAsInt()
              + "% of its time";
      default -> "because it " + cause.text();
    };
  }

  /** Starts again after an attempted transfer. A failed one has held up the clients too. */
  void onAttempt() {
    betterSeconds.clear();
    if (cause != Handicap.NONE) {
      ownBackoff = Math.max(FIRST_BACKOFF, Math.min(maxBackoff(), BACKOFF_FACTOR * clusterBackoff));
      ownBackoffAge = 0;
    }
    if (cause == Handicap.SLOW) {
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
    health.set(Handicap.SLOW, isSlow());
    cause = health.handicap();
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
          case NONE -> peer.slownessPercent() < SLOW_PERCENT;
          case SLOW -> peer.slownessPercent() * SLOWNESS_RATIO <= slowness.getAsInt();
          default -> true;
        };
  }

  private boolean isCandidate(final int id, final Handicap ofCause) {
    return ofCause != Handicap.NONE || isPreferred(id);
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
    final int seconds = cause == Handicap.NONE ? PREFERENCE_SECONDS : HANDICAP_SECONDS;
    return seconds + Math.min(maxBackoff(), clusterBackoff);
  }

  private int maxBackoff() {
    return cause.isUrgent() ? MAX_URGENT_BACKOFF : MAX_BACKOFF;
  }
}
