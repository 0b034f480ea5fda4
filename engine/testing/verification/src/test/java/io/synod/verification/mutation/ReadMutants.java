package io.synod.verification.mutation;

import static io.synod.verification.mutation.Mutant.mutant;

import io.synod.simulator.internal.plan.Fault;
import java.util.List;

/** Breaks the rules of reads that bypass the log. */
final class ReadMutants {
  static final List<Mutant> ALL =
      List.of(
          mutant("read not confirmed", "only the current leader serves a read")
              .edit("ReadBarrier", "} else if (leader.isConfirmed(sequence)) {", "} else {"),
          mutant(
                  "read confirmed by an earlier heartbeat",
                  "a heartbeat sent after the read confirms it")
              .needs(Fault.PARTITIONED_LEADER)
              .edit(
                  "Leader",
                  "awaited = sequence + 1;\n    return awaited;",
                  "awaited = sequence + 1;\n    return sequence;"),
          mutant("read confirmed by one too few", "a read quorum meets every phase-1 quorum")
              .edit("Quorums", "return acceptors - phase1 + 1;", "return acceptors - phase1;"),
          mutant("read confirmed in a former ballot", "an answer counts in its own ballot only")
              .needs(Fault.PARTITIONED_LEADER)
              .edit("Progress", "Arrays.fill(sequences, 0);", ""),
          mutant(
                  "read before its index is applied",
                  "a read sees every command that completed before it")
              .edit("ReadBarrier", "|| learner.appliedThrough() < index", ""),
          mutant("read ignores reproposed values", "a read sees the replies of former leaders")
              .edit("Leader", "Math.max(chosenThrough, reproposals.through())", "chosenThrough"),
          mutant("read by the index of a former read", "a read index belongs to one request")
              .failsTest("paxos.ReadBarrierTest", "shouldDropTheIndexOfAnotherRequest")
              .edit("ReadBarrier", "&& request == inFlightRound ", ""),
          mutant(
                  "read by the index of a former incarnation",
                  "a read index belongs to one incarnation")
              .needs(Fault.DOUBLE_RESTART)
              .caughtBy("not linearizable")
              .edit("ReadBarrier", "incarnation == log.incarnation() && ", ""),
          mutant("read index sent before it is confirmed", "a follower's read is confirmed, too")
              .needs(Fault.PARTITIONED_LEADER)
              .edit("ReadIndexServer", "&& leader.isConfirmed(sequences[i])", ""),
          mutant("read joins a round in flight", "a round's index is taken after all its reads")
              .edit(
                  "ReadBarrier",
                  "return next;",
                  "return inFlightRound == 0 ? next : inFlightRound;"),
          mutant(
                  "lease from the answer's time",
                  "a lease counts from before the heartbeat was sent")
              .needs(Fault.PARTITIONED_LEADER)
              .edit(
                  "Lease",
                  "void doWork(final Progress progress)",
                  "void doWork(final Progress progress, final long nowNs)")
              .edit("Lease", "fromNs = measuredNs;", "fromNs = nowNs;")
              .edit("Leader", "lease.doWork(progress);", "lease.doWork(progress, nowNs);"),
          mutant("lease without regard to drift", "clocks may run fast or slow within their bound")
              .needs(Fault.PARTITIONED_LEADER, Fault.CLOCK_DRIFT)
              .edit("Lease", "settings.leaderNs()", "settings.durationNs()"),
          mutant("lease confirmed by an earlier heartbeat", "a lease begins with its own heartbeat")
              .needs(Fault.PARTITIONED_LEADER)
              .edit(
                  "Lease", "progress.isConfirmed(measured)", "progress.isConfirmed(measured - 1)"),
          mutant("lease never ends", "a lease ends unless it is renewed")
              .needs(Fault.PARTITIONED_LEADER)
              .edit(
                  "Lease",
                  "return isGranted && nowNs - fromNs < settings.leaderNs();",
                  "return isGranted;"),
          mutant(
                  "lease read ignores reproposed values",
                  "a read sees the replies of former leaders")
              .needs(Fault.PARTITIONED_LEADER)
              .edit("ReplicaStatus", "appliedThrough() >= state.leader.readIndex() && ", ""),
          mutant("lease forgotten at a restart", "a restarted node honours a possible lease")
              .needs(Fault.PARTITIONED_LEADER)
              .edit("LeaseGrant", "isGranted = settings.isOn();\n    fromNs", "fromNs"),
          mutant("promise in spite of a lease", "a node that granted a lease does not promise")
              .edit("Acceptor", "leaseGrant.isGranted()", "false"),
          mutant(
                  "leader keeps leading after it resigned",
                  "a leader that resigned leaves its ballot")
              .edit(
                  "RoleTransitions",
                  "leader.isOverdue(nowNs) || transfer.doWork(nowNs)",
                  "leader.isOverdue(nowNs) || (transfer.doWork(nowNs) && !leader.isActive())"),
          mutant("late resignation obeyed", "only the current leader can release a lease grant")
              .needs(Fault.LEADERSHIP_TRANSFER)
              .edit(
                  "ReplicaInbox",
                  "Ballot.nodeId(ballot) != from || ballot != state.follower.ballot()",
                  "Ballot.nodeId(ballot) != from"),
          mutant("former leader still answered", "a promise ends answers to lower ballots")
              .without("LEADER_CURRENT")
              .edit(
                  "RoleTransitions",
                  "if (follower.ballot() < ballot) {\n      follower.unfollow();\n    }",
                  ""),
          mutant("read-only client at a witness", "a node without a state serves no reads")
              .edit("SessionAdmission", "settings.self().isLearner()", "true")
              .needs(Fault.GREEDY_CLIENT),
          mutant("long query executed", "a query is at most as long as a command")
              .edit("QueryApplier", "if (length > maxQueryLength) {", "if (false) {")
              .needs(Fault.GREEDY_CLIENT),
          mutant("query not held for its instance", "a query waits for its lowest instance")
              .edit(
                  "QueryApplier",
                  "queue.minInstance() > 0 && hasApplied(queue.minInstance())",
                  "queue.minInstance() > 0")
              .caughtBy("contradicts its lowest instance"),
          mutant("lease grant shorter than the lease", "a lease grant lasts as long as the lease")
              .edit(
                  "LeaseGrant",
                  "fromNs >= settings.durationNs()",
                  "fromNs >= settings.durationNs() / 4"),
          mutant("lease checked at a stale time", "a lease is checked just before the query")
              .edit("QueryApplier", "isReadByLease(clock.nanoTime())", "isReadByLease(0)")
              .failsTest(
                  "server.internal.statemachine.QueryApplierTest",
                  "shouldConfirmTheReadIfTheLeaseHasExpiredSinceTheDutyCycleBegan"));

  private ReadMutants() {}
}
