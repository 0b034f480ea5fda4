package io.synod.verification.mutation;

import static io.synod.verification.mutation.Mutant.mutant;

import java.util.List;

/** Breaks the rules for callbacks that are slow or throw, and for those of the lifecycle. */
final class CallbackMutants {
  private static final String TEST = "server.internal.replica.rsm.FaultyCallbackTest";
  private static final String UNEQUAL_TEST = "server.internal.replica.rsm.UnequalOutputTest";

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
              .edit("CallbackWatchdog", "call == gate.calls()", "call != 0")
              .caughtBy("a slow callback"),
          mutant("applying without a time slice", "a duty cycle is bounded by time")
              .edit("ReplicaGroup", "nowNs - applyStartNs < APPLY_SLICE_NS", "true")
              .caughtBy("time slice"));

  static final List<Mutant> THROWING =
      List.of(
          mutant("exception stops the node", "the cluster continues after an exception")
              .edit("CallbackGate", "machine.stopsOn(exception)", "true"),
          mutant("failure reported as a reply", "a client is told that its command threw")
              .edit("StateMachineInvoker", "failure = thrown;", "")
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
              .edit(
                  "QueryInvoker",
                  "reject(e.getMessage() == null ? e.getClass().getName() : e.getMessage());",
                  "")
              .caughtBy("although it threw"),
          mutant("failure left out of the running hash", "a node that fails alone has diverged")
              .edit(
                  "StateMachineInvoker",
                  "systemState.onOutput(PendingOutput.FAILURE, instance);",
                  "")
              .failsTest(TEST, "shouldKeepEveryKindOfOutputInTheRunningHash"),
          mutant("choice to stop ignored", "a state machine may stop at an exception")
              .edit("CallbackGate", "machine.stopsOn(exception)", "false")
              .failsTest(TEST, "shouldStopOnAnErrorOrIfTheStateMachineChoosesTo"),
          mutant("command sees the whole batch", "a callback reads only its own input")
              .edit(
                  "StateMachineInvoker",
                  "machine.onCommand(this, command, 0, length);",
                  "machine.onCommand(this, buffer, offset, length);")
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
              .edit("LifecycleInvoker", "logFailure = e;", "")
              .failsTest(
                  "server.internal.replica.rsm.LifecycleInvokerTest",
                  "shouldStopTheNodeIfTheEngineFailsInAnAppend"),
          mutant("unequal output hashed", "output that depends on the node is no divergence")
              .edit("CommandApplier", "stateMachine.hasEqualOutput()", "true")
              .failsTest(UNEQUAL_TEST, "shouldHashOutputOnlyIfItMustBeEqual"));

  private CallbackMutants() {}
}
