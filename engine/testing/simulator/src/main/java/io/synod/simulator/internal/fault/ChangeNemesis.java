package io.synod.simulator.internal.fault;

import io.synod.paxos.Configuration;
import io.synod.paxos.Member;
import io.synod.simulator.internal.client.SimulatedClients;
import io.synod.simulator.internal.cluster.CrashSignal;
import io.synod.simulator.internal.cluster.Message;
import io.synod.simulator.internal.cluster.SimulatedCluster;
import io.synod.simulator.internal.cluster.SimulatedNetwork;
import io.synod.simulator.internal.cluster.SimulatedNode;
import io.synod.simulator.internal.node.GroupProcess;
import io.synod.simulator.internal.plan.ChangeFeature;
import io.synod.simulator.internal.plan.Fault;
import io.synod.simulator.internal.plan.SeededRandom;
import io.synod.simulator.internal.plan.SimulationPlan;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.stream.Collectors;

/**
 * Scripts the situations around a configuration change that independent random faults rarely
 * produce. Most of them come from bugs of other systems. Each script first calms the network, so
 * that it reaches its situation, and gives up if the cluster does not follow it.
 */
final class ChangeNemesis {
  private static final int MAX_SCRIPTS = 4;
  private static final int ATTEMPTS_PER_SCRIPT = 6;
  private static final int TIMEOUTS = 4;
  private static final int COMMANDS_PER_TURN = 8;
  private static final int AVAILABILITY_CHECKS = 4;
  private static final int MAX_CAMPAIGNS = 50;
  private static final List<Fault> SCRIPTS =
      List.of(
          Fault.COMPETING_CHANGES,
          Fault.INTERRUPTED_CHANGE,
          Fault.INTERRUPTED_REQUEST,
          Fault.HOLES_BEFORE_CHANGE,
          Fault.ABSENT_MEMBER,
          Fault.MIGRATION,
          Fault.REPLACEMENT,
          Fault.SLOW_SNAPSHOT,
          Fault.RISKY_REQUEST);

  /** What a leader proposes before it is replaced, and which acceptors of its quorum receive it. */
  private enum Turn {
    CHANGE_TO_NONE,
    CHANGE_TO_SOME,
    CHANGE_TO_ALL,
    COMMANDS_TO_NONE,
    LATER_COMMANDS_TO_ALL
  }

  private static final List<List<Turn>> CONTESTS =
      List.of(
          // Three changes of one configuration.
          List.of(Turn.CHANGE_TO_NONE, Turn.CHANGE_TO_SOME, Turn.CHANGE_TO_SOME),
          // A higher ballot goes past the change, which is therefore void.
          List.of(Turn.CHANGE_TO_NONE, Turn.LATER_COMMANDS_TO_ALL),
          // The change is chosen, and votes of a lower ballot follow it.
          List.of(Turn.COMMANDS_TO_NONE, Turn.CHANGE_TO_ALL));

  private final SimulationPlan plan;
  private final SimulatedCluster cluster;
  private final SimulatedClients clients;
  private final FaultBudget budget;
  private final Operator operator;
  private final SeededRandom random;
  private int scripts;

  ChangeNemesis(
      final SimulationPlan plan,
      final SimulatedCluster cluster,
      final SimulatedClients clients,
      final FaultBudget budget,
      final Operator operator) {
    this.plan = plan;
    this.cluster = cluster;
    this.clients = clients;
    this.budget = budget;
    this.operator = operator;
    random = plan.random("change nemesis");
  }

  /** Sometimes runs a script, and returns true if it has changed the conditions of the network. */
  boolean attempt() {
    final List<Fault> drawn = SCRIPTS.stream().filter(plan::has).toList();
    if (drawn.isEmpty() || scripts == MAX_SCRIPTS || random.nextInt(ATTEMPTS_PER_SCRIPT) != 0) {
      return false;
    }
    final Fault script = any(drawn);
    scripts++;
    calm();
    final SimulatedNode leader = awaitLeader();
    if (leader != null) {
      cluster.note("the script " + script + " begins");
      switch (script) {
        case COMPETING_CHANGES -> compete(leader);
        case INTERRUPTED_CHANGE -> {
          if (plan.fragile() > 0 && random.nextBoolean()) {
            corrupt(leader);
          } else {
            interrupt(leader);
          }
        }
        case INTERRUPTED_REQUEST -> new InterruptedRequest(plan, cluster, operator, random).run();
        case HOLES_BEFORE_CHANGE -> changeWithHoles(leader);
        case ABSENT_MEMBER -> {
          if (random.nextBoolean()) {
            changeInAbsence(leader);
          } else {
            replacePeersInAbsence(leader);
          }
        }
        case MIGRATION -> migrate(leader);
        case REPLACEMENT -> replace(leader);
        case SLOW_SNAPSHOT -> shrinkDuringFetch(leader);
        default -> requestRiskily(leader);
      }
    }
    return true;
  }

