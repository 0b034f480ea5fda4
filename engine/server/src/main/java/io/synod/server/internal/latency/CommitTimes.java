package io.synod.server.internal.latency;

import java.util.List;
import org.agrona.concurrent.NanoClock;

/**
 * Times the stages of every commit, on the leader and on followers. Only the node's thread may use
 * it, except for {@link #histograms}, {@link #slowCommits} and {@link #missed}.
 *
 * <p>It is cheap enough to stay on in production. All messages that a duty cycle polls share that
 * cycle's start time, which is already known, and results that are found together share one clock
 * read. The clock is read five times per commit on the leader, twice per duty cycle on a voting
 * follower, and never on an idle node.
 */
public final class CommitTimes implements CommitTracer {
  private final LeaderTimes leader;
  private final VoteTimes votes;
  private final StageHistograms histograms = new StageHistograms();
  private boolean isLeader;

  /**
   * Preallocates timestamps for all instances that can be in flight.
   *
   * @param nodeId the id that Flight Recorder events carry.
   * @param window the maximum number of instances in flight, a power of two.
   * @param isSynced whether a vote counts only after fsync.
   * @param clock a monotonic clock.
   */
  public CommitTimes(
      final int nodeId, final int window, final boolean isSynced, final NanoClock clock) {
    final CommitSampler sampler = new CommitSampler(nodeId);
    leader = new LeaderTimes(window, isSynced, clock, histograms, sampler);
    votes = new VoteTimes(window, clock, histograms, sampler);
  }

  /** Returns the recorded durations. Any thread may read them. */
  public StageHistograms histograms() {
    return histograms;
  }

  /** Returns the slowest of the slow commits after the one with the given number. */
  public List<SlowCommit> slowCommits(final long after) {
    return leader.slowCommits().after(after);
  }

  /** Returns the number of commits and votes that have an untimed stage because a ring was full. */
  public long missed() {
    return leader.missed() + votes.missed();
  }

  /**
   * Moves completed timings into the histograms. The node's thread calls this periodically, because
   * recording in batches is cheaper and keeps the work off the commit path.
   */
  public void flush() {
    leader.flush();
    votes.flush();
  }

  @Override
  public void onPoll(final long startNs, final boolean isBatchEmpty) {
    leader.onPoll(startNs, isBatchEmpty);
    votes.onPoll(startNs);
  }

  @Override
  public void onArrived(final long fromNs, final long toNs) {
    leader.onArrived(fromNs, toNs);
  }

  @Override
  public void onBatched(final int commands) {
    leader.onBatched(commands);
  }

  @Override
  public void onProposing(final long instance) {
    leader.onProposing(instance);
  }

  @Override
  public void onWritten(final long instance) {
    leader.onWritten(instance);
  }

  @Override
  public void onSent(final long instance) {
    leader.onSent(instance);
  }

  @Override
  public void onAccepted(final long through) {
    leader.onAccepted(through);
  }

  @Override
  public void onQuorum(final long through) {
    leader.onQuorum(through);
  }

  @Override
  public void onVoted(final long instance) {
    votes.onVoted(instance);
  }

  @Override
  public void onDurable(final long through) {
    if (isLeader) {
      leader.onDurable(through);
    } else {
      votes.onDurable(through);
    }
  }

  @Override
  public void onAnswered(final long through) {
    votes.onAnswered(through);
  }

  @Override
  public void onApplying(final long instance) {
    leader.onApplying(instance);
  }

  @Override
  public void onReplying() {
    leader.onReplying();
  }

  @Override
  public void onApplied() {
    leader.onApplied();
  }

  @Override
  public void onRole(final boolean isLeader) {
    this.isLeader = isLeader;
    leader.reset();
    votes.reset();
  }
}
