package io.synod.examples.quickstart;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

class AuctionSimulationTest {
  @Test
  @Tag("slow")
  @Tag("simulation")
  void shouldPassEveryCheckOfTheSimulator() {
    assertDoesNotThrow(() -> AuctionSimulation.main(new String[0]));
  }
}
