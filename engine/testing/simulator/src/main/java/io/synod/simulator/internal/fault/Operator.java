package io.synod.simulator.internal.fault;

import io.synod.paxos.Configuration;
import io.synod.paxos.Member;
import io.synod.paxos.Quorums;
import io.synod.paxos.Replica;
import io.synod.server.common.Membership;
import io.synod.server.common.MembershipChangeException;
import io.synod.server.internal.replica.membership.ChangeRequest;
import io.synod.server.internal.replica.membership.Edit;
import io.synod.server.internal.replica.membership.Introductions;
import io.synod.simulator.SimulationFailure;
import io.synod.simulator.internal.check.SafetyChecker;
import io.synod.simulator.internal.client.SimulatedClients;
import io.synod.simulator.internal.cluster.SimulatedCluster;
import io.synod.simulator.internal.cluster.SimulatedNode;
import io.synod.simulator.internal.node.GroupProcess;
import io.synod.simulator.internal.node.SimulatedSigner;
import io.synod.simulator.internal.node.VersionedMachine;
import io.synod.simulator.internal.plan.Fault;
import io.synod.simulator.internal.plan.SeededRandom;
import io.synod.simulator.internal.plan.SimulationPlan;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Changes the configuration at random while the other faults occur. Most changes go through the
 * production coordinator. With {@link Fault#UNCHECKED_CHANGE}, some are proposed without its
 * checks, because safety must not depend on them. The {@link FaultBudget} limits both kinds.
 */
public final class Operator {
  private static final int MAX_DRAWS = 8;
  private static final int MAX_RANDOM_CHANGES = 8;

  /** Every disk of a run needs its own bit in a long. */
  private static final int MAX_NODES = 24;

  private static final int COMMANDS_PER_CHANGE = 4;
  private static final int MAX_FILLERS = 128;

  private final SimulationPlan plan;
  private final SimulatedCluster cluster;
  private final SimulatedClients clients;
  private final SafetyChecker checker;
  private final FaultBudget budget;
  private final Supervisor supervisor;
  private final ChangeRequests requests;
  private final SeededRandom random;
  private long lastRequestId;
  private int randomChanges;
  private int wipes;

  Operator(
      final SimulationPlan plan,
      final SimulatedCluster cluster,
      final SimulatedClients clients,
      final SafetyChecker checker,
      final FaultBudget budget) {
    this.plan = plan;
    this.cluster = cluster;
    this.clients = clients;
    this.checker = checker;
    this.budget = budget;
    random = plan.random("operator");
    supervisor = new Supervisor(plan, cluster, clients, checker, budget);
    requests = new ChangeRequests(cluster, checker);
    budget.freezeWhile(requests::isReplacing);
    checker
        .changes()
        .listeners(
            requests::onProposed,
            next -> {
              supervisor.onChosen(next);
              requests.onChosen(next);
            });
  }

  public Supervisor supervisor() {
    return supervisor;
  }

  public ChangeRequests requests() {
    return requests;
  }

  /** Sometimes starts a change, installs other code on a node, or wipes a disk. */
  void attempt() {
    if (plan.has(Fault.UPGRADE) && random.nextInt(4) == 0) {
      installCode();
    }
    if (plan.has(Fault.WIPED_DISK) && random.nextInt(16) == 0) {
      wipe(drawMember(cluster.configuration(), member -> true));
    }
    final SimulatedNode leader = cluster.leader();
    if (leader == null || !leader.runs() || randomChanges >= MAX_RANDOM_CHANGES) {
      return;
    }
    switch (random.nextInt(12)) {
      case 0, 1, 2 -> {
        if (start(leader, draw(leader))) {
          randomChanges++;
        }
      }
      case 3 -> requests.repeat(leader);
      case 4 -> replace(leader, drawReplaced(leader.replica().status().configuration()));
      default -> {
        // Most rounds leave the configuration alone.
      }
    }
  }

  /** Sends needless and invalid requests to a quiet cluster, which must keep its configuration. */
  public void makeMistake() {
    final SimulatedNode leader = cluster.leader();
    if (leader == null || !leader.runs()) {
      return;
    }
    final Configuration base = cluster.configuration();
    for (final List<Edit> edits : mistakes(base, base.member(leader.id()))) {
      final CompletableFuture<Membership> unused =
          GroupProcess.of(leader)
              .group()
              .changeMembership(new ChangeRequest(++lastRequestId, base.number(), 0, edits));
    }
    final CompletableFuture<Membership> listed = GroupProcess.of(leader).group().listMembers();
    cluster.runFor(2 * plan.electionNs());

    if (cluster.configuration().number() != base.number()) {
      throw new SimulationFailure(
          "a needless or invalid request has taken effect: instance="
              + cluster.configuration().instance());
    }
    if (listed.isDone()
        && !listed.isCompletedExceptionally()
        && listed.join().number() != base.number()) {
      throw new SimulationFailure("the leader lists an outdated configuration: " + listed.join());
    }
  }

  /** Begins to compose a change of a node's effective configuration. */
  Draft draft(final SimulatedNode leader) {
    return new Draft(leader.replica().status().configuration(), cluster, clients.contexts());
  }

  /** Draws a change that the budget allows, or returns null if it finds none. */
  Draft draw(final SimulatedNode leader) {
    for (int i = 0; i < MAX_DRAWS; i++) {
      final Draft draft = draft(leader);
      do {
        edit(draft, leader);
      } while (random.nextInt(3) == 0);
      if (allows(draft)) {
        return draft;
      }
    }
    return null;
  }

  /** Returns true if a draft is a valid change that the budget allows. */
  boolean allows(final Draft draft) {
    final Configuration next = draft == null ? null : draft.build(0, 0);
    return next != null
        && !requests.isReplacing()
        && budget.tolerates(next)
        && (next.highestId() == draft.base().highestId() || cluster.nodes().size() < MAX_NODES);
  }

  /** Requests or proposes a change, and returns false if that was not possible. */
  boolean start(final SimulatedNode leader, final Draft draft) {
    return (plan.has(Fault.UNCHECKED_CHANGE) && random.nextInt(3) == 0)
        ? propose(leader, draft, () -> {})
        : request(leader, draft);
  }

  /** Sends a change to a node's coordinator, and returns false if the budget does not allow it. */
  boolean request(final SimulatedNode node, final Draft draft) {
    final boolean isSent = send(node, draft);
    if (isSent) {
      clients.supply(COMMANDS_PER_CHANGE);
    }
    return isSent;
  }

  /** Like {@link #request}, but gives the clients no commands to send during the change. */
  boolean send(final SimulatedNode node, final Draft draft) {
    if (!node.isUp() || !allows(draft)) {
      return false;
    }
    budget.onRequested(draft.build(0, 0));
    requests.send(node, draft.request(++lastRequestId));
    return true;
  }

  /**
   * Drains a leader's window and proposes a change without any check of its availability.
   *
   * @param beforeProposing runs just before the proposal, and must not let time pass.
   * @return false if the leader did not become ready.
   */
  boolean propose(final SimulatedNode leader, final Draft draft, final Runnable beforeProposing) {
    if (!leader.runs() || !allows(draft)) {
      return false;
    }
    final Replica replica = leader.replica();
    final BooleanSupplier leads =
        () ->
            leader.runs()
                && leader.replica() == replica
                && replica.status().isLeader()
                && replica.status().configuration().number() == draft.base().number();
    replica.drain(true);
    cluster.runUntil(() -> !leads.getAsBoolean() || replica.mayProposeChange(), plan.electionNs());
    replica.drain(false);
    if (!leads.getAsBoolean() || !replica.mayProposeChange() || !allows(draft)) {
      return false;
    }
    final Configuration drafted =
        draft.build(replica.status().appliedThrough() + 1, ++lastRequestId);
    final Introductions introductions =
        new Introductions(
            plan.membersUseTls() ? new SimulatedSigner(leader::address) : null, member -> member);
    final Configuration next;
    try {
      next =
          drafted.withIntroductions(introductions.sign(replica.status().configuration(), drafted));
    } catch (final MembershipChangeException e) {
      if (e.reason() != MembershipChangeException.Reason.NOT_READY) {
        throw e;
      }
      return false;
    }
    final int successor = SimulationPlan.draw(next, Member::isProposer, random);
    budget.onRequested(next);
    clients.supply(COMMANDS_PER_CHANGE);
    cluster.note("node " + leader.id() + " proposes " + draft.request(0).edits());
    beforeProposing.run();
    cluster.act(leader, () -> replica.proposeChange(next, successor));
    return true;
  }

  /** Lets a node that leads propose an entry that has no effect, because no session has its id. */
  void proposeFiller(final SimulatedNode leader) {
    if (leader.runs() && leader.replica().status().isLeader()) {
      cluster.act(leader, () -> GroupProcess.of(leader).group().proposer().expireSession(1));
    }
  }

  /** Lets the log grow until a condition holds, and returns false if it does not hold soon. */
  boolean fillUntil(final SimulatedNode leader, final BooleanSupplier condition) {
    for (int i = 0; i < MAX_FILLERS && !condition.getAsBoolean(); i++) {
      proposeFiller(leader);
      cluster.runFor(SimulationPlan.MILLISECOND);
    }
    return condition.getAsBoolean();
  }

  /** Shuts a node down, which must first answer all requests for changes. */
  void shutDown(final SimulatedNode node) {
    if (node.runs()) {
      cluster.act(node, () -> GroupProcess.of(node).shutDown(() -> requests.checkAnswered(node)));
    }
  }

  /** Wipes a node's disk if the budget allows it. */
  void wipe(final int id) {
    if (wipes < MAX_DRAWS && budget.mayWipe(id)) {
      wipes++;
      supervisor.wipe(cluster.node(id));
    }
  }

  /** Draws a member that matches a filter, or any member if none does. */
  int drawMember(final Configuration configuration, final Predicate<Member> filter) {
    return SimulationPlan.draw(
        configuration,
        configuration.members().stream().anyMatch(filter) ? filter : member -> true,
        random);
  }

  private static List<List<Edit>> mistakes(final Configuration base, final Member leader) {
    final int unknown = base.highestId() + Configuration.MAX_MEMBERS + 1;
    final List<List<Edit>> mistakes =
        new ArrayList<>(
            List.of(
                List.of(new Edit.FormatVersion(base.agreed().formatVersion())),
                List.of(
                    new Edit.Add("new:9000", false),
                    new Edit.Add("new:9000", false),
                    new Edit.Promote(unknown)),
                IntStream.range(0, Configuration.MAX_MEMBERS)
                    .<Edit>mapToObj(i -> new Edit.Add("new" + i + ":9000", false))
                    .toList(),
                List.of(new Edit.Promote(unknown)),
                List.of(new Edit.Remove(unknown)),
                List.of(new Edit.Replace(unknown, "")),
                List.of(new Edit.Replace(leader.id(), leader.address())),
                List.of(new Edit.Replace(leader.id(), ""), new Edit.Demote(leader.id())),
                List.of(new Edit.Add(leader.address(), false)),
                List.of(new Edit.Move(leader.id(), "0.0.0.0:9000")),
                List.of(new Edit.Move(leader.id(), "elsewhere:65535")),
                List.of(new Edit.Setting("mtu", "8192")),
                List.of(new Edit.ApplicationVersion(base.agreed().applicationVersion() - 1)),
                base.members().stream()
                    .<Edit>map(member -> new Edit.Remove(member.id()))
                    .toList()));
    needlessReplacements(base, leader).forEach(edit -> mistakes.add(List.of(edit)));
    if (!hasMajorities(base)) {
      // These quorums need more than one voter.
      mistakes.add(
          base.members().stream()
              .filter(Member::isAcceptor)
              .skip(1)
              .<Edit>map(member -> new Edit.Demote(member.id()))
              .toList());
    }
    return mistakes;
  }

  /** Returns replacements that have been made, keep the node, or name a needed member's address. */
  private static List<Edit> needlessReplacements(final Configuration base, final Member leader) {
    final List<Edit> edits = new ArrayList<>();
    for (int id = 1; id <= base.highestId(); id++) {
      if (base.indexOf(id) < 0) {
        edits.add(new Edit.Replace(id, leader.address()));
      }
    }
    for (final Member member : base.members()) {
      final int predecessor = member.predecessor().id();
      if (predecessor > 0
          && base.indexOf(predecessor) < 0
          && successors(base, predecessor).noneMatch(each -> each.predecessor().isPending())) {
        edits.add(new Edit.Replace(predecessor, ""));
      }
      if (successors(base, member.id()).findAny().isEmpty()) {
        edits.add(new Edit.Replace(member.id(), member.takesPart() ? leader.address() : ""));
      }
    }
    return edits;
  }

  private static Stream<Member> successors(final Configuration base, final int id) {
    return base.members().stream().filter(member -> member.predecessor().id() == id);
  }

  private void edit(final Draft draft, final SimulatedNode leader) {
    final Configuration base = draft.base();
    final int any = drawMember(base, member -> true);
    final int nonVoter = drawMember(base, member -> !member.isAcceptor());
    final int voter = random.nextBoolean() ? leader.id() : drawMember(base, Member::isAcceptor);
    switch (random.nextInt(13)) {
      case 0, 1, 2 -> draft.add(random.nextInt(4) > 0);
      case 3, 4 -> draft.promote(nonVoter);
      case 5 -> draft.promote(nonVoter).remove(voter);
      case 6 -> draft.demote(voter);
      case 7 -> draft.remove(random.nextBoolean() ? any : voter);
      case 8 -> draft.move(any);
      case 9 -> draft.phase2(random.nextInt(base.quorums().acceptors() + 1));
      case 10 -> draft.lease(drawLeaseMs(base));
      case 11 -> draft.toggleRevocation(random.nextInt(3) - 1);
      default ->
          draft.version(
              plan.has(Fault.UPGRADE)
                  ? Math.min(
                      highestVersion(), base.agreed().applicationVersion() + 1 + random.nextInt(2))
                  : 1);
    }
  }

  /** The clock faults keep within the bounds of the plan's lease only. */
  private long drawLeaseMs(final Configuration base) {
    if (base.agreed().lease().durationNs() > 0 && random.nextBoolean()) {
      return 0;
    }
    final long durationNs =
        plan.has(Fault.CLOCK_DRIFT) || plan.has(Fault.CLOCK_JUMP)
            ? plan.lease().durationNs()
            : 1 + random.nextLong(plan.electionNs());
    return (durationNs + SimulationPlan.MILLISECOND - 1) / SimulationPlan.MILLISECOND;
  }

  /**
   * A user's state machine has only one release, so installing code merely restarts a node. Its
   * first version must apply a command, or the run could not show what the upgrade loses.
   */
  private int highestVersion() {
    if (!plan.hasCustomWorkload()) {
      return VersionedMachine.MAX_VERSION;
    }
    return checker.executions().log().isEmpty()
        ? cluster.configuration().agreed().applicationVersion()
        : cluster.members().get(0).newestRelease();
  }

  /** Upgrades all nodes in turn and asks for the activation, or changes the code of one node. */
  private void installCode() {
    final int active = cluster.configuration().agreed().applicationVersion();
    if (random.nextInt(3) > 0) {
      supervisor.install(
          cluster.node(drawMember(cluster.configuration(), member -> true)),
          Math.max(1, active - 1 + random.nextInt(highestVersion() - active + 2)));
    } else if (active < highestVersion()) {
      for (final SimulatedNode node : cluster.members()) {
        if (node.release() <= active && random.nextInt(8) > 0) {
          supervisor.install(node, active + 1);
          cluster.runFor(random.nextLong(plan.heartbeatNs()));
        }
      }
      if (cluster.runUntil(() -> cluster.leader() != null, 2 * plan.electionNs())) {
        request(cluster.leader(), draft(cluster.leader()).version(active + 1));
      }
    }
  }

  /**
   * Asks for a replacement. If the old node does not answer, the coordinator removes it first, so
   * the budget must allow that. A lost node's replacement may take its address.
   */
  void replace(final SimulatedNode leader, final int id) {
    final Configuration base = leader.replica().status().configuration();
    final boolean isLost = budget.lost().contains(id);
    if (hasMajorities(base)
        && budget.needed().size() == 1
        && allows(draft(leader).remove(id).add(true))
        && allows(draft(leader).add(true))) {
      // A member that does not vote would keep its id, so there would be no change to check.
      final boolean keepsAddress = isLost && random.nextBoolean() && base.member(id).isAcceptor();
      final String address = keepsAddress ? "" : clients.contexts().newAddress();
      randomChanges++;
      requestReplacement(leader, id, address);
    }
  }

  /** Asks for an observer to take the place of a server or of another observer. */
  void replace(final SimulatedNode leader, final Member old, final Member observer) {
    final Draft draft = draft(leader).remove(old.id());
    if (old.isServer()) {
      draft.promote(observer.id());
    }
    if ((old.isServer() || !old.takesPart())
        && old.id() != observer.id()
        && cluster.node(observer.id()).isUp()
        && hasMajorities(draft.base())
        && allows(draft)) {
      budget.onRequested(draft.build(0, 0));
      requestReplacement(leader, old.id(), observer.address());
    }
  }

  private void requestReplacement(final SimulatedNode leader, final int id, final String address) {
    clients.supply(COMMANDS_PER_CHANGE);
    requests.send(
        leader,
        new ChangeRequest(
            ++lastRequestId,
            leader.replica().status().configuration().number(),
            8 * plan.electionNs(),
            List.of(new Edit.Replace(id, address))));
  }

  private int drawReplaced(final Configuration base) {
    return drawMember(base, member -> budget.lost().contains(member.id()));
  }

  private static boolean hasMajorities(final Configuration configuration) {
    return configuration.quorums().equals(Quorums.majority(configuration.quorums().acceptors()));
  }
}
