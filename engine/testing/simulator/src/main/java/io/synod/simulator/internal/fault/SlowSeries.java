package io.synod.simulator.internal.fault;

import io.synod.api.ReadConsistency;
import io.synod.simulator.SimulationFailure;
import io.synod.simulator.internal.check.Scan;
import io.synod.simulator.internal.client.ScanningClient;
import io.synod.simulator.internal.client.SimulatedClients;
import io.synod.simulator.internal.cluster.SimulatedCluster;
import io.synod.simulator.internal.cluster.SimulatedNode;
import io.synod.simulator.internal.plan.Fault;
import io.synod.simulator.internal.plan.SeededRandom;
import io.synod.simulator.internal.plan.SimulationPlan;
import java.util.ArrayList;
import java.util.List;
import java.util.function.LongSupplier;
import java.util.stream.Stream;

/**
 * Injects {@link Fault#SLOW_SERIES}. Slow hosts and stuck event feeds recover with the other
 * faults. The scans continue, because the cluster must elect a leader and commit in spite of them.
 */
public final class SlowSeries {
  private static final int MAX_ELECTION_TIMEOUTS = 3;
  private static final int MAX_WINDOW = 32;
  private static final long TIMEOUT_NS = 60_000 * SimulationPlan.MILLISECOND;

  private final SimulationPlan plan;
  private final SimulatedCluster cluster;
  private final SimulatedClients clients;
  private final SeededRandom random;
  private final List<ScanningClient> scanners = new ArrayList<>();

  public SlowSeries(
      final SimulationPlan plan, final SimulatedCluster cluster, final SimulatedClients clients) {
    this.plan = plan;
    this.cluster = cluster;
    this.clients = clients;
    random = plan.random("slow series");
  }

  /** Sometimes replaces the current series. A series usually lasts for several rounds. */
  public void change() {
    if (!plan.has(Fault.SLOW_SERIES) || random.nextInt(4) > 0) {
      return;
    }
    stop();
    switch (random.nextInt(4)) {
      case 0 -> startScans(random.nextInt(4) == 0 ? drawHangNs() : drawDurationNs());
      case 1 -> {
        final long durationNs = drawDurationNs() >> random.nextInt(8);
        final double share = random.nextBoolean() ? 1 : random.nextDouble();
        for (final SimulatedNode node : drawNodes()) {
          cluster.note("the callbacks of node " + node.id() + " become slow");
          node.callbackNs(() -> random.chance(share) ? durationNs : 0);
        }
      }
      case 2 -> {
        for (final SimulatedNode node : drawNodes()) {
          cluster.note("the event feed of node " + node.id() + " is stuck");
          node.feedStuck(true);
        }
      }
      default -> cluster.note("no callback is slow");
    }
  }

  /** Checks that a value is chosen during scans. The other faults must have just stopped. */
  public void checkRecovery(final LongSupplier chosenCount) {
    if (!plan.has(Fault.SLOW_SERIES)) {
      return;
    }
    stop();
    startScans(drawDurationNs());
    final long before = chosenCount.getAsLong();
    if (!cluster.runUntil(
        () -> chosenCount.getAsLong() > before || clients.areDone(), TIMEOUT_NS)) {
      throw new SimulationFailure("nothing commits during a series of slow queries");
    }
    stop();
  }

  private void startScans(final long durationNs) {
    final Scan scan = new Scan(durationNs, random.nextInt(4) == 0);
    final ReadConsistency consistency =
        random.nextInt(4) == 0 ? ReadConsistency.LINEARIZABLE : ReadConsistency.STALE;
    for (final SimulatedNode node : drawNodes()) {
      cluster.note("a client sends slow queries to node " + node.id());
      for (int i = random.nextInt(2); i >= 0; i--) {
        final int window = 1 + random.nextInt(MAX_WINDOW);
        scanners.add(new ScanningClient(clients.network(), node.id(), scan, consistency, window));
      }
    }
  }

  private void stop() {
    scanners.forEach(ScanningClient::close);
    scanners.clear();
    for (final SimulatedNode node : cluster.nodes()) {
      node.callbackNs(() -> 0);
      node.feedStuck(false);
    }
  }

  private long drawDurationNs() {
    return SimulationPlan.MILLISECOND + random.nextLong(MAX_ELECTION_TIMEOUTS * plan.electionNs());
  }

  private long drawHangNs() {
    return plan.callbackTimeoutNs() + drawDurationNs();
  }

  /** Returns the leader, any one node with a state machine, or all of those. */
  private List<SimulatedNode> drawNodes() {
    final List<SimulatedNode> learners =
        cluster.members().stream().filter(node -> node.self().isLearner()).toList();
    return switch (random.nextInt(3)) {
      case 0 -> Stream.ofNullable(cluster.leader()).toList();
      case 1 -> List.of(learners.get(random.nextInt(learners.size())));
      default -> learners;
    };
  }
}
