package io.synod.simulator;

import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.synod.api.CommandContext;
import io.synod.paxos.internal.Configuration;
import io.synod.server.internal.snapshot.SnapshotSettings;
import io.synod.simulator.internal.plan.SimulationPlan;
import io.synod.simulator.internal.run.CounterMachine;
import io.synod.verification.workload.StandardWorkload;
import java.util.Set;
import java.util.concurrent.atomic.AtomicReference;
import org.agrona.DirectBuffer;
import org.junit.jupiter.api.Test;

/**
 * The state of one node silently diverges, and the nodes must detect it without help from the
 * checkers.
 */
class DivergenceSimulationTest {
  private static final int RUNS = 10;

  /** By this instance, the faulty machine has applied enough commands to diverge. */
  private static final int LATE = 20;

  /**
   * The first instance of this machine that gets a command diverges, but its replies do not reveal
   * it.
   */
  private static final class SilentlyWrong extends CounterMachine {
    private final AtomicReference<SilentlyWrong> wrong;

    SilentlyWrong(final AtomicReference<SilentlyWrong> wrong) {
      this.wrong = wrong;
    }

    @Override
    public void onCommand(
        final CommandContext context,
        final DirectBuffer buffer,
        final int offset,
        final int length) {
      wrong.compareAndSet(null, this);
      super.onCommand(context, buffer, offset, length);
    }

    @Override
    public long stateHash() {
      return equals(wrong.get()) && count > 5 ? count + 1 : count;
    }
  }

  @Test
  void shouldDetectTheDivergedNodeBeforeTheCheckersDo() {
    int runs = 0;
    for (long seed = 1; runs < RUNS; seed++) {
      final SimulationPlan plan =
          StandardWorkload.plan(seed)
              .withConfiguration(Configuration.servers(1, 2, 3))
              .withFaults(Set.of());
      if (plan.stateHashInterval() > 0
          && plan.stateHashInterval() * 4 < plan.checkpointInterval()
          && plan.checkpointInterval() > LATE
          && !takesSnapshots(plan)) {
        runs++;
        final AtomicReference<SilentlyWrong> wrong = new AtomicReference<>();
        final Simulation<SilentlyWrong> simulation =
            Simulation.of(() -> new SilentlyWrong(wrong))
                .commands((random, client, sequence) -> new byte[8]);
        final SimulationFailure failure =
            assertThrows(SimulationFailure.class, () -> simulation.run(plan));
        assertTrue(
            failure.getMessage().contains("the state differs at instance="), () -> "" + failure);
      }
    }
  }

  /** The checkers also compare snapshots, and could find the divergence first. */
  private static boolean takesSnapshots(final SimulationPlan plan) {
    final SnapshotSettings settings = plan.snapshots(1);
    return settings.intervalBytes() + settings.intervalNs() > 0;
  }
}
