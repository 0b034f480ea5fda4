package io.synod.simulator.internal.check;

import io.synod.paxos.Ballot;
import io.synod.paxos.Configuration;
import io.synod.paxos.Member;
import io.synod.paxos.Replica;
import io.synod.paxos.Role;
import io.synod.paxos.VoteRanges;
import io.synod.simulator.SimulationFailure;
import io.synod.simulator.internal.cluster.ConfigurationHistory;
import io.synod.simulator.internal.cluster.Message;
import io.synod.simulator.internal.cluster.SimulatedNode;
import io.synod.simulator.internal.plan.ChangeFeature;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * Checks the rules of configuration changes, and records the chosen ones. Every instance must
 * belong to exactly one configuration, so a configuration must choose nothing before its first
 * instance or after its change. A node may take part only in its own newest configuration, in the
 * roles that this gives to its disk.
 */
public final class ConfigurationCheck {

  private static final int COMPETITORS = 3;

  private final ConfigurationHistory history;

  /** How many different changes have been proposed for each number. */
  private final Map<Integer, Integer> proposals = new HashMap<>();

  /** The highest instance that each configuration has chosen, by its number. */
  private final Map<Integer, Long> lastChosen = new HashMap<>();

  /** The highest instance that has been proposed in each configuration, by its number. */
  private final Map<Integer, Long> lastProposed = new HashMap<>();

  /** The instance of the change that was proposed in a ballot. */
  private final Map<Long, Long> changeInstances = new HashMap<>();

  /** The changes that were proposed and may still be chosen. */
  private final Set<Configuration> pending = new LinkedHashSet<>();

  private final int preferredLeader;
  private Consumer<Configuration> onProposed = change -> {};
  private Consumer<Configuration> onChosen = change -> {};

  ConfigurationCheck(final ConfigurationHistory history, final int preferredLeader) {
    this.preferredLeader = preferredLeader;
    this.history = history;
  }

  /**
   * Sets the listeners that receive each change when it is first proposed, and when it is chosen.
   */
  public void listeners(
      final Consumer<Configuration> proposed, final Consumer<Configuration> chosen) {
    onProposed = proposed;
    onChosen = chosen;
  }

  public Set<Configuration> pending() {
    return pending;
  }

  /** Called when a leader stores or sends a proposal. */
  void onProposed(final long instance, final long ballot, final byte[] value) {
    require(
        instance <= changeInstances.getOrDefault(ballot, instance),
        () -> "proposed a value after a change" + at(instance, ballot));
    lastProposed.merge(Ballot.configuration(ballot), instance, Math::max);
    final Configuration change = ConfigurationHistory.parse(value);
    if (change != null) {
      require(
          change.instance() == instance && change.number() == Ballot.configuration(ballot) + 1,
          () -> "a change does not follow its configuration" + at(instance, ballot));
      changeInstances.put(ballot, instance);
      if (change.number() > history.latest().number()
          && instance > lastChosen.getOrDefault(change.number() - 1, 0L)
          && pending.add(change)) {
        history.note(
            ChangeFeature.CHANGES_COMPETED,
            proposals.merge(change.number(), 1, Integer::sum) >= COMPETITORS);
        onProposed.accept(change);
      }
    }
  }

  /** Called whenever the votes for an instance in one ballot are a quorum of its configuration. */
  void onChosen(final long instance, final long ballot, final byte[] value) {
    final int number = Ballot.configuration(ballot);
    final long last = lastChosen.merge(number, instance, Math::max);
    final Configuration change = ConfigurationHistory.parse(value);
    final boolean isNew = change != null && number == history.latest().number();
    if (isNew) {
      noteFeatures(history.latest(), change, Ballot.nodeId(ballot));
      history.add(change);
    }
    if (history.governing(last).number() != number
        || history.governing(instance).number() != number) {
      throw new SimulationFailure(
          "a configuration chose a value outside its instances: instance="
              + (history.governing(last).number() != number ? last : instance)
              + " ballot="
              + Ballot.format(ballot));
    }
    pending.removeIf(
        each ->
            each.number() <= history.latest().number()
                || (each.number() == number + 1 && each.instance() == instance));
    if (isNew) {
      onChosen.accept(change);
    }
  }

  /** Called after a node has durably recorded that a configuration is effective. */
  void onSealed(final SimulatedNode node, final Configuration sealed) {
    require(
        history.contains(sealed),
        () ->
            "sealed a configuration that is not chosen: node="
                + node.id()
                + " instance="
                + sealed.instance());
  }

