package io.synod.server.internal.replica.membership;

import io.synod.paxos.Configuration;
import io.synod.paxos.Member;
import io.synod.paxos.Replica;
import io.synod.paxos.ReplicaStatus;
import io.synod.server.internal.config.Remedies;
import io.synod.server.internal.replica.ReplicaTimeouts;
import io.synod.server.internal.runtime.ErrorLogger;
import io.synod.server.internal.runtime.NodeEvent;
import io.synod.server.internal.runtime.metrics.Metric;
import io.synod.server.internal.runtime.metrics.Metrics;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Stream;

/**
 * Publishes a node's view of the membership to other threads, passes the configurations that they
 * have discovered to the replica, and decides when a removed node may end.
 *
 * <p>A node that has missed changes may have no stream to any current member, so the nodes also ask
 * each other for their views outside the peer network. This class decides whom to ask. A request
 * names its caller, which lets a member find a node that does not know it.
 */
public final class MembershipWatch {
  /** The interval between two calls of {@link #nextToAsk}. */
  public static final long ASK_INTERVAL_NS = TimeUnit.MILLISECONDS.toNanos(500);

  /** Asking allocates, so a node that has a leader asks only once in this many intervals. */
  private static final int INTERVALS_WITH_LEADER = 10;

  /** The sender of a configuration that has not come from a peer. No node has this id. */
  private static final int NO_PEER = 0;

  /**
   * The membership as a node sees it.
   *
   * @param effective the configuration in which the node acts.
   * @param confirmed the newest configuration that its own log or data directory records.
   * @param latest the newest configuration that it believes to be chosen, which a peer may have
   *     claimed falsely.
   * @param isSettled whether the latest configuration is known to have chosen a value.
   * @param hasForeignDisk see {@link ReplicaStatus#hasForeignDisk}.
   */
  public record View(
      Configuration effective,
      Configuration confirmed,
      Configuration latest,
      boolean isSettled,
      boolean hasForeignDisk) {
    /** Returns true if the confirmed configuration is the latest, and is known to be settled. */
    public boolean isConfirmedSettled() {
      return isSettled && confirmed.equals(latest);
    }

    /** Returns true if the cluster has certainly removed a node and no longer needs it. */
    public boolean hasReleased(final int id) {
      return id != NO_PEER
          && confirmed.hasRemoved(id)
          && (isConfirmedSettled() || Configuration.indexOf(confirmed.removed(), id) < 0);
    }

    /** Returns the members, and the removed nodes that the cluster may still need. */
    public List<Member> listed() {
      return latest.peers().stream().filter(peer -> !hasReleased(peer.id())).toList();
    }

    /** Returns the revoked certificates. A peer's claim can add to them, but not undo one. */
    public List<Long> revoked() {
      return confirmed.number() == latest.number()
          ? confirmed.agreed().revoked()
          : Stream.concat(confirmed.agreed().revoked().stream(), latest.agreed().revoked().stream())
              .toList();
    }
  }

  private record Discovered(Configuration configuration, boolean isSettled) {}

  private static final Comparator<Discovered> NEWEST_LAST =
      Comparator.comparingInt((Discovered each) -> each.configuration().number())
          .thenComparing(Discovered::isSettled);

  private final int nodeId;
  private final Replica replica;
  private final Introductions introductions;
  private final ErrorLogger logger;
  private final AtomicReference<Discovered> discovered = new AtomicReference<>();

  /** The nodes that claim to be ahead, by name, so that no caller can crowd out another. */
  private final Map<String, Member> callers = new ConcurrentHashMap<>();

  private volatile View view;
  private volatile boolean isLost;
  private volatile boolean isToldReleased;
  private int intervals;
  private int settledNumber;
  private long neededNs;
  private boolean isReleased;
  private boolean mayEnd;

  /** The instance that a joining node must apply before it serves reads; -1 until it is known. */
  private long catchUpTarget;

