package io.synod.bench.compare;

import io.synod.api.CommandContext;
import io.synod.api.SnapshotInput;
import io.synod.api.SnapshotOutput;
import io.synod.api.StateMachine;
import org.agrona.DirectBuffer;

/**
 * Returns each command to its client: as a push if it begins with {@link #PUSH}, or else as its
 * reply.
 */
public final class PushingEcho implements StateMachine {
  static final byte PUSH = 'p';

  @Override
  public void onCommand(
      final CommandContext context, final DirectBuffer buffer, final int offset, final int length) {
    if (length > 0 && buffer.getByte(offset) == PUSH) {
      context.push(context.sessionId(), buffer, offset, length);
    } else {
      context.reply(buffer, offset, length);
    }
  }

  @Override
  public void saveSnapshot(final SnapshotOutput output) {}

  @Override
  public void loadSnapshot(final SnapshotInput input) {}
}
