package io.synod.simulator;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assertions.fail;

import io.synod.api.CommandContext;
import io.synod.api.Declaration;
import io.synod.api.EventContext;
import io.synod.api.SnapshotInput;
import io.synod.api.SnapshotOutput;
import io.synod.examples.upgrade.AccountV2;
import io.synod.simulator.internal.plan.Fault;
import io.synod.simulator.internal.plan.PlanChanges;
import io.synod.simulator.internal.plan.SimulationPlan;
import io.synod.test.CounterMachine;
import io.synod.verification.workload.KeyValueMachine;
import io.synod.verification.workload.StandardWorkload;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.time.Duration;
import java.util.HashSet;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import org.agrona.DirectBuffer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Tests the simulator through its public API, with the key-value machine and with deliberately
 * broken state machines.
 */
@Tag("slow")
@Tag("simulation")
class SimulationTest {
  private static final int SEEDS = 100;

  @Test
  void shouldFindTheKeyValueMachineSound() {
    final Simulation<KeyValueMachine> simulation =
        Simulation.of(KeyValueMachine::new)
            .commands(new StandardWorkload(2).commands(4, 200))
            .invariant(
                "only the two keys have values",
                machine -> machine.execute("get k2".getBytes(US_ASCII)).equals("nil"));
    long replies = 0;
    for (long seed = 1; seed <= 30; seed++) {
      replies += simulation.run(seed).replies();
    }
    assertTrue(replies > 600, "replies=" + replies);
  }

  @Test
  void shouldRunTheNewestVersionOfAStateMachine() {
    final Supplier<AccountV2> onlyVersion2 =
        () ->
            new AccountV2() {
              @Override
              public Declaration declaration() {
                return Declaration.DEFAULT.withVersions(2, 2);
              }
            };
    final Simulation<AccountV2> simulation =
        Simulation.of(onlyVersion2)
            .commands(
                (random, client, sequence) ->
                    ByteBuffer.allocate(Long.BYTES)
                        .order(ByteOrder.LITTLE_ENDIAN)
                        .putLong(sequence)
                        .array());
    long replies = 0;
    for (long seed = 1; seed <= 5; seed++) {
      replies += simulation.run(seed).replies();
    }
    assertTrue(replies > 0);
  }

  @Test
  void shouldFindAStateMachineThatReadsTheWallClock() {
    assertFound(
        () ->
            new CounterMachine() {
              @Override
              public long step() {
                return System.nanoTime() & 0xFF;
              }
            },
        "not deterministic");
  }

  @Test
  void shouldFindAStateMachineWhoseOrderDiffersFromNodeToNode() {
    assertFound(
        () ->
            new CounterMachine() {
              private final long salt = System.identityHashCode(this) & 0xFF;

              @Override
              public long step() {
                return salt;
              }
            },
        "not deterministic");
  }

  @Test
  void shouldFindASnapshotThatRestoresADifferentState() {
    assertFound(
        () ->
            new CounterMachine() {
              @Override
              public long saved() {
                return count & ~1L;
              }
            },
        "a restored state differs from the saved one");
  }

  @Test
  void shouldFindAStateHashThatNeverChanges() {
    assertFound(
        () ->
            new CounterMachine() {
              @Override
              public long stateHash() {
                return 1;
              }
            },
        "stateHash() does not distinguish states");
  }

  @Test
  void shouldFindAStateThatBreaksAnInvariantOfTheUser() {
    final Simulation<CounterMachine> simulation =
        Simulation.of(CounterMachine::new)
            .commands((random, client, sequence) -> new byte[1])
            .invariant("never above 10", machine -> machine.count <= 10);
    final SimulationFailure failure =
        assertThrows(SimulationFailure.class, () -> simulation.run(1));
    assertTrue(failure.getMessage().contains("never above 10"), failure::getMessage);
  }

  @Test
  void shouldSayWhereAnInvariantBrokeAndWhatLedToIt() {
    final String message =
        failure(
            Simulation.of(CounterMachine::new)
                .commands((random, client, sequence) -> "one more".getBytes(US_ASCII))
                .invariant("never above 10", machine -> machine.count <= 10));

    assertNames(message, "never above 10: node=\\d+ instance=\\d+");
    assertNames(message, "Client \\d+ .*Node \\d+");
    assertNames(message, "\\d+/\\d+: \"one more\"");
    assertNames(message, "Accept\\(b=");
  }

