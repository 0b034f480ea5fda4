package io.synod.bench.jmh;

import io.synod.bench.flow.NoOpCommandContext;
import io.synod.bench.flow.RestingOrders;
import io.synod.bench.load.CommandSupplier;
import io.synod.examples.exchange.engine.ExchangeMachine;
import io.synod.server.internal.statemachine.SnapshotHash;
import java.util.concurrent.TimeUnit;
import org.agrona.ExpandableArrayBuffer;
import org.agrona.concurrent.UnsafeBuffer;
import org.openjdk.jmh.annotations.Benchmark;
import org.openjdk.jmh.annotations.BenchmarkMode;
import org.openjdk.jmh.annotations.Mode;
import org.openjdk.jmh.annotations.OutputTimeUnit;
import org.openjdk.jmh.annotations.Param;
import org.openjdk.jmh.annotations.Scope;
import org.openjdk.jmh.annotations.Setup;
import org.openjdk.jmh.annotations.State;
import org.openjdk.jmh.annotations.TearDown;

/**
 * Measures saving the exchange to memory and loading it again. Saving pauses a follower's state
 * machine, and loading delays a restart.
 */
@State(Scope.Thread)
@BenchmarkMode(Mode.AverageTime)
@OutputTimeUnit(TimeUnit.MILLISECONDS)
public class SnapshotBenchmark extends ForkedBenchmark {
  private final UnsafeBuffer command = new UnsafeBuffer(new byte[CommandSupplier.MAX_LENGTH]);
  private final ExpandableArrayBuffer saved = new ExpandableArrayBuffer();
  private final ExchangeMachine machine = new ExchangeMachine(ExchangeMachine.DEFAULT_HEAP_BYTES);
  private final ExchangeMachine other = new ExchangeMachine(ExchangeMachine.DEFAULT_HEAP_BYTES);

  @Param({"10000", "100000"})
  private int orders;

  private int snapshotLength;
  private int position;

  /** Fills the book, and checks that its snapshot restores the same state. */
  @Setup
  public void open() {
    final NoOpCommandContext context = new NoOpCommandContext();
    final CommandSupplier source = RestingOrders.fill(orders).withDefinitions();
    for (int length = source.next(command, 0); length > 0; length = source.next(command, 0)) {
      machine.onCommand(context, command, 0, length);
    }
    snapshotLength = save();
    load();
    if (SnapshotHash.of(other, 1) != SnapshotHash.of(machine, 1)) {
      throw new IllegalStateException("the loaded state differs from the saved one");
    }
  }

  /**
   * Checks that the snapshot holds every order. JMH counts the allocations of this method in the
   * last iteration, so it neither saves nor loads.
   */
  @TearDown
  public void check() {
    WorkCheck.exactly(snapshotLength, position, "bytes of the snapshot");
    WorkCheck.exactly(orders, other.exchange().account("").openOrders(), "loaded orders");
  }

  @Benchmark
  public int save() {
    position = 0;
    machine.saveSnapshot(
        (buffer, offset, length) -> {
          saved.putBytes(position, buffer, offset, length);
          position += length;
        });
    return position;
  }

  /** Loads the state into another machine. */
  @Benchmark
  public int load() {
    position = 0;
    other.loadSnapshot(
        (buffer, offset, length) -> {
          saved.getBytes(position, buffer, offset, length);
          position += length;
        });
    return position;
  }
}
