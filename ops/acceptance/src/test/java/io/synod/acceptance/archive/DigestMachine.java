package io.synod.acceptance.archive;

import io.synod.api.CommandContext;
import io.synod.api.QueryContext;
import io.synod.api.SnapshotInput;
import io.synod.api.SnapshotOutput;
import io.synod.api.StateMachine;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/** Keeps the number of commands, a digest of them in order, and the time of the last one. */
public final class DigestMachine implements StateMachine {
  static final int COUNT = 0;
  static final int DIGEST = 8;
  static final int TIME_NS = 16;

  private final UnsafeBuffer state = new UnsafeBuffer(new byte[24]);

  /** Returns the digest after one more command. */
  static long next(
      final long digest, final DirectBuffer buffer, final int offset, final int length) {
    long result = digest + length;
    for (int i = 0; i < length; i++) {
      result = (result ^ buffer.getByte(offset + i)) * 0x100000001b3L + 1;
    }
    return result;
  }

  @Override
  public void onCommand(
      final CommandContext context, final DirectBuffer buffer, final int offset, final int length) {
    state.putLong(COUNT, state.getLong(COUNT) + 1);
    state.putLong(DIGEST, next(state.getLong(DIGEST), buffer, offset, length));
    state.putLong(TIME_NS, context.clusterTimeNs());
    context.reply(state, 0, state.capacity());
  }

  @Override
  public void onQuery(
      final QueryContext context, final DirectBuffer buffer, final int offset, final int length) {
    context.reply(state, 0, state.capacity());
  }

  @Override
  public void saveSnapshot(final SnapshotOutput output) {
    output.write(state, 0, state.capacity());
  }

  @Override
  public void loadSnapshot(final SnapshotInput input) {
    input.read(state, 0, state.capacity());
  }

  @Override
  public long stateHash() {
    return state.getLong(DIGEST);
  }
}
