package io.synod.verification.mutation;

import static io.synod.verification.mutation.Mutant.mutant;

import io.synod.simulator.internal.plan.Fault;
import java.util.List;

/**
 * Faults that a timeout or a retry would hide. Each one must be caught by the check that was
 * written for it, in {@code ReactionCheck}, {@code LeaderCheck} or {@code CounterCheck}.
 */
final class LeadershipMutants {
  static final List<Mutant> ALL =
      List.of(
          mutant("Reject ignored by the leader", "a leader steps down for a higher ballot")
              .edit("ReplicaInbox", "promised > ballot && state.transitions.isOwn(ballot)", "false")
              .caughtBy("did not step down"),
          mutant("superseded leader not rejected", "a superseded leader is told so")
              .edit("ReplicaInbox", "state.acceptor.reject(from, ballot, highest);", "")
              .caughtBy("did not reject"),
          mutant("new leader not reported", "the listener is told of each new leader")
              .edit("ReplicaInbox", "state.listener.onFollowing(from, ballot);", "")
              .caughtBy("does not follow"),
          mutant("ballot of a Reject forgotten", "a pre-vote uses a ballot above all known ones")
              .edit("ReplicaInbox", "state.election.onSeen(promised);", "")
              .caughtBy("below a known ballot"),
          mutant("pre-vote granted by a leader", "a node that has a leader refuses pre-votes")
              .edit("Election", "!leads && !hearsLeader(nowNs)", "!hearsLeader(nowNs)")
              .caughtBy("granted a pre-vote"),
          mutant("transferee waits for a timeout", "the transferee campaigns at once")
              .edit(
                  "ReplicaInbox",
                  "successor == nodeId && state.blockingReason().isEmpty()",
                  "false")
              .caughtBy("did not campaign"),
          mutant("grant kept after a transfer", "a resignation ends the lease grant")
              .needs(Fault.LEADERSHIP_TRANSFER)
              .edit("ReplicaInbox", "state.leaseGrant.release();", "")
              .caughtBy("keeps its lease grant"),
          mutant("transfer to a lagging node", "the transferee holds every proposal")
              .edit("LeadershipTransfer", "|| leader.heldThrough(index) < leader.tail()", "")
              .caughtBy("resigned before"),
          mutant("refused Accept never retried", "a leader retries a refused broadcast")
              .edit("Leader", "work += sendUnsent();", "")
              .caughtBy("a proposal was not sent"),
          mutant("Accept overtakes a refused one", "proposals are broadcast in order")
              .without("SENT_IN_ORDER")
              .edit("Leader", "sentThrough == instance - 1", "true")
              .caughtBy("broadcast out of order"),
          mutant("observers wait for a heartbeat", "observers are told at once what is chosen")
              .edit("Leader", "unannounced != 0 ? announce() : 0", "0")
              .caughtBy("an observer was not told"),
          mutant("in-flight bytes never released", "chosen values leave the window")
              .without("BYTES_RELEASED")
              .edit("Leader", "i <= through; i++", "i < through; i++")
              .caughtBy("in-flight bytes"),
          mutant("lease held without a quorum", "a lease needs acknowledgements from a quorum")
              .edit("Lease", "measured != 0 && progress.isConfirmed(measured)", "measured != 0")
              .caughtBy("relies on a lease"),
          mutant("order of Accepts checked by the leader", "the core checks its own invariants")
              .edit("Leader", "sentThrough == instance - 1", "true")
              .caughtBy("proposals must be broadcast in order"),
          mutant("in-flight bytes checked by the leader", "the core checks its own invariants")
              .edit("Leader", "i <= through; i++", "i < through; i++")
              .caughtBy("an empty window must hold no bytes"),
          mutant("proposals not counted", "counters agree with what happened")
              .edit("Leader", "counts.increment(ReplicaCounter.PROPOSALS);", "")
              .caughtBy("a counter is wrong"));

  private LeadershipMutants() {}
}
