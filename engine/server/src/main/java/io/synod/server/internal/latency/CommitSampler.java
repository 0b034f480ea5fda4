package io.synod.server.internal.latency;

import java.util.concurrent.TimeUnit;

/**
 * Samples commits and votes for Java Flight Recorder: every slow one, and one in 1,024 of the
 * others. If no recording is active, the cost is one check of a flag.
 */
final class CommitSampler {
  private static final long SLOW_NS = TimeUnit.MILLISECONDS.toNanos(1);
  private static final int ONE_IN = 1024;
  private static final CommitJfrEvent COMMITS = JfrEvents.register(new CommitJfrEvent());
  private static final VoteJfrEvent VOTES = JfrEvents.register(new VoteJfrEvent());

  private final int nodeId;
  private int seen;

  CommitSampler(final int nodeId) {
    this.nodeId = nodeId;
  }

  /** Samples a commit. All timestamps are from the same monotonic clock. */
  void onCommit(
      final long instance,
      final long polledNs,
      final long sentNs,
      final long firstNs,
      final long quorumNs,
      final long chosenNs,
      final long appliedNs,
      final long repliedNs,
      final long journaledNs) {
    if (COMMITS.isEnabled() && isSampled(repliedNs - polledNs)) {
      final CommitJfrEvent event = new CommitJfrEvent();
      event.node = nodeId;
      event.instance = instance;
      event.whole = repliedNs - polledNs;
      event.sent = sentNs - polledNs;
      event.firstAccepted = firstNs - sentNs;
      event.quorum = quorumNs - firstNs;
      event.chosen = chosenNs - quorumNs;
      event.applied = appliedNs - chosenNs;
      event.replied = repliedNs - appliedNs;
      event.journaled = journaledNs == 0 ? 0 : journaledNs - polledNs;
      event.commit();
    }
  }

  /** Samples a follower's vote. All timestamps are from the same monotonic clock. */
  void onVote(
      final long instance, final long polledNs, final long journaledNs, final long answeredNs) {
    if (VOTES.isEnabled() && isSampled(answeredNs - polledNs)) {
      final VoteJfrEvent event = new VoteJfrEvent();
      event.node = nodeId;
      event.instance = instance;
      event.whole = answeredNs - polledNs;
      event.journaled = journaledNs - polledNs;
      event.acknowledged = answeredNs - journaledNs;
      event.commit();
    }
  }

  private boolean isSampled(final long durationNs) {
    return durationNs >= SLOW_NS || ++seen % ONE_IN == 0;
  }
}