  /**
   * Lets several leaders in turn leave a change or commands on some acceptors. Each is elected by a
   * bare quorum without its predecessor, so the last one finds votes of several ballots.
   */
  private void compete(final SimulatedNode first) {
    final Configuration base = first.replica().status().configuration();
    SimulatedNode leader = first;
    Set<Integer> side = ids(cluster.members());
    long lostThrough = 0;
    final List<Turn> turns = any(CONTESTS);
    for (int i = 0; i < turns.size(); i++) {
      leaveVotes(leader, turns.get(i), side, lostThrough);
      final boolean leavesGap =
          i + 1 < turns.size() && turns.get(i + 1) == Turn.LATER_COMMANDS_TO_ALL;
      lostThrough = leavesGap ? leader.replica().status().tail() : 0;
      final SimulatedNode previous = leader;
      final List<SimulatedNode> others =
          shuffled(
              cluster.nodes().stream()
                  .filter(
                      node ->
                          node.runs() && node != previous && node.sealedNumber() == base.number())
                  .toList());
      if (others.remove(first)) {
        others.add(random.nextInt(2) % (others.size() + 1), first);
      }
      leader =
          others.stream()
              .filter(node -> SimulationPlan.serves(node.memberOf(base)))
              .findFirst()
              .orElse(null);
      if (leader == null) {
        return;
      }
      others.add(previous);
      side = quorumWith(leader, others, base);
      partition(side, losing(lostThrough));
      if (!cluster.elect(leader, 2 * plan.electionNs())) {
        break;
      }
    }
    askEveryNode();
  }

  /** Makes a leader propose, and hides from the other nodes whether its proposals are chosen. */
  private void leaveVotes(
      final SimulatedNode leader,
      final Turn turn,
      final Set<Integer> side,
      final long lostThrough) {
    final long reached =
        switch (turn) {
          case CHANGE_TO_NONE, COMMANDS_TO_NONE -> 0;
          case CHANGE_TO_SOME -> random.nextLong();
          case CHANGE_TO_ALL, LATER_COMMANDS_TO_ALL -> -1;
        };
    final Runnable hide =
        () ->
            partition(
                side,
                (from, to, message) ->
                    from != leader.id()
                        || (message instanceof Message.Accept accept
                            && accept.instance() > lostThrough
                            && (reached >>> to & 1) != 0));
    if (turn == Turn.COMMANDS_TO_NONE || turn == Turn.LATER_COMMANDS_TO_ALL) {
      hide.run();
      for (int i = 0; i < COMMANDS_PER_TURN; i++) {
        operator.proposeFiller(leader);
      }
    } else if (leader.runs()) {
      operator.propose(leader, operator.draw(leader), hide);
    }
    cluster.runFor(plan.retryNs());
  }

  /** Loses the proposals up to an instance, and all pre-votes, so that only the script elects. */
  private static SimulatedNetwork.Filter losing(final long through) {
    return (from, to, message) ->
        !(message instanceof Message.PreVote)
            && !(message instanceof Message.Accept accept && accept.instance() <= through);
  }

