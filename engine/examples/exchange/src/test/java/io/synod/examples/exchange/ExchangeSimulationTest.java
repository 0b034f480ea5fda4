package io.synod.examples.exchange;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.synod.examples.exchange.codec.CancelOrderDecoder;
import io.synod.examples.exchange.codec.MessageHeaderDecoder;
import io.synod.examples.exchange.codec.Reason;
import io.synod.examples.exchange.codec.ReplaceOrderDecoder;
import io.synod.examples.exchange.codec.ResultDecoder;
import io.synod.examples.exchange.engine.Account;
import io.synod.examples.exchange.engine.Exchange;
import io.synod.simulator.CommandSource;
import io.synod.simulator.OutputInvariant;
import io.synod.simulator.ProcessComparison;
import io.synod.simulator.Simulation;
import io.synod.testkit.StateMachineHarness;
import java.time.Duration;
import java.util.Arrays;
import java.util.HashSet;
import java.util.Set;
import java.util.SplittableRandom;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("slow")
@Tag("simulation")
class ExchangeSimulationTest {
  private static final int SEEDS = Integer.getInteger("synod.test.exchangeSeeds", 40);

  private final Set<String> holders = new HashSet<>();
  private final Set<Reason> reasons = new HashSet<>();
  private int amendments;
  private int ofOpenOrders;
  private boolean isAtOrderLimit;
  private boolean isAtPositionLimit;

  @Test
  void shouldKeepTheInvariantsUnderFaults() {
    final Simulation<AuditedExchange> simulation =
        new ExchangeSimulation()
            .get()
            .invariant("observed", m -> observe(m.exchange(), m.audit()))
            .outputInvariant("counted", AmendmentCounter::new);
    for (long seed = 1; seed <= SEEDS; seed++) {
      simulation.run(seed);
    }

    System.out.println("cancels and replaces=" + amendments + " of open orders=" + ofOpenOrders);
    assertTrue(2 * ofOpenOrders > amendments, "most cancels and replaces miss their orders");
    assertTrue(holders.size() >= 4, "too few accounts have traded: " + holders);
    assertTrue(isAtOrderLimit, "the runs do not reach the limit of open orders");
    final Set<Reason> controls =
        Set.of(
            Reason.ORDER_QUANTITY_LIMIT,
            Reason.ORDER_VALUE_LIMIT,
            Reason.OPEN_ORDER_LIMIT,
            Reason.POSITION_LIMIT,
            Reason.NOTIONAL_LIMIT,
            Reason.SUSPENDED,
            Reason.PRICE_BAND,
            Reason.HALTED,
            Reason.ACCOUNT_IN_USE,
            Reason.UNKNOWN_ACCOUNT);
    assertTrue(reasons.containsAll(controls), "the runs cause only " + reasons);
  }

  /** Without faults, the same workload has time for the rare combinations of orders and limits. */
  @Test
  void shouldKeepTheControlsInALongRun() {
    final ExchangeSimulation workload = new ExchangeSimulation();
    final StateMachineHarness<AuditedExchange> harness =
        StateMachineHarness.of(workload::newMachine);
    final long[] sessions = new long[3];
    Arrays.setAll(sessions, client -> harness.openSession(Simulation.principal(client)));
    final CommandSource traders = workload.newTraders();
    final SplittableRandom random = new SplittableRandom(1);
    for (int i = 0; i < 200_000; i++) {
      final int client = i % sessions.length;
      final byte[] command = traders.next(random, client, i / sessions.length);
      traders.onReply(client, command, harness.command(sessions[client], command).byteArray());
      harness.advanceTime(Duration.ofMillis(random.nextInt(10)));
      final RiskAudit audit = harness.stateMachine().audit();
      assertTrue(audit.broken.isEmpty(), () -> "broke the control " + audit.broken);
      observe(harness.stateMachine().exchange(), audit);
    }
    assertTrue(isAtPositionLimit, "no position has been exactly at its limit");
    final long trades = harness.stateMachine().exchange().tradeCount();
    assertTrue(trades > 2_000, "trades=" + trades);
  }

  /** The hash function of client order ids differs in each process, which must not show. */
  @Test
  void shouldGiveTheSameResultsInOtherProcesses() throws Exception {
    ProcessComparison.run(ExchangeSimulation.class, 1, 3);
  }

  private boolean observe(final Exchange exchange, final RiskAudit audit) {
    reasons.addAll(audit.reasons);
    for (final Account account : exchange.accounts()) {
      final long position = Math.abs(account.netQuantity(exchange.instrument(Venue.ACME)));
      if (position > 0) {
        holders.add(account.name());
      }
      if (account.openOrders() == ExchangeSimulation.LIMITS.maxOpenOrders()) {
        isAtOrderLimit = true;
      }
      if (position == ExchangeSimulation.LIMITS.maxPosition()) {
        isAtPositionLimit = true;
      }
    }
    return true;
  }

  /** Counts the cancels and replaces that either succeed or miss their order. */
  private final class AmendmentCounter implements OutputInvariant {
    @Override
    public boolean onReply(final String principal, final byte[] command, final byte[] reply) {
      final MessageHeaderDecoder header = new MessageHeaderDecoder();
      final int template = header.wrap(new UnsafeBuffer(command), 0).templateId();
      if (template == CancelOrderDecoder.TEMPLATE_ID
          || template == ReplaceOrderDecoder.TEMPLATE_ID) {
        final Reason reason =
            new ResultDecoder().wrapAndApplyHeader(new UnsafeBuffer(reply), 0, header).reason();
        if (reason == Reason.NONE) {
          ofOpenOrders++;
        }
        if (Set.of(Reason.NONE, Reason.UNKNOWN_ORDER, Reason.ORDER_CLOSED).contains(reason)) {
          amendments++;
        }
      }
      return true;
    }
  }
}
