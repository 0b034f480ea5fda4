package io.synod.simulator.internal.fault;

import io.synod.paxos.Configuration;
import io.synod.paxos.Member;
import io.synod.server.internal.replica.group.TransferCoordinator;
import io.synod.simulator.SimulationFailure;
import io.synod.simulator.internal.check.SafetyChecker;
import io.synod.simulator.internal.client.SimulatedClients;
import io.synod.simulator.internal.cluster.CrashSignal;
import io.synod.simulator.internal.cluster.Message;
import io.synod.simulator.internal.cluster.SimulatedCluster;
import io.synod.simulator.internal.cluster.SimulatedNetwork;
import io.synod.simulator.internal.cluster.SimulatedNode;
import io.synod.simulator.internal.node.GroupProcess;
import io.synod.simulator.internal.plan.Fault;
import io.synod.simulator.internal.plan.SeededRandom;
import io.synod.simulator.internal.plan.SimulationPlan;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;

/**
 * Injects the faults of a {@link SimulationPlan} at random. It is the simulator's nemesis, in
 * Jepsen's terms. The {@link FaultBudget} limits the lasting damage.
 */
public final class FaultInjector {
  private static final long MILLISECOND = SimulationPlan.MILLISECOND;
  private static final double MAX_LOSS = 0.4;
  private static final double MAX_SHARE = 0.3;
  private static final double MAX_TAIL = 0.1;
  private static final double MAX_ERROR_RATE = 0.1;
  private static final int MAX_RANGES_PER_PAGE = 3;

  /** The narrowest link still carries the heartbeats. */
  private static final long MAX_NS_PER_BYTE = 20_000;

  private final SimulationPlan plan;
  private final FaultBudget budget;
  private final Operator operator;
  private final ChangeNemesis changeNemesis;
  private final SimulatedCluster cluster;
  private final SimulatedClients clients;
  private final SafetyChecker checker;
  private final SeededRandom random;
  private final Set<Integer> lost;
  private final ClockFaults clocks;
  private final boolean replaysFetches;
  private final PartitionedLeader partitionedLeader;
  private final DoubleRestart doubleRestart;
  private final AdminRequests admin;
  private final LatentSectorError sectorError;
  private final CorruptVote corruptVote;
  private final LaggingSuccessor laggingSuccessor;
  private final TornTailFault tornTail;
  private SimulatedNetwork.Filter broken = (from, to, message) -> true;

  public FaultInjector(
      final SimulationPlan plan,
      final SimulatedCluster cluster,
      final SimulatedClients clients,
      final SafetyChecker checker,
      final SeededRandom random) {
    this.plan = plan;
    budget = new FaultBudget(plan, cluster, checker);
    lost = budget.lost();
    operator = new Operator(plan, cluster, clients, checker, budget);
    changeNemesis = new ChangeNemesis(plan, cluster, clients, budget, operator);
    this.cluster = cluster;
    this.clients = clients;
    this.checker = checker;
    this.random = random;
    replaysFetches = random.nextBoolean();
    partitionedLeader = new PartitionedLeader(plan, cluster, clients, random.split());
    doubleRestart = new DoubleRestart(plan, cluster, clients, random.split());
    clocks = new ClockFaults(plan, cluster);
    admin = new AdminRequests(plan, cluster);
    sectorError = new LatentSectorError(plan, cluster);
    corruptVote = new CorruptVote(plan, cluster, operator);
    laggingSuccessor = new LaggingSuccessor(plan, cluster, clients);
    tornTail = new TornTailFault(plan, cluster, clients);
    cluster.network().rangesPerPage(1 + random.nextInt(MAX_RANGES_PER_PAGE));
    cluster.network().remembers(plan.has(Fault.REPLAY) || plan.has(Fault.DUPLICATION));
  }

  public FaultBudget budget() {
    return budget;
  }

  public Operator operator() {
    return operator;
  }

