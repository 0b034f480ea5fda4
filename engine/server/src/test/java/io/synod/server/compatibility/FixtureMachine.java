package io.synod.server.compatibility;

import io.synod.api.CommandContext;
import io.synod.api.EventContext;
import io.synod.api.QueryContext;
import io.synod.api.SnapshotInput;
import io.synod.api.SnapshotOutput;
import io.synod.api.StateMachine;
import java.nio.ByteOrder;
import java.util.concurrent.TimeUnit;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * The state machine of the frozen data directories, whose behaviour must never change. It adds up
 * its commands. Each command also leaves a cached reply, an event and a timer, so that a snapshot
 * holds every kind of system state.
 */
final class FixtureMachine implements StateMachine {
  private static final long TIMER_DELAY_NS = TimeUnit.DAYS.toNanos(1);

  private final UnsafeBuffer state = new UnsafeBuffer(new byte[Long.BYTES]);

  long total() {
    return state.getLong(0, ByteOrder.LITTLE_ENDIAN);
  }

  @Override
  public void onCommand(
      final CommandContext context, final DirectBuffer buffer, final int offset, final int length) {
    state.putLong(
        0, total() + buffer.getLong(offset, ByteOrder.LITTLE_ENDIAN), ByteOrder.LITTLE_ENDIAN);
    context.schedule(context.sequence() % 3, context.clusterTimeNs() + TIMER_DELAY_NS);
    context.publish(state, 0, Long.BYTES);
    context.reply(state, 0, Long.BYTES);
  }

  @Override
  public void onTimer(final EventContext context, final long timerId) {
    throw new AssertionError("no test runs for a day of cluster time");
  }

  @Override
  public void onQuery(
      final QueryContext context, final DirectBuffer buffer, final int offset, final int length) {
    context.reply(state, 0, Long.BYTES);
  }

  @Override
  public void saveSnapshot(final SnapshotOutput output) {
    output.write(state, 0, Long.BYTES);
  }

  @Override
  public void loadSnapshot(final SnapshotInput input) {
    input.read(state, 0, Long.BYTES);
  }
}
