package io.synod.server.internal.membership;

import io.synod.paxos.internal.Configuration;
import io.synod.paxos.internal.Replica;
import io.synod.server.internal.config.Remedies;
import io.synod.server.internal.metrics.Metric;
import io.synod.server.internal.metrics.Metrics;
import io.synod.server.internal.runtime.ErrorLog;
import io.synod.server.internal.runtime.NodeEvent;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import org.agrona.collections.IntHashSet;

/**
 * Publishes a node's view of the membership to other threads, passes the configurations that they
 * have discovered to the replica, and decides when a removed node may end.
 */
public final class MembershipWatch {
  /** The time that a removed node is given to redirect its clients and answer admin requests. */
  private static final long REDIRECT_NS = TimeUnit.SECONDS.toNanos(1);

  /** The sender of a configuration that has not come from a peer. No node has this id. */
  private static final int NO_PEER = 0;

  /**
   * The membership as a node sees it.
   *
   * @param effective the configuration in which the node acts.
   * @param latest the newest configuration that it knows to be chosen.
   * @param isSettled whether the latest configuration is known to have chosen a value.
   * @param hasForeignDisk see {@link Replica#hasForeignDisk}.
   */
  public record View(
      Configuration effective, Configuration latest, boolean isSettled, boolean hasForeignDisk) {}

  private record Discovered(Configuration configuration, boolean isSettled) {}

  private final int nodeId;
  private final Replica replica;
  private final ErrorLog log;
  private final AtomicReference<Discovered> discovered = new AtomicReference<>();

  private final IntHashSet heardIds = new IntHashSet();
  private volatile List<Integer> heard = List.of();
  private volatile View view;
  private int settledNumber;
  private long neededNs;
  private boolean isReleased;
  private boolean mayEnd;

  public MembershipWatch(
      final int nodeId, final Replica replica, final Metrics metrics, final ErrorLog log) {
    this.log = log;
    this.nodeId = nodeId;
    this.replica = replica;
    metrics.register(Metric.CONFIGURATION, () -> replica.configuration().number());
    metrics.register(Metric.MEMBERS, () -> replica.configuration().members().size());
    metrics.register(Metric.VOTERS, () -> replica.configuration().quorums().acceptors());
    metrics.register(Metric.PHASE2_QUORUM, () -> replica.configuration().quorums().phase2());
  }

  /** Tells an operator that a node has a foreign disk. The text follows the node's name. */
  public static String describeForeignDisk(final int nodeId) {
    return "neither votes nor leads, because the cluster knows it with another data directory: "
        + Remedies.replace(nodeId);
  }

  /** Returns the view as of the last millisecond. Any thread may call this after the start. */
  public View view() {
    return view;
  }

  /** Returns the ids of the peers heard since the start. Any thread may call this. */
  public List<Integer> heard() {
    return heard;
  }

  /** Submits a chosen configuration of this cluster. Any thread may call this. */
  public void onDiscovered(final Configuration configuration, final boolean isSettled) {
    discovered.set(new Discovered(configuration, isSettled));
  }

  /** Returns true if the cluster has removed this node and no longer needs it. */
  public boolean isReleased() {
    return isReleased;
  }

  /** Returns true if this node is released and its clients have had time to move. */
  public boolean mayEnd() {
    return mayEnd;
  }

  /** Must follow the replica's start, with the latest configuration that the node knows. */
  public void start(final Configuration latest, final long nowNs) {
    replica.onConfiguration(NO_PEER, latest);
    neededNs = nowNs;
    update();
  }

  public void onHeard(final int from) {
    if (heardIds.add(from)) {
      heard = List.copyOf(heardIds);
    }
  }

  public void doSlowWork(final long nowNs) {
    if (discovered.get() != null) {
      final Discovered found = discovered.getAndSet(null);
      replica.onConfiguration(NO_PEER, found.configuration());
      settledNumber =
          found.isSettled()
              ? Math.max(settledNumber, found.configuration().number())
              : settledNumber;
    }
    update();
    neededNs = isReleased ? neededNs : nowNs;
    mayEnd = nowNs - neededNs >= REDIRECT_NS;
  }

  private void update() {
    final Configuration effective = replica.configuration();
    final Configuration latest = replica.latestConfiguration();
    if (replica.isSettled() || replica.knownChosen() > latest.instance()) {
      settledNumber = latest.number();
    }
    final boolean isSettled = settledNumber == latest.number();
    final boolean hasChanged = view != null && view.effective().number() != effective.number();
    if (hasChanged) {
      log.onInfo(
          NodeEvent.Kind.MEMBERSHIP,
          "applied membership configuration {} after instance {}: {}",
          effective.number(),
          effective.instance(),
          new ConfigurationDiff(view.effective(), effective));
    }
    if (view == null
        || hasChanged
        || view.latest().number() != latest.number()
        || view.isSettled() != isSettled) {
      if (replica.hasForeignDisk() && (view == null || !view.hasForeignDisk())) {
        log.onWarning(describeForeignDisk(nodeId));
      }
      view = new View(effective, latest, isSettled, replica.hasForeignDisk());
      // If an earlier change removed this node, that change was settled before the next was made.
      isReleased =
          latest.hasRemoved(nodeId)
              && (isSettled || Configuration.indexOf(latest.removed(), nodeId) < 0);
    }
  }
}
