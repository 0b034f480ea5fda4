package io.synod.examples.exchange;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.synod.examples.exchange.engine.Account;
import io.synod.examples.exchange.engine.Exchange;
import io.synod.examples.exchange.engine.ExchangeMachine;
import io.synod.simulator.ProcessComparison;
import io.synod.simulator.Simulation;
import java.util.HashSet;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("slow")
@Tag("simulation")
class ExchangeSimulationTest {
  private static final int SEEDS = Integer.getInteger("synod.test.exchangeSeeds", 20);

  private final Set<String> holders = new HashSet<>();
  private boolean isAtOrderLimit;
  private boolean isAtPositionLimit;

  @Test
  void shouldKeepTheInvariantsUnderFaults() {
    final Simulation<ExchangeMachine> simulation =
        new ExchangeSimulation().get().invariant("observed", m -> observe(m.exchange()));
    for (long seed = 1; seed <= SEEDS; seed++) {
      simulation.run(seed);
    }

    assertTrue(holders.size() >= 4, "too few accounts have traded: " + holders);
    assertTrue(isAtOrderLimit && isAtPositionLimit, "the runs do not reach the limits");
  }

  /** The hash function of client order ids differs in each process, which must not show. */
  @Test
  void shouldGiveTheSameResultsInOtherProcesses() throws Exception {
    ProcessComparison.run(ExchangeSimulation.class, 1, 3);
  }

  private boolean observe(final Exchange exchange) {
    for (final Account account : exchange.accounts()) {
      final long position = Math.abs(account.netQuantity(exchange.instrument(Venue.ACME)));
      if (position > 0) {
        holders.add(account.name());
      }
      isAtOrderLimit |= account.openOrders() == ExchangeSimulation.LIMITS.maxOpenOrders();
      isAtPositionLimit |= position == ExchangeSimulation.LIMITS.maxPosition();
    }
    return true;
  }
}
