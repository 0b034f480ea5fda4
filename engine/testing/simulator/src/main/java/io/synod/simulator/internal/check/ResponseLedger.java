package io.synod.simulator.internal.check;

import io.synod.paxos.Ballot;
import io.synod.paxos.Configuration;
import io.synod.paxos.Member;
import io.synod.paxos.Quorums;
import io.synod.simulator.internal.cluster.ConfigurationHistory;
import io.synod.simulator.internal.cluster.Message;
import java.util.Arrays;
import java.util.BitSet;
import java.util.HashMap;
import java.util.Map;

/**
 * Records the responses that candidates and leaders have received in each ballot: complete
 * promises, and the instance through which each acceptor has acknowledged votes. A message that was
 * sent but has not arrived does not count.
 */
final class ResponseLedger {
  /** Identifies one response to a Prepare. All of its pages describe the same moment. */
  private record Answer(long ballot, int node, long incarnation, int attempt) {}

  /** The instance through which each member has acknowledged votes in one ballot. */
  private static final class Votes {
    private final Configuration configuration;
    private final long[] acceptedThrough;
    private final long[] incarnation;
    private long countedThrough;

    Votes(final Configuration configuration) {
      this.configuration = configuration;
      final int members = configuration.members().size();
      acceptedThrough = new long[members];
      incarnation = new long[members];
    }
  }

  private final ConfigurationHistory history;
  private final Map<Answer, BitSet> pages = new HashMap<>();
  private final Map<Long, Votes> votes = new HashMap<>();

  ResponseLedger(final ConfigurationHistory history) {
    this.history = history;
  }

  /** Records a page of a promise, and returns true if all pages of that response have arrived. */
  boolean onPromise(final int from, final long incarnation, final Message.Promise promise) {
    final BitSet held =
        pages.computeIfAbsent(
            new Answer(promise.ballot(), from, incarnation, promise.attempt()),
            each -> new BitSet());
    held.set(promise.page());
    return held.cardinality() == promise.pages();
  }

  /**
   * Records an Accepted. One from an earlier incarnation is ignored after a later incarnation has
   * answered. A restarted acceptor counts only after it has answered a heartbeat.
   */
  void onAccepted(final int from, final long incarnation, final Message.Accepted accepted) {
    final Votes of = votes(accepted.ballot());
    final int index = of.configuration.indexOf(from);
    if (incarnation > of.incarnation[index]
        && (of.incarnation[index] == 0 || accepted.sequence() != 0)) {
      of.incarnation[index] = incarnation;
      of.acceptedThrough[index] = accepted.acceptedThrough();
    } else if (incarnation == of.incarnation[index]) {
      of.acceptedThrough[index] = Math.max(of.acceptedThrough[index], accepted.acceptedThrough());
    }
    of.countedThrough =
        Math.max(of.countedThrough, quorumThrough(Ballot.nodeId(accepted.ballot()), of));
  }

  /**
   * Returns true if a leader may count an instance of its ballot as chosen, because a phase 2
   * quorum has acknowledged it in that ballot. The leader's own vote is included.
   */
  boolean mayCount(final int leader, final long ballot, final long through) {
    final Votes of = votes(ballot);
    return through <= Math.max(of.countedThrough, quorumThrough(leader, of));
  }

  private long quorumThrough(final int leader, final Votes of) {
    final Quorums quorums = of.configuration.quorums();
    final long[] through = new long[quorums.acceptors()];
    int count = 0;
    for (int i = 0; i < of.acceptedThrough.length; i++) {
      final Member member = of.configuration.members().get(i);
      if (member.isAcceptor()) {
        through[count++] = member.id() == leader ? Long.MAX_VALUE : of.acceptedThrough[i];
      }
    }
    Arrays.sort(through);
    return through[through.length - quorums.phase2()];
  }

  private Votes votes(final long ballot) {
    return votes.computeIfAbsent(ballot, each -> new Votes(history.ofBallot(ballot)));
  }
}
