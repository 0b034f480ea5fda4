package io.synod.verification.mutation;

import static io.synod.verification.mutation.Mutant.mutant;

import io.synod.simulator.internal.plan.Fault;
import java.util.List;
import java.util.stream.Stream;

/**
 * Breaks the rules of configuration changes. Only runs that make changes can catch these mutants.
 */
final class ReconfigurationMutants {
  private static final List<Mutant> PROTOCOL =
      List.of(
          mutant("value proposed after a change", "a change is the last value of its ballot")
              .needs(Fault.COMPETING_CHANGES)
              .edit("Leader", "return !hasProposedChange() && open", "return open"),
          mutant(
                  "chosen change not sealed",
                  "a node leaves a configuration as soon as it knows its end")
              .edit("Log", "markChosen(through); sealIfChange(through);", "markChosen(through);"),
          mutant(
                  "values adopted after an adopted change",
                  "an adopted change is the last value of its ballot")
              .needs(Fault.COMPETING_CHANGES)
              .edit(
                  "Leader",
                  "return !hasProposedChange() && open",
                  "return (isReproposing || !hasProposedChange()) && open")
              .edit(
                  "Leader",
                  "reproposals.through() && !hasProposedChange()",
                  "reproposals.through()"),
          mutant("change voided by any later vote", "only a vote in a higher ballot voids a change")
              .needs(Fault.COMPETING_CHANGES)
              .edit("ReproposalPlan", "ballots[i] > ballot", "ballots[i] != Ballot.NONE"),
          mutant("change never voided", "a later vote in a higher ballot voids a change")
              .needs(Fault.COMPETING_CHANGES)
              .edit("ReproposalPlan", "ballots[i] > ballot", "false"),
          mutant(
                  "adopting leader serves reads",
                  "the next configuration may be far ahead of an adopted change")
              .needs(Fault.COMPETING_CHANGES)
              .edit("Leader", "if (hasProposedChange()) {", "if (false) {"),
          mutant(
                  "rounds compared across configurations",
                  "every ballot is above those of earlier configurations")
              .needs(Fault.COMPETING_CHANGES)
              .edit(
                  "Log",
                  "records.removeOlder(Math.max(chosenThrough, configuration.instance()), sealedBallot);",
                  "")
              .edit(
                  "Log",
                  "records.ballot(held) >= ballot) { // Once",
                  "Ballot.round(records.ballot(held)) >= Ballot.round(ballot)) { // Once"),
          mutant("any change ends vote recovery", "only a seal that is the highest promise ends it")
              .needs(Fault.INTERRUPTED_CHANGE)
              .edit("VoteRecovery", "&& log.promised() == Ballot.floor(number)", ""),
          mutant("old votes kept after a change", "a seal drops the votes above its change")
              .needs(Fault.COMPETING_CHANGES)
              .edit(
                  "Log",
                  "records.removeOlder(Math.max(chosenThrough, configuration.instance()), sealedBallot);",
                  ""),
          mutant("disk id ignored", "only the disk that a change names may vote")
              .needs(Fault.WIPED_DISK, Fault.MIGRATION)
              .edit("Replica", "&& log.isDiskOf(configuration.members().get(index))", "")
              .caughtBy("took a role"),
          mutant(
                  "next configuration served early",
                  "a node takes part only in the configuration of its seal")
              .edit(
                  "Replica",
                  "return number == configuration().number();",
                  "return number >= configuration().number();"),
          mutant(
                  "seal not completed at a start",
                  "a restart enters the newest chosen configuration")
              .needs(Fault.INTERRUPTED_CHANGE)
              .edit("Replica", "log.sealChosenChanges(restoredThrough);", ""),
          mutant(
                  "heartbeat after resigning for a change",
                  "a leader that has resigned sends nothing more")
              .edit("Leader", "hasResigned() ? work :", "false ? work :")
              .caughtBy("after resigning"),
          mutant(
                  "leader stays after resigning for a change",
                  "a leader gives up its lease with its Resign")
              .edit("RoleTransitions", "leader.hasResigned() ||", ""),
          mutant("learned change not sealed", "a fetched change takes effect like a voted one")
              .edit(
                  "Log",
                  "seal(ConfigurationCodec.decode(value, offset, length)); sealChosenChanges(instance);",
                  ""),
          mutant("successor of a change waits for a timeout", "the successor campaigns at once")
              .edit("Replica", "successorAfter == configuration().instance() &&", "false &&")
              .caughtBy("did not campaign"),
          mutant(
                  "lease terms of the old configuration kept",
                  "a grant lasts as long as its configuration says")
              .edit("LeaseGrant", "terms = next;", ""),
          mutant(
                  "configuration of an installed snapshot ignored",
                  "installing a snapshot enters its configuration")
              .needs(Fault.ABSENT_MEMBER)
              .edit(
                  "SnapshotManager",
                  "replica.installed(head.instance(), head.change());",
                  "replica.installed(head.instance(), null);"),
          mutant(
                  "configuration of a restored snapshot ignored",
                  "a restart enters the snapshot's configuration")
              .needs(Fault.ABSENT_MEMBER)
              .edit(
                  "ReplicaGroup",
                  "restoredThrough, applier.configuration());",
                  "restoredThrough, null);"),
          mutant(
                  "snapshot holds the effective configuration",
                  "a snapshot holds the configuration as of its instance")
              .needs(Fault.ABSENT_MEMBER)
              .edit(
                  "SnapshotManager",
                  "final Configuration applied = applier.configuration();",
                  "final Configuration applied = replica.configuration();"),
          mutant("links not changed", "the network follows the latest configuration")
              .edit(
                  "PeerSelection",
                  "connected == null || latest.number() != connected.number()",
                  "connected == null"),
          mutant(
                  "removed node exits before the change is settled",
                  "a removed node serves the log until then")
              .edit("MembershipWatch", "(isSettled || Configuration", "(true || Configuration")
              .caughtBy("still needs it"),
          mutant("caller is not asked in turn", "members find a node that has missed a change")
              .edit("MembershipWatch", "caller.set(from);", "")
              .needs(Fault.ABSENT_MEMBER)
              .caughtBy("no progress"),
          mutant("only leaderless nodes ask", "members with a leader look for a silent member")
              .edit("MembershipWatch", "intervals == 0 && latest.number() > 1", "false")
              .needs(Fault.ABSENT_MEMBER)
              .caughtBy("no progress"));