  /** Draws the network, disk, clock and process conditions of the next round. */
  public void change() {
    changeNetwork();
    if (plan.has(Fault.SLOW_SNAPSHOT)) {
      stallTransfers(random.nextBoolean() ? random.nextLong() : 0);
    }
    if (plan.has(Fault.UNLOADABLE_SNAPSHOT) && random.nextInt(3) == 0) {
      final boolean fails = random.nextBoolean();
      cluster.nodes().forEach(node -> node.failsToLoad(fails));
    }
    for (final SimulatedNode node : cluster.nodes()) {
      changeDisk(node);
      clocks.change(node);
      node.startsChangedCode(plan.has(Fault.CHANGED_CODE) && random.nextBoolean());
      final boolean isPaused = node.isUp() && !node.runs();
      cluster.pause(node.id(), plan.has(Fault.PAUSE) && random.nextInt(isPaused ? 2 : 8) == 0);
    }
    final boolean all = plan.has(Fault.CRASH_ALL) && random.nextInt(8) == 0;
    for (final SimulatedNode node : cluster.nodes()) {
      if (node.isUp() && (all || (plan.has(Fault.CRASH) && random.nextInt(6) == 0))) {
        crash(node);
      }
    }
    if (plan.has(Fault.LOST_DISK)
        && plan.fragile() > 0
        && lost.isEmpty()
        && random.nextInt(12) == 0) {
      final SimulatedNode node = cluster.node(plan.fragile());
      if (node.isUp()) {
        crash(node);
      }
      cluster.forgetRestart(node.id());
      lost.add(plan.fragile());
      node.disk().lost();
    }
  }

  /** Injects the faults that happen at a single moment. */
  public void disturb() {
    attemptScripts();
    if (plan.has(Fault.CRASH_IN_STEP) && random.nextInt(3) == 0) {
      cluster.crashAtBoundary(
          1 + random.nextInt(40),
          new CrashSignal(
              random.nextBoolean() ? CrashSignal.NEVER : random.nextLong(2 * plan.retryNs())));
      cluster.crashInAnswer(new CrashSignal(random.nextLong(plan.retryNs())));
    }
    if (plan.has(Fault.CRASH_HOST) && random.nextInt(3) == 0) {
      final SimulatedNode node =
          cluster.node(SimulationPlan.draw(cluster.configuration(), member -> true, random));
      if (budget.spare() > 0
          && node.diskId() != 0
          && !lost.contains(node.id())
          && budget.hasServerBeside(Set.of(node.id()))) {
        cluster.crashHost(node.id());
        cluster.network().bringBackTo(node.id());
      }
    }
    for (final SimulatedNode node : cluster.nodes()) {
      if (!node.isUp() && !lost.contains(node.id()) && random.nextInt(3) > 0) {
        cluster.start(node.id());
      }
      if (plan.has(Fault.CAMPAIGN) && node.isUp()) {
        campaign(node);
      }
    }
    if (plan.has(Fault.DISK_CORRUPTION) && plan.fragile() > 0 && random.nextInt(4) == 0) {
      corrupt(cluster.node(plan.fragile()));
    }
  }

  /** Injects the run's final faults, and returns the nodes that must stay down afterwards. */
  public Set<Integer> finish() {
    if (plan.has(Fault.RECONFIGURATION)) {
      // These faults assume that the members stay the same.
      return Set.of();
    }
    if (plan.has(Fault.LAGGING_SUCCESSOR)) {
      stop(lost);
      laggingSuccessor.finish();
    }
    if (!plan.has(Fault.TORN_TAIL) || !lost.isEmpty()) {
      return Set.of();
    }
    stop(Set.of());
    final int away = tornTail.attempt(budget.spare());
    return away == 0 ? Set.of() : Set.of(away);
  }