  @Test
  void shouldSayAtWhichCommandAStateMachineThrew() {
    final String message =
        failure(
            Simulation.<CounterMachine>of(
                    () ->
                        new CounterMachine() {
                          @Override
                          public long step() {
                            return count < 5 ? 1 : 1 / (count - 5);
                          }
                        })
                .commands((random, client, sequence) -> new byte[] {7}));

    assertNames(
        message,
        "ArithmeticException.* node=\\d+ instance=\\d+ session=\\d+ sequence=\\d+ \\[0x07\\]");
  }

  @Test
  void shouldSayFromWhichInstanceOnTheStatesDiffer() {
    final AtomicInteger made = new AtomicInteger();
    assertFound(
        () -> {
          final boolean isWrong = made.incrementAndGet() % 2 == 0;
          return new CounterMachine() {
            @Override
            public long stateHash() {
              return isWrong && count > 5 ? count + 1 : count;
            }
          };
        },
        "differ from instance=");
  }

  @Test
  void shouldShowCommandsWithTheUsersFormatter() {
    // A leader writes its replies after the check, so only a follower's failure can show one.
    final AtomicInteger made = new AtomicInteger();
    final Set<CounterMachine> checked = new HashSet<>();
    final String message =
        findFailure(
            Simulation.of(
                    () -> {
                      final CounterMachine machine = new CounterMachine();
                      if (made.incrementAndGet() % 2 == 0) {
                        checked.add(machine);
                      }
                      return machine;
                    })
                .commands((random, client, sequence) -> new byte[] {7})
                .formatter(bytes -> bytes.length == 1 ? "ADD " + bytes[0] : "SUM")
                .invariant(
                    "never above 10", machine -> machine.count <= 10 || !checked.contains(machine)),
            " -> SUM");

    assertNames(message, "\\d+/\\d+: ADD 7");
    assertNames(message, "\\d+/\\d+ -> SUM");
  }

  @Test
  void shouldReportANullOrOversizedCommand() {
    for (final byte[] command : new byte[][] {null, new byte[5000]}) {
      final String message =
          failure(
              Simulation.of(CounterMachine::new).commands((random, client, sequence) -> command));
      assertNames(
          message,
          "^commands\\(…\\) must give from 0 to 4096 bytes, and gave (null|5000): client=\\d+ sequence=1");
    }
  }

  @Test
  void shouldTakeCommandsWithoutBytes() {
    final SimulationResult result =
        Simulation.of(CounterMachine::new)
            .commands((random, client, sequence) -> new byte[0])
            .run(1);
    assertTrue(result.replies() > 20, result::toString);
  }

  @Test
  void shouldShrinkAFailingRun() {
    final Simulation<CounterMachine> simulation =
        Simulation.of(CounterMachine::new)
            .commands((random, client, sequence) -> new byte[1])
            .invariant("never above 10", machine -> machine.count <= 10);
    final String changes = simulation.shrink(7, Duration.ofMinutes(2));
    final SimulationPlan small = PlanChanges.apply(SimulationPlan.draw(7), changes);
    assertEquals(0, small.faults().size());
    assertEquals(1, small.rounds());
    assertTrue(small.clients() * small.commandsPerClient() <= 20, small::toString);
    final String message =
        assertThrows(SimulationFailure.class, () -> simulation.run(7, changes)).getMessage();
    assertTrue(message.contains("simulation.run(7L, \"" + changes + "\")"), message);
  }

  @Test
  void shouldShowDifferingRepliesWithTheUsersFormatter() {
    final String message =
        failure(
            Simulation.<CounterMachine>of(
                    () ->
                        new CounterMachine() {
                          private final long salt = (long) System.identityHashCode(this) << 8 | 7;

                          @Override
                          public long step() {
                            return salt;
                          }
                        })
                .commands((random, client, sequence) -> new byte[] {7})
                .formatter(bytes -> bytes.length == 1 ? "ADD" : "SUM"));

    assertNames(message, "reply differently to .*ADD.*: SUM and SUM");
  }