  /** Stops the leader, fills its disk, or crashes a host, at a random step of a change. */
  private void interrupt(final SimulatedNode leader) {
    final int number = leader.sealedNumber();
    final SimulatedNode victim = random.nextBoolean() ? leader : any(cluster.members());
    final int kind = random.nextInt(6);
    final Runnable arm =
        () -> {
          if (kind == 0) {
            cluster.crashAtBoundary(
                1 + random.nextInt(8 * cluster.members().size()), new CrashSignal());
          } else if (kind == 1) {
            muteAfter(leader, random.nextInt(3 * cluster.members().size()));
          } else if (kind == 2) {
            leader.disk().refuses(true);
          }
        };
    if (!operator.propose(leader, operator.draw(leader), arm) || !victim.runs()) {
      return;
    }
    final long instance = leader.replica().status().tail();
    if (kind > 2) {
      final boolean isBefore = random.nextBoolean();
      cluster.runUntil(
          () ->
              !victim.isUp()
                  || victim.sealedNumber() > number
                  || (isBefore && victim.replica().status().tail() >= instance),
          plan.electionNs());
      crash(victim, victim.sealedNumber() > number);
    }
    cluster.runFor(random.nextLong(3 * plan.electionNs()));
    askEveryNode();
  }

  private void muteAfter(final SimulatedNode node, final int messages) {
    final int[] left = {messages};
    cluster.network().filter((from, to, message) -> from != node.id() || left[0]-- > 0);
  }

  /** Corrupts the change on the fragile disk before or after it is chosen. That node may lead. */
  private void corrupt(final SimulatedNode current) {
    final SimulatedNode fragile = cluster.node(plan.fragile());
    final boolean leads =
        random.nextBoolean()
            && cluster.member(fragile.id()).isProposer()
            && cluster.elect(fragile, 2 * plan.electionNs());
    final SimulatedNode leader = leads ? fragile : current;
    if (!leader.runs() || !operator.propose(leader, operator.draw(leader), () -> {})) {
      return;
    }
    final long instance = leader.replica().status().tail();
    if (cluster.runUntil(
        () -> fragile.isUp() && fragile.disk().value(instance) != null, plan.retryNs())) {
      cluster.runFor(random.nextInt(4) == 0 ? plan.retryNs() : 0);
      if (fragile.isUp() && fragile.disk().value(instance) != null) {
        fragile.disk().corrupt(instance);
        cluster.history().note(ChangeFeature.CHANGE_CORRUPTED, true);
      }
      if (random.nextInt(3) == 0) {
        restart(fragile);
      }
    }
    cluster.runFor(random.nextLong(3 * plan.electionNs()));
  }

  /**
   * Leaves holes in a voter's log, and makes a change before they can be repaired. Only a bare
   * quorum has received the values.
   */
  private void changeWithHoles(final SimulatedNode leader) {
    final Configuration base = leader.replica().status().configuration();
    final SimulatedNode victim =
        base.indexOf(plan.fragile()) >= 0
            ? cluster.node(plan.fragile())
            : cluster.node(
                operator.drawMember(base, each -> each.isAcceptor() && each.id() != leader.id()));
    final List<SimulatedNode> others = shuffled(cluster.members());
    others.remove(victim);
    others.add(0, victim);
    final Set<Integer> side = quorumWith(leader, others, base);
    final SimulatedNetwork.Filter withoutRepairs =
        (from, to, message) ->
            !(to == victim.id()
                && message instanceof Message.Learn learn
                && victim.isUp()
                && learn.instance() <= victim.replica().status().chosenThrough());
    partition(side, withoutRepairs);
    if (!plan.isDurable()) {
      victim.disk().syncDelayNs(plan.electionNs(), 2 * plan.electionNs());
    }
    for (int i = 0; i < 2 * COMMANDS_PER_TURN; i++) {
      operator.proposeFiller(leader);
      cluster.runFor(SimulationPlan.MILLISECOND);
    }
    if (victim.id() == plan.fragile()) {
      corruptApplied(victim, victim == leader ? others.get(others.size() - 1) : leader);
    } else {
      crash(victim, false);
      partition(Set.of(), withoutRepairs);
    }
    final SimulatedNode next = awaitLeader();
    if (next != null) {
      final Draft draft = operator.draft(next).add(true);
      operator.propose(next, operator.allows(draft) ? draft : operator.draw(next), () -> {});
      cluster.runFor(random.nextLong(3 * plan.electionNs()));
      partition(Set.of(), withoutRepairs);
      sendNextValue(victim);
    }
  }

  /** Answers a fetch that a node could have sent just before it found its holes. */
  private void sendNextValue(final SimulatedNode node) {
    final SimulatedNode leader = awaitLeader();
    if (leader != null && leader != node && node.runs()) {
      final long next = node.replica().status().chosenThrough() + 1;
      cluster.act(node, () -> node.peers().newEncoder().fetchChosen(leader.id(), next, next));
      cluster.runFor(plan.retryNs());
    }
  }

