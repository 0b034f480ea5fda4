package io.synod.verification.mutation;

import static io.synod.verification.mutation.Mutant.mutant;

import java.util.List;

/**
 * Mutants that random runs cannot catch, because they need a rare order of events, a false message
 * or more damage than a run allows.
 */
final class ScriptedMutants {
  private static final String SEAL = "paxos.SealTest";
  private static final String FALSE_CLAIM = "paxos.FalseClaimTest";
  private static final String MINORITY = "simulator.internal.run.MinorityTest";
  private static final String ADMISSION = "server.internal.clients.frontend.SessionAdmissionTest";

  static final List<Mutant> ALL =
      List.of(
          mutant(
                  "witness truncates an unsealed change",
                  "a change is sealed before it is discarded")
              .edit("ChosenPrefix", "!status.applies() && through > log.heldThrough()", "false")
              .failsTest(SEAL, "shouldNotLetAWitnessTruncateAChangeThatItHasNotSealed"),
          mutant("change applied after a read error", "a change is sealed before it is applied")
              .edit("Log", "firstFaulty <= instance", "firstFaulty < instance")
              .failsTest(SEAL, "shouldNotApplyAnUnsealedChangeAfterAReadError"),
          mutant("admitted by an inherited entry", "a leader admits a client by its own entry")
              .edit("SessionAdmission", "|| isInherited()", "")
              .failsTest(ADMISSION, "shouldNotAdmitAClientByItsEntryFromAnEarlierLeadership"),
          mutant("admitted by an inherited open", "a leader admits a client by its own entry")
              .edit("SessionAdmission", "if (isInherited())", "if (false)")
              .failsTest(ADMISSION, "shouldNotAdmitAClientByASessionOpenFromAnEarlierLeadership"),
          mutant("last inherited entry admits", "a leader admits a client by its own entry")
              .edit("SessionAdmission", "<= inheritedThrough", "< inheritedThrough")
              .failsTest(ADMISSION, "shouldNotAdmitAClientByItsEntryFromAnEarlierLeadership"),
          mutant("inherited entries end with the log", "a leader need not be an acceptor")
              .edit("ReplicaStatus", "return state.leader.tail();", "return tail();")
              .failsTest(ADMISSION, "shouldAdmitAClientIfTheLeaderIsNotAnAcceptor"),
          mutant("differing node campaigns", "a node in the minority does not lead")
              .edit("MinorityCheck", "replica.isBarredFromLeading(isInMinority());", "")
              .failsTest(MINORITY, "shouldLetADissentingFollowerVoteButNeverLead"),
          mutant("outvoted leader stays", "a node in the minority does not lead")
              .edit(
                  "MinorityCheck",
                  "return dissent != prevailing;",
                  "return dissent != NONE && dissent != prevailing;")
              .failsTest(MINORITY, "shouldDeposeALeaderThatAMajorityContradicts"),
          mutant("settled dissent outvotes", "only a current dissent outvotes a leader")
              .edit("MinorityCheck", "&& (value == dissent || report.appliedThrough >= since)", "")
              .failsTest(MINORITY, "shouldIgnoreADissentThatHasBeenSettled"),
          mutant("repaired node still dissents", "only a current dissent outvotes a leader")
              .edit(
                  "MinorityCheck",
                  "&& nowNs - report.receivedNs < ReplicaTimeouts.DISSENT_LIFETIME_NS",
                  "")
              .failsTest(MINORITY, "shouldForgetTheDissentOfARepairedNode"),
          mutant("differing node saves", "a suspect state reaches no other node")
              .edit("ReplayGuard", "return minority.isStateSuspect();", "return false;")
              .failsTest(MINORITY, "shouldSaveNoSnapshotOfASuspectState"),
          mutant("highest round believed", "a peer's round is bounded")
              .edit("Election", "return round <= maxRound;", "return true;")
              .failsTest(FALSE_CLAIM, "shouldSurviveTheHighestRound"),
          mutant("vote in a distant instance", "a heartbeat confirms a distant instance")
              .edit(
                  "Follower",
                  "instance <= Math.max(log.lastInstance(), heartbeatTail) + Log.MAX_GAP",
                  "true")
              .failsTest(FALSE_CLAIM, "shouldNotVoteInADistantInstance"),
          mutant("unproposed value learned", "a leader knows which values its ballot has")
              .edit("ReplicaInbox", "|| isUnproposed(instance, ballot)", "")
              .failsTest(FALSE_CLAIM, "shouldNotLearnAValueOfItsOwnBallotThatItHasNotProposed"),
          mutant("invalid change stored", "a change from a peer is validated before it is stored")
              .edit(
                  "PeerDecoder",
                  "isFalseChange(instance, buffer, valueOffset, accept.valueLength())",
                  "false")
              .failsTest(
                  "server.internal.peers.wire.ArbitraryMessagesTest",
                  "shouldDropAChangeThatIsMalformedOrBelongsToAnotherInstance"),
          mutant("distant incarnation believed", "a second message confirms a distant incarnation")
              .edit("Progress", "incarnation != claimedIncarnations[index]", "false")
              .failsTest(
                  FALSE_CLAIM, "shouldNotStopAFollowerForOneAcknowledgementOfADistantIncarnation"),
          mutant("proposal in a distant instance", "a leader proposes near its own log")
              .edit("Leader", "&& next <= log.lastInstance() + Log.MAX_GAP", "")
              .failsTest(FALSE_CLAIM, "shouldNotProposeAfterADistantChosenPrefix"),
          mutant("impossible gap filled", "a gap is shorter than two windows")
              .edit("Promises", "isImpossibleGap(instance, end) ||", "")
              .failsTest(FALSE_CLAIM, "shouldNotFillTheGapBeforeADistantVote"),
          mutant("later proposals acknowledged", "a vote follows its proposal")
              .edit(
                  "Leader", "Math.min(through, Math.max(tail(), reproposals.through()))", "through")
              .failsTest(FALSE_CLAIM, "shouldNotCountAnAcknowledgementOfLaterProposals"),
          mutant("later heartbeats acknowledged", "an answer follows its heartbeat")
              .edit("Leader", "sequence <= this.sequence ? sequence : 0", "sequence")
              .failsTest(FALSE_CLAIM, "shouldNotCountAnAcknowledgementOfLaterProposals"),
          mutant("torn tail not noticed", "a torn tail may have been a vote")
              .edit("JournalRecovery", "isTorn = true;", "")
              .edit(
                  "Journal",
                  "if (isTorn || directory.isSyncedLost(state.nextRecord)) {",
                  "if (false) {")
              .failsTest(
                  "server.internal.storage.journal.JournalCorruptionTest",
                  "shouldDiscardATornTailAndReportLostVotes"),
          mutant(
                  "leader starts before its configuration",
                  "a leader's first instance follows its change")
              .edit("Leader", "settings.configuration().instance());", "0);")
              .failsTest(
                  SEAL, "shouldLeadAfterTheChangeEvenIfEveryPromiseHasACorruptRecordBeforeIt"),
          mutant(
                  "value learned past a hidden change",
                  "a corrupt change is repaired before later values are learned")
              .edit(
                  "Learner", "Ballot.configuration(ballot) > log.configuration().number()", "false")
              .edit("Learner", "&& !awaitsRepairToSeal()", "")
              .edit("Learner", "&& log.isReadableIfChange(through)", "")
              .failsTest(SEAL, "shouldRepairACorruptChangeBeforeItLearnsLaterValues"),
          mutant("recovery ends with a hole", "a recovered node holds its whole chosen prefix")
              .edit("VoteRecovery", "|| log.firstFaulty() <= lastInstance", "")
              .failsTest(
                  "paxos.VoteRecoveryTest",
                  "shouldAcknowledgeItsChosenPrefixButKeepRecoveringUntilItIsRepaired"));

  private ScriptedMutants() {}
}
