package io.synod.simulator.internal.fault;

import io.synod.paxos.Configuration;
import io.synod.paxos.Member;
import io.synod.server.common.MembershipChangeException;
import io.synod.server.internal.replica.membership.ChangeRequest;
import io.synod.server.internal.replica.membership.Edit;
import io.synod.simulator.SimulationFailure;
import io.synod.simulator.internal.check.SafetyChecker;
import io.synod.simulator.internal.cluster.ConfigurationHistory;
import io.synod.simulator.internal.cluster.SimulatedCluster;
import io.synod.simulator.internal.cluster.SimulatedNode;
import io.synod.simulator.internal.node.GroupProcess;
import io.synod.simulator.internal.plan.ChangeFeature;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;

/**
 * Sends changes to the production coordinator, and checks its decisions against what has really
 * happened. A rejected change must never take effect, a settled one must be settled, and a change
 * must not be proposed if a node lacks the code for it. {@link AvailabilityCheck} covers its
 * quorum.
 */
public final class ChangeRequests {
  /** A request, with what is known about all attempts to send it. */
  private static final class Sent {
    private final ChangeRequest request;
    private int attempts;
    private int rejections;

    Sent(final ChangeRequest request) {
      this.request = request;
    }

    boolean isReplacement() {
      return request.edits().get(0) instanceof Edit.Replace;
    }
  }

  private record Attempt(
      Sent sent, SimulatedNode node, long incarnation, CompletableFuture<?> answer) {
    boolean isOpen() {
      return !answer.isDone() && node.isUp() && node.incarnation() == incarnation;
    }
  }

  private final SimulatedCluster cluster;
  private final SafetyChecker checker;
  private final Map<Long, Sent> sent = new HashMap<>();
  private final List<Attempt> attempts = new ArrayList<>();
  private Sent last;
  private String violation;

  ChangeRequests(final SimulatedCluster cluster, final SafetyChecker checker) {
    this.cluster = cluster;
    this.checker = checker;
  }

  /** Sends a new request to a node that is up. */
  void send(final SimulatedNode node, final ChangeRequest request) {
    last = new Sent(request);
    sent.put(request.id(), last);
    attempt(node, last);
  }

  /** Sends the last request again, as an operator does who has not learned its outcome. */
  void repeat(final SimulatedNode node) {
    if (last != null && !last.isReplacement() && last.rejections < last.attempts) {
      attempt(node, last);
    }
  }

  /** Returns true if a node is working on a replacement, which takes several changes. */
  boolean isReplacing() {
    return attempts.stream().anyMatch(each -> each.isOpen() && each.sent.isReplacement());
  }

  /** Returns true if every request to a running process has been answered, except by some nodes. */
  public boolean areAnswered(final Set<Integer> excluded) {
    checkAnswers();
    attempts.removeIf(each -> !each.isOpen());
    return attempts.stream().allMatch(each -> excluded.contains(each.node.id()));
  }

  /**
   * Throws {@link SimulationFailure} if a node that is shutting down has not answered a request.
   */
  void checkAnswered(final SimulatedNode node) {
    if (attempts.stream().anyMatch(each -> each.node == node && each.isOpen())) {
      throw new SimulationFailure("a change was not answered at a shutdown: node=" + node.id());
    }
  }

  /** Throws {@link SimulationFailure} if any answer so far was wrong. */
  public void checkAnswers() {
    if (violation != null) {
      throw new SimulationFailure(violation);
    }
  }

  void onProposed(final Configuration next) {
    final Sent request = sent.get(next.requestId());
    if (request == null) {
      return;
    }
    for (final Member member : next.members()) {
      final SimulatedNode node = cluster.node(member.id());
      final int active =
          cluster.history().from(next.number() - 1).get(0).agreed().applicationVersion();
      if (member.isLearner()
          && next.agreed().applicationVersion()
              > Math.max(active, node == null ? 0 : node.newestRelease())) {
        throw new SimulationFailure(
            "activated a version that a member has never supported: node="
                + member.id()
                + " instance="
                + next.instance());
      }
    }
  }

  void onChosen(final Configuration next) {
    final Sent request = sent.get(next.requestId());
    if (request == null) {
      return;
    }
    checkNotRejected(request);
    if (!request.isReplacement() && request.request.expectedNumber() != next.number() - 1) {
      throw new SimulationFailure(
          "a request changed another configuration than it named: instance=" + next.instance());
    }
    checkAnswers();
  }

  private void attempt(final SimulatedNode node, final Sent request) {
    cluster.note("node " + node.id() + " is asked for " + request.request.edits());
    request.attempts++;
    final CompletableFuture<?> answer =
        GroupProcess.of(node).group().changeMembership(request.request);
    // This runs inside the node's duty cycle, where the future would swallow an exception.
    attempts.add(
        new Attempt(
            request,
            node,
            node.incarnation(),
            answer.whenComplete(
                (result, error) -> {
                  if (node.isUp()) {
                    onAnswer(request, error);
                  }
                })));
  }

  private void onAnswer(final Sent request, final Throwable error) {
    final ConfigurationHistory history = cluster.history();
    if (error == null) {
      final Configuration result = resultOf(request);
      if (result == null || !checker.isChosen(result.instance() + 1)) {
        violation = "a change is reported as settled but is not: request=" + request.request;
      }
      history.note(ChangeFeature.REPLACEMENT_SETTLED, request.isReplacement());
      history.note(ChangeFeature.REPEATED_REQUEST_SETTLED, request.attempts > 1);
    } else if (!(error instanceof MembershipChangeException rejection)) {
      violation = "a change failed with " + error + ": request=" + request.request;
    } else if (rejection.reason() != MembershipChangeException.Reason.OUTCOME_UNKNOWN) {
      cluster.note("a change is rejected: " + error.getMessage());
      request.rejections++;
      checkNotRejected(request);
      history.note(ChangeFeature.REJECTED_FOR_QUORUM, error.getMessage().contains("its quorum"));
      history.note(ChangeFeature.REJECTED_FOR_NUMBER, error.getMessage().contains("not in"));
      history.note(
          ChangeFeature.REJECTED_FOR_VERSION, error.getMessage().contains("application versions"));
    }
  }

  private void checkNotRejected(final Sent request) {
    final Configuration result = resultOf(request);
    if (result != null && request.rejections == request.attempts) {
      violation = "a rejected change has taken effect: instance=" + result.instance();
    }
  }

  private Configuration resultOf(final Sent request) {
    return cluster.history().from(1).stream()
        .filter(each -> each.requestId() == request.request.id())
        .findFirst()
        .orElse(null);
  }
}
