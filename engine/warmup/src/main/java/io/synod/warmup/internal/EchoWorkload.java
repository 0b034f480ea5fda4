package io.synod.warmup.internal;

import io.synod.api.CommandContext;
import io.synod.api.QueryContext;
import io.synod.api.SnapshotInput;
import io.synod.api.SnapshotOutput;
import io.synod.api.StateMachine;
import io.synod.api.WarmUpWorkload;
import org.agrona.DirectBuffer;
import org.agrona.MutableDirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/** Warms up the engine without running any code of the application. */
public final class EchoWorkload implements WarmUpWorkload {
  private static final int MAX_USUAL_LENGTH = 160;

  /** Longer than the default MTU, so that some commands are fragmented. */
  static final int MAX_LENGTH = 3_000;

  private static final int LONG_INTERVAL = 1_009;

  @Override
  public StateMachine createStateMachine() {
    return new Machine();
  }

  @Override
  public int encodeCommand(final long sequence, final MutableDirectBuffer buffer) {
    // Real traffic has both runs of equal lengths and changes of the length.
    final long length =
        sequence % LONG_INTERVAL == 0 ? MAX_LENGTH : 1 + sequence / 50 * 13 % MAX_USUAL_LENGTH;
    return (int) Math.min(length, buffer.capacity());
  }

  @Override
  public int encodeQuery(final long number, final MutableDirectBuffer buffer) {
    return encodeCommand(number, buffer);
  }

  private static final class Machine implements StateMachine {
    private final UnsafeBuffer commandCount = new UnsafeBuffer(new byte[Long.BYTES]);

    @Override
    public void onCommand(
        final CommandContext context,
        final DirectBuffer buffer,
        final int offset,
        final int length) {
      commandCount.putLong(0, commandCount.getLong(0) + 1);
      context.reply(buffer, offset, length);
    }

    @Override
    public void onQuery(
        final QueryContext context, final DirectBuffer buffer, final int offset, final int length) {
      context.reply(buffer, offset, length);
    }

    @Override
    public void saveSnapshot(final SnapshotOutput output) {
      output.write(commandCount, 0, Long.BYTES);
    }

    @Override
    public void loadSnapshot(final SnapshotInput input) {
      input.read(commandCount, 0, Long.BYTES);
    }
  }
}
