package io.synod.verification.mutation;

import static io.synod.verification.mutation.Mutant.mutant;

import io.synod.simulator.internal.plan.Fault;
import java.util.List;

/** Breaks the rules of votes, quorums and leading. */
final class PhaseTwoMutants {

  static final List<Mutant> ALL =
      List.of(
          mutant("vote not synced", "a vote is durable before it is sent")
              .edit("Follower", "progress.durableThrough(log.durablePosition())", "through"),
          mutant("vote sent early when many wait", "a vote is durable before it is sent")
              .edit(
                  "DurableProgress",
                  "if (count == capacity) {\n      count--;\n    }",
                  "if (count == capacity) { throughs[head + count - 1 & capacity - 1] = through; return; }"),
          mutant("own vote counted too early", "the leader's own vote is durable before it counts")
              .edit(
                  "Leader",
                  "ownVotes.durableThrough(log.durablePosition())",
                  "log.acceptedThrough(firstInstanceOfBallot, ballot)"),
          mutant("durable one record too early", "a vote is durable before it is sent")
              .edit(
                  "DurableProgress",
                  "positions[head] <= durablePosition",
                  "positions[head] <= durablePosition + 1"),
          mutant(
                  "votes of the former ballot carried over",
                  "a vote counts for its exact ballot only")
              .edit("DurableProgress", "durable = through;", ""),
          mutant("vote that the disk refused", "a vote is on the disk before it is sent")
              .edit(
                  "Log",
                  "store.vote(instance, ballot, value, offset, length); if (position == VoteStore.REFUSED) {\n      return false;",
                  "store.vote(instance, ballot, value, offset, length); if (position == VoteStore.REFUSED) {\n"
                      + "      record(instance, ballot, VoteRanges.VOTE); return true;"),
          mutant(
                  "Accept sent although the disk refused",
                  "the leader votes before it asks for votes")
              .edit(
                  "Leader",
                  "if (!append(value, offset, length)) {",
                  // The re-proposal of a refused no-op would otherwise loop forever.
                  "if (!append(value, offset, length) && isReproposing) {"),
          mutant("accept below the promise", "an Accept below the promise is rejected")
              .without("PROMISE_KEPT", "VOTE_PROMISES", "LEADER_CURRENT", "ONE_ROLE")
              .edit("ReplicaInbox", "if (ballot < highest) {", "if (false) {"),
          mutant("stale Accept voted in the current ballot", "a vote is for its own ballot's value")
              .edit(
                  "ReplicaInbox",
                  "hears(from, ballot, base) &&",
                  "(hears(from, ballot, base) || ballot < status.ballot() && state.follower.ballot() == status.ballot()) &&"),
          mutant(
                  "tie of two nodes in one round",
                  "ballots are totally ordered, by node in one round")
              .without("PROMISE_KEPT", "VOTE_PROMISES", "LEADER_CURRENT", "ONE_ROLE")
              .edit(
                  "ReplicaInbox",
                  "if (ballot < highest) {",
                  "if (Ballot.round(ballot) < Ballot.round(highest)) {")
              .edit(
                  "Acceptor",
                  "if (ballot < log.promised()) {",
                  "if (Ballot.round(ballot) < Ballot.round(log.promised())) {"),
          mutant("promise not raised by an Accept", "an Accept above the promise raises it")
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
                  "    lastPosition = store.durablePosition();",
                  "    lastPosition = store.durablePosition(); promisedNow = store.promised();")
              .edit(
                  "Log",
                  "lastPosition = store.promise(ballot);",
                  "lastPosition = store.promise(ballot); promisedNow = ballot;")
              .edit(
                  "Log",
                  "records.ballot(held) >= ballot) {\n      if (",
                  "records.ballot(held) == ballot) {\n      if (")
              .edit(
                  "ReplicaStatus",
                  "Math.max(log.promised(), state.follower.ballot())",
                  "log.promised()"),
          mutant("hole counted as voted", "Accepted means every instance up to there")
              .caughtBy("voted before it was durable")
              .edit("VoteRanges", "firsts[i] > through + 1 || ", ""),
          mutant("votes answered past a hole", "Accepted means every instance up to there")
              .edit(
                  "Follower",
                  "final long through = log.acceptedThrough(firstInstanceOfBallot, ballot);",
                  "final long through = Math.max(firstInstanceOfBallot - 1, log.lastInstance());"),
          mutant("votes of any ballot answered", "chosen only by a quorum in one ballot")
              .edit("VoteRanges", " || ballots[i] != ballot", ""),
          mutant("stale Accepted counted", "Accepted counts for its exact ballot only")
              .edit("Leader", "!active || ballot != this.ballot || through", "!active || through"),
          mutant("Accepted counted one instance too far", "Accepted covers no later instance")
              .edit(
                  "Leader",
                  "Math.min(through, Math.max(tail(),",
                  "Math.min(through + 1, Math.max(tail(),"),
          mutant("progress not reset", "chosen only by a quorum in one ballot, never a mix")
              .edit("Progress", "Arrays.fill(acceptedThrough, through);", ""),
          mutant("Accepted counted for two nodes", "Accepted counts once per node")
              .edit(
                  "Progress",
                  "sequences[index] = Math.max(sequences[index], sequence);",
                  "final int other = (index + 1) % acceptedThrough.length; acceptedThrough[other] ="
                      + " Math.max(acceptedThrough[other], through);"),
          mutant("an observer's vote counted", "only acceptors' votes count")
              .edit("Follower", "this.votes = votes;", "this.votes = true;")
              .edit(
                  "ReplicaState",
                  "&& settings.configuration().members().get(index).isAcceptor()",
                  "&& index >= 0")
              .edit("Progress", "configuration.members().get(i).isAcceptor();", "true;")
              .edit("Progress", "new long[configuration.quorums().acceptors()]", "new long[size]"),
          mutant("phase-2 quorum one short", "chosen only by a phase-2 quorum")
              .edit(
                  "Progress",
                  "return sorted[phase2 - 1];",
                  "return sorted[Math.max(0, phase2 - 2)];"),
          mutant("incarnation of Accepted ignored", "Accepted counts for one incarnation only")
              .edit("Progress", "if (incarnation < incarnations[index]) {", "if (false) {")
              .edit("Progress", "if (incarnation > incarnations[index]) {", "if (false) {"),
          mutant("incarnation of promises ignored", "a promise counts for one incarnation only")
              .failsTest("paxos.PromisesTest", "shouldNotMixThePagesOfTwoIncarnations")
              .edit("Promises", "incarnation == incarnations[index]", "true"),
          mutant("deposed leader keeps proposing", "a leader steps down after a higher promise")
              .without("PROMISE_KEPT", "VOTE_PROMISES", "BALLOT_PROMISED", "LEADER_CURRENT")
              .edit(
                  "ReplicaState",
                  "if (acceptor.onPrepare(from, ballot, attempt)) {\n      transitions.stepDownIfBelow(ballot);",
                  "if (acceptor.onPrepare(from, ballot, attempt)) {"),
          mutant("leader ignores a higher ballot", "a leader steps down for a higher ballot")
              .without("PROMISE_KEPT", "VOTE_PROMISES", "BALLOT_PROMISED", "ONE_ROLE")
              .needs(Fault.PARTITIONED_LEADER)
              .edit(
                  "ReplicaInbox",
                  "if (ballot != state.follower.ballot()) {\n      state.transitions.stepDownIfBelow(ballot);\n    }",
                  ""),
          mutant("instance window exceeded", "in-flight proposals fit the window")
              .without("WITHIN_WINDOW", "BYTES_RELEASED")
              .edit("Leader", "&& open < settings.windowInstances()", "&& open < 1 << 20"),
          mutant("byte window exceeded", "in-flight proposals fit the window")
              .edit(
                  "Leader",
                  "(open == 0 || length <= settings.windowBytes() - inFlightBytes)",
                  "open >= 0"));

  private PhaseTwoMutants() {}
}
