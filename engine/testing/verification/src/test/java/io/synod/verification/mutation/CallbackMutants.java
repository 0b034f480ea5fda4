package io.synod.verification.mutation;

import static io.synod.verification.mutation.Mutant.mutant;

import java.util.List;

/** Breaks the rules for callbacks that are slow or throw, and for those of the lifecycle. */
final class CallbackMutants {
  private static final String TEST = "server.internal.statemachine.FaultyCallbackTest";
  private static final String SERVICE_TEST = "simulator.internal.run.SlowServiceTest";
  private static final String REQUESTS_TEST = "server.internal.clients.frontend.SlowRequestsTest";
  private static final String UNEQUAL_TEST = "server.internal.statemachine.UnequalOutputTest";

  static final List<Mutant> SLOW =
      List.of(
          mutant("no keep-alive from a leader", "a slow callback causes no election")
              .edit("Replica", "state.leader.keepAlive();", "")
              .caughtBy("caused an election"),
          mutant("no keep-alive from a follower", "a slow callback causes no election")
              .edit("Replica", "state.follower.keepAlive();", "")
              .caughtBy("caused an election"),
          mutant("no keep-alive for clients", "clients wait for a slow callback")
              .edit("CallbackWatchdog", "frontend.keepAlive(nowNs);", "")
              .caughtBy("a slow callback"),
          mutant("keep-alive with a sequence number", "a keep-alive extends no lease")
              .edit(
                  "Leader",
                  "{ peers.heartbeat(ballot, firstInstanceOfBallot, chosenThrough, tail(), 0,",
                  "{ peers.heartbeat(ballot, firstInstanceOfBallot, chosenThrough, tail(), ++sequence,")
              .caughtBy("may extend a lease"),
          mutant("keep-alive answers a new heartbeat", "a keep-alive extends no lease")
              .edit(
                  "Follower",
                  "learner.readyThrough(), answeredSequence)",
                  "learner.readyThrough(), sequence)")
              .caughtBy("may extend a lease"),
          mutant("callback never times out", "a leader that hangs is replaced")
              .edit("CallbackWatchdog", "if (ageNs < timeoutNs) {", "if (true) {")
              .caughtBy("was not replaced"),
          mutant("callback timed from an earlier one", "the timeout applies to a single callback")
              .edit("CallbackWatchdog", "call != gate.calls()", "call == 0")
              .caughtBy("a slow callback"),
          mutant("applying without a time slice", "a duty cycle is bounded by time")
              .edit("TimeShare", "!isSliceOver()", "true")
              .caughtBy("time slice"));

