package io.synod.cli;

import io.synod.api.CommandContext;
import io.synod.api.QueryContext;
import io.synod.api.SnapshotInput;
import io.synod.api.SnapshotOutput;
import io.synod.api.StateMachine;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/** Adds the long in each command to a sum, and replies with the sum. */
public final class SumMachine implements StateMachine {
  private final UnsafeBuffer sum = command(0);

  /** Encodes a command of {@link Long#BYTES} bytes. */
  public static UnsafeBuffer command(final long addend) {
    final UnsafeBuffer buffer = new UnsafeBuffer(new byte[Long.BYTES]);
    buffer.putLong(0, addend);
    return buffer;
  }

  @Override
  public void onCommand(
      final CommandContext context, final DirectBuffer buffer, final int offset, final int length) {
    sum.putLong(0, sum.getLong(0) + buffer.getLong(offset));
    context.reply(sum, 0, Long.BYTES);
  }

  @Override
  public void onQuery(
      final QueryContext context, final DirectBuffer buffer, final int offset, final int length) {
    context.reply(sum, 0, Long.BYTES);
  }

  @Override
  public void saveSnapshot(final SnapshotOutput output) {
    output.write(sum, 0, Long.BYTES);
  }

  @Override
  public void loadSnapshot(final SnapshotInput input) {
    input.read(sum, 0, Long.BYTES);
  }

  @Override
  public long stateHash() {
    return sum.getLong(0);
  }
}
