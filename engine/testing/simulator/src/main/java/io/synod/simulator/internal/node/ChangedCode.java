package io.synod.simulator.internal.node;

import io.synod.server.internal.replica.group.ReplicaGroup;
import io.synod.server.internal.statemachine.ReplayPhase;
import io.synod.simulator.SimulationFailure;
import io.synod.simulator.internal.check.SafetyChecker;
import io.synod.simulator.internal.check.SimulatedMachine;
import io.synod.simulator.internal.cluster.SimulatedNode;

/**
 * Models one incarnation of a node that may have started with changed code. That code answers
 * differently to the commands that a recorded hash covers. The node must then stop before anything
 * of the wrong state has left it, and its next incarnation must pass all the usual checks.
 */
final class ChangedCode {
  private final int nodeId;
  private final ReplicaGroup group;
  private final SafetyChecker checker;

  /** The last instance at which the code differs, or 0 if it is unchanged. */
  private final long changedThrough;

  private boolean isStateWrong;

  /** The number of events before the first wrong answer. */
  private long correctEvents;

  ChangedCode(
      final SimulatedNode node,
      final ReplicaGroup group,
      final SimulatedMachine machine,
      final SafetyChecker checker) {
    this.group = group;
    this.checker = checker;
    nodeId = node.id();
    changedThrough = node.startsChangedCode() ? checker.recordedThrough() : 0;
    machine.emitWrongOutput(this::onCommand);
  }

  /** Returns the build with which a node starts. Each change of the code gives a new one. */
  static int build(final SimulatedNode node) {
    return node.startsChangedCode() ? -1 - (int) node.incarnation() : node.release();
  }

  /** Whether the node has given a wrong answer, or may still give one. */
  boolean isActive() {
    return isStateWrong || group.replica().status().appliedThrough() < changedThrough;
  }

  boolean isStateWrong() {
    return isStateWrong;
  }

  /** Applies an instance, and notes the record that it may hold. */
  void apply(final Runnable step) {
    final long before = group.applier().checkpoints().matchedThrough();
    step.run();
    if (group.applier().checkpoints().matchedThrough() > before) {
      checker.onRecorded(group.applier().checkpoints().matchedThrough());
    }
  }

  void onLoaded() {
    isStateWrong = false;
  }

  void onAnswer() {
    forbid("answered a query");
  }

  void onSaving() {
    forbid("saved its state");
  }

  /** Checks a duty cycle, given the number of the last event that the feed may store. */
  void onCycleEnd(final long releasedEvents) {
    if (group.replayPhase().hasCaughtUp()) {
      forbid("ended its replay");
    }
    if (releasedEvents > correctEvents) {
      forbid("released events");
    }
    if (group.replayPhase() != ReplayPhase.LIVE && group.frontend().admittedCount() > 0) {
      throw new SimulationFailure(
          "a leader admitted a client before the end of its replay: node=" + nodeId);
    }
  }

  private boolean onCommand(final long instance) {
    if (instance <= changedThrough && !isStateWrong) {
      isStateWrong = true;
      correctEvents = group.publishedEvents();
    }
    return instance <= changedThrough;
  }

  private void forbid(final String action) {
    if (isStateWrong) {
      throw new SimulationFailure(
          "a node whose state contradicts a recorded hash has " + action + ": node=" + nodeId);
    }
  }
}
