package io.synod.simulator.internal.fault;

import io.synod.paxos.Configuration;
import io.synod.paxos.Introduction;
import io.synod.paxos.Member;
import io.synod.server.internal.replica.membership.Introductions;
import io.synod.server.internal.replica.membership.MembershipWatch;
import io.synod.simulator.SimulationFailure;
import io.synod.simulator.internal.check.SafetyChecker;
import io.synod.simulator.internal.client.SimulatedClients;
import io.synod.simulator.internal.cluster.SimulatedCluster;
import io.synod.simulator.internal.cluster.SimulatedNode;
import io.synod.simulator.internal.node.GroupProcess;
import io.synod.simulator.internal.node.SimulatedSigner;
import io.synod.simulator.internal.plan.ChangeFeature;
import io.synod.simulator.internal.plan.Fault;
import io.synod.simulator.internal.plan.SeededRandom;
import io.synod.simulator.internal.plan.SimulationPlan;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;

/**
 * Does for the simulated nodes what their hosts do in production. It starts a node that has been
 * added, ends one that has been removed, restarts one at its new address or with other code, and
 * carries the requests with which nodes ask each other for the configuration.
 */
public final class Supervisor {

  private final SimulationPlan plan;
  private final SimulatedCluster cluster;
  private final SimulatedClients clients;
  private final SafetyChecker checker;
  private final Set<Integer> lost;
  private final SeededRandom random;
  private final Set<SimulatedNode> joining = new LinkedHashSet<>();

  /** The nodes that stay down or unreachable, or null until the faults stop. */
  private Set<Integer> dead;

  Supervisor(
      final SimulationPlan plan,
      final SimulatedCluster cluster,
      final SimulatedClients clients,
      final SafetyChecker checker,
      final FaultBudget budget) {
    this.plan = plan;
    this.cluster = cluster;
    this.clients = clients;
    this.checker = checker;
    lost = budget.lost();
    random = new SeededRandom(SeededRandom.mix(plan.seed() ^ 0x5C0B));
    if (plan.has(Fault.RECONFIGURATION)) {
      clients.schedule(plan.heartbeatNs(), this::tick);
      clients.schedule(MembershipWatch.ASK_INTERVAL_NS, this::discover);
    }
  }

  /** Prepares the nodes that a change adds. They start once a seed lists them. */
  void onChosen(final Configuration next) {
    for (final Member member : next.members()) {
      clients.contexts().bind(member);
      if (cluster.node(member.id()) == null) {
        final SimulatedNode node = cluster.join(member.id(), next);
        node.inService(false);
        node.release(next.agreed().applicationVersion());
        joining.add(node);
      }
    }
  }

  /** Keeps all nodes running from now on, except the given ones. */
  void keepRunning(final Set<Integer> except) {
    dead = except;
  }

  /** Replaces a node's disk with a blank one, and starts it with its old id and address. */
  void wipe(final SimulatedNode node) {
    final Configuration known = newestKnown();
    if (node.isInService() && known.indexOf(node.id()) >= 0) {
      if (node.isUp()) {
        cluster.crash(node.id());
      }
      cluster
          .history()
          .note(
              ChangeFeature.VOTER_WIPED,
              node.memberOf(known).isAcceptor()
                  && known.member(node.id()).diskId() != Member.BOOTSTRAP_DISK);
      cluster.join(node.id(), known);
      cluster.start(node.id());
    }
  }

  /** Restarts a node with code that supports the application versions from 1 to the given one. */
  void install(final SimulatedNode node, final int release) {
    cluster.history().note(ChangeFeature.CODE_ROLLED_BACK, node.isUp() && release < node.release());
    node.release(release);
    restart(node);
  }

  /**
   * Returns true if every live member runs as the latest configuration requires, and every live
   * node that was removed has exited.
   */
  public boolean hasConverged() {
    final Configuration latest = cluster.configuration();
    for (final SimulatedNode node : cluster.nodes()) {
      final int index = latest.indexOf(node.id());
      final boolean isRight =
          index < 0
              ? !node.isInService()
              : node.isUp()
                  && node.address().equals(latest.members().get(index).address())
                  && node.replica().status().configuration().number() == latest.number();
      if (!isRight && !isDead(node)) {
        return false;
      }
    }
    return true;
  }

  private void tick() {
    clients.schedule(plan.heartbeatNs(), this::tick);
    final Configuration known = newestKnown();
    for (final SimulatedNode node : cluster.nodes()) {
      if (joining.contains(node) && hasSeed(node)) {
        joining.remove(node);
        node.inService(true);
        if (!isDead(node) && random.nextInt(4) > 0) {
          cluster.start(node.id());
        }
      }
      if (!node.isInService() || isDead(node)) {
        continue;
      }
      // A removed node is still needed, and the change before its removal may have moved it.
      final int peer = Configuration.indexOf(known.peers(), node.id());
      if (peer >= 0 && !known.peers().get(peer).address().equals(node.address())) {
        cluster.history().note(ChangeFeature.NODE_MOVED, true);
        node.address(known.peers().get(peer).address());
        restart(node);
      }
      if (dead != null && !node.isUp()) {
        cluster.start(node.id());
      }
      if (node.runs()) {
        watch(node);
      }
    }
    if (cluster.configuration().number() > 1) {
      clients.rescue(this::isLiveMember);
    }
  }

  private void watch(final SimulatedNode node) {
    final MembershipWatch watch = watchOf(node);
    if (watch.isReleased()) {
      checkReleased(node);
      // An operator may switch the node off before it has ended by itself.
      if (watch.mayEnd() || random.nextInt(8) == 0) {
        switchOff(node);
      }
    } else if (dead != null && isStranded(node)) {
      switchOff(node);
    }
  }