  @Test
  void shouldSayWhatIsMissingWhenThereAreNoCommands() {
    assertThrows(IllegalStateException.class, () -> Simulation.of(CounterMachine::new).run(1));
  }

  private static String failure(final Simulation<CounterMachine> simulation) {
    return assertThrows(SimulationFailure.class, () -> simulation.run(1)).getMessage();
  }

  private static void assertNames(final String message, final String pattern) {
    assertTrue(Pattern.compile(pattern).matcher(message).find(), () -> pattern + "\n" + message);
  }

  private static void assertFound(
      final Supplier<? extends CounterMachine> machines, final String words) {
    findFailure(
        Simulation.<CounterMachine>of(machines::get)
            .commands((random, client, sequence) -> new byte[1]),
        words);
  }

  /**
   * Searches for a failure that contains the words. A seed may expose the same bug through another
   * check first, such as the node's own comparison of hashes, so the search goes on after those.
   */
  private static String findFailure(
      final Simulation<CounterMachine> simulation, final String words) {
    String last = "no seed failed";
    for (long seed = 1; seed <= SEEDS; seed++) {
      try {
        simulation.run(seed);
      } catch (final SimulationFailure failure) {
        last = failure.getMessage();
        if (last.contains(words)) {
          return last;
        }
      }
    }
    return fail(last);
  }

  @Test
  void shouldActivateTheLaterVersionsOfTheStateMachine() {
    final Set<Integer> activated = new HashSet<>();
    final Simulation<?> simulation =
        Simulation.of(() -> new Upgradable(activated))
            .commands((random, client, sequence) -> new byte[1]);
    for (long seed = 1; seed <= 100 && activated.size() < 2; seed++) {
      simulation.run(SimulationPlan.draw(seed, Set.of(Fault.UPGRADE)));
    }
    assertEquals(Set.of(5, 6), activated);
  }

  @Test
  void shouldFindAFieldThatIsUsedBeforeItsVersionWithEveryOddSeed() {
    final CommandSource deposits =
        (random, client, sequence) -> new byte[] {1, 0, 0, 0, 0, 0, 0, 0};
    for (long odd = 1; odd <= 9; odd += 2) {
      final long seed = odd;
      Simulation.of(AccountV2::new).commands(deposits).run(seed);
      final Simulation<?> early = Simulation.of(EarlyField::new).commands(deposits);
      final String report =
          assertThrows(SimulationFailure.class, () -> early.run(seed)).getMessage();
      assertTrue(report.contains("do not update a new field before its version"), report);
    }
  }

  /** Counts its commands in every version, but saves the count only from version 2. */
  private static final class EarlyField extends AccountV2 {
    private long count;

    @Override
    public void onCommand(
        final CommandContext context,
        final DirectBuffer buffer,
        final int offset,
        final int length) {
      count++;
      super.onCommand(context, buffer, offset, length);
    }

    @Override
    public void saveSnapshot(final SnapshotOutput output) {
      super.saveSnapshot(output);
      if (output.applicationVersion() >= 2) {
        output.writeLong(count);
      }
    }

    @Override
    public void loadSnapshot(final SnapshotInput input) {
      super.loadSnapshot(input);
      count = input.applicationVersion() >= 2 ? input.readLong() : 0;
    }
  }

  /** Its replies depend on the version, so the check of the history must follow the activations. */
  private static final class Upgradable extends CounterMachine {
    private final Set<Integer> activated;

    Upgradable(final Set<Integer> activated) {
      this.activated = activated;
    }

    @Override
    public void onCommand(
        final CommandContext context,
        final DirectBuffer buffer,
        final int offset,
        final int length) {
      count += context.applicationVersion();
      super.onCommand(context, buffer, offset, length);
    }

    @Override
    public void onVersionActivated(final EventContext context, final int version) {
      count *= version;
      activated.add(version);
    }

    @Override
    public Declaration declaration() {
      return Declaration.DEFAULT.withVersions(4, 6);
    }
  }
}
