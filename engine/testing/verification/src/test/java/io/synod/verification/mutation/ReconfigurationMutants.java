package io.synod.verification.mutation;

import static io.synod.verification.mutation.Mutant.mutant;

import io.synod.simulator.internal.plan.Fault;
import java.util.List;
import java.util.stream.Stream;

/**
 * Breaks the rules of configuration changes. Only runs that make changes can catch these mutants.
 */
final class ReconfigurationMutants {
  private static final String LOST_QUORUM = "has cost the cluster its quorum";

  private static final List<Mutant> PROTOCOL =
      List.of(
          mutant("value proposed after a change", "a change is the last value of its ballot")
              .without("CHANGE_IS_LAST")
              .needs(Fault.COMPETING_CHANGES)
              .edit("Leader", "return !hasProposedChange() && open", "return open"),
          mutant(
                  "chosen change not sealed",
                  "a node leaves a configuration as soon as it knows its end")
              .edit(
                  "Log",
                  "VoteRanges.VOTE); noteIfChange(instance, value, offset, length);",
                  "VoteRanges.VOTE);"),
          mutant("sealed with holes in the log", "a node holds every earlier value when it seals")
              .edit(
                  "Log",
                  "void sealHeldChanges() {",
                  "void sealHeldChanges() { if (firstFaulty < chosenThrough"
                      + " && chosenThrough > configuration.instance() && holdsChange(chosenThrough)) {"
                      + " seal(ConfigurationCodec.decode(duplicate.buffer(), duplicate.offset(), duplicate.length())); }")
              .caughtBy("fewer copies than a quorum")
              .needs(Fault.HOLES_BEFORE_CHANGE),
          mutant(
                  "change applied before its seal",
                  "the applied configuration is never ahead of the effective one")
              .edit("Learner", "log.isSealDelayed(applied + 1, view)", "false")
              .needs(Fault.HOLES_BEFORE_CHANGE),
          mutant(
                  "values adopted after an adopted change",
                  "an adopted change is the last value of its ballot")
              .without("CHANGE_IS_LAST")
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
              .edit("ReplicaState", "&& log.isDiskOf(members.get(index))", "")
              .caughtBy("took a role"),
          mutant(
                  "next configuration served early",
                  "a node takes part only in the configuration of its seal")
              .without("VOTE_EFFECTIVE")
              .edit(
                  "ReplicaState",
                  "return number == configuration().number()",
                  "return (number >= configuration().number())"),
          mutant(
                  "seal not completed at a start",
                  "a restart enters the newest chosen configuration")
              .needs(Fault.INTERRUPTED_CHANGE)
              .edit("Log", "lastPossibleChange = records.tail();", ""),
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
                  "chosen(instance); } noteIfChange(instance, value, offset, length);",
                  "chosen(instance); }"),
          mutant(
                  "lease settings of the old configuration kept",
                  "a grant lasts as long as its configuration says")
              .edit("LeaseGrant", "settings = next;", ""),
          mutant(
                  "configuration of an installed snapshot ignored",
                  "installing a snapshot enters its configuration")
              .needs(Fault.ABSENT_MEMBER)
              .edit(
                  "SnapshotLoader",
                  "replica.prefix().installed(head.instance(), head.change());",
                  "replica.prefix().installed(head.instance(), null);"),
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
                  "SnapshotSaver",
                  "replay.onSaving();",
                  "replay.onSaving(); applier.restore(status.configuration());"),
          mutant(
                  "removed node exits before the change is settled",
                  "a removed node serves the log until then")
              .edit("MembershipWatch", "(isSettled || Configuration", "(true || Configuration")
              .caughtBy("still needs it"),
          mutant(
                  "node is told of a removal that is not settled",
                  "a removed node serves the log until then")
              .edit(
                  "MembershipWatch",
                  "(isConfirmedSettled() || Configuration",
                  "(true || Configuration")
              .failsTest(
                  "server.internal.replica.membership.MembershipWatchTest",
                  "shouldReleaseARemovedNodeOnlyAfterTheChangeHasSettled"),
          mutant("signed with a former address", "only a listed address introduces another")
              .edit("Introductions", "own.isPresent() &&", "false &&")
              .failsTest(
                  "server.internal.replica.membership.IntroductionsTest",
                  "shouldNotSignWithTheCertificateOfAFormerAddress"),
          mutant("stranger introduces itself", "only a trusted member introduces an address")
              .edit("Introductions", ".filter(trusted::contains)", "")
              .caughtBy("trusts the stranger"),
          mutant("old introduction accepted", "an introduction does not outlast a known removal")
              .edit("Introductions", "each.number() > view.confirmed().number()", "true")
              .caughtBy("trusts the stranger"),
          mutant("history of another disk entered", "a founder votes only with its own directory")
              .edit("Founding", "return !isFounder ||", "return true ||")
              .failsTest(
                  "server.internal.node.startup.FoundingTest",
                  "shouldEnterOnlyAHistoryThatNamesItsOwnDisk"));

  private static final List<Mutant> COORDINATOR =
      List.of(
          mutant("change needs only a phase-2 quorum", "a change needs the quorum of an election")
              .edit(
                  "ClusterHealth",
                  "Math.max(membership.phase1Quorum(), membership.phase2Quorum())",
                  "membership.phase2Quorum()")
              .caughtBy(LOST_QUORUM)
              .needs(Fault.RISKY_REQUEST),
          mutant("voter with a full disk counted", "a change needs voters that can store votes")
              .failsTest(
                  "server.internal.replica.membership.ChangePlannerTest",
                  "shouldCountOnlyVotersThatCouldTakePartInTheNextElection")
              .edit("Reports", "if (report.fitness() == Fitness.FAULTY) {", "if (false) {")
              .caughtBy(LOST_QUORUM)
              .needs(Fault.RISKY_REQUEST),
          mutant("lagging voter counted", "a change needs voters that hold the whole log")
              .edit(
                  "ChangeCheck",
                  "lag > (isDrained ? 0 : reports.maxLag())",
                  "lag > reports.maxLag()")
              .caughtBy(LOST_QUORUM)
              .needs(Fault.RISKY_REQUEST),
          mutant("links between the next voters ignored", "a successor must reach a quorum")
              .edit("ChangeCheck", "candidates.contains(member.id())", "true")
              .caughtBy(LOST_QUORUM)
              .needs(Fault.RISKY_REQUEST),
          mutant("silent voter counted", "a change needs voters that answer")
              .edit(
                  "ChangeCheck",
                  "plan.next(), this::problem",
                  "plan.next(), member -> reports.of(member.id()) == null ? null : problem(member)")
              .caughtBy(LOST_QUORUM)
              .needs(Fault.RISKY_REQUEST),
          mutant(
                  "number of a request ignored",
                  "a request changes only the configuration that it names")
              .edit("ChangeCoordinator", "pending.expectedNumber != 0 &&", "false &&")
              .caughtBy("another configuration than it named"),
          mutant(
                  "change reported before it is settled",
                  "a request succeeds after its configuration has chosen a value")
              .needs(Fault.INTERRUPTED_REQUEST)
              .edit(
                  "ChangeCoordinator",
                  "isSettled = replica.status().chosenThrough() > next.instance();",
                  "isSettled = true;")
              .caughtBy("reported as settled"),
          mutant("proposed change reported as rejected", "a proposed change may still take effect")
              .needs(Fault.INTERRUPTED_REQUEST)
              .edit(
                  "ChangeCoordinator",
                  "|| replica.status().appliedThrough() >= next.instance()",
                  "|| !replica.status().isLeader()")
              .caughtBy("rejected change has taken effect"),
          mutant(
                  "version activated without support",
                  "every member must support a version before it is activated")
              .needs(Fault.UPGRADE)
              .edit("ChangeCheck", "|| version > report.maxApplicationVersion()", "")
              .caughtBy("never supported"));

  private static final List<Mutant> VERSIONS =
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
              .edit("DivergenceDetector", "reports & ofOwnVersion()", "reports"));

  /** The mutants that runs with disks in memory catch. */
  static final List<Mutant> IN_MEMORY =
      Stream.of(PROTOCOL, COORDINATOR, VERSIONS).flatMap(List::stream).toList();

  /** The mutants that need the real journal. */
  static final List<Mutant> WITH_JOURNALS =
      List.of(
          mutant("sealed before the log is synced", "a seal follows the records up to its change")
              .edit(
                  "Journal",
                  "sync(); writeSeal(() -> directory.seal().write(",
                  "writeSeal(() -> directory.seal().write("),
          mutant("unsynced seal vouched for", "the manifest names only a durable seal")
              .edit(
                  "JournalDirectory",
                  "withSealed(seal.durableNumber())",
                  "withSealed(seal.number())")
              .failsTest(
                  "server.internal.storage.journal.SealFileTest",
                  "shouldNotVouchForASealThatCouldNotBeSynced"),
          mutant("seal not synced", "a seal is on disk before the node takes its new roles")
              .edit(
                  "SlottedFile",
                  "disk.sync(path, channel);",
                  "if (!path.endsWith(SealFile.FILE_NAME)) { disk.sync(path, channel); }"));

  private ReconfigurationMutants() {}
}
