package io.synod.server.internal.replica.group;

import io.synod.paxos.Member;
import io.synod.paxos.Replica;
import io.synod.paxos.ReplicaSettings;
import io.synod.server.internal.replica.ReplicaTimeouts;
import io.synod.server.internal.replica.membership.ClusterHealth;
import io.synod.server.internal.replica.membership.HealthProbe;
import io.synod.server.internal.replica.membership.MemberSurvey;
import io.synod.server.internal.runtime.ErrorLogger;
import io.synod.server.internal.runtime.NodeEvent;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.IntPredicate;
import org.agrona.collections.Int2IntCounterMap;

/**
 * Transfers the leadership to another node: on request, or by the {@link TransferRule}. A follower
 * whose disk hangs still looks caught up, so the leader first asks the members for their health.
 * Other threads may call only {@link #request}.
 */
public final class TransferCoordinator {
  /** Lets the node choose its successor. */
  public static final int ANY = Replica.NO_LEADER;

  /** A node that has passed this many checks counts as warmed up, and only its log decides. */
  private static final int MAX_CHECKS = 60;

  private final int nodeId;
  private final long electionTimeoutNs;
  private final long heartbeatIntervalNs;
  private final Replica replica;
  private final MemberSurvey survey;
  private final IntPredicate isConnected;
  private final IntPredicate isCaughtUp = this::isCaughtUp;
  private final TransferRule rule;
  private final ErrorLogger logger;
  private final int[] preferred;

  private final long aliveNs;
  private final AtomicReference<Request> requested = new AtomicReference<>();
  private int[] peers;

  // The request that waits for the members' health, and the probe that asks for it.
  private Request probing;
  private HealthProbe probe;

  private Request running;
  private int transferee = ANY;
  private long deadlineNs;
  private long nowNs;
  private long checkedNs;

  /** By peer: the number of consecutive checks in which it was caught up. */
  private final Int2IntCounterMap checks = new Int2IntCounterMap(0);

  private record Request(int successor, boolean isUnasked, CompletableFuture<Integer> answer) {}

  /**
   * Creates the coordinator of one node.
   *
   * @param preferred the ids of the preferred leaders, best first.
   * @param isConnected tells whether a peer is connected.
   */
  TransferCoordinator(
      final ReplicaSettings settings,
      final List<Integer> preferred,
      final Replica replica,
      final MemberSurvey survey,
      final IntPredicate isConnected,
      final TransferRule rule,
      final ErrorLogger logger) {
    this.rule = rule;
    this.logger = logger;
    nodeId = settings.nodeId();
    electionTimeoutNs = settings.electionTimeoutNs();
    heartbeatIntervalNs = settings.heartbeatIntervalNs();
    this.replica = replica;
    this.survey = survey;
    this.isConnected = isConnected;
    this.preferred = preferred.stream().mapToInt(Integer::intValue).toArray();
    aliveNs = electionTimeoutNs / 2;
    onReconfigured();
  }

  /** Considers the servers of the effective configuration from now on. */
  void onReconfigured() {
    peers =
        replica.status().configuration().members().stream()
            .filter(Member::isServer)
            .mapToInt(Member::id)
            .filter(id -> id != nodeId)
            .toArray();
  }

  /**
   * Requests a transfer.
   *
   * @param successor the id of a server, or {@link #ANY}.
   * @return completes with the new leader, or exceptionally if this node does not lead or the
   *     successor did not take over.
   */
  public CompletableFuture<Integer> request(final int successor) {
    final Request request = new Request(successor, false, new CompletableFuture<>());
    if (!requested.compareAndSet(null, request)) {
      reject(request, "is already transferring its leadership");
    }
    return request.answer;
  }

  /** Advances a transfer, or looks for a better leader. Call this every millisecond. */
  public void doSlowWork(final long nowNs) {
    this.nowNs = nowNs;
    if (running != null) {
      pollTransfer(nowNs);
    } else if (probing != null) {
      pollProbe();
    } else if (requested.get() != null) {
      startProbe(requested.get());
    } else if (nowNs - checkedNs >= ReplicaTimeouts.HAND_OVER_INTERVAL_NS) {
      final long elapsedNs = nowNs - checkedNs;
      checkedNs = nowNs;
      checkPeers();
      if (rule.check(nowNs, elapsedNs, peers, isCaughtUp)) {
        startProbe(new Request(ANY, true, new CompletableFuture<>()));
      }
    }
  }

  /** Returns true while a transfer needs prompt duty cycles. */
  boolean isUnderWay() {
    return probing != null || running != null;
  }

  /** Fails the pending request. */
  public void close() {
    final Request request = requested.get();
    if (request != null) {
      reject(request, "is closed");
    }
  }