  /** Stops all faults. The nodes in {@code dead} stay down or unreachable. */
  public void stop(final Set<Integer> dead) {
    broken = drawBroken(dead);
    operator.supervisor().keepRunning(dead);
    cluster
        .network()
        .delayNs(10_000, MILLISECOND)
        .faults(0, 0, 0, 0)
        .replays(0, message -> false)
        .corrupts(0, 0)
        .narrow(0)
        .cutTcp(0, false)
        .clog((from, to, message) -> 0)
        .refuses((from, message) -> false)
        .filter(broken)
        .ordered(true);
    cluster.crashNoMore();
    clients.network().cut(0, (client, node) -> !dead.contains(node));
    clients.network().faults(0, 0);
    final boolean kills = random.nextBoolean();
    for (final SimulatedNode node : cluster.nodes()) {
      node.disk().refuses(false);
      node.disk().syncDelayNs(MILLISECOND / 10, MILLISECOND);
      node.disk().failSync(false);
      node.disk().diesAtCuts(false);
      node.disk().workerErrorRate(0, random);
      node.disk().stallsState(false);
      node.clock().rate(cluster.nowNs(), 1);
      cluster.pause(node.id(), false);
      node.failsToLoad(false);
      node.startsChangedCode(false);
      if (node.isUp() && GroupProcess.of(node).runsChangedCode()) {
        cluster.crash(node.id());
      }
      if (dead.contains(node.id())) {
        if (node.isUp() && (kills || lost.contains(node.id()))) {
          crash(node);
        }
      } else if (!node.isUp()) {
        cluster.start(node.id());
      }
    }
  }

  /** Partitions a node from all others, after the faults have stopped. */
  void isolate(final int node) {
    restrict((from, to, message) -> from != node && to != node);
  }

  /** Cuts the links that a filter does not pass, after the faults have stopped. */
  void restrict(final SimulatedNetwork.Filter links) {
    cluster
        .network()
        .filter(
            (from, to, message) ->
                links.passes(from, to, message) && broken.passes(from, to, message));
  }

  /** Heals the partition of {@link #isolate} or {@link #restrict}. */
  void rejoin() {
    cluster.network().filter(broken);
  }

  public AdminRequests admin() {
    return admin;
  }

  private void attemptScripts() {
    admin.attempt();
    if (plan.has(Fault.RECONFIGURATION)) {
      operator.attempt();
      if (changeNemesis.attempt()) {
        changeNetwork();
      }
    }
    sectorError.attempt();
    if (laggingSuccessor.attempt() || corruptVote.attempt()) {
      changeNetwork();
    }
    if (plan.has(Fault.VOTE_GAP) && random.nextInt(8) == 0) {
      withLeader(this::leaveGap);
    }
    if (plan.has(Fault.VOTE_GAP) && plan.has(Fault.REORDERING) && random.nextInt(16) == 0) {
      withLeader(this::scatterPromises);
    }
    if (plan.has(Fault.LEADERSHIP_TRANSFER) && random.nextInt(32) == 0) {
      withLeader(this::hinderTransfer);
    }
    if (plan.has(Fault.INTERRUPTED_CATCH_UP) && random.nextInt(16) == 0) {
      withLeader(this::interruptCatchUp);
    }
    if (plan.has(Fault.DISK_CORRUPTION) && plan.fragile() > 0 && random.nextInt(16) == 0) {
      withLeader(this::leaveFragileBehind);
    }
    if (plan.has(Fault.SLOW_SNAPSHOT) && plan.has(Fault.PARTITION) && random.nextInt(8) == 0) {
      withLeader(this::overtakeSave);
    }
    if (plan.has(Fault.PARTITIONED_LEADER) && random.nextInt(3) == 0) {
      partitionedLeader.attempt();
      changeNetwork();
      cluster.nodes().forEach(clocks::change);
    }
    if (plan.has(Fault.DOUBLE_RESTART) && random.nextInt(6) == 0) {
      doubleRestart.attempt();
      changeNetwork();
    }
  }

  /** Runs a script on a calm network, if there is a leader. */
  private void withLeader(final Consumer<SimulatedNode> script) {
    cluster.network().calm();
    if (cluster.runUntil(() -> cluster.leader() != null, 2 * plan.electionNs())) {
      script.accept(cluster.leader());
    }
    changeNetwork();
  }

