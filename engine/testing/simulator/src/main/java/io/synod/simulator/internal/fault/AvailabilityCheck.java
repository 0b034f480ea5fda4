package io.synod.simulator.internal.fault;

import io.synod.paxos.Configuration;
import io.synod.paxos.Member;
import io.synod.simulator.SimulationFailure;
import io.synod.simulator.internal.cluster.Message;
import io.synod.simulator.internal.cluster.PeerEndpoint;
import io.synod.simulator.internal.cluster.SimulatedCluster;
import io.synod.simulator.internal.cluster.SimulatedNode;
import io.synod.simulator.internal.plan.ChangeFeature;
import io.synod.simulator.internal.plan.SeededRandom;
import io.synod.simulator.internal.plan.SimulationPlan;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;

/**
 * Checks that a change which passes the coordinator never costs an available quorum. It impairs
 * some followers of a healthy cluster, and requests a change that leaves just enough sound voters
 * or one too few. If the change is chosen, the next configuration must elect a leader and commit
 * while the impairment lasts. The check does not predict the coordinator's decision.
 */
final class AvailabilityCheck {
  private static final int MAX_DRAWS = 32;
  private static final int SETUP_TIMEOUTS = 4;
  private static final int ELECTION_TIMEOUTS = 40;

  /** What keeps the impaired nodes from taking part in the next configuration. */
  private enum Impairment {
    DOWN,
    DISK_FULL,
    /** They answer probes, but receive no values. */
    LAGGING,
    /** They exchange messages only with the current leader. */
    CUT_OFF
  }

  private final SimulationPlan plan;
  private final SimulatedCluster cluster;
  private final Operator operator;
  private final SeededRandom random;

  AvailabilityCheck(
      final SimulationPlan plan,
      final SimulatedCluster cluster,
      final Operator operator,
      final SeededRandom random) {
    this.plan = plan;
    this.cluster = cluster;
    this.operator = operator;
    this.random = random;
  }

  /** Runs the check once on a calm network. The caller must end the impairment. */
  void attempt(final SimulatedNode leader) {
    cluster.crashNoMore();
    for (final SimulatedNode node : cluster.nodes()) {
      node.disk().failSync(false);
      node.disk().diesAtCuts(false);
      node.disk().stallsState(false);
      node.feedStuck(false);
      node.disk().workerErrorRate(0, random);
    }
    if (!awaitIdle(leader)) {
      return;
    }
    final Impairment impairment = Impairment.values()[random.nextInt(Impairment.values().length)];
    final Set<Integer> impaired = drawImpaired(leader, impairment);
    cluster.note("the nodes " + impaired + " are impaired: " + impairment);
    if (!impair(leader, impairment, impaired) || !leader.runs()) {
      return;
    }
    final Draft draft = drawChange(leader, impairment, impaired);
    final List<Long> processes = processes();
    if (!operator.send(leader, draft)) {
      return;
    }
    final int number = draft.base().number() + 1;
    cluster.runUntil(
        () -> cluster.configuration().number() == number || areAnswered(),
        SETUP_TIMEOUTS * plan.electionNs());
    if (cluster.configuration().number() == number) {
      cluster.history().note(ChangeFeature.CHANGED_WHILE_IMPAIRED, !impaired.isEmpty());
      if (!cluster.runUntil(this::hasCommitted, ELECTION_TIMEOUTS * plan.electionNs())
          && !hasFurtherFault(processes)) {
        throw new SimulationFailure(
            String.format(
                Locale.ROOT,
                "a change has cost the cluster its quorum: instance=%d impaired=%s %s",
                cluster.configuration().instance(),
                impaired,
                impairment));
      }
    }
  }

  /** Waits until no other change is under way and the running members have caught up. */
  private boolean awaitIdle(final SimulatedNode leader) {
    return cluster.runUntil(
        () ->
            leader.runs()
                && leader.replica().mayProposeChange()
                && areAnswered()
                && cluster.members().stream()
                    .filter(SimulatedNode::isUp)
                    .allMatch(
                        node ->
                            node.replica().status().storedThrough()
                                == leader.replica().status().tail()),
        SETUP_TIMEOUTS * plan.electionNs());
  }

  /** Draws followers, but leaves the leader a phase-2 quorum. */
  private Set<Integer> drawImpaired(final SimulatedNode leader, final Impairment impairment) {
    final Configuration base = cluster.configuration();
    int spare = base.quorums().acceptors() - base.quorums().phase2();
    final Set<Integer> impaired = new HashSet<>();
    for (final SimulatedNode node : cluster.members()) {
      final boolean costsVote =
          impairment != Impairment.CUT_OFF && node.memberOf(base).isAcceptor();
      if (node != leader && node.isUp() && random.nextInt(3) > 0 && (!costsVote || spare-- > 0)) {
        impaired.add(node.id());
      }
    }
    return impaired;
  }

