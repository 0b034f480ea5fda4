package io.synod.verification.mutation;

import static io.synod.verification.mutation.Mutant.mutant;

import io.synod.simulator.internal.plan.Fault;
import java.util.List;

/**
 * Breaks the rules of ballots and promises, and the rules for what a new leader must propose again.
 */
final class PhaseOneMutants {
  static final List<Mutant> ALL =
      List.of(
          mutant("promise not synced", "a promise is durable before it is sent")
              .without("PROMISE_DURABLE")
              .edit(
                  "Acceptor",
                  "if (!pending || log.durablePosition() < position) {",
                  "if (!pending) {"),
          mutant("promise raised by a vote not synced", "a promise is durable before it is sent")
              .edit(
                  "Acceptor",
                  """
                      } else if (ballot != this.ballot) {
                        position = log.lastPosition();
                  """,
                  ""),
          mutant("own ballot not synced", "a ballot is durable before it is used")
              .without("PROMISE_DURABLE")
              .edit(
                  "Candidate",
                  "if (!active || log.durablePosition() < position) {",
                  "if (!active) {"),
          mutant("ballot reused after a restart", "a node's own ballots are never used again")
              .without("PROMISE_INCREASES", "BALLOT_PROMISED")
              .edit("Election", "Math.max(log.promised(), highestSeen)) + 1", "highestSeen) + 1"),
          mutant("ballot reused at the next election", "a node's own ballots are never used again")
              .without("PROMISE_INCREASES", "BALLOT_PROMISED")
              .edit(
                  "Election",
                  "Ballot.round(Math.max(log.promised(), highestSeen)) + 1",
                  "Math.max(1, Ballot.round(Math.max(log.promised(), highestSeen)))"),
          mutant("promises forgotten at a restart", "a promise never goes back")
              .without("PROMISE_INCREASES", "PROMISE_KEPT", "VOTE_PROMISES")
              .edit(
                  "Log",
                  "private long chosenThrough;",
                  "private long chosenThrough; private long promisedNow;")
              .edit(
                  "Log",
                  "Math.max(store.promised(), sealedBallot)",
                  "Math.max(promisedNow, sealedBallot)")
              .edit(
                  "Log",
                  "lastPosition = store.promise(ballot);",
                  "lastPosition = store.promise(ballot); promisedNow = ballot;"),
          mutant("stale promise counted", "a promise counts for its exact ballot only")
              .edit("Candidate", "!active || ballot != this.ballot || !asked", "!active || !asked"),
          mutant("a node's promise counted twice", "a promise counts once per node")
              .edit("Promises", "if (complete[index]) {", "if (false) {")
              .edit("Promises", "if (pagesHeld[index].get(page)) {", "if (false) {")
              .edit(
                  "Promises",
                  "if (certain < configuration.quorums().phase1()) {",
                  "if (certain < Math.min(nodes(), configuration.quorums().phase1())) {")
              .edit(
                  "Promises",
                  "  int completeCount() {",
                  "  private int nodes() { int n = 0; for (final boolean c : complete) { n += c ? 1 : 0;"
                      + " } return n; }\n  int completeCount() {"),
          mutant("phase-1 quorum one short", "a leader needs a phase-1 quorum of promises")
              .without("ELECTED")
              .edit(
                  "Candidate",
                  "settings.configuration().quorums().phase1();",
                  "Math.max(1, settings.configuration().quorums().phase1() - 1);")
              .edit(
                  "Promises",
                  "if (certain < configuration.quorums().phase1()) {",
                  "if (certain < configuration.quorums().phase1() - 1) {"),
          mutant(
                  "flexible quorums that do not meet",
                  "every phase-1 quorum meets every phase-2 quorum")
              .without("ELECTED")
              .edit(
                  "Candidate",
                  "settings.configuration().quorums().phase1();",
                  "settings.configuration().quorums().phase2();")
              .edit(
                  "Promises",
                  "if (certain < configuration.quorums().phase1()) {",
                  "if (certain < configuration.quorums().phase2()) {"),
          mutant("lower ballot reproposed", "the vote of the highest ballot is reproposed")
              .edit(
                  "Promises",
                  "if (ranges[i].ballot(at) > ballot) {",
                  "if (ballot == Ballot.NONE || ranges[i].ballot(at) < ballot) {"),
          mutant("first reported vote reproposed", "the vote of the highest ballot is reproposed")
              .edit(
                  "Promises",
                  "if (ranges[i].ballot(at) > ballot) {",
                  "if (ballot == Ballot.NONE) {"),
          mutant("no-op over a vote", "a no-op only if a quorum shows no vote")
              .edit(
                  "Promises",
                  "plan.add(first, last, ballot, holders);",
                  "plan.add(first, last, Integer.bitCount(holders) > 1 ? ballot : Ballot.NONE,"
                      + " holders);"),
          mutant("tail instances left out of phase 1", "phase 1 covers acceptors' tails")
              .edit(
                  "Promises",
                  "top = Math.max(top, ranges[i].tail());",
                  "top = Math.max(top, Math.min(base, ranges[i].tail()));"),
          mutant("newest range left out of a promise", "a promise shows every vote")
              .edit(
                  "Acceptor",
                  "i = records.indexAtOrAfter(held + 1); i < records.size();",
                  "i = records.indexAtOrAfter(held + 1); i < Math.max(1, records.size() - 1);"),
          mutant("candidate's own votes left out", "the candidate's own promise shows its votes")
              .edit("Promises", "0, 1, log.records());", "0, 1, new VoteRanges());"),
          mutant(
                  "own tail taken for chosen",
                  "phase 1 covers every instance that may not be chosen")
              .edit(
                  "Leader",
                  "Math.max(promises.chosenThrough(), log.compactedThrough()),",
                  "Math.max(promises.chosenThrough(), log.lastInstance()),"),
          mutant("gap left", "empty gaps become no-ops before any new command")
              .needs(Fault.LOSS, Fault.CAMPAIGN, Fault.REORDERING)
              .edit(
                  "Leader",
                  "if (!hasCapacity(0) || !proposeNoOp()) {\n          return work;\n        }",
                  "next++; sentThrough = Math.max(sentThrough, next - 1);"),
          mutant("command before phase 1 is complete", "no command before all votes are reproposed")
              .edit("Leader", "return active && !isReproposing;", "return active;"),
          mutant(
                  "own record of any ballot reproposed",
                  "the vote of the highest ballot is reproposed")
              .edit(
                  "Leader",
                  "return held == reproposals.ballot() || (held > reproposals.ballot() && held <"
                      + " ballot);",
                  "return held > VoteStore.NOT_HELD;"),
          mutant(
                  "fetched vote of any ballot reproposed",
                  "the vote of the highest ballot is reproposed")
              .edit("Leader", "!mayRepropose(voted) || propose(", "propose(")
              .edit(
                  "Leader",
                  "reproposals.holders() & ~(1 << ownIndex);",
                  "(1 << settings.configuration().members().size()) - 1 & ~(1 << ownIndex);"),
          mutant(
                  "fetched vote reproposed in another instance",
                  "a vote is reproposed in its own instance")
              .edit(
                  "Leader",
                  "|| instance != next || !hasCapacity(length)",
                  "|| !hasCapacity(length)"),
          mutant("paged promise half used", "all pages of a promise count, or none")
              .needs(Fault.CRASH_IN_STEP, Fault.REPLAY)
              .edit(
                  "Promises",
                  "if (pagesHeld[index].cardinality() == pages) {",
                  "if (page == pages - 1) {"),
          mutant("pages of two answers mixed", "all pages are of one answer")
              .edit("Promises", "if (first || !sameAnswer) {", "if (first) {"),
          mutant("corrupt record taken for no vote", "a corrupt record is never read as no vote")
              .needs(Fault.CORRUPT_VOTE)
              .edit(
                  "Promises", "if (certain < configuration.quorums().phase1()) {", "if (false) {"),
          mutant(
                  "corrupt records left out of a promise",
                  "a corrupt record is never read as no vote")
              .needs(Fault.CORRUPT_VOTE)
              .edit(
                  "Acceptor",
                  "answer.record(records.first(i), records.last(i), records.ballot(i),"
                      + " records.state(i));",
                  "if (records.state(i) == VoteRanges.VOTE) answer.record(records.first(i),"
                      + " records.last(i), records.ballot(i), records.state(i));"),
          mutant("corrupt record recovered as nothing", "a corrupt record is never read as no vote")
              .edit(
                  "Log",
                  "records.record(instance, ballot, state); highestRecorded",
                  "if (state == VoteRanges.VOTE) records.record(instance, ballot, state); highestRecorded"),
          mutant("votes forgotten at a restart", "a vote is durable")
              .edit(
                  "Log",
                  "records.record(instance, ballot, state); highestRecorded",
                  "highestRecorded"),
          mutant("blank disk votes", "a node that lost its state does not vote")
              .without("PROMISE_INCREASES", "PROMISE_KEPT", "VOTE_PROMISES")
              .edit(
                  "Log",
                  "records.record(instance, ballot, state); highestRecorded",
                  "highestRecorded")
              .edit("Log", "chosenThrough = Math.max(truncatedThrough, instance);", "")
              .edit(
                  "Log",
                  "private long chosenThrough;",
                  "private long chosenThrough; private long promisedNow;")
              .edit(
                  "Log",
                  "Math.max(store.promised(), sealedBallot)",
                  "Math.max(promisedNow, sealedBallot)")
              .edit(
                  "Log",
                  "lastPosition = store.promise(ballot);",
                  "lastPosition = store.promise(ballot); promisedNow = ballot;"),
          mutant("rest of a split range forgotten", "a promise shows every vote")
              .edit("VoteRanges", "if (tail > last) {", "if (false) {"),
          mutant("ranges of two ballots joined", "a promise names each vote's own ballot")
              .edit("VoteRanges", "\n        && same(next, ballots[index], states[index])", ""));

  private PhaseOneMutants() {}
}
