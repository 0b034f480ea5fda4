package io.synod.verification.mutation;

import static io.synod.verification.mutation.Mutant.mutant;

import io.synod.simulator.internal.plan.Fault;
import java.util.List;

/** Makes the divergence detector report nodes whose state is correct, or miss one that is not. */
final class DivergenceMutants {
  private static final String TEST = "paxos.DivergenceDetectorTest";

  static final List<Mutant> ALL =
      List.of(
          mutant("states of two instances compared", "states are compared as of one instance")
              .edit(
                  "DivergenceDetector",
                  "if (round.instance == instance)",
                  "if (round.instance >= instance)"),
          mutant("no comparison after a start", "a node compares its state soon after it starts")
              .edit("DivergenceDetector", "nowNs - idleSinceNs >= intervalNs", "false")
              .failsTest(TEST, "shouldCompareOnceAfterTheStartOfAnIdleCluster"),
          mutant("state hash reported for a later instance", "a state hash names its instance")
              .edit(
                  "DivergenceDetector",
                  "newest, newestSystemHash,",
                  "newest + 1, newestSystemHash,"),
          mutant("output left out of the running hash", "a node whose output differs stops")
              .needs(Fault.DIVERGED_NODE)
              .edit(
                  "SystemState", "outputHash = Hash.add(Hash.add(outputHash, kind), contents);", "")
              .caughtBy("did not stop"),
          mutant("running hash lost in a snapshot", "the running hash is replicated state")
              .edit("SystemState", "outputHash = others.outputHash;", ""),
          mutant("busy log never hashed", "hashes follow cluster time")
              .needs(Fault.DIVERGED_NODE)
              .edit("ReplicaGroup", "recordHashes(instance, true);", "")
              .caughtBy("did not stop"),
          mutant("idle log never hashed", "the last instance of an idle log is compared")
              .needs(Fault.DIVERGED_NODE)
              .edit("ReplicaGroup", "recordHashes(replica.status().appliedThrough(), false);", "")
              .caughtBy("did not stop"),
          mutant("grace period ignores a laggard", "a tie waits for a learner that is heard")
              .edit("DivergenceDetector", "&& !round.hasHeardLaggard", "")
              .failsTest(TEST, "shouldWaitForATieBreakerThatSavesASnapshot"),
          mutant("grace period without an end", "a stuck learner does not hide a divergence")
              .edit(
                  "DivergenceDetector",
                  "|| nowNs - round.differsSinceNs >= MAX_GRACE_PERIODS * graceNs",
                  "")
              .failsTest(TEST, "shouldNotWaitForEverForATieBreakerThatIsStuck"),
          mutant("disputed round replaced", "a round outlasts its grace period")
              .edit(
                  "DivergenceDetector",
                  "rounds[oldestRound] == disputed && !disputed.isSettled",
                  "false")
              .failsTest(TEST, "shouldEndTheGracePeriodAlthoughManyRoundsFollow"),
          mutant("skipped round stops a node", "a learner may skip an idle round")
              .edit("DivergenceDetector", "|| mayBeSkipped", "")
              .failsTest(TEST, "shouldNotStopACorrectNodeBecauseTheTieBreakerSkippedAnIdleRound"));

  private DivergenceMutants() {}
}