  /** Corrupts a record that a node no longer reads, and lets another node's fetch reveal it. */
  private void corruptApplied(final SimulatedNode victim, final SimulatedNode asking) {
    final long instance = victim.isUp() ? victim.replica().status().appliedThrough() : 0;
    if (victim.disk().value(instance) != null && asking != victim && asking.runs()) {
      victim.disk().corrupt(instance);
      cluster.act(
          asking, () -> asking.peers().newEncoder().fetchChosen(victim.id(), instance, instance));
    }
  }

  /** Crashes a node's host if the budget allows it, and otherwise its process. */
  private void crash(final SimulatedNode victim, final boolean hasSealed) {
    if (victim.isUp()) {
      if (budget.spare() > 0 && budget.hasServerBeside(Set.of(victim.id()))) {
        cluster
            .history()
            .note(
                hasSealed
                    ? ChangeFeature.HOST_CRASHED_AFTER_SEAL
                    : ChangeFeature.HOST_CRASHED_BEFORE_SEAL,
                true);
        cluster.crashHost(victim.id());
      } else {
        cluster.crash(victim.id());
      }
      cluster.start(victim.id());
    }
  }

  /**
   * Promotes or removes a partitioned member, and makes further changes while the followers take
   * snapshots. The member raises its round meanwhile. It returns when the leader stops.
   */
  private void changeInAbsence(final SimulatedNode leader) {
    final SimulatedNode absent = any(cluster.members());
    if (absent == leader) {
      return;
    }
    partition(Set.of(absent.id()), (from, to, message) -> true);
    for (int i = random.nextInt(MAX_CAMPAIGNS);
        i > 0 && absent.runs() && absent.mayCampaign();
        i--) {
      cluster.act(absent, () -> absent.replica().campaign());
    }
    final Draft draft = operator.draft(leader).promote(absent.id()).remove(absent.id());
    SimulatedNode next =
        operator.propose(
                leader, operator.allows(draft) ? draft : operator.draw(leader), this::takeSnapshots)
            ? awaitChange(draft.base())
            : null;
    for (int i = random.nextInt(3); i > 0 && next != null; i--) {
      final Configuration base = next.replica().status().configuration();
      next =
          operator.propose(next, operator.draw(next), this::takeSnapshots)
              ? awaitChange(base)
              : null;
    }
    if (cluster.leader() != null && random.nextBoolean()) {
      cluster.crash(cluster.leader().id());
    }
    partition(Set.of(), (from, to, message) -> true);
    cluster.runFor(random.nextLong(TIMEOUTS * plan.electionNs()));
  }

  /** Replaces all that a member knows while it is partitioned. Only the new members can find it. */
  private void replacePeersInAbsence(final SimulatedNode leader) {
    final Configuration old = leader.replica().status().configuration();
    final SimulatedNode absent =
        cluster.node(operator.drawMember(old, member -> member.id() != leader.id()));
    partition(Set.of(absent.id()), (from, to, message) -> true);
    final boolean isStarted =
        absent != leader && operator.start(leader, operator.draft(leader).add(true).add(true));
    final SimulatedNode next = isStarted ? awaitChange(old) : null;
    if (next == null) {
      return;
    }
    cluster.runFor(2 * plan.heartbeatNs());
    final List<SimulatedNode> joiners =
        cluster.members().stream().filter(node -> old.indexOf(node.id()) < 0).toList();
    joiners.stream().filter(node -> !node.isUp()).forEach(node -> cluster.start(node.id()));
    cluster.runFor(plan.electionNs());
    final Draft swap = operator.draft(next).phase2(0);
    joiners.forEach(node -> swap.promote(node.id()));
    final List<SimulatedNode> leaving =
        cluster.members().stream().filter(n -> n != absent && !joiners.contains(n)).toList();
    leaving.forEach(node -> swap.remove(node.id()));
    if (operator.start(next, swap) && awaitChange(swap.base()) != null) {
      cluster.runUntil(
          () -> leaving.stream().noneMatch(SimulatedNode::isUp), TIMEOUTS * plan.electionNs());
      if (cluster.leader() != null && random.nextBoolean()) {
        cluster.crash(cluster.leader().id());
      }
    }
  }

