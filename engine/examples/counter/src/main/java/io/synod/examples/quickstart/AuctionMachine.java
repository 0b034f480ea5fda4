package io.synod.examples.quickstart;

import io.synod.api.CommandContext;
import io.synod.api.EventContext;
import io.synod.api.SnapshotInput;
import io.synod.api.SnapshotOutput;
import io.synod.api.StateMachine;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/** An auction. The highest bid wins after one second without a higher bid. */
public final class AuctionMachine implements StateMachine {
  private static final long HAMMER = 1;
  private static final long TIMEOUT_NS = 1_000_000_000;

  /** The highest bid, and the session that made it. */
  private final UnsafeBuffer best = new UnsafeBuffer(new byte[2 * Long.BYTES]);

  @Override
  public void onCommand(CommandContext context, DirectBuffer bid, int offset, int length) {
    boolean isBest = length == Long.BYTES && bid.getLong(offset) > best.getLong(0);
    if (isBest && context.schedule(HAMMER, context.clusterTimeNs() + TIMEOUT_NS)) {
      best.putLong(0, bid.getLong(offset));
      best.putLong(Long.BYTES, context.sessionId());
      context.push(EventContext.ALL_SESSIONS, best, 0, Long.BYTES);
    }
  }

  @Override
  public void onTimer(EventContext context, long timerId) {
    context.push(best.getLong(Long.BYTES), best, 0, best.capacity());
    best.setMemory(0, best.capacity(), (byte) 0);
  }

  @Override
  public void saveSnapshot(SnapshotOutput output) {
    output.write(best, 0, best.capacity());
  }

  @Override
  public void loadSnapshot(SnapshotInput input) {
    input.read(best, 0, best.capacity());
  }
}
