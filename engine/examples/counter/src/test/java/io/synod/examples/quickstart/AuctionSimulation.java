package io.synod.examples.quickstart;

import io.synod.simulator.Simulation;

/** Runs the auction in simulated clusters with random faults. */
public final class AuctionSimulation {
  public static void main(String[] args) {
    Simulation<AuctionMachine> simulation =
        Simulation.of(AuctionMachine::new)
            .commands(
                (random, client, sequence) ->
                    new byte[] {0, 1, 2, 3, 4, 5, 6, (byte) random.nextInt(9)});
    for (long seed = 1; seed <= 20; seed++) {
      System.out.println(simulation.run(seed));
    }
  }
}