  /** Asks the nodes for snapshots just before, at or just after the change that follows. */
  private void takeSnapshots() {
    for (final SimulatedNode node : cluster.members()) {
      clients.schedule(
          random.nextLong(2 * SimulationPlan.MILLISECOND),
          () -> {
            if (node.isUp()) {
              final CompletableFuture<Long> unused = GroupProcess.of(node).group().takeSnapshot();
            }
          });
    }
  }

  /** Adds up to three nodes, and then promotes them and removes old ones in a single change. */
  private void migrate(final SimulatedNode leader) {
    final Configuration old = leader.replica().status().configuration();
    final Draft addition = operator.draft(leader).add(true);
    for (int i = random.nextInt(3); i > 0; i--) {
      addition.add(random.nextInt(4) > 0);
    }
    if (!operator.start(leader, addition) || awaitChange(old) == null) {
      return;
    }
    final List<SimulatedNode> joiners =
        cluster.members().stream().filter(node -> old.indexOf(node.id()) < 0).toList();
    cluster.runFor(plan.heartbeatNs() + random.nextLong(2 * plan.retryNs()));
    restart(joiners.isEmpty() || random.nextBoolean() ? leader : any(joiners));
    calm();
    final SimulatedNode next = awaitLeader();
    if (next == null) {
      return;
    }
    final Draft swap = operator.draft(next).phase2(0);
    joiners.forEach(node -> swap.promote(node.id()));
    final int kept = random.nextInt(3) == 0 ? old.members().size() : random.nextInt(2);
    shuffled(old.members()).stream().skip(kept).forEach(member -> swap.remove(member.id()));
    if (!joiners.isEmpty() && operator.start(next, swap) && awaitChange(swap.base()) != null) {
      final SimulatedNode promoted = any(joiners);
      if (plan.has(Fault.WIPED_DISK)) {
        operator.wipe(promoted.id());
      } else {
        restart(promoted);
      }
    }
  }

  /** Adds two observers. One of them or a new node then replaces the other, or an old member. */
  private void replace(final SimulatedNode leader) {
    final Configuration old = leader.replica().status().configuration();
    if (!operator.start(leader, operator.draft(leader).add(true).add(true))
        || awaitChange(old) == null) {
      return;
    }
    cluster.runFor(2 * plan.heartbeatNs());
    calm();
    cluster.runFor(plan.electionNs());
    final SimulatedNode next = awaitLeader();
    final List<Member> joiners =
        cluster.configuration().members().stream()
            .filter(member -> old.indexOf(member.id()) < 0)
            .toList();
    if (next == null || joiners.size() < 2) {
      return;
    }
    final Member leaving =
        random.nextBoolean() ? joiners.get(0) : any(cluster.configuration().members());
    if (leaving.id() != next.id() && cluster.node(leaving.id()).isUp() && random.nextInt(3) == 0) {
      cluster.crash(leaving.id());
    }
    if (random.nextBoolean()) {
      operator.replace(next, leaving, joiners.get(1));
    } else {
      operator.replace(next, leaving.id());
    }
    cluster.runUntil(() -> !operator.requests().isReplacing(), TIMEOUTS * plan.electionNs());
  }

  /** Stalls the leader's fetch of a snapshot, while two changes remove and forget all its peers. */
  private void shrinkDuringFetch(final SimulatedNode leader) {
    final boolean[] isFetching = {false};
    partition(
        Set.of(),
        (from, to, message) -> {
          isFetching[0] |=
              from == leader.id()
                  && message instanceof Message.FetchSnapshot fetch
                  && fetch.instance() > 0;
          return !(isFetching[0] && message instanceof Message.SnapshotChunk);
        });
    if (!operator.fillUntil(leader, () -> isFetching[0])) {
      return;
    }
    final Draft alone = draftAlone(leader);
    if (operator.propose(leader, alone, () -> {}) && awaitChange(alone.base()) == leader) {
      operator.propose(leader, operator.draft(leader).lease(0), () -> {});
      cluster.runFor(plan.electionNs());
    }
  }

  private Draft draftAlone(final SimulatedNode leader) {
    final Draft alone = operator.draft(leader).promote(leader.id());
    alone.base().members().stream()
        .filter(member -> member.id() != leader.id())
        .forEach(member -> alone.remove(member.id()));
    return alone;
  }

