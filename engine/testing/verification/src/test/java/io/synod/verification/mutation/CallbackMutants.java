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
          mutant("keep-alive with a sequence number", "a keep-alive extends no lease")
              .edit(
                  "Leader",
                  "{ peers.heartbeat(ballot, firstInstanceOfBallot, chosenThrough, tail(), 0,",
                  "{ peers.heartbeat(ballot, firstInstanceOfBallot, chosenThrough, tail(), ++sequence,")
              .caughtBy("may extend a lease"),
          mutant("keep-alive answers a new heartbeat", "a keep-alive extends no lease")
              .edit("Follower", "readyThrough(), answeredSequence)", "readyThrough(), sequence)")
              .caughtBy("may extend a lease"),
          mutant("callback never times out", "a leader that hangs is replaced")
              .edit("CallbackWatchdog", "if (ageNs < timeoutNs) {", "if (true) {")
              .caughtBy("was not replaced"));

  static final List<Mutant> SERIES =
      List.of(
          mutant("no rest after slow queries", "a node keeps up with the log between scans")
              .edit("TimeSlices", "Math.max(0, restNs + elapsedNs)", "0")
              .failsTest(SERVICE_TEST, "shouldKeepUpWithTheLogBetweenScans"),
          mutant("applying ignores a full feed", "no event is dropped because the feed is behind")
              .edit("ReplicaGroup", "if (events.hasRoom())", "if (events != null)")
              .failsTest(SERVICE_TEST, "shouldTransferFromEachNodeWithAStuckFeedInTurn"),
          mutant(
                  "a replay stalls while it waits for the feed",
                  "an unconfirmed state is not served")
              .edit("ReplayGuard", " || !applier.events().hasRoom()", "")
              .failsTest(SERVICE_TEST, "shouldNotCountTheWaitForTheFeedAsAStalledReplay"),
          mutant("paced commands dropped", "a client may leave right after its commands")
              .edit("ClientFrontend", "&& !connection.isPaced", "")
              .failsTest(REQUESTS_TEST, "shouldApplyTheLastCommandsOfAClientThatLeavesAtOnce"),
          mutant("throttle runs during a snapshot", "one thread at a time reads the state")
              .edit("RequestChecks", "!isSnapshotInProgress.getAsBoolean()", "true")
              .failsTest(
                  "server.internal.clients.frontend.RequestThrottleTest",
                  "shouldNotAskWhileAnotherThreadOwnsTheState"));

  static final List<Mutant> THROWING =
      List.of(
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
