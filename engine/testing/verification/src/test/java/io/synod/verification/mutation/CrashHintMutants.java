package io.synod.verification.mutation;

import static io.synod.verification.mutation.Mutant.mutant;

import java.util.List;

/** Mutants of the rules for hints that the leader has crashed. */
final class CrashHintMutants {
  static final List<Mutant> ALL =
      List.of(
          mutant("crash hint ignored", "a true hint leads to an early election")
              .edit("CrashDetector", "replica.onLeaderCrashed();", "")
              .caughtBy("no early election"),
          mutant("pre-vote refused after a crash", "a node that has verified a hint grants it")
              .edit("Election", "!hasLeaderCrashed && ", "")
              .caughtBy("no early election"),
          mutant("reply does not refute a hint", "a false hint does not disturb the leader")
              .edit("ReplicaGroup", "crashes.onReply(from, originNs);", "")
              .caughtBy("a healthy leader"),
          mutant("hint verified by time alone", "a pause does not count as unanswered pings")
              .edit("CrashDetector", "pings < PINGS", "pings < 1")
              .caughtBy("a paused host"),
          mutant("pings ignore the round trip", "a distant leader has time to answer")
              .edit("CrashDetector", "2 * clocks.roundTripNs(suspect) / PINGS", "0")
              .caughtBy("a distant leader"),
          mutant("hint outweighs a heartbeat", "a leader that is heard has not crashed")
              .edit(
                  "CrashDetector",
                  "replica.status().leaderSilenceNs() < PINGS * intervalNs",
                  "false")
              .caughtBy("had just heard"),
          mutant("crashed leader stays crashed", "a message of the leader reverses the verdict")
              .edit("Election", "hasLeaderCrashed = false;", "")
              .caughtBy("does not follow the leader"),
          mutant("proposers not staggered", "one node campaigns after a crash")
              .edit("Election", "settings.electionTimeoutNs() / STAGGER_DIVISOR", "0")
              .caughtBy("a duel"),
          mutant("crash hint ends a lease grant", "a lease does not depend on hints")
              .edit(
                  "Election",
                  "hasLeaderCrashed = true;",
                  "hasLeaderCrashed = true; leaseGrant.release();")
              .caughtBy("lease"));

  private CrashHintMutants() {}
}
