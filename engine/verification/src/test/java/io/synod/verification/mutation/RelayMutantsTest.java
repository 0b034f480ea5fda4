package io.synod.verification.mutation;

import static io.synod.verification.mutation.Mutant.mutant;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.DynamicTest.dynamicTest;

import io.synod.verification.workload.RelayRun;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestFactory;

/**
 * Requires simulations in which clients cannot reach the leader to catch each mutant of the relay.
 */
@Tag("slow")
@Tag("mutants")
class RelayMutantsTest {
  static final List<Mutant> ALL =
      List.of(
          mutant("client never relayed", "a client that reaches a follower makes progress")
              .edit("LeaderConnection", "return config.relay() &&", "return false &&")
              .caughtBy("no progress"),
          mutant("client relayed too late", "a client that reaches a follower keeps its session")
              .edit(
                  "LeaderConnection",
                  "nowNs - leaderLostNs) - relayDelayNs",
                  "nowNs - leaderLostNs) - 9 * relayDelayNs")
              .caughtBy("lost its session"),
          mutant("client stays relayed", "a client returns to the direct path")
              .edit(
                  "LeaderConnection",
                  "!isSearching() && !isRelayed(), nowNs",
                  "!isSearching(), nowNs")
              .caughtBy("still relayed"),
          mutant("relayed message needs a signature", "the relay checks a client's signature")
              .edit("IngressAdapter", "signatures == null || isRelayed", "signatures == null"),
          mutant("relay drops a refused reply", "a relay passes back pressure on")
              .edit(
                  "ClientRelay",
                  "offer(buffer, offset, length) > 0;",
                  "offer(buffer, offset, length) != 0;"),
          mutant("gap in a tunnel ignored", "a tunnel delivers a prefix of its messages")
              .edit(
                  "Tunnel",
                  "known = received - segment.position;",
                  "known = Math.max(0, received - segment.position);"));

  private static final String RUN = RelayRun.class.getName();
  private static final int SEEDS = Integer.getInteger("synod.test.relayMutantSeeds", 300);

  private static final List<SeedSearch.Finding> FINDINGS = new ArrayList<>();

  @AfterAll
  static void writeTable() throws IOException {
    MutationTesting.write("relay-mutants", FINDINGS);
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