  private void startProbe(final Request request) {
    final int successor = successor(request, id -> true);
    if (replica.status().isLeader() && Arrays.stream(peers).anyMatch(id -> id == successor)) {
      probing = request;
      probe = new HealthProbe(survey, replica.status().configuration(), heartbeatIntervalNs, nowNs);
    } else {
      // This rejects the request with the reason.
      begin(request, successor);
    }
  }

  private void pollProbe() {
    final Request request = probing;
    final ClusterHealth health = probe.poll(nowNs);
    final List<Integer> candidates = health.candidates();
    final int successor =
        successor(request, id -> candidates.contains(id) && !probe.isHandicapped(id));
    final boolean isFound = candidates.contains(successor);
    if (replica.status().isLeader()
        && !probe.isComplete()
        && (!isFound || mayFindBetter(request))) {
      return;
    }
    probing = null;
    if (isFound || !replica.status().isLeader()) {
      begin(request, successor);
    } else {
      final String subject = successor == ANY ? "no peer can" : "node " + successor + " cannot";
      reject(
          request,
          "is still the leader, because " + subject + " take over: " + health.describeObstacle());
    }
  }

  private boolean mayFindBetter(final Request request) {
    return request.successor == ANY
        && Arrays.stream(peers).anyMatch(id -> isAlive(id) && !probe.hasAnswered(id));
  }

  private void begin(final Request request, final int successor) {
    if (!replica.status().isLeader()) {
      final int leader = replica.status().leaderId();
      reject(
          request,
          "does not lead; " + (leader == ANY ? "nobody does" : "node " + leader + " does"));
    } else if (successor == ANY) {
      reject(request, "has no peer that is caught up and could lead");
    } else {
      try {
        replica.transferLeadership(successor);
        if (request.isUnasked) {
          rule.onAttempt();
        }
        logger.onInfo(
            NodeEvent.Kind.ROLE,
            "is transferring leadership to node {} {}",
            successor,
            request.isUnasked ? rule.describeCause() : "on request");
        running = request;
        transferee = successor;
        deadlineNs = nowNs + ReplicaTimeouts.TRANSFER_TIMEOUTS * electionTimeoutNs;
      } catch (final IllegalArgumentException e) {
        reject(request, "is still the leader: " + e.getMessage());
      }
    }
  }

  private void pollTransfer(final long nowNs) {
    final int leader = replica.status().leaderId();
    if (replica.status().isTransferringLeadership() || (leader == ANY && nowNs - deadlineNs < 0)) {
      return;
    }
    final Request request = running;
    running = null;
    if (leader == ANY) {
      reject(request, "has resigned, but no new leader is known yet");
    } else if (leader == nodeId) {
      logger.onInfo(
          NodeEvent.Kind.ROLE,
          "remains leader: the leadership transfer to node {} failed",
          transferee);
      reject(
          request,
          "is still the leader: the successor is down, or did not catch up within an election timeout");
    } else {
      requested.compareAndSet(request, null);
      request.answer.complete(leader);
    }
  }

  private void reject(final Request request, final String reason) {
    requested.compareAndSet(request, null);
    request.answer.completeExceptionally(
        new IllegalStateException("node " + nodeId + " " + reason));
  }

  private void checkPeers() {
    for (final int id : peers) {
      if (isCaughtUp(id)) {
        checks.put(id, Math.min(checks.get(id) + 1, MAX_CHECKS));
      } else {
        checks.remove(id);
      }
    }
  }

  private int successor(final Request request, final IntPredicate isFit) {
    if (request.successor != ANY) {
      return request.successor;
    }
    return bestPeer(request.isUnasked ? isFit.and(rule::isSuccessor) : isFit);
  }

  /**
   * Chooses the first preferred node that is caught up. Otherwise chooses the node that has been
   * caught up for longest, because a JVM that has just started is slow. The longer log breaks a
   * tie.
   */
  private int bestPeer(final IntPredicate isFit) {
    for (final int id : preferred) {
      if (isCaughtUp(id) && isAlive(id) && isFit.test(id)) {
        return id;
      }
    }
    int best = ANY;
    for (final int id : peers) {
      if (isCaughtUp(id) && isFit.test(id) && (best == ANY || isBetter(id, best))) {
        best = id;
      }
    }
    return best;
  }

  private boolean isBetter(final int id, final int other) {
    if (isAlive(id) != isAlive(other)) {
      return isAlive(id);
    }
    final int more = checks.get(id) - checks.get(other);
    return more > 0
        || (more == 0 && replica.status().heldThrough(id) > replica.status().heldThrough(other));
  }

  /**
   * The network reports a dead peer only after seconds, and on an idle log it still looks caught
   * up.
   */
  private boolean isAlive(final int id) {
    return replica.status().hasHeard(id, nowNs, aliveNs);
  }

  private boolean isCaughtUp(final int id) {
    return id != nodeId
        && replica.status().isCaughtUp(id)
        && replica.status().configuration().member(id).isServer()
        && isConnected.test(id);
  }
}
