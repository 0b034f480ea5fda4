package io.synod.verification.mutation;

import static io.synod.verification.mutation.Mutant.mutant;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.DynamicTest.dynamicTest;

import io.synod.verification.workload.CrashHintRun;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestFactory;

/** Requires simulations with true and false crash hints to catch each mutant of their rules. */
@Tag("slow")
@Tag("mutants")
class CrashHintMutantsTest {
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
              .edit("CrashDetector", "replica.leaderSilenceNs() < PINGS * intervalNs", "false")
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

  private static final String RUN = CrashHintRun.class.getName();
  private static final int SEEDS = Integer.getInteger("synod.test.crashHintMutantSeeds", 100);

  private static final List<SeedSearch.Finding> FINDINGS = new ArrayList<>();

  @AfterAll
  static void writeTable() throws IOException {
    MutationTesting.write("crash-hint-mutants", FINDINGS);
  }

  @TestFactory
  Stream<DynamicTest> shouldCatchEachMutant() {
    return ALL.stream()
        .map(
            mutant ->
                dynamicTest(
                    mutant.name(),
                    () -> {
                      final SeedSearch.Finding finding = SeedSearch.again(mutant, RUN, SEEDS);
                      FINDINGS.add(finding);
                      assertTrue(finding.isFound(), mutant.rule());
                    }));
  }

  @Test
  void shouldKeepOnlySeedsThatPassWithoutTheMutant() {
    assertEquals(List.of(), KnownSeeds.failingWithoutMutant(ALL, RUN));
  }
}