  static final List<Mutant> SERIES =
      List.of(
          mutant("no rest after slow queries", "the cluster recovers during slow queries")
              .edit("TimeShare", "Math.max(0, debtNs + elapsedNs)", "0")
              .caughtBy("series of slow queries"),
          mutant("short rests in an election", "the rests of a quorum overlap")
              .edit("TimeShare", "ELECTION_REST_FACTOR = 4", "ELECTION_REST_FACTOR = 1")
              .failsTest(SERVICE_TEST, "shouldFailOverDuringSlowQueriesOnBothFollowers"),
          mutant("no rest after slow instances", "a node with a backlog takes part in elections")
              .edit("TimeShare", "logDebtNs <= 0 &&", "")
              .failsTest(SERVICE_TEST, "shouldFailOverWhileAFollowerHasABacklogOfSlowCommands"),
          mutant("new clients need no rest", "slow calls rest whoever asks for them")
              .edit("TimeShare", "kinds.add(party.kind);", "")
              .failsTest(REQUESTS_TEST, "shouldRestAlthoughEachSlowQueryHasANewClient"),
          mutant("slow query not announced", "a runaway query stops only one node")
              .edit("CallbackWatchdog", "isRunaway || ageNs >= SLOW_QUERY_NS", "isRunaway")
              .failsTest(SERVICE_TEST, "shouldConfineAHangingQueryToOneNode"),
          mutant("full heap not foreseen", "a runaway query stops only one node")
              .edit("CallbackWatchdog", ">= RUNAWAY_HEAP_SHARE", ">= 1")
              .failsTest(SERVICE_TEST, "shouldConfineAQueryThatFillsTheHeapToOneNode"),
          mutant("quarantine of a dead voter ends", "a runaway query stops only one node")
              .edit("QueryQuarantine", "&& isVoterDown.test(suspect.nodeId)", "&& false")
              .failsTest(SERVICE_TEST, "shouldKeepARunawayInQuarantineUntilItsNodeIsBack"),
          mutant("applying ignores a full feed", "no event is dropped because the feed is behind")
              .edit("ReplicaGroup", "if (events.hasRoom())", "if (events != null)")
              .failsTest(SERVICE_TEST, "shouldTransferFromEachNodeWithAStuckFeedInTurn"),
          mutant(
                  "a replay stalls while it waits for the feed",
                  "an unconfirmed state is not served")
              .edit("ReplayGuard", " || !applier.events().hasRoom()", "")
              .failsTest(SERVICE_TEST, "shouldNotCountTheWaitForTheFeedAsAStalledReplay"),
          mutant("a stuck feed is no fault", "a leader that serves nobody is soon replaced")
              .edit("NodeHealth", "waitedNs >= Readiness.MAX_STALL_NS", "false")
              .failsTest(SERVICE_TEST, "shouldTransferFromEachNodeWithAStuckFeedInTurn"),
          mutant("window ignores the cost", "a light client waits for no backlog")
              .edit("CommandWindow", "MAX_PROPOSED_NS / costNs", "MAX_PROPOSED_NS")
              .failsTest(REQUESTS_TEST, "shouldCommitForALightClientAfterAFewSlowCommands"),
          mutant("paced commands dropped", "a client may leave right after its commands")
              .edit("ClientFrontend", "&& !connection.isPaced", "")
              .failsTest(REQUESTS_TEST, "shouldApplyTheLastCommandsOfAClientThatLeavesAtOnce"),
          mutant("pause restarts the timeouts", "a dead session expires despite pauses")
              .edit("SessionExpiry", "Math.min(nowNs, timeoutStartNs + lengthNs)", "nowNs")
              .failsTest(REQUESTS_TEST, "shouldExpireOnlyADeadSessionDuringRepeatedPauses"),
          mutant("pause expires sessions", "a client can reconnect after a pause")
              .edit("SessionExpiry", "- stalledNsWithin(inactiveNs)", "")
              .failsTest(REQUESTS_TEST, "shouldLetAClientReconnectAfterLongPauses"),
          mutant("slow leader stays", "a leader whose host alone is slow steps down")
              .edit("TransferRule", "SLOW_PERCENT = 40", "SLOW_PERCENT = 101")
              .failsTest(SERVICE_TEST, "shouldTransferFromEachSlowHostInTurn"),
          mutant("successor as slow as the leader", "a successor must be clearly better")
              .edit("TransferRule", "SLOWNESS_RATIO = 4", "SLOWNESS_RATIO = 0")
              .failsTest(SERVICE_TEST, "shouldKeepTheLeaderIfAllNodesAreSlow"),
          mutant("transfer without a backoff", "the leadership does not go round")
              .edit("TransferRule", "+ Math.min(cause.maxBackoff, clusterBackoff)", "")
              .failsTest(SERVICE_TEST, "shouldBackOffIfTheSlownessFollowsTheLeadership"),
          mutant("transfer for a brief fault", "a fault must last")
              .edit("TransferRule", "cause.seconds +", "1 +")
              .failsTest(SERVICE_TEST, "shouldKeepTheLeaderIfItsFaultComesAndGoes"),
          mutant("cut-off member blames the leader", "a report needs working datagrams")
              .edit("PortCheck", "&& !isDown.test(id)", "")
              .failsTest(
                  "server.internal.replica.group.PortCheckTest",
                  "shouldNotBlameAMemberFromWhichItIsCutOff"),
          mutant("throttle runs during a snapshot", "one thread at a time reads the state")
              .edit("RequestChecks", "!isSnapshotInProgress.getAsBoolean()", "true")
              .failsTest(
                  "server.internal.clients.frontend.RequestThrottleTest",
                  "shouldNotAskWhileAnotherThreadOwnsTheState"));