  /**
   * Loses one proposal but not the next, and cuts the leader off. The disks of the other nodes fill
   * up, or they restart and forget that the instances before the gap are chosen.
   */
  private void leaveGap(final SimulatedNode leader) {
    final long gap = leader.replica().status().tail() + 1;
    cluster
        .network()
        .filter(
            (from, to, message) ->
                !(message instanceof Message.Accept accept && accept.instance() == gap));
    operator.proposeFiller(leader);
    operator.proposeFiller(leader);
    cluster.runFor(plan.retryNs());
    cluster.network().filter((from, to, message) -> from != leader.id() && to != leader.id());
    final boolean fillsDisks = random.nextBoolean();
    for (final SimulatedNode node : cluster.members()) {
      node.disk().refuses(fillsDisks);
      if (!fillsDisks && node != leader && node.isUp()) {
        cluster.crash(node.id());
        cluster.start(node.id());
      }
    }
    cluster.runFor(3 * plan.electionNs());
    cluster.nodes().forEach(this::changeDisk);
  }

  /**
   * Loses every second proposal, so that the next promises have several pages. Only their first
   * pages arrive, repeatedly and out of order.
   */
  private void scatterPromises(final SimulatedNode leader) {
    final SimulatedNetwork network = cluster.network();
    network.filter(
        (from, to, message) ->
            !(message instanceof Message.Accept accept && accept.instance() % 2 == 0));
    for (int i = 0; i < 2 * (MAX_RANGES_PER_PAGE + 1); i++) {
      operator.proposeFiller(leader);
    }
    cluster.runFor(plan.retryNs());
    network
        .delayNs(10_000, 3 * plan.retryNs())
        .faults(0, MAX_SHARE, 0, 0)
        .ordered(false)
        .filter(
            (from, to, message) ->
                from != leader.id()
                    && !(message instanceof Message.Promise promise && promise.page() > 0));
    cluster.runFor(3 * plan.electionNs());
  }

  /** Back-pressures a leader's resignation, and then lets no successor be elected for a while. */
  private void hinderTransfer(final SimulatedNode leader) {
    cluster
        .network()
        .refuses((from, message) -> message instanceof Message.Resign && random.nextBoolean())
        .filter((from, to, message) -> !(message instanceof Message.Prepare));
    admin.requestTransfer(leader, TransferCoordinator.ANY);
    cluster.runFor(5 * plan.electionNs());
    cluster.network().refuses((from, message) -> false);
  }

  /** Lets a node fall far behind, and silences its source after the fetch window has grown. */
  private void interruptCatchUp(final SimulatedNode leader) {
    final int lagging =
        operator.drawMember(cluster.configuration(), member -> member.id() != leader.id());
    final long start = leader.replica().status().tail();
    cluster.network().ordered(true).filter((from, to, message) -> to != lagging);
    operator.fillUntil(leader, () -> false);
    final long middle = (start + leader.replica().status().tail()) / 2;
    cluster
        .network()
        .filter(
            (from, to, message) ->
                !(message instanceof Message.Learn learn && learn.instance() > middle));
    cluster.runFor(2 * plan.electionNs());
  }

  /** Cuts the fragile node off until it must install a snapshot, which its disk then loses. */
  private void leaveFragileBehind(final SimulatedNode leader) {
    final SimulatedNode fragile = cluster.node(plan.fragile());
    if (fragile != leader && fragile.runs()) {
      leaveBehind(leader, fragile);
      fragile.disk().losesInstalled(true);
      cluster.runFor(2 * plan.electionNs());
      fragile.disk().losesInstalled(false);
    }
  }

  /** Makes a node fetch a peer's snapshot while it is still saving an older one. */
  private void overtakeSave(final SimulatedNode leader) {
    final SimulatedNode saver =
        cluster.node(SimulationPlan.draw(cluster.configuration(), Member::isLearner, random));
    if (saver != leader && saver.runs()) {
      cluster.nodes().forEach(node -> node.disk().stallsState(node == saver));
      admin.requestSnapshot(saver);
      leaveBehind(leader, saver);
      cluster
          .network()
          .filter((from, to, message) -> to != saver.id() || !(message instanceof Message.Learn));
      cluster.runFor(2 * plan.electionNs());
      saver.disk().stallsState(false);
      cluster.runFor(plan.electionNs());
    }
  }