  /** Sends requests that the coordinator must reject, or of which it may accept only one. */
  private void requestRiskily(final SimulatedNode leader) {
    switch (random.nextInt(5)) {
      case 0 -> {
        // A partitioned leader is asked to shrink the cluster to itself.
        partition(Set.of(leader.id()), (from, to, message) -> true);
        operator.start(leader, draftAlone(leader));
      }
      case 1 -> {
        operator.request(leader, operator.draw(leader));
        operator.request(leader, operator.draw(leader));
      }
      default -> checkAvailability(leader);
    }
    cluster.runFor(3 * plan.electionNs());
  }

  private void checkAvailability(final SimulatedNode first) {
    final AvailabilityCheck check = new AvailabilityCheck(plan, cluster, operator, random);
    SimulatedNode leader = first;
    for (int i = 0; i < AVAILABILITY_CHECKS && leader != null; i++) {
      check.attempt(leader);
      calm();
      leader = awaitLeader();
    }
  }

  /** Sends reads to all nodes, some of which may still serve an old configuration. */
  private void askEveryNode() {
    for (final SimulatedNode node : cluster.nodes()) {
      if (clients.readers() != null && node.runs() && node.self().isLearner()) {
        clients.readers().ask(node.id());
        cluster.runFor(plan.retryNs());
      }
    }
  }

  private void calm() {
    cluster.network().calm();
    for (final SimulatedNode node : cluster.nodes()) {
      cluster.pause(node.id(), false);
      node.disk().refuses(false);
      if (plan.isDurable()) {
        node.disk().syncDelayNs(SimulationPlan.MILLISECOND / 20, SimulationPlan.MILLISECOND);
      }
      if (!node.isUp() && !budget.lost().contains(node.id())) {
        cluster.start(node.id());
      }
    }
  }

  /**
   * Returns the leader of the configuration that follows the given one, or null after a timeout.
   */
  private SimulatedNode awaitChange(final Configuration base) {
    return cluster.runUntil(
            () -> cluster.configuration().number() > base.number(), TIMEOUTS * plan.electionNs())
        ? awaitLeader()
        : null;
  }

  /**
   * Returns the leader of the latest configuration once that is settled, or null after a timeout.
   */
  private SimulatedNode awaitLeader() {
    final BooleanSupplier isReady =
        () -> {
          final SimulatedNode leader = cluster.leader();
          return leader != null
              && leader.runs()
              && leader.replica().status().isSettled()
              && leader.sealedNumber() == cluster.configuration().number();
        };
    return cluster.runUntil(isReady, TIMEOUTS * plan.electionNs()) ? cluster.leader() : null;
  }

  /** Returns a node and just enough acceptors for both quorums, as far as there are that many. */
  private static Set<Integer> quorumWith(
      final SimulatedNode node, final List<SimulatedNode> others, final Configuration base) {
    final int own = node.memberOf(base).isAcceptor() ? 1 : 0;
    final Set<Integer> side =
        ids(
            others.stream()
                .filter(each -> each != node && each.memberOf(base).isAcceptor())
                .limit(size(base) - own)
                .toList());
    side.add(node.id());
    return side;
  }

  private static int size(final Configuration base) {
    return Math.max(base.quorums().phase1(), base.quorums().phase2());
  }

  private void partition(final Set<Integer> side, final SimulatedNetwork.Filter within) {
    cluster
        .network()
        .filter(
            (from, to, message) ->
                side.contains(from) == side.contains(to) && within.passes(from, to, message));
  }

  private void restart(final SimulatedNode node) {
    if (node.isUp()) {
      cluster.crash(node.id());
      cluster.start(node.id());
    }
  }

  private static Set<Integer> ids(final List<SimulatedNode> nodes) {
    return nodes.stream().map(SimulatedNode::id).collect(Collectors.toCollection(HashSet::new));
  }

  private <T> T any(final List<T> choices) {
    return choices.get(random.nextInt(choices.size()));
  }

  private <T> List<T> shuffled(final List<T> items) {
    final List<T> shuffled = new ArrayList<>();
    items.forEach(item -> shuffled.add(random.nextInt(shuffled.size() + 1), item));
    return shuffled;
  }
}