  static final List<Mutant> THROWING =
      List.of(
          mutant("exception stops the node", "the cluster continues after an exception")
              .edit("UserCode", "isFatal(thrown)", "true"),
          mutant("every error stops the node", "the cluster continues after a failed assertion")
              .edit("LocalFaults", "instanceof IOError", "instanceof Error"),
          mutant("local fault fails the command", "a replay repeats every outcome")
              .edit("UserCode", "LocalFaults.isLocal(each)", "false")
              .failsTest(TEST, "shouldStopOnALocalFaultOrIfTheStateMachineChoosesTo"),
          mutant("failure reported as a reply", "a client is told that its command threw")
              .edit("StateMachineInvoker", "failure = code.onCommand(", "code.onCommand(")
              .caughtBy("whether it threw"),
          mutant("failure cached as a reply", "a retry gets the first outcome")
              .edit("StateMachineInvoker", "Outcome.FAILED", "Outcome.APPLIED")
              .caughtBy("a retry"),
          mutant("failure forgotten in a snapshot", "a failed command stays failed")
              .edit(
                  "SessionTable",
                  "decoder.outcome()",
                  "decoder.outcome() == Outcome.REJECTED ? Outcome.REJECTED : Outcome.APPLIED"),
          mutant("query answered although it threw", "an exception rejects a query")
              .edit("QueryInvoker", "reject(failure);", "")
              .caughtBy("although it threw"),
          mutant("failure left out of the running hash", "a node that fails alone has diverged")
              .edit("StateMachineInvoker", "systemState.onFailure(instance, failure);", "")
              .failsTest(TEST, "shouldKeepEveryKindOfOutputInTheRunningHash"),
          mutant("choice to stop ignored", "a state machine may stop at an exception")
              .edit("UserCode", "type.isInstance(each)", "false")
              .failsTest(TEST, "shouldStopOnALocalFaultOrIfTheStateMachineChoosesTo"),
          mutant("command sees the whole batch", "a callback reads only its own input")
              .edit(
                  "UserCode",
                  "machine.onCommand(context, bytes, 0, length);",
                  "machine.onCommand(context, buffer, offset, length);")
              .failsTest(TEST, "shouldShowACallbackOnlyItsOwnInput"));

  static final List<Mutant> LIFECYCLE =
      List.of(
          mutant("told to lead too early", "a new leader has applied its predecessors' log")
              .edit("LifecycleInvoker", "appliedThrough >= leadsAfter", "leadsAfter != NEVER")
              .caughtBy("out of turn"),
          mutant("deposition not reported", "a state machine learns of the end of its leadership")
              .edit("LifecycleInvoker", "isDeposed = isToldToLead;", ""),
          mutant("leader's message not applied", "every node applies the messages in the log")
              .edit("CommandApplier", "invoker.onLeaderMessage(buffer, offset, length);", ""),
          mutant("leader's message before timers", "due timers fire before an instance's entries")
              .edit(
                  "CommandApplier",
                  "advance(batchTimeNs); invoker.onLeaderMessage",
                  "invoker.onLeaderMessage"),
          mutant("engine failure in an append ignored", "the first storage error ends voting")
              .edit("LifecycleInvoker", "code.onEngineFailure(e);", "")
              .failsTest(
                  "server.internal.statemachine.LifecycleInvokerTest",
                  "shouldStopTheNodeIfTheEngineFailsInAnAppend"),
          mutant("unequal output hashed", "output that depends on the node is no divergence")
              .edit("CommandApplier", "hash(code.declaration().hasEqualOutput())", "hash(true)")
              .failsTest(UNEQUAL_TEST, "shouldHashOutputOnlyIfItMustBeEqual"));

  private CallbackMutants() {}
}
