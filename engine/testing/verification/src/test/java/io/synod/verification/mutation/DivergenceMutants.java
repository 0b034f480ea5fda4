package io.synod.verification.mutation;

import static io.synod.verification.mutation.Mutant.mutant;

import java.util.List;

/** Makes the divergence detector report nodes whose state is correct, or miss one that is not. */
final class DivergenceMutants {
  static final List<Mutant> ALL =
      List.of(
          mutant("states of two instances compared", "states are compared as of one instance")
              .edit(
                  "DivergenceDetector", "round.instance == instance", "round.instance >= instance"),
          mutant("no comparison after a start", "a node compares its state soon after it starts")
              .edit("HashSchedule", "isEnabled() ? from : NONE", "NONE")
              .failsTest(
                  "paxos.DivergenceDetectorTest", "shouldCompareOnceAfterTheStartOfAnIdleCluster"),
          mutant("state hash reported for a later instance", "a state hash names its instance")
              .edit(
                  "DivergenceDetector",
                  "peers.stateHash(members.get(i).id(), newest, newestHash, hashVersion)",
                  "peers.stateHash(members.get(i).id(), newest + 1, newestHash, hashVersion)"));

  private DivergenceMutants() {}
}