  /** Checks that the sender of a message may take part in its ballot. */
  void onSent(final SimulatedNode node, final Message message) {
    if (message instanceof Message.Promise promise) {
      final Configuration next = history.governing(promise.chosenThrough() + 1);
      require(
          next.number() <= Ballot.configuration(promise.ballot()),
          () ->
              "promised in a configuration whose change it knows to be chosen: node="
                  + node.id()
                  + " instance="
                  + next.instance()
                  + " "
                  + promise);
      checkNoOldVotes(node, promise);
      checkRole(node, promise.ballot(), Role.ACCEPTOR, message);
    } else if (message instanceof Message.Accepted accepted) {
      checkRole(node, accepted.ballot(), Role.ACCEPTOR, message);
    } else if (message instanceof Message.PreVoteReply reply) {
      checkRole(node, reply.ballot(), Role.ACCEPTOR, message);
    } else if (message instanceof Message.PreVote preVote) {
      checkRole(node, preVote.ballot(), Role.PROPOSER, message);
    } else if (message instanceof Message.Prepare prepare) {
      checkRole(node, prepare.ballot(), Role.PROPOSER, message);
    } else if (message instanceof Message.LatestConfiguration latest) {
      require(
          history.contains(latest.configuration()),
          () -> "announced a configuration that is not chosen: node=" + node.id() + " " + message);
    }
  }

  /** Checks that a node has entered the newest configuration that its intact log holds. */
  public void onCycleEnd(final SimulatedNode node) {
    final Replica replica = node.replica();
    final Configuration newest = history.governing(replica.status().chosenThrough() + 1);
    history.note(
        ChangeFeature.SEAL_DELAYED,
        replica.status().configuration().number() < newest.number()
            && replica.status().firstFaulty() < newest.instance());
    require(
        replica.status().configuration().number() >= newest.number()
            || replica.status().firstFaulty() <= newest.instance(),
        () ->
            "has not entered a configuration that it knows to be chosen: node="
                + node.id()
                + " instance="
                + newest.instance());
  }

  /** Checks the configuration of a node's state after it has applied or restored an instance. */
  public void onApplied(
      final SimulatedNode node, final long instance, final Configuration applied) {
    final Configuration expected = history.governing(instance + 1);
    require(
        expected.number() == 1 ? applied.number() == 1 : applied.equals(expected),
        () ->
            "the state has the wrong configuration: node="
                + node.id()
                + " instance="
                + instance
                + " number="
                + applied.number());
    history.note(
        ChangeFeature.APPLYING_TWO_CHANGES_BEHIND,
        node.sealedNumber() > applied.number() + 1
            && node.memberOf(node.replica().status().configuration()).isAcceptor());
  }

  private void noteFeatures(final Configuration last, final Configuration next, final int leader) {
    final int voters = next.quorums().acceptors();
    history.note(
        ChangeFeature.CHANGE_CHOSEN_BELOW_OLD_VOTES,
        lastProposed.get(last.number()) > next.instance());
    history.note(ChangeFeature.LEADER_REMOVED, next.hasRemoved(leader));
    history.note(
        ChangeFeature.PREFERRED_LEADER_REMOVED,
        preferredLeader != 0 && next.hasRemoved(preferredLeader));
    history.note(
        ChangeFeature.ALL_NODES_REPLACED,
        next.members().get(0).id() > history.origin().highestId());
    history.note(ChangeFeature.GROWN_FROM_ONE_VOTER, last.quorums().acceptors() == 1 && voters > 1);
    history.note(ChangeFeature.SHRUNK_TO_ONE_VOTER, last.quorums().acceptors() > 1 && voters == 1);
    history.note(ChangeFeature.LEASE_CHANGED, !last.agreed().lease().equals(next.agreed().lease()));
    history.note(ChangeFeature.VERSION_ACTIVATED, next.agreed().applicationVersion() > 1);
    for (final Member member : next.members()) {
      if (member.id() > history.origin().highestId()) {
        history.note(ChangeFeature.SLOT_REUSED, member.slot() < history.origin().members().size());
        history.note(ChangeFeature.WITNESS_PROMOTED, member.isAcceptor() && !member.isLearner());
      }
    }
  }

  private void checkNoOldVotes(final SimulatedNode node, final Message.Promise promise) {
    final Configuration configuration = history.ofBallot(promise.ballot());
    final VoteRanges ranges = promise.ranges();
    for (int i = 0; i < ranges.size(); i++) {
      require(
          ranges.state(i) != VoteRanges.VOTE
              || ranges.last(i) <= configuration.instance()
              || Ballot.configuration(ranges.ballot(i)) >= configuration.number(),
          () ->
              "a promise reports a vote that a change has voided: node="
                  + node.id()
                  + " "
                  + promise);
    }
  }

  private void checkRole(
      final SimulatedNode node, final long ballot, final Role role, final Message message) {
    if (!node.memberOf(history.ofBallot(ballot)).roles().contains(role)) {
      throw new SimulationFailure(
          "took a role that the configuration does not give to its disk: node="
              + node.id()
              + " "
              + message);
    }
    if (Ballot.configuration(ballot) != node.sealedNumber()) {
      throw new SimulationFailure(
          "took part in another configuration than the one of its seal: node="
              + node.id()
              + " sealed="
              + node.sealedNumber()
              + " "
              + message);
    }
  }

  private static String at(final long instance, final long ballot) {
    return ": instance=" + instance + " ballot=" + Ballot.format(ballot);
  }

  private static void require(final boolean holds, final Supplier<String> violation) {
    if (!holds) {
      throw new SimulationFailure(violation.get());
    }
  }
}
