package io.synod.server.internal.storage.snapshot;

import io.synod.api.SnapshotOutput;
import io.synod.api.SnapshotPolicy;
import io.synod.api.StateMachine;
import io.synod.paxos.ChosenPrefix;
import io.synod.server.internal.runtime.Worker;
import java.nio.ByteOrder;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Hands the state machine to a separate thread that saves or loads it. Meanwhile the node's thread
 * keeps voting but applies nothing. Both hand-overs go through queues, so each thread sees all of
 * the other's writes. For {@link SnapshotPolicy#ON_REQUEST}, the host lets the two threads swap
 * their jobs.
 */
final class SnapshotTask implements AutoCloseable {
  private final StateMachine stateMachine;
  private final Worker worker;
  private final ChosenPrefix prefix;
  private final boolean isOnRequest;
  private final boolean isStateless;
  private boolean isInProgress;
  private volatile boolean isAbandoned;
  private volatile boolean isStopping;
  private final AtomicLong steps = new AtomicLong();

  SnapshotTask(
      final StateMachine stateMachine,
      final ChosenPrefix prefix,
      final Worker worker,
      final boolean isStateless) {
    this.isStateless = isStateless;
    this.prefix = prefix;
    this.stateMachine = stateMachine;
    this.worker = worker;
    isOnRequest = stateMachine.declaration().snapshotPolicy() == SnapshotPolicy.ON_REQUEST;
  }

  /** Whether the state machine has {@link SnapshotPolicy#ON_REQUEST}. */
  boolean isOnRequest() {
    return isOnRequest;
  }

  /**
   * Whether the other thread owns the state machine, so that the node's thread must not touch it.
   */
  boolean isInProgress() {
    return isInProgress;
  }

  /**
   * Pauses applying and hands the state machine over. No other task may be in progress.
   *
   * @param use runs on the other thread.
   * @param returned runs on the node's thread after the task and before applying resumes. It
   *     receives the exception that {@code use} threw, or null.
   */
  void submit(final Consumer<StateMachine> use, final Consumer<Throwable> returned) {
    if (isInProgress) {
      throw new IllegalStateException("a snapshot is already being saved or loaded");
    }
    prefix.pauseApplying();
    isInProgress = true;
    isAbandoned = false;
    worker.execute(
        () -> {
          Throwable thrown = null;
          try {
            use.accept(stateMachine);
          } catch (final Throwable e) {
            thrown = e;
          }
          final Throwable result = thrown;
          worker.complete(() -> poll(returned, result));
        });
  }

  /** Aborts a save at its next write, because the node needs the state machine back soon. */
  void abandon() {
    isAbandoned = true;
  }

  /**
   * Aborts this save and every later one, because the node is stopping. Any thread may call this.
   */
  void stopSaving() {
    isStopping = true;
  }

  /** Whether the latest task was told to abort. */
  boolean isAbandoned() {
    return isAbandoned;
  }

  /**
   * Wraps an output so that it can be aborted.
   *
   * @param isThrottled whether the save pauses regularly, so that it does not starve the node's
   *     thread if cores are scarce.
   */
  SnapshotOutput paced(final SnapshotOutput output, final boolean isThrottled) {
    return new PacedOutput(output, isThrottled);
  }

  /** Notes that the task has advanced. Only the other thread may call this. */
  void onProgress() {
    steps.lazySet(steps.get() + 1);
  }

  /** Returns the number of steps of all tasks so far. */
  long steps() {
    return steps.get();
  }

  int doWork() {
    return worker.doWork();
  }

  @Override
  public void close() {
    abandon();
    worker.close();
  }

  private void poll(final Consumer<Throwable> returned, final Throwable thrown) {
    isInProgress = false;
    returned.accept(thrown);
    if (!isInProgress) {
      prefix.resumeApplying();
    }
  }

  private final class PacedOutput implements SnapshotOutput {
    private static final int PART_LENGTH = 32 * 1024;

    /** Reading the clock for every field would cost more than writing it. */
    private static final int SHORT_WRITES_PER_THROTTLE = 64;

    private static final int SHORT_LENGTH = 256;

    /** Reused, so that a large state that is saved number by number creates no garbage. */
    private final UnsafeBuffer number = new UnsafeBuffer(new byte[Long.BYTES]);

    private final SnapshotOutput output;
    private final boolean isThrottled;

    private PacedOutput(final SnapshotOutput output, final boolean isThrottled) {
      this.isThrottled = isThrottled;
      this.output = output;
    }

    @Override
    public void declareEmpty() {
      if (!isStateless) {
        output.declareEmpty();
      }
    }

    @Override
    public int applicationVersion() {
      return output.applicationVersion();
    }

    @Override
    public void write(final DirectBuffer buffer, final int offset, final int length) {
      int taken = 0;
      while (taken < length) {
        if (isAbandoned || isStopping) {
          throw new SnapshotException(
              "the snapshot was abandoned because the node may have to lead, must load a"
                  + " newer snapshot or is stopping; try again");
        }
        final int part = Math.min(PART_LENGTH, length - taken);
        output.write(buffer, offset + taken, part);
        taken += part;
        onProgress();
        if (isThrottled && (part > SHORT_LENGTH || steps.get() % SHORT_WRITES_PER_THROTTLE == 0)) {
          worker.throttle();
        }
      }
    }

    @Override
    public void writeByte(final byte value) {
      writeNumber(value, Byte.BYTES);
    }

    @Override
    public void writeInt(final int value) {
      writeNumber(value, Integer.BYTES);
    }

    @Override
    public void writeLong(final long value) {
      writeNumber(value, Long.BYTES);
    }

    private void writeNumber(final long value, final int length) {
      number.putLong(0, value, ByteOrder.LITTLE_ENDIAN);
      write(number, 0, length);
    }
  }
}
