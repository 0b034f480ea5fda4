package io.synod.verification.mutation;

import static io.synod.verification.mutation.Mutant.mutant;

import io.synod.simulator.internal.plan.Fault;
import java.util.List;

/** Breaks the rules that let a connected majority commit in a partial partition. */
final class PartitionMutants {
  static final List<Mutant> ALL =
      List.of(
          mutant("lagging candidate refused for ever", "the only node with a quorum may lead")
              .needs(Fault.PARTIAL_PARTITION)
              .edit(
                  "Election",
                  "nowNs - heardNs < PREFERENCE_TIMEOUTS * settings.electionTimeoutNs()",
                  "true"),
          mutant(
                  "campaign without a phase-2 quorum",
                  "a node that could not commit does not campaign")
              .needs(Fault.PARTIAL_PARTITION)
              .edit("Election", "Integer.bitCount(answered) >= quorums.phase2()", "true"),
          mutant("transfer to a node without a quorum", "the transferee reaches a quorum")
              .edit("Learner", "!reachesQuorum || ", ""),
          mutant("probe to the silent source only", "a fetch tries every member in turn")
              .needs(Fault.PARTIAL_PARTITION)
              .edit("Learner", "      source = probeSource();\n", ""));

  private PartitionMutants() {}
}
