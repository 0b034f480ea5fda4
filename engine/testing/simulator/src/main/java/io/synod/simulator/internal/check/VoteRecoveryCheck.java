package io.synod.simulator.internal.check;

import io.synod.paxos.Ballot;
import io.synod.simulator.internal.check.SafetyChecker.Chosen;
import io.synod.simulator.internal.check.SafetyChecker.Votes;
import io.synod.simulator.internal.cluster.Message;
import io.synod.simulator.internal.cluster.SimulatedDisk;
import io.synod.simulator.internal.cluster.SimulatedNode;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;

/**
 * Checks an acceptor whose disk records that it may have lost votes. It must not take part in
 * elections while it recovers. When its recovery ends, it must again hold every value that its lost
 * votes helped to choose.
 */
final class VoteRecoveryCheck {

  private final Map<Long, Map<Long, Votes>> votes;
  private final Map<Long, Chosen> chosen;

  /** The instances whose chosen value each node has learned durably. */
  private final Map<SimulatedNode, Set<Long>> learned = new HashMap<>();

  /** The log that each node must hold before its current incarnation may promise again. */
  private final Map<SimulatedNode, Goal> goals = new HashMap<>();

  /**
   * The log of the highest ballot whose leader has acknowledged an incarnation of a recovering
   * node.
   */
  private record Goal(long incarnation, long ballot, long lastInstance) {}

  /**
   * Creates a check.
   *
   * @param votes all votes ever cast, by instance and ballot.
   * @param chosen the chosen values by instance.
   */
  VoteRecoveryCheck(final Map<Long, Map<Long, Votes>> votes, final Map<Long, Chosen> chosen) {
    this.votes = votes;
    this.chosen = chosen;
  }

  /** Returns true if a recovering node may send this message. */
  boolean allows(final Message message) {
    return !(message instanceof Message.Promise)
        && !(message instanceof Message.Prepare)
        && !(message instanceof Message.PreVote)
        && !(message instanceof Message.PreVoteReply reply && reply.granted())
        && !(message instanceof Message.Accept)
        && !(message instanceof Message.Heartbeat);
  }

  /**
   * Returns an instance whose value the node helped to choose with a lost vote and does not hold,
   * or 0 if there is none.
   */
  long lacking(final SimulatedNode node) {
    final long bit = node.bit();
    final SimulatedDisk disk = node.disk();
    final long inSnapshot = disk.snapshotThrough();
    for (final Map.Entry<Long, Map<Long, Votes>> entry : votes.entrySet()) {
      final long instance = entry.getKey();
      final boolean helped =
          entry.getValue().values().stream().anyMatch(of -> (of.lost & bit) != 0 && of.isQuorum());
      if (helped && instance > inSnapshot) {
        final Chosen decided = chosen.get(instance);
        if (disk.durableBallot(instance) < decided.ballot()
            || !Arrays.equals(disk.value(instance), decided.value())) {
          return instance;
        }
      }
    }
    return 0;
  }

  /** Returns true if a leader of the node's configuration has ever given it a goal. */
  boolean wasNamed(final SimulatedNode node) {
    return goals.containsKey(node)
        && Ballot.configuration(goals.get(node).ballot) == node.sealedNumber();
  }

  void onLearned(final SimulatedNode node, final long instance) {
    learned.computeIfAbsent(node, id -> new HashSet<>()).add(instance);
  }

  /** Called for a heartbeat that names the current incarnation of its receiver. */
  void onNamed(final SimulatedNode node, final Message.Heartbeat heartbeat) {
    final Goal goal =
        new Goal(
            node.incarnation(),
            heartbeat.ballot(),
            Math.max(heartbeat.chosenThrough(), heartbeat.tail()));
    final Goal known = goals.get(node);
    if (known == null
        || known.incarnation != goal.incarnation
        || known.ballot < goal.ballot
        || (known.ballot == goal.ballot && known.lastInstance > goal.lastInstance)) {
      goals.put(node, goal);
    }
  }

  /**
   * Finds an instance of the leader's log that a node does not hold durably when its recovery ends.
   * A crash at that moment would lose the record, and the node would no longer know that it had
   * lost votes.
   *
   * @return the instance, or 0 if there is none.
   */
  long firstNotDurable(final SimulatedNode node) {
    final Goal goal = goals.get(node);
    if (goal == null
        || goal.incarnation != node.incarnation()
        || Ballot.configuration(goal.ballot) != node.sealedNumber()) {
      return 0;
    }
    // The seal has synced the instances of earlier configurations.
    final long sealed = node.replica().status().configuration().instance();
    final Set<Long> ownLearned = learned.getOrDefault(node, Set.of());
    for (long instance = node.disk().snapshotThrough() + 1;
        instance <= goal.lastInstance;
        instance++) {
      if (instance > sealed
          && !ownLearned.contains(instance)
          && !holdsVote(node.bit(), instance, goal.ballot)) {
        return instance;
      }
    }
    return 0;
  }

  /**
   * Whether a node holds a durable vote for the chosen value, or one of at least the given ballot.
   */
  private boolean holdsVote(final long bit, final long instance, final long ballot) {
    final Chosen decided = chosen.get(instance);
    for (final Map.Entry<Long, Votes> entry : votes.getOrDefault(instance, Map.of()).entrySet()) {
      final Votes of = entry.getValue();
      if ((of.held() & bit) != 0
          && (entry.getKey() >= ballot
              || (decided != null && Arrays.equals(decided.value(), of.value())))) {
        return true;
      }
    }
    return false;
  }
}