  public MembershipWatch(
      final int nodeId,
      final Replica replica,
      final Introductions introductions,
      final Metrics metrics,
      final ErrorLogger logger) {
    this.logger = logger;
    this.nodeId = nodeId;
    this.replica = replica;
    this.introductions = introductions;
    metrics.register(Metric.CONFIGURATION, () -> replica.status().configuration().number());
    metrics.register(Metric.MEMBERS, () -> replica.status().configuration().members().size());
    metrics.register(Metric.VOTERS, () -> replica.status().configuration().quorums().acceptors());
    metrics.register(
        Metric.PHASE2_QUORUM, () -> replica.status().configuration().quorums().phase2());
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

  /**
   * Submits the configuration with which another node of this cluster has answered. Any thread may
   * call this.
   *
   * @param sender the address in that node's certificate, or null without TLS.
   * @return false if the configuration is ignored, because the sender is not trusted.
   */
  public boolean onDiscovered(
      final String sender, final Configuration configuration, final boolean isSettled) {
    if (!trusts(sender, configuration)) {
      return false;
    }
    discovered.accumulateAndGet(
        new Discovered(configuration, isSettled),
        (old, found) -> old != null && NEWEST_LAST.compare(old, found) > 0 ? old : found);
    return true;
  }

  /** Returns true if {@link #onDiscovered} would believe a sender. Any thread may call this. */
  public boolean trusts(final String sender, final Configuration configuration) {
    return sender == null || introductions.isTrusted(view, sender, configuration.introductions());
  }

  /**
   * Notes that a member has answered only that {@link View#hasReleased} is true of this node. Any
   * thread may call this.
   */
  public void onReleased() {
    isToldReleased = true;
  }

  /**
   * Notes that another node has asked for this node's view. The caller's claim only supplies an
   * address to ask in turn. Any thread may call this.
   *
   * @param name the address in the caller's certificate, or the stated one without TLS.
   * @param from the caller's stated id and address.
   * @param number the number of the caller's confirmed configuration.
   */
  public void onAsked(final String name, final Member from, final int number) {
    if (number > view.latest().number() && callers.size() < Configuration.MAX_MEMBERS) {
      callers.put(name, from);
    }
  }

  /** Returns true if this node has heard no leader for a while. Any thread may call this. */
  public boolean isLost() {
    return isLost;
  }

  /**
   * Returns the nodes to ask now, which may include this one. A node without a leader asks all that
   * it knows. Any other node asks the silent members, which may have missed a change. Only one
   * thread may call this.
   *
   * @param silent the members with which this node has no contact.
   */
  public List<Member> nextToAsk(final List<Member> silent) {
    final Configuration latest = view.latest();
    final List<Member> asked =
        isLost ? Stream.concat(latest.peers().stream(), callers.values().stream()).toList() : null;
    // A claim is not kept for later, because a member that is really ahead repeats it.
    callers.clear();
    if (asked != null) {
      return asked;
    }
    intervals = (intervals + 1) % INTERVALS_WITH_LEADER;
    return intervals == 0 && latest.number() > 1 ? silent : List.of();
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
    replica.enrolled(latest);
    neededNs = nowNs;
    catchUpTarget = replica.status().configuration().indexOf(nodeId) < 0 ? -1 : 0;
    update();
  }

  /** Returns true if this node has joined and has not yet applied what was chosen by then. */
  public boolean isCatchingUp() {
    return catchUpTarget < 0 || replica.status().appliedThrough() < catchUpTarget;
  }

  public void doSlowWork(final long nowNs) {
    if (discovered.get() != null) {
      final Discovered found = discovered.getAndSet(null);
      replica.inbox().onConfiguration(NO_PEER, found.configuration());
      if (found.isSettled()
          && found.configuration().equals(replica.status().latestConfiguration())) {
        settledNumber = found.configuration().number();
      }
    }
    update();
    updateCatchUpTarget();
    isLost =
        replica.status().leaderId() == Replica.NO_LEADER
            && replica.status().leaderSilenceNs() >= ASK_INTERVAL_NS;
    if (!isReleased) {
      neededNs = nowNs;
    }
    mayEnd = nowNs - neededNs >= ReplicaTimeouts.REMOVED_REDIRECT_NS;
  }

  /**
   * The target is set when the node's own addition takes effect. Load cannot raise it, but it falls
   * if a later message refutes the instance that a peer has reported as chosen.
   */
  private void updateCatchUpTarget() {
    if (catchUpTarget < 0 && replica.status().configuration().indexOf(nodeId) >= 0) {
      catchUpTarget = Long.MAX_VALUE;
    }
    catchUpTarget = Math.min(catchUpTarget, replica.status().knownChosen());
  }

  private void update() {
    final Configuration effective = replica.status().configuration();
    final Configuration latest = replica.status().latestConfiguration();
    if (replica.status().isSettled() || replica.status().knownChosen() > latest.instance()) {
      settledNumber = latest.number();
    }
    final boolean isSettled = settledNumber == latest.number();
    final boolean hasChanged = view != null && view.effective().number() != effective.number();
    if (hasChanged) {
      logger.onInfo(
          NodeEvent.Kind.MEMBERSHIP,
          "applied membership configuration {} after instance {}: {}",
          effective.number(),
          effective.instance(),
          new ConfigurationDiff(view.effective(), effective));
    }
    if (view == null
        || hasChanged
        || !view.confirmed().equals(replica.status().confirmedConfiguration())
        || !view.latest().equals(latest)
        || view.isSettled() != isSettled) {
      if (replica.status().hasForeignDisk() && (view == null || !view.hasForeignDisk())) {
        logger.onWarning(describeForeignDisk(nodeId));
      }
      view =
          new View(
              effective,
              replica.status().confirmedConfiguration(),
              latest,
              isSettled,
              replica.status().hasForeignDisk());
    }
    // If an earlier change removed this node, that change was settled before the next was made.
    isReleased =
        isToldReleased
            || (latest.hasRemoved(nodeId)
                && (effective.hasRemoved(nodeId) || replica.status().isLatestCredible())
                && (isSettled || Configuration.indexOf(latest.removed(), nodeId) < 0));
  }
}
