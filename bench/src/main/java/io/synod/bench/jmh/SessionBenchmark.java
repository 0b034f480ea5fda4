package io.synod.bench.jmh;

import io.synod.examples.echo.EchoMachine;
import io.synod.server.internal.statemachine.BatchBuilder;
import io.synod.server.internal.statemachine.CommandApplier;
import io.synod.server.internal.statemachine.ReplySink;
import io.synod.server.internal.statemachine.SessionTable;
import java.util.concurrent.TimeUnit;
import org.agrona.DirectBuffer;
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
 * Measures the session overhead that every node pays for a chosen command: looking up the session,
 * detecting a duplicate and caching the reply. It includes encoding and decoding a batch of one
 * command.
 */
@State(Scope.Thread)
@BenchmarkMode(Mode.AverageTime)
@OutputTimeUnit(TimeUnit.NANOSECONDS)
public class SessionBenchmark extends ForkedBenchmark {
  private static final int COMMAND_LENGTH = 64;
  private static final int WINDOW = 64;
  private static final long TIMEOUT_NS = TimeUnit.HOURS.toNanos(1);

  private final UnsafeBuffer command = new UnsafeBuffer(new byte[COMMAND_LENGTH]);
  private final BatchBuilder batch = new BatchBuilder(4096, COMMAND_LENGTH);

  @Param({"1", "1000"})
  private int sessions;

  private CommandApplier applier;
  private long[] ids;
  private long[] sequences;
  private int next;
  private long instance;
  private long replies;
  private long commands;
  private long duplicates;

  /** Opens the sessions, and applies the first command of each. */
  @Setup
  public void open() {
    ids = new long[sessions];
    sequences = new long[sessions];
    applier =
        new CommandApplier(
            new EchoMachine(),
            new ReplySink() {
              @Override
              public void onReply(
                  final long sessionId,
                  final long sequence,
                  final long ofInstance,
                  final DirectBuffer buffer,
                  final int offset,
                  final int length) {
                replies++;
              }

              @Override
              public void onBatchApplied() {}
            });
    for (int i = 0; i < sessions; i++) {
      batch.appendOpen(i, 1, TIMEOUT_NS, WINDOW, sessions, "");
      apply();
      ids[i] = SessionTable.idOf(instance, 0);
    }
    for (int i = 0; i < sessions; i++) {
      command();
    }
  }

  /** Checks that only the new commands were applied, and that all were answered. */
  @TearDown
  public void check() {
    WorkCheck.exactly(commands, applier.commands(), "applied commands");
    WorkCheck.exactly(duplicates, applier.deduplicated(), "duplicates");
    WorkCheck.exactly(commands + duplicates, replies, "replies");
  }

  /** Applies the next command of the next session. */
  @Benchmark
  public long command() {
    next = next + 1 == sessions ? 0 : next + 1;
    sequences[next]++;
    commands++;
    return apply(sequences[next]);
  }

  /** Repeats the last command of the next session, which is answered from the reply cache. */
  @Benchmark
  public long repeatedCommand() {
    next = next + 1 == sessions ? 0 : next + 1;
    duplicates++;
    return apply(sequences[next]);
  }

  private long apply(final long sequence) {
    batch.append(ids[next], 1, sequence, sequence - 1, command, 0, COMMAND_LENGTH);
    apply();
    return replies;
  }

  private void apply() {
    instance++;
    batch.finish(instance);
    applier.apply(instance, batch.buffer(), 0, batch.length());
    batch.clear();
  }
}
