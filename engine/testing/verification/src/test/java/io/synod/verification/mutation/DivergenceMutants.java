package io.synod.verification.mutation;

import static io.synod.verification.mutation.Mutant.mutant;

import io.synod.simulator.internal.plan.Fault;
import java.util.List;

/** Makes the divergence detector report nodes whose state is correct, or miss one that is not. */
final class DivergenceMutants {
  private static final String TEST = "paxos.DivergenceDetectorTest";
  private static final String NODES_TEST = "server.internal.node.host.DivergenceTest";

  static final List<Mutant> ALL =
      List.of(
          mutant("states of two instances compared", "states are compared as of one instance")
              .edit(
                  "DivergenceDetector",
                  "if (round.instance == instance) { return round;",
                  "if (round.instance >= instance) { return round;"),
          mutant("state hash reported for a later instance", "a state hash names its instance")
              .edit(
                  "DivergenceDetector",
                  "newest, newestSystemHash,",
                  "newest + 1, newestSystemHash,"),
          mutant("output left out of the running hash", "a node whose output differs stops")
              .needs(Fault.DIVERGED_NODE)
              .edit(
                  "SystemState", "outputHash = Hash.add(Hash.add(outputHash, kind), contents);", "")
              .caughtBy("did not stop"),
          mutant("running hash lost in a snapshot", "the running hash is replicated state")
              .edit("SystemState", "outputHash = others.outputHash;", ""),
          mutant("busy log never hashed", "a change of the state leads to a checkpoint")
              .needs(Fault.DIVERGED_NODE)
              .edit("StateMachineInvoker", "lastCallInstance = instance;", "")
              .caughtBy("did not stop"),
          mutant("loaded state never hashed", "a node compares its state after a load")
              .needs(Fault.DIVERGED_NODE)
              .edit(
                  "ReplayGuard",
                  "applier.lastCallInstance(), origin.snapshot()",
                  "applier.lastCallInstance(), 0")
              .caughtBy("did not stop"),
          mutant("recorded hash ignored", "a replay is compared with the recorded hashes")
              .needs(Fault.CHANGED_CODE, Fault.CRASH)
              .edit("Checkpoints", "own.systemHash != recorded.systemHash()", "false")
              .caughtBy("contradicts a recorded hash"),
          mutant(
                  "replay ends with the own log",
                  "a replay includes all that the cluster has chosen")
              .needs(Fault.CHANGED_CODE, Fault.CRASH)
              .edit(
                  "ReplayGuard",
                  "replica.reads().readable() >= round",
                  "replica.status().appliedThrough() >= replica.status().chosenThrough()"),
          mutant(
                  "events of a replay released",
                  "a recorded hash confirms an event before it is stored")
              .needs(Fault.CHANGED_CODE, Fault.CRASH)
              .edit("ReplayGuard", "applier.checkpoints().matchedEvents()", "Long.MAX_VALUE")
              .caughtBy("released events"),
          mutant("query answered during a replay", "an unchecked state is not served")
              .needs(Fault.CHANGED_CODE, Fault.CRASH)
              .edit("StateChecks", "replay.holdsQueries() ||", "")
              .caughtBy("answered a query"),
          mutant("stalled replay trusted", "only a recorded hash confirms a stalled replay")
              .edit("ReplayGuard", "isConfirmed() || !expectsHashes()", "true")
              .failsTest(
                  "simulator.internal.run.SlowServiceTest",
                  "shouldNotTrustAStalledReplayWhoseLastCommandHasNoRecordedHash"),
          mutant("leader records its hash alone", "a faulty leader cannot stop its followers")
              .needs(Fault.DIVERGED_NODE)
              .edit("HashRecorder", "agreement != Agreement.NONE", "true")
              .caughtBy("must stop"),
          mutant("votes left out of a stalled replay", "a vote for a recorded hash is evidence")
              .edit("ReplayGuard", "compareWithVotes();", "")
              .failsTest(NODES_TEST, "shouldStopALoneNodeWhoseLastRecordIsOnlyAVote"),
          mutant("replay ties with a live node", "a bad deployment stops only its own node")
              .edit("DivergenceDetector", "among & ~fromReplay", "among")
              .failsTest(TEST, "shouldStopOnlyTheNodeThatHasReplayedIfTwoDiffer"),
          mutant("replays outvote a live node", "a deployment cannot outvote the running code")
              .edit("DivergenceDetector", "opponents > 0 && round", "round")
              .failsTest(TEST, "shouldNotLetReplaysWithOtherCodeOutvoteAStateInUse"),
          mutant("replays confirm each other", "a replay needs the support of a state in use")
              .edit("DivergenceDetector", "supporters > 0 &&", "")
              .failsTest(TEST, "shouldNotLetReplaysWithOtherCodeOutvoteAStateInUse"),
          mutant("elected replay serves at once", "a leader confirms its replay before it serves")
              .needs(Fault.CRASH)
              .edit("ReplicaGroup", "&& checks.replay.isLive()", "")
              .caughtBy("admitted a client"),
          mutant("replays support their leader", "a leader waits for a node that kept running")
              .edit("DivergenceDetector", "&& (isComplete || round.inUse(reports) != 0)", "")
              .failsTest(TEST, "shouldSupportAMajorityOfReplaysOnlyAfterAllLearnersHaveReported"),
          mutant("live node vetoes its own code", "one wrong node cannot stop a correct majority")
              .edit(
                  "DivergenceDetector", "round.established(comparable)", "round.inUse(comparable)")
              .failsTest(TEST, "shouldLetLongerReplaysWithTheSameCodeOutvoteAStateInUse"),
          mutant(
                  "snapshots outvote the log",
                  "a faulty snapshot cannot stop a node that kept running")
              .edit("DivergenceDetector", "&& snapshots[i] < snapshots[used]", "")
              .failsTest(TEST, "shouldNotLetReplaysFromANewerSnapshotOutvoteAStateInUse"),
          mutant("upgrade excuses a replay", "a new version must reproduce the old answers")
              .edit("DivergenceDetector", "supporters == 0 && opponents > 0", "false")
              .failsTest(TEST, "shouldStopAReplayOfANewVersionWhoseAnswersDiffer"),
          mutant("end of a replay not confirmed", "the peers confirm what no record covers")
              .edit("ReplayGuard", "if (!expectsHashes() ||", "if (true ||")
              .failsTest(
                  NODES_TEST, "shouldStopOnlyTheChangedNodeIfNothingWasRecordedInItsAbsence"),
          mutant("resent hashes never compared", "a slow replay still compares its hashes")
              .edit("DivergenceDetector", "newest : offeredBefore", "newest : 0")
              .failsTest(TEST, "shouldCompareAlthoughEveryCycleResendsTheHashes"),
          mutant("grace period ignores a laggard", "a tie waits for a learner that is heard")
              .edit("DivergenceDetector", "|| round.hasHeardLaggard", "")
              .failsTest(TEST, "shouldWaitForATieBreakerThatSavesASnapshot"),
          mutant("grace period without an end", "a stuck learner does not hide a divergence")
              .edit(
                  "DivergenceDetector",
                  "|| nowNs - round.differsSinceNs >= MAX_GRACE_PERIODS * graceNs",
                  "")
              .failsTest(TEST, "shouldNotWaitForEverForATieBreakerThatIsStuck"),
          mutant("disputed round replaced", "a round outlasts its grace period")
              .edit(
                  "DivergenceDetector",
                  "rounds[oldestRound] == disputed && !disputed.isSettled",
                  "false")
              .failsTest(TEST, "shouldEndTheGracePeriodAlthoughManyRoundsFollow"));

  private DivergenceMutants() {}
}
