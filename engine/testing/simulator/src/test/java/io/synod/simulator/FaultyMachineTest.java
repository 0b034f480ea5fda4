package io.synod.simulator;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.synod.api.CommandContext;
import io.synod.api.Declaration;
import io.synod.api.EventContext;
import io.synod.api.SnapshotInput;
import io.synod.api.SnapshotOutput;
import io.synod.api.StateMachine;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;
import java.util.stream.LongStream;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests the reports about state machines that implement only the required methods. */
class FaultyMachineTest {
  private static final int SEEDS = 20;

  /** Counts its commands, and replies to none. */
  private static class Plain implements StateMachine {
    long count;

    @Override
    public void onCommand(
        final CommandContext context,
        final DirectBuffer buffer,
        final int offset,
        final int length) {
      count++;
      afterCommand(context);
    }

    void afterCommand(final CommandContext context) {}

    @Override
    public void saveSnapshot(final SnapshotOutput output) {
      output.writeLong(count);
    }

    @Override
    public void loadSnapshot(final SnapshotInput input) {
      count = input.readLong();
    }
  }

  private static class Throwing extends Plain {
    @Override
    void afterCommand(final CommandContext context) {
      if (count % 3 == 0) {
        throw new ArithmeticException("a third");
      }
    }
  }

  @Test
  void shouldNameASnapshotThatCannotBeLoaded() {
    assertSnapshotIsNamed(
        "cannot load what saveSnapshot wrote",
        () ->
            new Plain() {
              @Override
              public void loadSnapshot(final SnapshotInput input) {
                count = input.readInt();
              }
            });
  }

  @Test
  void shouldNameASnapshotThatOmitsAField() {
    assertSnapshotIsNamed(
        "must cover every field",
        () ->
            new Plain() {
              private byte omitted;

              @Override
              void afterCommand(final CommandContext context) {
                context.reply(new UnsafeBuffer(new byte[] {omitted++}), 0, 1);
              }
            });
  }

  @Test
  void shouldNameASnapshotAfterWhichACommandThrows() {
    assertSnapshotIsNamed(
        "must cover every field",
        () ->
            new Plain() {
              private final List<Long> index = new ArrayList<>();

              @Override
              void afterCommand(final CommandContext context) {
                index.add((int) count - 1, count);
              }
            });
  }

  @Test
  @Tag("thorough")
  void shouldNameASnapshotThatDoesNotReplaceTheOldState() {
    assertSnapshotIsNamed(
        "does not replace the state",
        () ->
            new Plain() {
              @Override
              public void loadSnapshot(final SnapshotInput input) {
                count += input.readLong();
              }
            });
  }

  @Test
  void shouldNameNondeterminismThatAffectsNoOutput() {
    final AtomicLong shared = new AtomicLong();
    final String report =
        report(
            simulation(
                () ->
                    new Plain() {
                      @Override
                      void afterCommand(final CommandContext context) {
                        count += shared.incrementAndGet();
                      }
                    }));

    assertTrue(report.contains("not deterministic"), report);
    assertFalse(report.contains("snapshot is faulty"), report);
  }

  @Test
  void shouldReportAnExceptionThatIsNotAllowed() {
    final String report =
        report(simulation(Throwing::new).allowException(IllegalStateException.class));

    assertTrue(report.startsWith("the state machine threw java.lang.ArithmeticException"), report);
    assertTrue(report.contains("allowException"), report);
  }

  @Test
  @Tag("thorough")
  void shouldContinueAfterAnAllowedExceptionAndKeepItsChanges() {
    final String report =
        report(
            simulation(Throwing::new)
                .allowException(RuntimeException.class)
                .allowPartialChanges()
                .invariant("below 10", machine -> machine.count < 10));

    assertTrue(report.startsWith("an invariant does not hold: below 10"), report);
    assertTrue(
        simulation(Throwing::new)
                .allowException(RuntimeException.class)
                .allowPartialChanges()
                .run(1)
                .replies()
            > 3);
  }

  @Test
  void shouldNameACommandThatThrowsAfterChangingTheState() {
    final String report =
        report(
            simulation(Throwing::new)
                .allowException(ArithmeticException.class)
                .formatter(bytes -> "a transfer"));

    assertTrue(report.startsWith("the state machine threw after it had changed the state"), report);
    assertTrue(report.contains("[a transfer] threw java.lang.ArithmeticException"), report);
  }

  @Test
  void shouldNameATimerThatThrowsAfterPublishing() {
    final Supplier<Plain> machines =
        () ->
            new Plain() {
              @Override
              void afterCommand(final CommandContext context) {
                context.schedule(7, 0);
              }

              @Override
              public void onTimer(final EventContext context, final long timerId) {
                context.publish(new UnsafeBuffer(new byte[1]), 0, 1);
                throw new ArithmeticException();
              }
            };

    final String report = report(simulation(machines).allowException(ArithmeticException.class));

    assertTrue(report.startsWith("the state machine threw after it had published"), report);
    assertTrue(report.contains("TIMER id=7 threw"), report);
  }

  @Test
  void shouldContinueAfterAnAllowedExceptionThatHasChangedNothing() {
    final AtomicLong rejections = new AtomicLong();
    final Supplier<Plain> machines =
        () ->
            new Plain() {
              @Override
              void afterCommand(final CommandContext context) {
                if (context.sequence() % 2 == 0) {
                  count--;
                  rejections.incrementAndGet();
                  throw new ArithmeticException();
                }
              }
            };

    simulation(machines).allowException(ArithmeticException.class).run(1);

    assertTrue(rejections.get() > 0);
  }

  @Test
  void shouldReportAnAllowedExceptionThatStopsTheNodes() {
    final Simulation<Plain> simulation =
        simulation(
            () ->
                new Throwing() {
                  @Override
                  public Declaration declaration() {
                    return Declaration.DEFAULT.stoppingOn(Exception.class);
                  }
                });

    final String report = report(simulation.allowException(ArithmeticException.class));

    assertTrue(report.contains("ArithmeticException: a third"), report);
  }

  /** Other seeds find the fault through other checks, and must name the same cause. */
  private static void assertSnapshotIsNamed(final String fault, final Supplier<Plain> machines) {
    for (int i = 0; i < 3; i++) {
      final String report = report(simulation(machines), 1 + i * SEEDS);
      assertTrue(report.startsWith("the state machine's snapshot is faulty"), report);
      assertTrue(report.contains(fault), report);
      assertFalse(report.contains("determinis"), report);
    }
  }

  private static Simulation<Plain> simulation(final Supplier<Plain> machines) {
    return Simulation.of(machines).commands((random, client, sequence) -> new byte[1]);
  }

  private static String report(final Simulation<Plain> simulation) {
    return report(simulation, 1);
  }

  private static String report(final Simulation<Plain> simulation, final int firstSeed) {
    return assertThrows(
            SimulationFailure.class,
            () -> LongStream.range(firstSeed, firstSeed + SEEDS).forEach(simulation::run))
        .getMessage();
  }
}
