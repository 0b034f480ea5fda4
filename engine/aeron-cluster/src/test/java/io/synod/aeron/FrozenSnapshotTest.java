package io.synod.aeron;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.synod.testkit.StateMachineHarness;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** Loads what the adapter of release 0.1.0 has saved. Never change that file. */
class FrozenSnapshotTest {
  @Test
  void shouldGiveTheServiceItsMessagesAndItsSessions() throws IOException {
    final StateMachineHarness<ClusteredServiceMachine<AuctionHouse>> harness =
        StateMachineHarness.of(() -> ClusteredServiceMachine.of(AuctionHouse::new));

    harness.loadSnapshot(
        1, Files.readAllBytes(Path.of("src/test/specimens/0.1.0-auction-house.bin")));

    final AuctionHouse service = harness.stateMachine().service();
    assertEquals(Map.of(2L, 50L), service.bids);
    assertEquals(Map.of(1L, 1L), service.settled);
    assertEquals(1, service.cluster.clientSessions().size());
  }
}
