package io.synod.simulator.internal.fault;

import io.synod.paxos.SafetyViolationException;
import io.synod.simulator.SimulationFailure;
import io.synod.simulator.internal.client.SimulatedClients;
import io.synod.simulator.internal.cluster.Message;
import io.synod.simulator.internal.cluster.SimulatedCluster;
import io.synod.simulator.internal.cluster.SimulatedNode;
import io.synod.simulator.internal.cluster.SimulatedStore;
import io.synod.simulator.internal.plan.Fault;
import io.synod.simulator.internal.plan.SeededRandom;
import io.synod.simulator.internal.plan.SimulationPlan;
import java.util.List;

/**
 * Ends some runs with a follower whose disk is rolled back to an image from before its last starts.
 * While the leader stays, that node must stop, however often it has started from the image.
 */
public final class RolledBackDisk {
  private static final int MAX_STARTS = 3;
  private static final int COMMANDS = 2;
  private static final long TIMEOUT_NS = 20_000 * SimulationPlan.MILLISECOND;

  private final SimulationPlan plan;
  private final SimulatedCluster cluster;
  private final SimulatedClients clients;
  private final FaultInjector faults;
  private final StableLeaderCheck stable;
  private SimulatedNode node;
  private boolean isNamed;
  private boolean losesHeartbeats;

  public RolledBackDisk(
      final SimulationPlan plan,
      final SimulatedCluster cluster,
      final SimulatedClients clients,
      final FaultInjector faults,
      final StableLeaderCheck stable) {
    this.plan = plan;
    this.cluster = cluster;
    this.clients = clients;
    this.faults = faults;
    this.stable = stable;
  }

  /** Returns true if a disk was rolled back. The run must then end, because its node is lost. */
  public boolean attempt() {
    if (!plan.has(Fault.ROLLED_BACK_DISK)) {
      return false;
    }
    stable.awaitLastingLeader();
    final List<SimulatedNode> followers = stable.live().stream().filter(this::isSuitable).toList();
    if (followers.isEmpty()) {
      return false;
    }
    final SeededRandom random = plan.random("rolled-back disk");
    final long ballot = stable.leadingBallot();
    node = followers.get(random.nextInt(followers.size()));
    faults.restrict(this::passes);

    cluster.crash(node.id());
    final Runnable rollBack = node.store().image();
    start(1 + random.nextInt(MAX_STARTS));
    if (!cluster.runUntil(() -> isNamed, TIMEOUT_NS)) {
      throw new SimulationFailure("the leader has not heard a restarted node: node=" + node.id());
    }
    // Let the heartbeats arrive that name an incarnation from before the image.
    cluster.runFor(plan.electionNs());
    cluster.crash(node.id());
    rollBack.run();
    start(1 + random.nextInt(MAX_STARTS));

    if (!stops(random.nextBoolean()) && stable.leadingBallot() == ballot) {
      throw new SimulationFailure(
          "a node whose disk was rolled back did not stop: node=" + node.id());
    }
    cluster.crash(node.id());
    return true;
  }

  private boolean isSuitable(final SimulatedNode each) {
    return each != cluster.leader()
        && each.disk() instanceof SimulatedStore
        && each.memberOf(cluster.configuration()).isAcceptor()
        && stable.isReplaceable(each);
  }

  /** Only the last of these incarnations lives long enough to send a message. */
  private void start(final int times) {
    for (int i = 1; i < times; i++) {
      node.disk().opened();
    }
    cluster.start(node.id());
  }

  private boolean stops(final boolean getsAcceptsFirst) {
    try {
      losesHeartbeats = getsAcceptsFirst;
      clients.extend(COMMANDS);
      cluster.runFor(plan.electionNs());
      losesHeartbeats = false;
      cluster.runFor(2 * plan.electionNs());
      return false;
    } catch (final SafetyViolationException ex) {
      if (!ex.getMessage().contains("older copy")
          || !ex.getMessage().contains("incarnation=" + node.incarnation() + " ")) {
        throw ex;
      }
      return true;
    }
  }

  private boolean passes(final int from, final int to, final Message message) {
    if (to == node.id() && message instanceof Message.Heartbeat heartbeat) {
      isNamed |= heartbeat.incarnations().contains(node.incarnation());
      return !losesHeartbeats;
    }
    return true;
  }
}
