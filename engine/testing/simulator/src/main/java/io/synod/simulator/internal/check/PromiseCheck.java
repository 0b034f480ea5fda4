package io.synod.simulator.internal.check;

import io.synod.paxos.Ballot;
import io.synod.paxos.VoteRanges;
import io.synod.simulator.internal.check.SafetyChecker.Chosen;
import io.synod.simulator.internal.check.SafetyChecker.Votes;
import io.synod.simulator.internal.cluster.Message;
import java.util.Map;

/**
 * Checks that a promise reports every vote on its sender's disk, and every lost vote that helped to
 * choose a value. The promise may report the instance as voted, corrupt or chosen. Only single-page
 * promises are checked, because their sender's state cannot have changed since it built them.
 */
final class PromiseCheck {

  private final Map<Long, Map<Long, Votes>> votes;
  private final Map<Long, Chosen> chosen;

  /**
   * Creates a check.
   *
   * @param votes all votes ever cast, by instance and ballot.
   * @param chosen the chosen values by instance.
   */
  PromiseCheck(final Map<Long, Map<Long, Votes>> votes, final Map<Long, Chosen> chosen) {

    this.votes = votes;
    this.chosen = chosen;
  }

  /**
   * Returns an instance whose vote the promise omits, or 0 if there is none.
   *
   * @param bit the sender's bit in the sets of voters.
   * @param last the highest instance that has a vote.
   */
  long skipped(final long bit, final Message.Promise promise, final long last) {
    if (promise.pages() > 1) {
      return 0;
    }
    final VoteRanges ranges = promise.ranges();
    for (long instance = promise.chosenThrough() + 1; instance <= last; instance++) {
      final int at = ranges.indexOf(instance);
      final long shown = at < 0 ? -1 : ranges.ballot(at);
      final Chosen decided = chosen.get(instance);
      if (decided != null && decided.ballot() <= shown) {
        // A record at or above the ballot of the choice has the chosen value, so it stands in for
        // all votes.
        continue;
      }
      for (final Map.Entry<Long, Votes> cast : votes.getOrDefault(instance, Map.of()).entrySet()) {
        final Votes of = cast.getValue();
        final boolean counts = (of.lost & bit) == 0 || of.isQuorum();
        if ((of.voters & bit) != 0
            && counts
            && Ballot.configuration(cast.getKey()) == Ballot.configuration(promise.ballot())
            && cast.getKey() < promise.ballot()
            && cast.getKey() > shown) {
          return instance;
        }
      }
    }
    return 0;
  }
}
