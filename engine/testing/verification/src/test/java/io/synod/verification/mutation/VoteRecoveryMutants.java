package io.synod.verification.mutation;

import static io.synod.verification.mutation.Mutant.mutant;

import io.synod.simulator.internal.plan.Fault;
import java.util.List;

/** Breaks the rules of acceptors that may have lost votes. */
final class VoteRecoveryMutants {
  private static final String HISTORY_TEST = "simulator.internal.run.NewHistoryTest";

  static final List<Mutant> ALL =
      List.of(
          mutant(
                  "lost votes forgotten at a restart",
                  "a node that may have lost votes does not promise")
              .edit(
                  "VoteRecovery",
                  "active = isAcceptor && log.mayHaveLostVotes();",
                  "active = false;"),
          mutant("recovering node promises", "a recovering node answers no Prepare")
              .without("VOTES_RECOVERED")
              .edit(
                  "Acceptor",
                  "if (voteRecovery.isActive() || !log.hasCapacity()) {",
                  "if (!log.hasCapacity()) {"),
          mutant("recovering node grants a pre-vote", "a recovering node grants no pre-vote")
              .edit("Election", "!voteRecovery.isActive() && ", ""),
          mutant("recovering node campaigns", "a recovering node does not campaign")
              .edit(
                  "Election", "!own.isProposer() || voteRecovery.isActive()", "!own.isProposer()"),
          mutant("recovering node withholds its votes", "a recovering node reports its new votes")
              .failsTest(
                  "paxos.VoteRecoveryTest",
                  "shouldRecoverIfTheLeaderNeedsItsVotesToFinishReproposing")
              .edit(
                  "Follower",
                  "answer(progress.",
                  "answer(voteRecovery.isActive() ? firstInstanceOfBallot - 1 : progress."),
          mutant("transfer to a recovering node", "a recovering node reports that it cannot lead")
              .failsTest("paxos.VoteRecoveryTest", "shouldNotTransferLeadershipToARecoveringNode")
              .edit("Follower", "voteRecovery.isActive() ? PeerSender.CANNOT_LEAD :", ""),
          mutant("only a later incarnation accuses", "a node whose disk was rolled back stops")
              .needs(Fault.ROLLED_BACK_DISK)
              .caughtBy("rolled back did not stop")
              .edit(
                  "Lineage",
                  "incarnation > oldest && !isEarlier(incarnation)",
                  "incarnation > current"),
          mutant("accused node answers", "a node whose disk was rolled back does not vote")
              .needs(Fault.ROLLED_BACK_DISK)
              .caughtBy("rolled back did not stop")
              .edit("Follower", "if (accusingSequence != 0) {", "if (false) {"),
          mutant("restart believed before a heartbeat", "a restarted node checks its disk first")
              .needs(Fault.ROLLED_BACK_DISK)
              .caughtBy("rolled back did not stop")
              .edit("Progress", "sequence == 0 && incarnations[index] != 0", "false"),
          mutant("recovery ended by any heartbeat", "only a heartbeat for this incarnation counts")
              .edit("VoteRecovery", "active && incarnation == log.incarnation() &&", "active &&"),
          mutant(
                  "recovery ended by a leader that still reproposes",
                  "a leader reproposes before it ends a recovery")
              .failsTest("paxos.VoteRecoveryTest", "shouldListIncarnationsOnlyAfterReproposing")
              .edit(
                  "Leader",
                  "(isReproposing || isProvisional) && !hasProposedChange()"
                      + " ? PeerSender.NO_INCARNATIONS : progress.incarnations()",
                  "progress.incarnations()"),
          mutant(
                  "recovery ends before the in-flight instances are voted",
                  "a recovered node holds all in-flight instances")
              .edit("VoteRecovery", "|| log.acceptedThrough(base, ballot) < lastInstance", ""),
          mutant(
                  "recovery ends before the chosen values are learned",
                  "a recovered node holds all chosen values")
              .needs(Fault.CRASH_HOST)
              .caughtBy("without a value that it helped to choose")
              .edit("VoteRecovery", "log.heldThrough() < chosenThrough\n          ||", ""),
          mutant(
                  "corruption above the tail not repaired",
                  "a recovered node hides no vote from a candidate")
              .needs(Fault.TORN_TAIL)
              .edit("VoteRecovery", "|| awaitsNoOps()", "")
              .edit("Leader", "wantedThrough = Math.max(wantedThrough,", "Math.max(wantedThrough,"),
          mutant(
                  "promises again before its recovery is durable",
                  "recovered votes are durable before recovery ends")
              .edit("VoteRecovery", "log.durablePosition() < position", "false"),
          mutant("unsafe promise not flagged", "an unsafe election begins a history")
              .failsTest(HISTORY_TEST, "shouldBeginOneHistoryWhicheverNodeLeads")
              .edit("HistoryStarter", "encoder.hasUnsafePromises(value);", ""),
          mutant(
                  "unsafe mark dropped before the history begins",
                  "a provisional leader confirms no read")
              .failsTest(HISTORY_TEST, "shouldBeginOneHistoryWhicheverNodeLeads")
              .edit("Leader", "isSteady() && !isProvisional", "isSteady()"),
          mutant("recovery never ends", "a node that has caught up promises again")
              .edit(
                  "VoteRecovery", "log.votesRecovered(); active = false; return 1;", "return 1;"));

  private VoteRecoveryMutants() {}
}