  /** Cuts a node off until the leader has compacted the log that it needs. */
  private void leaveBehind(final SimulatedNode leader, final SimulatedNode node) {
    cluster.network().filter((from, to, message) -> from != node.id() && to != node.id());
    operator.fillUntil(
        leader,
        () -> leader.replica().prefix().compactedThrough() > node.replica().status().tail());
    cluster.network().calm();
  }

  /** A failed node that is not killed cannot receive, cannot send, or both. */
  private SimulatedNetwork.Filter drawBroken(final Set<Integer> dead) {
    final boolean deaf = random.nextInt(3) > 0;
    final boolean mute = !deaf || random.nextBoolean();
    return (from, to, message) -> !(mute && dead.contains(from)) && !(deaf && dead.contains(to));
  }

  /** Sometimes starts an election. A node that may not campaign must refuse. */
  private void campaign(final SimulatedNode node) {
    if (!node.mayCampaign()) {
      try {
        node.replica().campaign();
      } catch (final IllegalStateException expected) {
        return;
      }
      throw new SimulationFailure("campaigned although it may not: node=" + node.id());
    }
    if (random.nextInt(8) == 0) {
      cluster.act(node, () -> node.replica().campaign());
    }
  }

  private void crash(final SimulatedNode node) {
    if (node.id() == plan.fragile() && plan.has(Fault.DISK_CORRUPTION) && random.nextBoolean()) {
      corruptNewest(node);
    }
    cluster.crash(node.id(), node.id() == plan.fragile() && plan.has(Fault.DISK_CORRUPTION));
  }

  private void changeNetwork() {
    final SimulatedNetwork network = cluster.network();
    final long sides = random.nextLong();
    network.delayNs(10_000, 10_000 + random.nextLong(3 * MILLISECOND));
    network.faults(
        share(Fault.LOSS, MAX_LOSS),
        share(Fault.DUPLICATION, MAX_SHARE),
        share(Fault.LONG_DELAYS, MAX_TAIL),
        share(Fault.REFUSED_SENDS, MAX_SHARE));
    network.corrupts(share(Fault.CORRUPTION, MAX_SHARE), share(Fault.STRAYS, MAX_SHARE));
    network.ordered(!plan.has(Fault.REORDERING) || random.nextInt(3) == 0);
    network.replays(
        share(Fault.REPLAY, MAX_SHARE),
        message -> replaysFetches || !(message instanceof Message.FetchChosen));
    network.filter(
        plan.has(Fault.PARTITION) && random.nextInt(2) == 0
            ? drawPartition(sides)
            : (from, to, message) -> true);
    if (plan.has(Fault.FULL_LINK)) {
      network.narrow(random.nextBoolean() ? 0 : random.nextLong(MAX_NS_PER_BYTE));
    }
    if (plan.has(Fault.PROTOCOL_CUT)) {
      final int node = SimulationPlan.draw(cluster.configuration(), member -> true, random);
      network.cutTcp(random.nextBoolean() ? 0 : node, random.nextBoolean());
    }
    if (plan.has(Fault.CLOG) && random.nextInt(2) == 0) {
      final long links = random.nextLong();
      final long untilNs = cluster.nowNs() + random.nextLong(plan.roundNs() + 1);
      network.clog((from, to, message) -> bit(links, from * 8 + to) ? untilNs : 0);
    } else {
      network.clog((from, to, message) -> 0);
    }
    clients
        .network()
        .faults(share(Fault.LONG_DELAYS, MAX_TAIL), share(Fault.REFUSED_SENDS, MAX_SHARE));
    if (plan.has(Fault.CLIENT_CUT) && random.nextInt(2) == 0) {
      final long links = random.nextLong();
      // If the nodes are split into two halves, each client may reach only one of them.
      final boolean isAlong = random.nextBoolean();
      clients
          .network()
          .cut(
              random.nextDouble() * MAX_LOSS,
              (client, node) ->
                  isAlong ? bit(sides, node) == bit(links, client) : bit(links, client * 5 + node));
    } else {
      clients.network().cut(0, (client, node) -> true);
    }
  }

