package io.synod.verification.mutation;

import static io.synod.verification.mutation.Mutant.mutant;

import io.synod.simulator.internal.plan.Fault;
import java.util.List;

/** Breaks the rules for deciding, learning and applying chosen values. */
final class LearningMutants {
  static final List<Mutant> ALL =
      List.of(
          mutant(
                  "commit notice trusted over an old vote",
                  "a chosen value is fetched if the local vote has another ballot")
              .needs(Fault.PARTITIONED_LEADER)
              .caughtBy("applied another value")
              .edit(
                  "Learner",
                  "log.records().votedThrough(chosen + 1, ballot)",
                  "log.records().tail()"),
          mutant("base ignored", "a commit notice covers only local records at or after the base")
              .edit("Learner", "announced > chosen && chosen + 1 >= base", "announced > chosen")
              .edit(
                  "Learner",
                  "log.records().votedThrough(chosen + 1, ballot)",
                  "Math.max(log.records().votedThrough(chosen + 1, ballot),"
                      + " Math.min(base - 1, log.records().tail()))"),
          mutant(
                  "commit notice beyond the own records",
                  "a node holds every value in its chosen prefix")
              .without("CHOSEN_HELD")
              .caughtBy("applied another value")
              .edit(
                  "Learner",
                  "Math.min(announced, log.records().votedThrough(chosen + 1, ballot))",
                  "announced"),
          mutant("recovered chosen prefix too long", "the recovered chosen prefix is chosen")
              .needs(Fault.CRASH, Fault.LOSS, Fault.CAMPAIGN)
              .edit("Log", "store.chosenThrough(through);", "store.chosenThrough(records.tail());"),
          mutant("applied past chosen", "no entry is applied before it is chosen")
              .without("APPLIED_CHOSEN")
              .edit(
                  "Learner",
                  "applied < log.chosenThrough() && mayApplyAfter",
                  "applied < log.lastInstance() && mayApplyAfter"),
          mutant("corrupt record skipped when applying", "applied in order, without gaps")
              .edit(
                  "Learner",
                  "if (held <= VoteStore.NOT_HELD ||",
                  "if (held <= VoteStore.NOT_HELD) { applied++; continue; } if ("),
          mutant("corrupt record applied as a no-op", "a corrupt record is never read as nothing")
              .edit(
                  "Learner",
                  "if (held <= VoteStore.NOT_HELD ||",
                  "if (held <= VoteStore.NOT_HELD) { view.wrapEmpty(); } if ("),
          mutant("fetch answered with an unchosen value", "only chosen values are served")
              .edit(
                  "CatchUpServer",
                  "Math.min(chosenLast[index], log.chosenThrough())",
                  "Math.min(chosenLast[index], log.lastInstance())"),
          mutant("corrupt record served", "a corrupt record is never served")
              .edit(
                  "CatchUpServer",
                  "if (ballot <= VoteStore.NOT_HELD) {",
                  "if (ballot == VoteStore.NOT_HELD) {"),
          mutant(
                  "learned value kept in a lower ballot",
                  "a learned record bears a ballot it was chosen in")
              .edit(
                  "Log",
                  "store.learned(instance, ballot,",
                  "store.learned(instance, Ballot.of(1, 0),")
              .edit(
                  "Log",
                  "record(instance, ballot, VoteRanges.VOTE);\n    }\n    if (instance ==",
                  "record(instance, Ballot.of(1, 0), VoteRanges.VOTE);\n    }\n    if (instance =="),
          mutant("chosen prefix jumps over what is missing", "the chosen prefix has no gaps")
              .without("LEARNED_IN_ORDER")
              .edit(
                  "Learner",
                  "instance != log.chosenThrough() + 1 && instance != log.heldThrough() + 1",
                  "instance <= log.chosenThrough() && instance != log.heldThrough() + 1")
              .edit(
                  "Log", "if (instance == chosenThrough + 1) {", "if (instance > chosenThrough) {"),
          mutant("unanswered fetch never repeated", "a fetch is retried until it succeeds")
              .edit("FetchWindow", "if (nowNs - activeNs >= timeoutNs) {", "if (false) {"));

  private LearningMutants() {}
}
