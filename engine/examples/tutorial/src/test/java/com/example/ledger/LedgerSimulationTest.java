package com.example.ledger;

import io.synod.simulator.Simulation;
import java.time.Duration;
import org.junit.jupiter.api.Test;

class LedgerSimulationTest {
  @Test
  void keepsItsLimitsUnderFaults() {
    // A run covers only seconds of simulated time, so short days make the timer fire.
    Simulation<Ledger> simulation =
        Simulation.of(() -> new Ledger(Duration.ofMillis(100)))
            .commands(
                (random, client, sequence) ->
                    Messages.payment(random.nextLong(-600, 600)).byteArray())
            .queries((random, client, sequence) -> Messages.getBalance().byteArray())
            .invariant(
                "no account is overdrawn",
                ledger -> ledger.accounts.values().stream().allMatch(a -> a.balance >= 0))
            .invariant(
                "no account exceeds the daily limit",
                ledger ->
                    ledger.accounts.values().stream()
                        .allMatch(a -> a.withdrawnToday <= Ledger.DAILY_LIMIT));
    for (long seed = 1; seed <= 20; seed++) {
      System.out.println(simulation.run(seed));
    }
  }
}