  /** Back-pressures the snapshots that some nodes send, but not their offers. */
  private void stallTransfers(final long senders) {
    cluster
        .network()
        .refuses(
            (from, message) ->
                bit(senders, from)
                    && message instanceof Message.SnapshotChunk chunk
                    && chunk.bytes().length > 0);
  }

  private SimulatedNetwork.Filter drawPartition(final long side) {
    final int one = SimulationPlan.draw(cluster.configuration(), member -> true, random);
    return switch (random.nextInt(4)) {
      case 0 -> (from, to, message) -> bit(side, from) == bit(side, to);
      case 1 -> (from, to, message) -> !bit(side, from) || bit(side, to);
      case 2 -> (from, to, message) -> from != one && to != one;
      default -> (from, to, message) -> isNeighbour(from, to);
    };
  }

  /** In a ring every node reaches two others only. */
  private boolean isNeighbour(final int from, final int to) {
    final Configuration configuration = cluster.configuration();
    final int size = configuration.members().size();
    final int distance =
        Math.floorMod(configuration.indexOf(from) - configuration.indexOf(to), size);
    return distance == 1 || distance == size - 1;
  }

  private void changeDisk(final SimulatedNode node) {
    node.disk().refuses(plan.has(Fault.FULL_DISK) && random.nextInt(8) == 0);
    node.disk().failSync(plan.has(Fault.FAILED_SYNC) && random.nextInt(8) == 0);
    node.disk().diesAtCuts(plan.has(Fault.CRASH_IN_STEP));
    node.disk().workerErrorRate(share(Fault.SNAPSHOT_ERROR, MAX_ERROR_RATE), random);
    node.disk().stallsState(plan.has(Fault.SLOW_SNAPSHOT) && random.nextInt(3) == 0);
    if (plan.has(Fault.SLOW_SYNC) && random.nextInt(3) == 0) {
      node.disk().syncDelayNs(MILLISECOND, random.nextLong(2 * plan.electionNs()) + 1);
    } else if (!plan.isDurable() && plan.has(Fault.CRASH_HOST)) {
      // Nothing waits for this fsync. The slower it is, the more votes a host crash loses.
      node.disk().syncDelayNs(MILLISECOND, random.nextLong(4 * plan.roundNs()) + 1);
    } else {
      node.disk().syncDelayNs(MILLISECOND / 20, 2 * MILLISECOND);
    }
  }

  /** Corrupts the newest record, which is the hard case because no later record refers to it. */
  private static void corruptNewest(final SimulatedNode node) {
    final long newest = node.replica().status().tail();
    if (node.disk().value(newest) != null) {
      node.disk().corrupt(newest);
    }
  }

  /** Corrupts some records of a node that the quorums do not need. */
  private void corrupt(final SimulatedNode node) {
    final List<Long> held = new ArrayList<>();
    for (int i = 0; i < 4; i++) {
      // Half of the choices are among the newest instances, which may not be chosen yet.
      final long highest = checker.highestChosen();
      final long instance =
          random.nextBoolean()
              ? Math.max(1, highest + 4 - random.nextLong(8))
              : 1 + random.nextLong(1 + highest);
      if (node.disk().value(instance) != null) {
        held.add(instance);
      }
    }
    held.forEach(node.disk()::corrupt);
  }

  private double share(final Fault fault, final double max) {
    return plan.has(fault) && random.nextBoolean() ? random.nextDouble() * max : 0;
  }

  private static boolean bit(final long bits, final int index) {
    return (bits >>> (index & 63) & 1) != 0;
  }
}
