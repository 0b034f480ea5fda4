package io.synod.verification.mutation;

import io.synod.simulator.internal.plan.Fault;
import java.util.List;
import java.util.stream.Stream;

/**
 * The list of all mutants. They break rules of safety, except for a few that prove that the
 * checkers of progress can fail. Other rules are left to the Maven profile {@code pit}.
 */
final class MutantCatalogue {
  /** The unchanged code, in which the simulator must find no violation. */
  static final Mutant NO_BUG = Mutant.mutant("no bug", "every rule is kept");

  private MutantCatalogue() {}

  static List<Mutant> all() {
    return Stream.of(
            PhaseOneMutants.ALL,
            PhaseTwoMutants.ALL,
            LearningMutants.ALL,
            LeadershipMutants.ALL,
            SessionMutants.ALL,
            EventMutants.ALL,
            ClockMutants.ALL,
            VoteRecoveryMutants.ALL,
            SnapshotMutants.ALL,
            DivergenceMutants.ALL,
            GroupMutants.ALL,
            ReadMutants.ALL,
            WireMutants.ALL,
            ClientMutants.ALL,
            ClientCoreMutants.ALL,
            PrincipalMutants.ALL,
            ScriptedMutants.ALL,
            needing(Fault.SLOW_CALLBACK, CallbackMutants.SLOW),
            needing(Fault.SLOW_SERIES, CallbackMutants.SERIES),
            needing(Fault.THROWING_CALLBACK, CallbackMutants.THROWING),
            CallbackMutants.LIFECYCLE,
            needing(Fault.UNREACHABLE_LEADER, RelayMutants.ALL),
            needing(Fault.CRASH_HINTS, CrashHintMutants.ALL),
            needing(Fault.RECONFIGURATION, ReconfigurationMutants.IN_MEMORY),
            needing(Fault.RECONFIGURATION, withJournals(ReconfigurationMutants.WITH_JOURNALS)),
            withJournals(JournalMutants.ALL),
            withJournals(SnapshotFileMutants.ALL))
        .flatMap(List::stream)
        .toList();
  }

  private static List<Mutant> needing(final Fault fault, final List<Mutant> mutants) {
    return mutants.stream().map(mutant -> mutant.needs(fault)).toList();
  }

  private static List<Mutant> withJournals(final List<Mutant> mutants) {
    return mutants.stream().map(Mutant::withJournals).toList();
  }
}
