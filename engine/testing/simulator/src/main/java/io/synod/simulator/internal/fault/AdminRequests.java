package io.synod.simulator.internal.fault;

import io.synod.paxos.Member;
import io.synod.server.common.StateHash;
import io.synod.server.internal.replica.group.ReplicaGroup;
import io.synod.server.internal.replica.group.TransferCoordinator;
import io.synod.simulator.SimulationFailure;
import io.synod.simulator.internal.cluster.SimulatedCluster;
import io.synod.simulator.internal.cluster.SimulatedNode;
import io.synod.simulator.internal.node.GroupProcess;
import io.synod.simulator.internal.plan.Fault;
import io.synod.simulator.internal.plan.SeededRandom;
import io.synod.simulator.internal.plan.SimulationPlan;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;

/**
 * Plays an operator who asks for leadership transfers, snapshots and state hashes while faults
 * occur. A node may reject a request, but it must answer, and its answer must be true.
 */
public final class AdminRequests {

  private static final int ATTEMPTS_PER_REQUEST = 8;

  private record Request(SimulatedNode node, long incarnation, CompletableFuture<?> answer) {}

  private final SimulationPlan plan;
  private final SimulatedCluster cluster;
  private final SeededRandom random;
  private final List<Request> requests = new ArrayList<>();
  private String violation;

  AdminRequests(final SimulationPlan plan, final SimulatedCluster cluster) {
    this.plan = plan;
    this.cluster = cluster;
    random = plan.random("admin requests");
  }

  void attempt() {
    if (plan.has(Fault.LEADERSHIP_TRANSFER) || plan.has(Fault.PREFERRED_LEADER)) {
      requestTransfer();
    }
    final SimulatedNode node = drawNode(member -> true);
    // A snapshot is also the operator's remedy for a full disk.
    if (node.isUp()
        && !plan.faults().isEmpty()
        && (!node.disk().hasCapacity() || random.nextInt(ATTEMPTS_PER_REQUEST) == 0)) {
      requestSnapshot(node);
    }
    if (node.isUp()) {
      requestStateHash(node);
    }
    if (node.isUp() && plan.has(Fault.SLOW_SNAPSHOT) && random.nextInt(ATTEMPTS_PER_REQUEST) == 0) {
      requestFullHash(node);
    }
    if (plan.has(Fault.SHUTDOWN) && random.nextInt(ATTEMPTS_PER_REQUEST) == 0) {
      shutDownDuringRequests(cluster.leader() == null ? node : cluster.leader());
    }
  }

  private void shutDownDuringRequests(final SimulatedNode node) {
    if (node.runs()) {
      final ReplicaGroup group = GroupProcess.of(node).group();
      group.prepareToStop();
      cluster.runUntil(() -> !node.runs() || !group.awaitsLastHash(), plan.retryNs());
    }
    for (int i = 0; i < 2 && node.runs(); i++) {
      requestTransfer();
      requestSnapshot(node);
      requestStateHash(node);
      cluster.runFor(random.nextLong(plan.retryNs()));
    }
    if (node.runs()) {
      cluster.act(node, () -> GroupProcess.of(node).shutDown(() -> checkAnswered(node)));
    }
  }

  private void checkAnswered(final SimulatedNode node) {
    if (requests.stream()
        .anyMatch(
            each ->
                each.node == node
                    && each.incarnation == node.incarnation()
                    && !each.answer.isDone())) {
      throw new SimulationFailure("a request was not answered at a shutdown: node=" + node.id());
    }
  }

  /**
   * Whether every request to a process that is still running has been answered.
   *
   * @param excluded nodes that need not answer.
   * @throws SimulationFailure if an answer was wrong.
   */
  public boolean areAnswered(final Set<Integer> excluded) {
    checkAnswers();
    requests.removeIf(
        request ->
            request.answer.isDone()
                || !request.node.isUp()
                || request.node.incarnation() != request.incarnation
                || excluded.contains(request.node.id()));
    return requests.isEmpty();
  }

  /** Throws {@link SimulationFailure} if any answer so far was wrong. */
  public void checkAnswers() {
    if (violation != null) {
      throw new SimulationFailure(violation);
    }
  }

  private void requestTransfer() {
    final SimulatedNode node =
        cluster.leader() == null || random.nextInt(8) == 0
            ? drawNode(member -> true)
            : cluster.leader();
    if (!node.isUp()) {
      return;
    }
    if (random.nextBoolean()) {
      // The resignations of earlier leaders must have no effect any more.
      cluster.network().bringBackResignations();
    }
    final int successor =
        random.nextInt(3) == 0
            ? TransferCoordinator.ANY
            : drawNode(
                    member ->
                        member.id() != node.id()
                            || random.nextInt(8) == 0
                            || cluster.members().size() == 1)
                .id();
    requestTransfer(node, successor);
  }

  void requestTransfer(final SimulatedNode node, final int successor) {
    watch(
        node,
        "a leadership transfer",
        group(node).transferLeadership(successor),
        leader -> leader != node.id() && node.replica().status().leaderId() == leader);
  }

  void requestSnapshot(final SimulatedNode node) {
    final long applied = node.appliedThrough();
    watch(
        node,
        "a snapshot",
        group(node).takeSnapshot(),
        instance -> instance >= applied && node.disk().snapshotThrough() >= instance);
  }

  private void requestStateHash(final SimulatedNode node) {
    final ReplicaGroup group = group(node);
    watch(
        node,
        "the state hash",
        group.stateHash(),
        hash ->
            !group.isSnapshotInProgress()
                && hash.equals(
                    new StateHash(
                        node.appliedThrough(),
                        group.applier().stateHash(),
                        group.applier().supportedVersions().max())));
  }

  private void requestFullHash(final SimulatedNode node) {
    final ReplicaGroup group = group(node);
    watch(
        node,
        "the hash of the whole state",
        group.fullStateHash(),
        hash -> hash.hash() == group.applier().fullStateHash(() -> {}));
  }

  /** The check runs inside the node's duty cycle, where a future would swallow an exception. */
  private <T> void watch(
      final SimulatedNode node,
      final String subject,
      final CompletableFuture<T> answer,
      final Predicate<T> isTrue) {
    final CompletableFuture<Void> checked =
        answer.thenAccept(
            value -> {
              // The violation stays if the predicate throws.
              final String earlier = violation;
              violation =
                  "a wrong answer to a request for "
                      + subject
                      + ": node="
                      + node.id()
                      + " answer="
                      + value;
              if (isTrue.test(value)) {
                violation = earlier;
              }
            });
    requests.add(new Request(node, node.incarnation(), checked));
  }

  private SimulatedNode drawNode(final Predicate<Member> filter) {
    return cluster.node(SimulationPlan.draw(cluster.configuration(), filter, random));
  }

  private static ReplicaGroup group(final SimulatedNode node) {
    return GroupProcess.of(node).group();
  }
}
