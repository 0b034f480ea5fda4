package io.synod.simulator.internal.history;

import io.synod.api.StateMachine;
import io.synod.server.internal.rsm.SnapshotBytes;
import java.util.Arrays;
import java.util.List;
import java.util.function.Function;
import java.util.function.Supplier;
import org.agrona.MutableDirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Uses a state machine as its own sequential specification, with its snapshots as the states. Its
 * replies must depend only on the commands and the state, not on instances or time. This class is
 * not thread-safe.
 */
public class StateMachineModel implements Model<StateBytes> {
  private final Function<Operation, ?> key;
  private final StateMachine machine;
  private final Replay replay = new Replay();

  /** Saved lazily, because {@link #blank} must not be called before the subclass is constructed. */
  private StateBytes initial;

  /** The machine's current state, or null after a command whose reply did not match. */
  private StateBytes held;

  /**
   * Creates a model.
   *
   * @param stateMachines supplies a state machine in its initial state.
   * @param key partitions the operations. Those with different keys must not influence each other.
   */
  public StateMachineModel(
      final Supplier<? extends StateMachine> stateMachines, final Function<Operation, ?> key) {
    this.key = key;
    machine = stateMachines.get();
  }

  @Override
  public final StateBytes initial() {
    if (initial == null) {
      initial = save();
      held = initial;
    }
    return initial;
  }

  @Override
  public final StateBytes step(
      final StateBytes state, final Operation operation, final boolean isReplyKnown) {
    if (!state.equals(held)) {
      state.load(machine);
    }
    held = null;
    final byte[] reply =
        replay.apply(
            machine,
            new AppliedCommand(
                0, 0, 0, operation.session(), operation.sequence(), operation.command()));
    final boolean fits =
        !isReplyKnown || !operation.isCompleted() || Arrays.equals(reply, operation.reply());
    if (isRead(operation, false) || (fits && isReplyKnown && isRead(operation, true))) {
      held = state;
    } else if (fits) {
      held = save();
    }
    return fits ? held : null;
  }

  @Override
  public List<List<Operation>> partition(final List<Operation> operations) {
    return Model.byKey(operations, key);
  }

  /**
   * Clears the parts of a snapshot that no reply reveals, such as statistics, so that states which
   * no client can distinguish are equal.
   */
  protected void blank(final MutableDirectBuffer snapshot) {}

  private StateBytes save() {
    final byte[] bytes = SnapshotBytes.save(machine, machine.maxVersion());
    blank(new UnsafeBuffer(bytes));
    return new StateBytes(bytes);
  }
}
