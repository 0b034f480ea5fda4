package io.synod.verification.mutation;

import static io.synod.verification.mutation.Mutant.mutant;

import java.util.List;

/**
 * Mutants that random runs cannot catch, because they only cost time or bandwidth, or need more
 * damage than a run allows.
 */
final class ScriptedMutants {
  private static final String SEAL = "paxos.SealTest";
  private static final String SLOW_DISK = "paxos.SlowDiskTest";
  private static final String FALSE_CLAIM = "paxos.FalseClaimTest";
  private static final String TAIL_LOSS = "simulator.internal.run.TailLossTest";
  private static final String CATCH_UP = "simulator.internal.run.CatchUpTest";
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
          mutant("own snapshot repairs nothing", "the newest snapshot replaces a corrupt record")
              .edit("SnapshotManager", "loader.install(stored.head);", "")
              .failsTest(
                  "server.internal.storage.snapshot.SnapshotManagerTest",
                  "shouldSealIfItsNewestSnapshotCoversTheCorruptRecord"),
          mutant("slow snapshot source abandoned", "a repeated transfer waits longer")
              .edit("SnapshotRetryTimer", "Math.min(MAX_SLOWDOWN, 2 * slowdown)", "1")
              .failsTest(
                  "server.internal.storage.snapshot.SnapshotFetcherTest",
                  "shouldWarnAndWaitLongerEachTimeThatItAbandonsATransfer"),
          mutant(
                  "log compacted during a transfer",
                  "peers keep the log after a snapshot in transfer")
              .edit("LogCompactor", "isAffordable ? neededAfter : coveredThrough", "coveredThrough")
              .failsTest(
                  "server.internal.storage.snapshot.CompactionTest",
                  "shouldKeepTheLogThatAPeerNeedsUntilThePeerFallsSilent"),
          mutant("snapshot dropped during its transfer", "a begun transfer outlives its file")
              .edit(
                  "SnapshotServer", "isBegun ? peer.source : source(instance)", "source(instance)")
              .failsTest(
                  "server.internal.storage.snapshot.SnapshotTransferTest",
                  "shouldFinishATransferAlthoughNewerSnapshotsDeleteTheFile"),
          mutant("turn before the change", "a leader with a follower takes no snapshot")
              .edit(
                  "SnapshotSaver",
                  "if (applier.configuration().number() != scheduled.number())",
                  "if (!isOwnTurn && applier.configuration().number() != scheduled.number())")
              .failsTest(
                  "server.internal.storage.snapshot.SnapshotManagerTest",
                  "shouldNotPauseALeaderInTheInstanceThatGivesItAFollower"),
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
          mutant("election during an fsync", "no campaign starts while a promise is synced")
              .edit("Log", "return store.durablePosition() < promisePosition;", "return false;")
              .failsTest(SLOW_DISK, "shouldNotCampaignWhileItSyncsAPromise"),
          mutant("late promise ignored", "a late promise extends the next campaign")
              .edit("Candidate", "2 * lateNs", "0")
              .failsTest(SLOW_DISK, "shouldElectALeaderIfOnlyTheOtherDisksAreSlow"),
          mutant("pause taken for a slow disk", "the timeout of a candidate grows in steps")
              .edit("Candidate", "MAX_LATENESS_FACTOR * timeoutNs", "Long.MAX_VALUE")
              .failsTest(SLOW_DISK, "shouldNotTakeALongPauseOfAPeerForASlowDisk"),
          mutant("highest round believed", "a peer's round is bounded")
              .edit("Election", "return round <= maxRound;", "return true;")
              .failsTest(FALSE_CLAIM, "shouldSurviveTheHighestRound"),
          mutant("distant round never believed", "a lagging node catches up with the rounds")
              .edit(
                  "Election",
                  "Math.max(Ballot.MAX_ROUND / 2, maxRound + ROUND_LEAP)",
                  "maxRound + ROUND_LEAP")
              .failsTest(FALSE_CLAIM, "shouldCatchUpWithADistantRoundThatPeersKeepUsing"),
          mutant("vote in a distant instance", "a heartbeat confirms a distant instance")
              .edit(
                  "Follower",
                  "instance <= Math.max(log.lastInstance(), heartbeatTail) + Log.MAX_GAP",
                  "true")
              .failsTest(FALSE_CLAIM, "shouldNotVoteInADistantInstance"),
          mutant("withdrawn claim kept", "a claim expires once its sender contradicts it")
              .edit("ConfigurationGossip", "isCatchingUp && !isWithdrawn", "isCatchingUp")
              .failsTest(FALSE_CLAIM, "shouldDropAConfigurationThatItsSenderNoLongerClaims"),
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
          mutant("false heartbeat remembered", "the leader's next heartbeat refutes a false one")
              .edit("ReplicaInbox", "state.follower.isRefutedBy(tail, sequence)", "false")
              .failsTest(FALSE_CLAIM, "shouldForgetAHeartbeatThatTheLeadersNextOneRefutes"),
          mutant("distant incarnation believed", "a second message confirms a distant incarnation")
              .edit("Progress", "incarnation != claimedIncarnations[index]", "false")
              .failsTest(
                  FALSE_CLAIM, "shouldNotStopAFollowerForOneAcknowledgementOfADistantIncarnation"),
          mutant("distant read index kept", "a read index that is not chosen is asked again")
              .edit("ReadBarrier", "index > learner.knownChosen()", "false")
              .failsTest(FALSE_CLAIM, "shouldAskAgainForADistantReadIndex"),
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
          mutant("stop after one heartbeat", "two heartbeats must name a later incarnation")
              .edit("Follower", "accusingSequence != 0 && ofSequence != accusingSequence", "true")
              .failsTest(FALSE_CLAIM, "shouldNotStopForOneHeartbeatThatNamesALaterIncarnation"),
          mutant("claim believed despite a leader", "a leader refutes a later configuration")
              .edit("ReplicaInbox", "isPlausible(latest) &&", "")
              .failsTest(FALSE_CLAIM, "shouldIgnoreAConfigurationWhileItHasALeader"),
          mutant("claim never expires", "an unconfirmed configuration expires")
              .edit("Replica", "expireClaim(); if (log", "if (log")
              .failsTest(FALSE_CLAIM, "shouldDropAConfigurationThatTheLogDoesNotConfirm"),
          mutant("refuted claim remembered", "a leader refutes the expired claims")
              .edit("Replica", "gossip.onLeaderKnown();", "")
              .failsTest(FALSE_CLAIM, "shouldDoubtAConfigurationAgainAfterALeaderHasRefutedIt"),
          mutant("rejects ignored in the next ballot", "the next ballot exceeds a rejected one")
              .edit("ReplicaInbox", "state.election.onSeen(promised);", "")
              .failsTest(
                  "verification.campaign.RejectedCandidateTest",
                  "shouldOvertakeTheBallotOfARejection"),
          mutant("torn tail not noticed", "a torn tail may have been a vote")
              .edit("JournalRecovery", "isTorn |= found == ", "isTorn |= false && found == ")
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
                  "shouldAcknowledgeItsChosenPrefixButKeepRecoveringUntilItIsRepaired"),
          mutant("leader never probes", "a lost Accept or vote does not wait for a heartbeat")
              .edit("Leader", "isProbe = sendsProbes &&", "isProbe = false &&")
              .failsTest(TAIL_LOSS, "shouldRepairALossBetweenNodes"),
          mutant("commands not probed", "a lost command or reply does not wait for a keep-alive")
              .edit("ClientCore", "commands.probe(nowNs) +", "")
              .failsTest(TAIL_LOSS, "shouldRepairALostCommandOrReply"),
          mutant("queries not probed", "a lost query or result does not wait for a keep-alive")
              .edit("ClientCore", "+ queries.probe(nowNs)", "")
              .failsTest(TAIL_LOSS, "shouldRepairALostQueryOrResult"),
          mutant("probes while idle", "only an unanswered request causes a probe")
              .edit("ProbeTimer", "answered >= sent ||", "")
              .failsTest(TAIL_LOSS, "shouldNotProbeWithoutLoss"),
          mutant("probes never back off", "the probe timeout doubles")
              .edit("ProbeTimer", "timeoutNs *= 2;", "")
              .failsTest(TAIL_LOSS, "shouldBackOffAndAdaptOnASlowLink"),
          mutant("round trip measured once", "the probe timeout follows the round trip")
              .edit(
                  "ProbeTimer", "smoothedNs += (roundTripNs - smoothedNs) / 8;", "variationNs = 0;")
              .failsTest(TAIL_LOSS, "shouldBackOffAndAdaptOnASlowLink"),
          mutant("fetch window always open", "the window grows with the values received")
              .edit("FetchWindow", "received / GROWTH_DIVISOR", "MAX_INSTANCES")
              .failsTest(CATCH_UP, "shouldNotAmplifyCatchUpAfterAnInterruption"),
          mutant("timeout requests the whole window", "a timeout requests one value")
              .edit(
                  "FetchWindow",
                  "range(Request.PROBE, missing, limit, 1)",
                  "range(Request.PROBE, missing, limit, size())")
              .failsTest(CATCH_UP, "shouldNotAmplifyCatchUpAfterAnInterruption"),
          mutant("held votes fetched again", "only the gap is fetched")
              .edit(
                  "Learner",
                  "Math.min(announced, log.firstVoteFrom(Math.max(base, missing + 1), ballot) - 1)",
                  "announced")
              .failsTest(CATCH_UP, "shouldNotAmplifyCatchUpAfterAnInterruption"));

  private ScriptedMutants() {}
}