  /** No member tells a node of its removal. If it knows none of them, the operator must stop it. */
  private boolean isStranded(final SimulatedNode node) {
    final Configuration latest = cluster.configuration();
    return latest.hasRemoved(node.id())
        && checker.isChosen(latest.instance() + 1)
        && watchOf(node).view().latest().peers().stream().noneMatch(this::isLiveMember);
  }

  /** Returns true if a node is still a member, has the same address, and will run. */
  private boolean isLiveMember(final Member known) {
    final Configuration latest = cluster.configuration();
    return latest.indexOf(known.id()) >= 0
        && latest.member(known.id()).address().equals(known.address())
        && !isDead(cluster.node(known.id()));
  }

  private void switchOff(final SimulatedNode node) {
    cluster.crash(node.id());
    cluster.note("node " + node.id() + " has been removed and stays down");
    node.inService(false);
  }

  /** Returns true if a joining node can reach a node whose configuration lists it. */
  private boolean hasSeed(final SimulatedNode node) {
    return cluster.nodes().stream()
        .filter(seed -> seed.runs() && watchOf(seed).view().confirmed().indexOf(node.id()) >= 0)
        .anyMatch(seed -> cluster.network().connectsByTcp(node.id(), listed(seed)));
  }

  /** Does the work of {@code ConfigurationSearch}, for nodes whose settings name no seeds. */
  private void discover() {
    clients.schedule(MembershipWatch.ASK_INTERVAL_NS, this::discover);
    for (final SimulatedNode node : cluster.nodes()) {
      if (node.runs()) {
        final List<Member> silent = GroupProcess.of(node).group().health().contact().down();
        for (final Member asked : watchOf(node).nextToAsk(silent)) {
          if (asked.id() != node.id() && cluster.network().connectsByTcp(node.id(), asked)) {
            ask(node, watchOf(cluster.node(asked.id())), asked.id());
          }
        }
        if (plan.membersUseTls()) {
          answerAsStrangers(node);
        }
      }
    }
  }

  /**
   * Answers a node with the certificate of an address that was never listed, and of each one whose
   * removal the node knows. They show all real introductions, and one that they sign themselves.
   */
  private void answerAsStrangers(final SimulatedNode node) {
    final Set<String> strangers = new TreeSet<>(Set.of("stranger:1"));
    final int known = watchOf(node).view().confirmed().number();
    for (final Configuration each : cluster.history().from(1)) {
      final List<String> addresses = each.peers().stream().map(Member::address).toList();
      if (each.number() < known) {
        strangers.addAll(addresses);
      } else {
        addresses.forEach(strangers::remove);
      }
    }
    final Configuration latest = cluster.configuration();
    final int number = latest.number() + 1;
    for (final String address : strangers) {
      final List<Introduction> shown = new ArrayList<>(latest.introductions());
      final String statement = Introductions.statement(number, address);
      shown.add(
          new Introduction(number, address, new SimulatedSigner(() -> address).sign(statement)));
      if (watchOf(node).onDiscovered(address, latest.withIntroductions(shown), false)) {
        throw new SimulationFailure("node " + node.id() + " trusts the stranger " + address);
      }
    }
  }

  private void ask(final SimulatedNode node, final MembershipWatch asked, final int askedId) {
    final Configuration known = watchOf(node).view().latest();
    final MembershipWatch.View answer = asked.view();
    asked.onAsked(node.address(), listed(node), watchOf(node).view().confirmed().number());
    final String sender = plan.membersUseTls() ? cluster.node(askedId).address() : null;
    if (sender == null || Configuration.indexOf(answer.listed(), node.id()) >= 0) {
      watchOf(node).onDiscovered(sender, answer.confirmed(), answer.isConfirmedSettled());
    } else if (answer.hasReleased(node.id())) {
      watchOf(node).onReleased();
    }
    cluster
        .history()
        .note(
            ChangeFeature.REMOVED_NODE_RETURNED,
            answer.confirmed().hasRemoved(node.id()) && !known.hasRemoved(node.id()));
    cluster
        .history()
        .note(
            ChangeFeature.UNKNOWN_MEMBER_ASKED, Configuration.indexOf(known.peers(), askedId) < 0);
  }

  private static Member listed(final SimulatedNode node) {
    return node.self().withAddress(node.address());
  }

  private static MembershipWatch watchOf(final SimulatedNode node) {
    return GroupProcess.of(node).group().membership();
  }

  private void checkReleased(final SimulatedNode node) {
    final Configuration removal =
        cluster.history().from(1).stream()
            .filter(each -> Configuration.indexOf(each.removed(), node.id()) >= 0)
            .findFirst()
            .orElse(null);
    if (removal == null || !checker.isChosen(removal.instance() + 1)) {
      throw new SimulationFailure(
          "a node may exit although the cluster still needs it: node=" + node.id());
    }
  }

  /** Returns the newest configuration that a live node has sealed, or knows while it runs. */
  private Configuration newestKnown() {
    int number = 1;
    for (final SimulatedNode node : cluster.nodes()) {
      if (!isDead(node)) {
        number =
            Math.max(
                number,
                node.isUp()
                    ? node.replica().status().latestConfiguration().number()
                    : node.sealedNumber());
      }
    }
    return cluster.history().from(number).get(0);
  }

  private void restart(final SimulatedNode node) {
    if (node.isUp()) {
      cluster.crash(node.id());
      cluster.start(node.id());
    }
  }

  private boolean isDead(final SimulatedNode node) {
    return lost.contains(node.id()) || (dead != null && dead.contains(node.id()));
  }
}
