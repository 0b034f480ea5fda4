package io.synod.verification.mutation;

import static io.synod.verification.mutation.Mutant.mutant;

import java.util.List;

/** Breaks rules of the leader. Each mutant must be caught by the check that was written for it. */
final class LeadershipMutants {
  static final List<Mutant> ALL =
      List.of(
          mutant("lease held without a quorum", "a lease needs acknowledgements from a quorum")
              .edit("Lease", "measured != 0 && progress.isConfirmed(measured)", "measured != 0")
              .caughtBy("relies on a lease"),
          mutant("order of Accepts checked by the leader", "the core checks its own invariants")
              .edit("Leader", "sentThrough == instance - 1", "true")
              .caughtBy("proposals must be broadcast in order"),
          mutant("in-flight bytes checked by the leader", "the core checks its own invariants")
              .edit("Leader", "i <= through; i++", "i < through; i++")
              .caughtBy("an empty window must hold no bytes"));

  private LeadershipMutants() {}
}
