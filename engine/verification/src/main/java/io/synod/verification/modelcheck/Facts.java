package io.synod.verification.modelcheck;

import io.synod.simulator.internal.cluster.Message;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * The externally observable facts about one node, derived from its disk, its messages and its
 * applied values.
 *
 * @param durable the votes that survive any crash.
 * @param proposed its votes and Accepts, whether durable or not.
 * @param learned the values that it served to others as chosen, without a ballot.
 * @param applied the applied values, starting at instance 1.
 * @param accepted the acknowledgements that it sent to leaders.
 * @param claimed the longest chosen prefix that it has reported or currently assumes.
 * @param unkept a promise that it sent but would forget in a crash, or null.
 */
record Facts(
    Set<Vote> durable,
    Set<Vote> proposed,
    Set<Vote> learned,
    List<String> applied,
    Set<Accepted> accepted,
    long claimed,
    Message.Promise unkept) {
  /** A value in an instance and ballot. */
  record Vote(long instance, long ballot, String value) {}

  /** A cumulative acknowledgement of votes in a ballot. */
  record Accepted(long ballot, long through) {}

  static Facts of(final ExploredNode node, final MessageTable messages) {
    final Collector collector = new Collector(node);
    node.sent().forEach(number -> collector.add(messages.get(number).message()));
    return collector.facts();
  }

  /** Returns the highest instance for which the node voted or sent an Accept. */
  long highestInstance() {
    return proposed.stream().mapToLong(Vote::instance).max().orElse(0);
  }

  /** Gathers the facts of a node. */
  private static final class Collector {
    private final ExploredNode node;
    private final Set<Vote> durable = new HashSet<>();
    private final Set<Vote> proposed = new HashSet<>();
    private final Set<Vote> learned = new HashSet<>();
    private final Set<Accepted> accepted = new HashSet<>();
    private long claimed;
    private Message.Promise unkept;

    Collector(final ExploredNode node) {
      this.node = node;
      claimed = node.replica().chosenThrough();
      final List<Disk.Entry> entries = node.disk().entries();
      for (int i = 0; i < entries.size(); i++) {
        final Disk.Entry entry = entries.get(i);
        if (entry.kind() == Disk.Kind.VOTE) {
          final Vote vote = new Vote(entry.instance(), entry.ballot(), entry.value());
          proposed.add(vote);
          if (i < node.disk().synced()) {
            durable.add(vote);
          }
        }
      }
    }

    void add(final Message message) {
      if (message instanceof Message.Promise promise) {
        claimed = Math.max(claimed, promise.chosenThrough());
        if (promise.ballot() > node.disk().durablePromise()) {
          unkept = promise;
        }
      } else if (message instanceof Message.Accept accept) {
        claimed = Math.max(claimed, accept.chosenThrough());
        proposed.add(new Vote(accept.instance(), accept.ballot(), Values.text(accept.value())));
      } else if (message instanceof Message.Accepted answer) {
        claimed = Math.max(claimed, answer.appliedThrough());
        accepted.add(new Accepted(answer.ballot(), answer.acceptedThrough()));
      } else if (message instanceof Message.Heartbeat heartbeat) {
        claimed = Math.max(claimed, heartbeat.chosenThrough());
      } else if (message instanceof Message.Resign resign) {
        claimed = Math.max(claimed, resign.chosenThrough());
      } else if (message instanceof Message.LatestConfiguration latest) {
        claimed = Math.max(claimed, latest.configuration().instance());
      } else if (message instanceof Message.Learn learn) {
        learned.add(new Vote(learn.instance(), 0, Values.text(learn.value())));
      }
    }

    Facts facts() {
      return new Facts(
          durable, proposed, learned, List.copyOf(node.applied()), accepted, claimed, unkept);
    }
  }
}
