package io.synod.verification.mutation;

import static io.synod.verification.mutation.Mutant.mutant;

import io.synod.simulator.internal.plan.Fault;
import java.util.List;

/** Bugs in the wiring and the duty cycle of the replica group. */
final class GroupMutants {
  private static final String FULL_LINK = "simulator.internal.run.FullLinkTest";

  static final List<Mutant> ALL =
      List.of(
          mutant("transfer not answered at a shutdown", "a closed node answers its requests")
              .needs(Fault.SHUTDOWN)
              .edit("ReplicaGroup", "transfer::close,", "")
              .caughtBy("not answered at a shutdown"),
          mutant("change not answered at a shutdown", "a closed node answers its requests")
              .needs(Fault.INTERRUPTED_REQUEST)
              .edit("ReplicaGroup", "changes::close,", "")
              .caughtBy("not answered at a shutdown"),
          mutant("no wait after being outbid", "a rival gets time to sync its ballot")
              .edit(
                  "RoleTransitions",
                  "isOutbid ? nowNs + candidate.syncAllowanceNs() : nowNs",
                  "nowNs")
              .failsTest("paxos.SlowDiskTest", "shouldGiveARivalTheTimeThatItsOwnFsyncTook"),
          mutant("claim passed on", "a node sends only confirmed configurations")
              .needs(Fault.FALSE_CLAIM)
              .edit(
                  "ConfigurationGossip",
                  "sender.configuration(to, confirmed);",
                  "sender.configuration(to, latest);"),
          mutant("leader recovery ignores slow disks", "a new leader waits for slow fsyncs")
              .needs(Fault.SLOW_ELECTION)
              .edit("RoleTransitions", "leader.allowForSyncs(candidate.syncAllowanceNs());", "")
              .caughtBy("slow disks"),
          mutant("fsync never requested", "the duty cycle syncs the journal")
              .edit("ReplicaGroup", "work += store.doWork();", ""),
          mutant(
                  "no flush before applying",
                  "votes and proposals do not wait for the state machine")
              .edit(
                  "ReplicaGroup",
                  "peers.flush(); tracer.onApplying(instance);",
                  "tracer.onApplying(instance);"),
          mutant("timers never proposed", "the duty cycle proposes due timers")
              .edit("ReplicaGroup", "timers.doWork();", ""),
          mutant("cluster clock never updated", "the slow cycle samples the peers' clocks")
              .edit("ReplicaGroup", "clusterClock.doWork();", ""),
          mutant(
                  "lost quorum not reported to the replica",
                  "a node that reaches no quorum does not lead")
              .edit("ReplicaGroup", "replica.reachesQuorum(peerClocks.reachesQuorum());", ""),
          mutant("snapshot ignored at a start", "the replica resumes after the newest snapshot")
              .edit("ReplicaGroup", "replica.start(nowNs,", "replica.start(nowNs, 0 *"),
          mutant(
                  "snapshot not loaded at a start",
                  "the state machine starts from the newest snapshot")
              .edit("ReplicaGroup", "snapshots.start();", ""),
          mutant(
                  "queries answered during the replay",
                  "a restarted node reads only after its replay")
              .needs(Fault.CRASH_ALL, Fault.CRASH, Fault.SLOW_SNAPSHOT)
              .edit("ReplicaGroup", "queries.start();", ""),
          mutant(
                  "queries answered during a snapshot",
                  "only the worker uses the state machine during a snapshot")
              .edit("ReplicaGroup", "this::isStateBusy", "() -> false"),
          mutant(
                  "state hashed during a snapshot",
                  "only the worker uses the state machine during a snapshot")
              .edit("ReplicaGroup", "else if (!snapshots.isSnapshotInProgress()) {", "else {"),
          mutant("snapshot never offered", "a peer behind the truncated log is offered a snapshot")
              .edit("ReplicaGroup", "snapshots.onNeeded(node);", ""),
          mutant("frontend not told of a lost leadership", "a follower redirects its clients")
              .edit("ReplicaGroup", "frontend.onFollowing();", ""),
          mutant("state hashes never compared", "a node with a wrong state stops")
              .edit("ReplicaGroup", "divergence.doWork(nowNs);", ""),
          mutant(
                  "state left out of the compared hash",
                  "the compared hash covers the state machine")
              .edit("Checkpoints", "applier.machineHash()", "0")
              .needs(Fault.DIVERGED_NODE),
          mutant("diverged node keeps running", "a node with a wrong state stops")
              .edit(
                  "ReplicaGroup",
                  "throw new DivergenceException( description, instance, agreedThrough(), replay.canBeUndone());",
                  ""),
          mutant("transfer requests ignored", "every admin request is answered")
              .edit("ReplicaGroup", "transfer.doSlowWork(time.nanoTime());", ""),
          mutant(
                  "failed transfer reported as done",
                  "a transfer succeeds only if another node leads")
              .edit("TransferCoordinator", "} else if (leader == nodeId) {", "} else if (false) {"),
          mutant("successor chosen by its log alone", "a successor must be able to take over")
              .failsTest(
                  "simulator.internal.run.SuccessorTest",
                  "shouldPassOverEitherFollowerIfItsDiskHangs")
              .edit(
                  "TransferCoordinator",
                  "id -> candidates.contains(id) && !probe.isHandicapped(id)",
                  "id -> true"),
          mutant("preferred leader ignored", "a healthy preferred node gets the leadership")
              .edit("TransferRule", "|| isPreferred(id)", ""),
          mutant("leader stays with a hung disk", "a leader that cannot store steps down")
              .edit("TransferRule", "LACK_OF_SPACE -> true;", "LACK_OF_SPACE -> false;")
              .needs(Fault.HUNG_DISK)
              .caughtBy("has not transferred leadership"),
          mutant("failed forwarding not reported", "a leader that has lost TCP steps down")
              .edit("PortCheck", "intervalsLeft[index] = REPORT_INTERVALS;", "")
              .needs(Fault.PROTOCOL_CUT)
              .caughtBy("the leader lost TCP"),
          mutant("one report always believed", "a member with a fault of its own deposes no leader")
              .edit("PortCheck", "hearsNoClient() ? 1 : 2", "hearsNoClient() ? 1 : 1")
              .failsTest(
                  "server.internal.replica.group.PortCheckTest",
                  "shouldNeedTwoReportersWhileItHearsAClient"),
          mutant("long frame not repaid", "a client with long frames gets no larger share")
              .edit("IngressAdapter", "Math.max(0, -turnBytes)", "0")
              .failsTest(
                  "server.internal.clients.frontend.TurnsTest",
                  "shouldMakeAClientRepayAFrameThatIsLongerThanItsTurn"),
          mutant("commands fill the links", "a heartbeat waits behind few Accepts")
              .edit("CongestionWindow", "replica.inFlightBytes() < bytes", "true")
              .failsTest(FULL_LINK, "shouldServeReadsAndShortCommandsWhileTheLinksAreFull"),
          mutant("congestion window never shrinks", "a queue reduces the congestion window")
              .edit("CongestionWindow", "Math.max(0.5,", "Math.max(1,")
              .failsTest(FULL_LINK, "shouldServeReadsAndShortCommandsWhileTheLinksAreFull"),
          mutant("distance taken for a queue", "the base delay follows the path")
              .edit("CongestionWindow", "2 * baseDelayNs", "baseDelayNs")
              .failsTest(FULL_LINK, "shouldFillLinksThatHaveBecomeLong"),
          mutant("one client takes every turn", "waiting clients share the links")
              .edit("ReadQueues", "waiting.add(connection)", "waiting.addFirst(connection)")
              .failsTest(FULL_LINK, "shouldServeReadsAndShortCommandsWhileTheLinksAreFull"),
          mutant(
                  "snapshot request answered with an old one",
                  "a requested snapshot covers the applied log")
              .edit(
                  "SnapshotSaver",
                  "else if (status.appliedThrough() <= owner.newest())",
                  "else if (owner.newest() > 0)"),
          mutant(
                  "fetched snapshot installed without loading",
                  "an installed snapshot replaces the state")
              .edit(
                  "SnapshotLoader",
                  "replica.status().applies() && head.instance() > replica.status().appliedThrough()",
                  "false"),
          mutant(
                  "applying not paused for a snapshot",
                  "the state does not change during a snapshot")
              .edit("SnapshotTask", "prefix.pauseApplying();", ""));

  private GroupMutants() {}
}
