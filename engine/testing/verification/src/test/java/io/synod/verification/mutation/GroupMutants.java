package io.synod.verification.mutation;

import static io.synod.verification.mutation.Mutant.mutant;

import io.synod.simulator.internal.plan.Fault;
import java.util.List;

/** Bugs in the wiring and the duty cycle of the replica group. */
final class GroupMutants {

  static final List<Mutant> ALL =
      List.of(
          mutant("claim passed on", "a node sends only confirmed configurations")
              .needs(Fault.FALSE_CLAIM)
              .edit(
                  "ConfigurationGossip",
                  "sender.configuration(to, confirmed);",
                  "sender.configuration(to, latest);"),
          mutant("snapshot ignored at a start", "the replica resumes after the newest snapshot")
              .edit("ReplicaGroup", "replica.start(nowNs,", "replica.start(nowNs, 0 *"),
          mutant(
                  "snapshot not loaded at a start",
                  "the state machine starts from the newest snapshot")
              .edit("ReplicaGroup", "snapshots.start();", ""),
          mutant(
                  "queries answered during the replay",
                  "a restarted node reads only after its replay")
              .needs(Fault.CRASH_ALL, Fault.CRASH, Fault.SLOW_SNAPSHOT)
              .edit("ReplicaGroup", "queries.start();", ""),
          mutant(
                  "queries answered during a snapshot",
                  "only the worker uses the state machine during a snapshot")
              .edit("ReplicaGroup", "this::isStateBusy", "() -> false"),
          mutant(
                  "state hashed during a snapshot",
                  "only the worker uses the state machine during a snapshot")
              .edit("StateHashRequests", "else if (!snapshots.isSnapshotInProgress()) {", "else {"),
          mutant("state hashes never compared", "a node with a wrong state stops")
              .edit("StateChecks", "divergence.doWork(nowNs);", ""),
          mutant(
                  "state left out of the compared hash",
                  "the compared hash covers the state machine")
              .edit("Checkpoints", "applier.machineHash()", "0")
              .needs(Fault.DIVERGED_NODE),
          mutant("diverged node keeps running", "a node with a wrong state stops")
              .edit(
                  "StateChecks",
                  "throw new DivergenceException( description, instance, agreedThrough(), replay.canBeUndone());",
                  ""),
          mutant(
                  "failed transfer reported as done",
                  "a transfer succeeds only if another node leads")
              .edit("TransferCoordinator", "} else if (leader == nodeId) {", "} else if (false) {"),
          mutant("leader stays with a hung disk", "a leader that cannot store steps down")
              .edit("TransferRule", "default -> true;", "default -> false;")
              .needs(Fault.HUNG_DISK)
              .caughtBy("has not transferred leadership"),
          mutant(
                  "snapshot request answered with an old one",
                  "a requested snapshot covers the applied log")
              .edit(
                  "SnapshotSaver",
                  "else if (status.appliedThrough() <= owner.newest())",
                  "else if (owner.newest() > 0)"),
          mutant(
                  "fetched snapshot installed without loading",
                  "an installed snapshot replaces the state")
              .edit(
                  "SnapshotLoader",
                  "replica.status().applies() && head.instance() > replica.status().appliedThrough()",
                  "false"),
          mutant(
                  "applying not paused for a snapshot",
                  "the state does not change during a snapshot")
              .edit("SnapshotTask", "prefix.pauseApplying();", ""));

  private GroupMutants() {}
}
