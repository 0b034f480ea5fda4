package io.synod.verification.mutation;

import static io.synod.verification.mutation.Mutant.mutant;

import java.util.List;

/** Mutants of the rules for hints that the leader has crashed. */
final class CrashHintMutants {
  static final List<Mutant> ALL =
      List.of(
          mutant("crash hint ignored", "a true hint leads to an early election")
              .edit("CrashDetector", "replica.onLeaderCrashed();", "")
              .caughtBy("no early election"),
          mutant("crash hint ends a lease grant", "a lease does not depend on hints")
              .edit(
                  "Election",
                  "hasLeaderCrashed = true;",
                  "hasLeaderCrashed = true; leaseGrant.release();")
              .caughtBy("lease"));

  private CrashHintMutants() {}
}
