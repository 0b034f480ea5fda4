package io.synod.server.internal.statemachine;

/**
 * Limits the entries of one kind that open or end sessions and are not yet applied. A thousand
 * clients may come or go at once, and the others must not wait for all of their callbacks.
 *
 * <p>The entries are proposed in rounds. While entries are waiting, each round may be some times as
 * large as the previous one, provided that its callbacks were fast.
 */
public final class SessionWindow {
  private static final int INITIAL_LIMIT = 4;
  private static final int GROWTH = 4;

  private final CommandProposer proposer;
  private final TimeShare time;
  private long limit = INITIAL_LIMIT;

  // The current round.
  private long count;
  private long lastInstance;
  private long earlierCallsNs;
  private boolean hasRefused;

  public SessionWindow(final CommandProposer proposer, final TimeShare time) {
    this.proposer = proposer;
    this.time = time;
  }

  /** Returns false if the next entry must wait until the earlier ones are applied. */
  public boolean hasRoom() {
    if (count > 0 && !proposer.isPending(lastInstance)) {
      endRound();
    }
    hasRefused = count >= limit;
    return !hasRefused;
  }

  /** Counts an entry if the proposer has taken it, and returns the argument. */
  public boolean countIf(final boolean isAppended) {
    if (isAppended) {
      if (count == 0) {
        earlierCallsNs = time.sessionCallsNs();
      }
      count++;
      lastInstance = proposer.lastInstance() + 1;
    }
    return isAppended;
  }

  private void endRound() {
    final long costNs = 1 + (time.sessionCallsNs() - earlierCallsNs) / count;
    final long affordable = Math.max(1, TimeShare.MAX_PROPOSED_NS / costNs);
    limit = hasRefused ? Math.min(GROWTH * count, affordable) : INITIAL_LIMIT;
    count = 0;
  }
}
