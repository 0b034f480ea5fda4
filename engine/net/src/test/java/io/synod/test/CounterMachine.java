package io.synod.test;

import io.synod.api.CommandContext;
import io.synod.api.SnapshotInput;
import io.synod.api.SnapshotOutput;
import io.synod.api.StateMachine;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/** A counter that adds one for each command. Tests override its methods to introduce bugs. */
public class CounterMachine implements StateMachine {
  public long count;
  private final UnsafeBuffer buffer = new UnsafeBuffer(new byte[Long.BYTES]);

  /** Returns the amount that a command adds. */
  public long step() {
    return 1;
  }

  /** Returns the value that a snapshot stores. */
  public long saved() {
    return count;
  }

  @Override
  public void onCommand(
      final CommandContext context,
      final DirectBuffer command,
      final int offset,
      final int length) {
    count += step();
    buffer.putLong(0, count);
    context.reply(buffer, 0, Long.BYTES);
  }

  @Override
  public void saveSnapshot(final SnapshotOutput output) {
    buffer.putLong(0, saved());
    output.write(buffer, 0, Long.BYTES);
  }

  @Override
  public void loadSnapshot(final SnapshotInput input) {
    input.read(buffer, 0, Long.BYTES);
    count = buffer.getLong(0);
  }

  @Override
  public long stateHash() {
    return count;
  }
}