  /** Returns false if the impairment does not show yet, so that it would be a further fault. */
  private boolean impair(
      final SimulatedNode leader, final Impairment impairment, final Set<Integer> ids) {
    final List<SimulatedNode> nodes = ids.stream().map(cluster::node).toList();
    switch (impairment) {
      case DOWN -> ids.forEach(cluster::crash);
      case CUT_OFF -> {
        cluster
            .network()
            .filter(
                (from, to, message) ->
                    from == leader.id()
                        || to == leader.id()
                        || !(ids.contains(from) || ids.contains(to)));
        // A clock may run slowly, so the timeout may take longer than its nominal length.
        return cluster.runUntil(
                () -> areCutsKnown(leader, nodes), 3 * PeerEndpoint.CONNECTION_TIMEOUT_NS)
            && cluster.leader() == leader;
      }
      case DISK_FULL -> {
        nodes.forEach(node -> node.disk().refuses(true));
        return nodes.stream().noneMatch(node -> node.disk().hasCapacity());
      }
      case LAGGING -> {
        cluster.network().filter((from, to, message) -> !ids.contains(to) || !hasValues(message));
        operator.proposeFiller(leader);
        cluster.runFor(plan.heartbeatNs());
        return nodes.stream()
            .allMatch(node -> node.replica().status().tail() < leader.replica().status().tail());
      }
    }
    return true;
  }

  /** Returns true if the transports of the nodes report no link except that to the leader. */
  private boolean areCutsKnown(final SimulatedNode leader, final List<SimulatedNode> nodes) {
    return nodes.stream()
        .filter(SimulatedNode::isUp)
        .allMatch(
            node ->
                cluster.nodes().stream()
                    .noneMatch(other -> other != leader && node.peers().isConnected(other.id())));
  }

  private static boolean hasValues(final Message message) {
    return message instanceof Message.Accept
        || message instanceof Message.Learn
        || message instanceof Message.SnapshotChunk;
  }

  /** Returns a change that is on the edge of the quorum if it finds one, or any other, or null. */
  private Draft drawChange(
      final SimulatedNode leader, final Impairment impairment, final Set<Integer> impaired) {
    final int missing = random.nextInt(2);
    Draft found = null;
    for (int i = 0; i < MAX_DRAWS; i++) {
      final Draft draft = operator.draft(leader);
      if (impairment == Impairment.CUT_OFF) {
        draft.remove(leader.id());
      }
      for (final Member member : draft.base().members()) {
        switch (random.nextInt(6)) {
          case 0 -> draft.remove(member.id());
          case 1 -> draft.demote(member.id());
          case 2, 3 -> draft.promote(member.id());
          default -> {
            // The member stays as it is.
          }
        }
      }
      if (random.nextBoolean()) {
        draft.phase2(random.nextInt(draft.base().members().size()));
      }
      if (operator.allows(draft)) {
        found = draft;
        if (missingVoters(draft.build(0, 0), impaired) == missing) {
          break;
        }
      }
    }
    return found;
  }

  private static long missingVoters(final Configuration next, final Set<Integer> impaired) {
    return Math.max(next.quorums().phase1(), next.quorums().phase2())
        - next.members().stream()
            .filter(member -> member.isAcceptor() && !impaired.contains(member.id()))
            .count();
  }

  private boolean areAnswered() {
    return operator.requests().areAnswered(Set.of());
  }

  private boolean hasCommitted() {
    final SimulatedNode leader = cluster.leader();
    return leader != null && leader.appliedThrough() > cluster.configuration().instance();
  }

  /** Returns true if a process has ended, or a node has come across a corrupt record. */
  private boolean hasFurtherFault(final List<Long> processes) {
    return !processes.equals(processes())
        || cluster.nodes().stream()
            .filter(SimulatedNode::isUp)
            .map(SimulatedNode::replica)
            .mapToLong(replica -> replica.status().firstFaulty())
            .anyMatch(instance -> instance != Long.MAX_VALUE);
  }

  /** Returns the incarnation of each node, or 0 if it is down. */
  private List<Long> processes() {
    return cluster.nodes().stream().map(node -> node.isUp() ? node.incarnation() : 0).toList();
  }
}
