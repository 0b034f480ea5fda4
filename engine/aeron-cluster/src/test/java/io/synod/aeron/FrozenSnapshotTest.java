package io.synod.aeron;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.synod.testkit.StateMachineHarness;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Loads what the adapter of each release has saved. Never change those files. */
class FrozenSnapshotTest {
  @ParameterizedTest
  @CsvSource({"0.1.0, 0", "0.2.0, 0x010203"})
  void shouldGiveTheServiceItsMessagesAndItsSessions(final String release, final int appVersion)
      throws IOException {
    final StateMachineHarness<ClusteredServiceMachine<AuctionHouse>> harness =
        StateMachineHarness.of(() -> ClusteredServiceMachine.of(AuctionHouse::new));

    harness.loadSnapshot(
        1, Files.readAllBytes(Path.of("src/test/specimens", release + "-auction-house.bin")));

    final AuctionHouse service = harness.stateMachine().service();
    assertEquals(Map.of(2L, 50L), service.bids);
    assertEquals(Map.of(1L, 1L), service.settled);
    assertEquals(1, service.cluster.clientSessions().size());
    assertEquals(appVersion, service.cluster.context().appVersion());
  }
}
