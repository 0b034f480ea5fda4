package io.synod.simulator.internal.check;

import io.synod.paxos.Configuration;
import io.synod.paxos.ConfigurationCodec;
import io.synod.paxos.Member;
import io.synod.server.internal.statemachine.ServiceTimeouts;
import io.synod.simulator.SimulationFailure;
import io.synod.simulator.internal.cluster.Message;
import io.synod.simulator.internal.cluster.PeerEndpoint;
import io.synod.simulator.internal.cluster.SimulatedClock;
import io.synod.simulator.internal.cluster.SimulatedCluster;
import io.synod.simulator.internal.cluster.SimulatedNode;
import io.synod.simulator.internal.plan.SimulationPlan;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.IntPredicate;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Checks the cluster time of every value against the true time at which it was proposed. A wall
 * clock is correct if it has always been within half the maximum skew of the true time.
 *
 * <ul>
 *   <li>Unless a majority of some configuration's clocks is wrong, cluster time is at most one skew
 *       ahead of a correct clock. Otherwise it is at most one skew ahead of the latest clock.
 *       Monotonic clocks that run fast or jump add what {@link #monotonicGainNs} allows.
 *   <li>If the leader has current samples of a majority of correct clocks, cluster time is at most
 *       one skew and the age of a sample behind them.
 * </ul>
 */
public final class ClusterTimeCheck {
  /** The error up to which a wall clock is correct. */
  public static final long MAX_ERROR_NS = SimulationPlan.MAX_CLOCK_SKEW_NS / 2;

  /** A node may take this long to use a new sample, or to discard an old one. */
  private static final long UPDATE_NS = 25 * SimulationPlan.MILLISECOND;

  private static final long SAMPLE_AGE_NS = ServiceTimeouts.MAX_CLOCK_SAMPLE_AGE_NS + UPDATE_NS;

  /** The times that the proposals of an instance may carry. */
  private record Bounds(long trueNs, long minNs, long maxNs) {
    Bounds join(final Bounds other) {
      return new Bounds(other.trueNs, Math.min(minNs, other.minNs), Math.max(maxNs, other.maxNs));
    }
  }

  private final SimulatedCluster cluster;
  private final List<SimulatedNode> nodes = new ArrayList<>();
  private final Map<Long, Bounds> bounds = new HashMap<>();
  private long trueOffsetNs;
  private int firstConfiguration = 1;
  private long timeNs;

  ClusterTimeCheck(final SimulatedCluster cluster) {
    this.cluster = cluster;
    cluster.forEachNode(nodes::add);
  }

  /** Returns the true time in nanoseconds since 1970. */
  public long trueNs() {
    return SimulatedClock.EPOCH_NS + trueOffsetNs + cluster.nowNs();
  }

  /** Returns the furthest that any wall clock has been ahead of the simulated time. */
  public long maxOffsetNs() {
    return nodes.stream().mapToLong(node -> node.clock().maxOffsetNs()).max().orElseThrow();
  }

  /**
   * Moves the true time ahead, and forgets the past errors of all clocks. No node may have a sample
   * from before the clocks were last set.
   */
  public void restart(final long offsetNs) {
    trueOffsetNs = offsetNs;
    firstConfiguration = cluster.configuration().number();
    nodes.retainAll(cluster.nodes());
    nodes.forEach(node -> node.clock().forgetErrors(cluster.nowNs()));
  }

  /** Returns true if a majority of the clocks of some configuration has been wrong. */
  private boolean hasWrongMajority() {
    return configurations().stream().anyMatch(each -> isMajority(each, id -> !isCorrect(id)));
  }

  /** Called when any node applies a value, with the cluster time after that value. */
  void onApplied(final long instance, final byte[] value, final long appliedNs) {
    final Bounds allowed = bounds.remove(instance);
    if (allowed == null
        || value.length == 0
        || ConfigurationCodec.isChange(new UnsafeBuffer(value), 0, value.length)) {
      return;
    }
    if (appliedNs < allowed.minNs || appliedNs > Math.max(timeNs, allowed.maxNs)) {
      throw new SimulationFailure(
          "cluster time has left the correct clocks: instance="
              + instance
              + " error="
              + (appliedNs - allowed.trueNs) / SimulationPlan.MILLISECOND
              + " ms");
    }
    timeNs = Math.max(timeNs, appliedNs);
  }

  private long maxTimeNs() {
    final long aheadNs =
        hasWrongMajority() ? Math.max(MAX_ERROR_NS, maxOffsetNs() - trueOffsetNs) : MAX_ERROR_NS;
    return trueNs() + aheadNs + SimulationPlan.MAX_CLOCK_SKEW_NS + monotonicGainNs();
  }

  /**
   * A monotonic clock only extends a sample until it expires. While cluster time is ahead, it also
   * advances by half of each short jump. A leader that needs no majority may have no samples.
   */
  private long monotonicGainNs() {
    long driftNs = 0;
    long jumpsNs = 0;
    for (final SimulatedNode node : nodes) {
      driftNs += node.clock().driftGainNs(cluster.nowNs());
      jumpsNs += node.clock().shortJumpsNs();
    }
    return configurations().stream()
            .anyMatch(each -> each.quorums().phase2() <= each.quorums().acceptors() / 2)
        ? driftNs + jumpsNs
        : Math.min(driftNs + jumpsNs, SAMPLE_AGE_NS + jumpsNs / 2);
  }

  private List<Configuration> configurations() {
    return cluster.history().from(firstConfiguration);
  }

  private boolean isCorrect(final int id) {
    return nodes.stream()
        .filter(node -> node.id() == id)
        .allMatch(
            node ->
                node.clock().minOffsetNs() >= trueOffsetNs - MAX_ERROR_NS
                    && node.clock().maxOffsetNs() <= trueOffsetNs + MAX_ERROR_NS);
  }

  private static boolean isMajority(final Configuration configuration, final IntPredicate ids) {
    return configuration.members().stream()
            .filter(Member::isAcceptor)
            .filter(member -> ids.test(member.id()))
            .count()
        > configuration.quorums().acceptors() / 2;
  }

  /** Returns an observer for a node's process, which is starting now. */
  public Incarnation of(final SimulatedNode node) {
    return new Incarnation(node);
  }

  /** Observes the clock samples and the proposals of one process. */
  public final class Incarnation implements PeerEndpoint.Observer {
    /** A peer's samples have been current since a time. Both times are of the monotonic clock. */
    private record Samples(long sinceNs, long lastProbeNs) {}

    private final SimulatedNode node;
    private final long startNs;
    private final Map<Integer, Samples> samples = new HashMap<>();

    private Incarnation(final SimulatedNode node) {
      this.node = node;
      startNs = clockNs();
    }

    /** Called before the node proposes a new value. */
    public void onProposing(final long instance) {
      final boolean hearsCorrectMajority =
          isMajority(
              node.replica().status().latestConfiguration(),
              id -> isCorrect(id) && (id == node.id() || isSampled(id)));
      // The monotonic clock that ages a sample may run at half speed.
      final long behindNs = MAX_ERROR_NS + SimulationPlan.MAX_CLOCK_SKEW_NS + 2 * SAMPLE_AGE_NS;
      final long minNs = hearsCorrectMajority ? trueNs() - behindNs : Long.MIN_VALUE;
      bounds.merge(instance, new Bounds(trueNs(), minNs, maxTimeNs()), Bounds::join);
    }

    @Override
    public void onSend(final int to, final Message message, final boolean isSent) {}

    @Override
    public void afterReceive(final int from, final Message message) {
      if (message instanceof Message.ClockProbe probe
          && probe.isReply()
          && probe.originNs() > startNs) {
        final Samples known = samples.get(from);
        samples.put(
            from,
            isCurrent(known)
                ? new Samples(known.sinceNs, Math.max(known.lastProbeNs, probe.originNs()))
                : new Samples(clockNs(), probe.originNs()));
      }
    }

    private boolean isSampled(final int id) {
      return isCurrent(samples.get(id)) && clockNs() - samples.get(id).sinceNs > UPDATE_NS;
    }

    private boolean isCurrent(final Samples known) {
      return known != null
          && clockNs() - known.lastProbeNs < ServiceTimeouts.MAX_CLOCK_SAMPLE_AGE_NS;
    }

    private long clockNs() {
      return node.clock().peekNs(cluster.nowNs());
    }
  }
}
