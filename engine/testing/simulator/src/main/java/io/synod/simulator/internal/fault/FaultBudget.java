package io.synod.simulator.internal.fault;

import io.synod.paxos.Configuration;
import io.synod.paxos.Member;
import io.synod.paxos.Quorums;
import io.synod.simulator.internal.check.SafetyChecker;
import io.synod.simulator.internal.cluster.SimulatedCluster;
import io.synod.simulator.internal.cluster.SimulatedNode;
import io.synod.simulator.internal.plan.Fault;
import io.synod.simulator.internal.plan.SeededRandom;
import io.synod.simulator.internal.plan.SimulationPlan;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.BooleanSupplier;

/**
 * Limits lasting damage to what the quorums tolerate, so that the cluster must recover after the
 * faults stop. The limit holds in every configuration that the cluster may still need: the latest
 * one, its predecessor until the latest is settled, and all that are proposed or requested.
 */
public final class FaultBudget {
  private final SimulationPlan plan;
  private final SimulatedCluster cluster;
  private final SafetyChecker checker;
  private final Set<Integer> lost = new HashSet<>();
  private final List<Configuration> requested = new ArrayList<>();
  private BooleanSupplier isFrozen = () -> false;

  FaultBudget(
      final SimulationPlan plan, final SimulatedCluster cluster, final SafetyChecker checker) {
    this.plan = plan;
    this.cluster = cluster;
    this.checker = checker;
  }

  /** Returns the nodes whose disks are permanently lost. */
  public Set<Integer> lost() {
    return lost;
  }

  /** Reserves the budget of a configuration that a leader may propose later. */
  void onRequested(final Configuration next) {
    requested.add(next);
  }

  /** Allows no further damage while a condition holds, because the next changes are unknown. */
  void freezeWhile(final BooleanSupplier condition) {
    isFrozen = condition;
  }

  /** Returns the configurations that the cluster may still need. */
  List<Configuration> needed() {
    final Configuration latest = cluster.configuration();
    requested.removeIf(each -> each.number() <= latest.number());
    final boolean isSettled = latest.number() == 1 || checker.isChosen(latest.instance() + 1);
    final List<Configuration> needed =
        new ArrayList<>(cluster.history().from(latest.number() - (isSettled ? 0 : 1)));
    needed.addAll(checker.changes().pending());
    needed.addAll(requested);
    return needed;
  }

  /**
   * Returns how many more acceptors may fail, in addition to the fragile one, those that were wiped
   * and those that are recovering.
   */
  public int spare() {
    return isFrozen.getAsBoolean()
        ? 0
        : needed().stream()
            .mapToInt(
                each ->
                    tolerance(each)
                        - (int)
                            each.members().stream()
                                .filter(
                                    member -> member.isAcceptor() && isRecoveringVotes(member.id()))
                                .count())
            .min()
            .orElseThrow();
  }

  /**
   * Draws the nodes that stay down after the faults have stopped. These are the lost ones, and in
   * half of the runs also spare acceptors, if some server is certain to be able to lead.
   */
  public Set<Integer> drawDead(final SeededRandom random) {
    final Set<Integer> dead = new HashSet<>(lost);
    final Configuration latest = cluster.configuration();
    final boolean reconfigures = plan.has(Fault.RECONFIGURATION);
    final int spare = spare();
    if (!random.nextBoolean()
        || (reconfigures && spare <= 0)
        || latest.members().stream().noneMatch(this::canLead)) {
      return dead;
    }
    final int server = SimulationPlan.draw(latest, this::canLead, random);
    for (int i = 0; i < spare; i++) {
      final int id = SimulationPlan.draw(latest, Member::isAcceptor, random);
      final boolean isAdded = id != server && id != plan.fragile() && dead.add(id);
      if (isAdded && reconfigures && !hasServerBeside(dead)) {
        dead.remove(id);
      }
    }
    return dead;
  }

  /** Returns true if a configuration could make progress in spite of the damaged disks. */
  boolean tolerates(final Configuration next) {
    return tolerance(next) >= 0
        && next.members().stream().anyMatch(member -> isSoundServer(next, member));
  }

  /** Returns true if a node may lose its disk, whatever it has voted for. */
  boolean mayWipe(final int id) {
    final boolean votes =
        needed().stream().anyMatch(each -> cluster.node(id).memberOf(each).isAcceptor());
    return !isFrozen.getAsBoolean()
        && !lost.contains(id)
        && (!votes || spare() > 0)
        && hasServerBeside(Set.of(id));
  }

  /** Returns true if a node is an acceptor whose disk records that it may have lost votes. */
  private boolean isRecoveringVotes(final int id) {
    final SimulatedNode node = cluster.node(id);
    return node.disk().mayHaveLostVotes()
        && needed().stream().anyMatch(each -> node.memberOf(each).isAcceptor());
  }

  /**
   * A recovering node cannot lead, so another server must remain even if the fragile node fails.
   */
  boolean hasServerBeside(final Set<Integer> ids) {
    return needed().stream()
        .allMatch(
            each ->
                each.members().stream()
                    .anyMatch(
                        member ->
                            !ids.contains(member.id())
                                && isSoundServer(each, member)
                                && !isRecoveringVotes(member.id())));
  }

  private boolean canLead(final Member member) {
    return SimulationPlan.serves(member)
        && member.id() != plan.fragile()
        && !isRecoveringVotes(member.id());
  }

  private boolean isSoundServer(final Configuration configuration, final Member member) {
    return SimulationPlan.serves(member) && !isDamaged(configuration, member);
  }

  private int tolerance(final Configuration configuration) {
    final Quorums quorums = configuration.quorums();
    final long damaged =
        configuration.members().stream()
            .filter(member -> member.isAcceptor() && isDamaged(configuration, member))
            .count();
    return quorums.acceptors() - Math.max(quorums.phase1(), quorums.phase2()) - (int) damaged;
  }

  private boolean isDamaged(final Configuration configuration, final Member member) {
    return member.id() == plan.fragile()
        || !cluster.node(member.id()).memberOf(configuration).equals(member);
  }
}