  private static final List<Mutant> COORDINATOR =
      List.of(
          mutant("change needs only a phase-2 quorum", "a change needs the quorum of an election")
              .edit(
                  "ChangeCheck",
                  "Math.max(next.quorums().phase1(), next.quorums().phase2())",
                  "next.quorums().phase2()")
              .caughtBy("nodes that are down"),
          mutant(
                  "number of a request ignored",
                  "a request changes only the configuration that it names")
              .edit("ChangeCoordinator", "pending.expectedNumber != 0 &&", "false &&")
              .caughtBy("another configuration than it named"),
          mutant(
                  "change reported before it is settled",
                  "a request succeeds after its configuration has chosen a value")
              .needs(Fault.INTERRUPTED_CHANGE)
              .edit(
                  "ChangeCoordinator",
                  "isSettled = replica.chosenThrough() > next.instance();",
                  "isSettled = true;")
              .caughtBy("reported as settled"),
          mutant("proposed change reported as rejected", "a proposed change may still take effect")
              .needs(Fault.INTERRUPTED_CHANGE)
              .edit(
                  "ChangeCoordinator",
                  "|| replica.chosenThrough() >= next.instance()",
                  "|| !replica.isLeader()")
              .caughtBy("rejected change has taken effect"),
          mutant(
                  "version activated without support",
                  "every member must support a version before it is activated")
              .needs(Fault.UPGRADE)
              .edit("ChangeCheck", "|| version > report.maxApplicationVersion()", "")
              .caughtBy("never supported"));

  private static final List<Mutant> VERSIONS_AND_UPSTREAMS =
      List.of(
          mutant("activation not delivered", "the state machine is told of each activation")
              .needs(Fault.UPGRADE)
              .edit("CommandApplier", "invoker.onVersionActivated(++version);", "++version;"),
          mutant("version skipped in an activation", "each version is activated in turn")
              .needs(Fault.UPGRADE)
              .edit(
                  "CommandApplier",
                  "invoker.onVersionActivated(++version);",
                  "version = target; invoker.onVersionActivated(version);"),
          mutant("old code applies a new version", "a node that is too old for its log stops")
              .needs(Fault.UPGRADE)
              .edit(
                  "CommandApplier",
                  "versions.check(target, \"instance \" + instance + \" of the log\");",
                  ""),
          mutant(
                  "version of a snapshot not restored",
                  "the version of a snapshot is active after it is loaded")
              .needs(Fault.UPGRADE)
              .edit(
                  "SnapshotManager",
                  "applier.restore(head.configuration(settings.configuration()));",
                  ""),
          mutant("hashes of two releases compared", "hashes are compared only within one version")
              .edit("DivergenceDetector", "reports & round.ofVersion(hashVersion)", "reports"),
          mutant("upstream serves unchosen values", "a fed member receives only chosen values")
              .edit(
                  "CatchUpServer",
                  "Math.min(chosenLast[index], log.chosenThrough())",
                  "Math.min(chosenLast[index], isFed(index) ? log.lastInstance() : log.chosenThrough())"),
          mutant("dead upstream awaited for ever", "a fed member falls back to other nodes")
              .edit(
                  "UpstreamFeed",
                  "isDown |= nowNs - heardNs >= silentTimeouts * settings.electionTimeoutNs();",
                  ""),
          mutant("upstream waits for a heartbeat", "an upstream is told at once what is chosen")
              .edit("Leader", "other.upstream() == member.id()", "other.upstream() == -member.id()")
              .caughtBy("was not told"));

  /** The mutants that runs with disks in memory catch. */
  static final List<Mutant> IN_MEMORY =
      Stream.of(PROTOCOL, COORDINATOR, VERSIONS_AND_UPSTREAMS).flatMap(List::stream).toList();

  /** The mutants that need the real journal. */
  static final List<Mutant> WITH_JOURNALS =
      List.of(
          mutant("sealed before the log is synced", "a seal follows the records up to its change")
              .edit(
                  "Journal",
                  "sync(); writeSeal(() -> directory.seal().write(",
                  "writeSeal(() -> directory.seal().write("),
          mutant("seal not synced", "a seal is on disk before the node takes its new roles")
              .edit("SealFile", "disk.sync(file, channel);", ""));

  private ReconfigurationMutants() {}
}
