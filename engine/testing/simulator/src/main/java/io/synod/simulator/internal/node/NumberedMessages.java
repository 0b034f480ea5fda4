package io.synod.simulator.internal.node;

import io.synod.api.Lifecycle;
import io.synod.api.LocalNode;
import io.synod.simulator.SimulationFailure;
import java.util.function.LongSupplier;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Appends numbered messages while its node leads, and checks what {@link Lifecycle} promises. A new
 * leader continues from the last number in the replicated state. That number is final only if the
 * leader has applied the log of its predecessors, so none of its messages may be out of turn.
 */
final class NumberedMessages implements Lifecycle {
  private static final int NUMBER_OFFSET = 0;
  private static final int BALLOT_OFFSET = 8;
  private static final int LENGTH = 16;
  private static final int MAX_WANTED = 4;

  private final UnsafeBuffer message = new UnsafeBuffer(new byte[LENGTH]);
  private final LongSupplier lastNumber;
  private LocalNode node;
  private boolean isLeader;

  private long appendedThrough;
  private int wanted;

  /** Takes the number of the last message that was applied in its turn. */
  NumberedMessages(final LongSupplier lastNumber) {
    this.lastNumber = lastNumber;
  }

  /** Called for each command. If this node leads, it will append another message. */
  void onCommand() {
    wanted = Math.min(wanted + 1, MAX_WANTED);
  }

  /** Returns true if a message has the next number. */
  boolean isNext(final DirectBuffer buffer, final int offset) {
    final boolean isNext = buffer.getLong(offset + NUMBER_OFFSET) == lastNumber.getAsLong() + 1;
    final boolean isOwn = isLeader && buffer.getLong(offset + BALLOT_OFFSET) == node.ballot();
    require(isNext || !isOwn, "a message of the current leader is out of turn");
    return isNext;
  }

  @Override
  public void onStart(final LocalNode started) {
    require(node == null, "the start was reported twice");
    node = started;
  }

  @Override
  public void onRoleChange(final boolean leads) {
    require(leads != isLeader, "a role was reported twice");
    isLeader = leads;
    appendedThrough = lastNumber.getAsLong();
    wanted = MAX_WANTED;
  }

  @Override
  public int doWork(final long nowNs) {
    if (wanted == 0) {
      return 0;
    }
    message.putLong(NUMBER_OFFSET, appendedThrough + 1);
    message.putLong(BALLOT_OFFSET, node.ballot());
    if (!node.append(message, 0, LENGTH)) {
      return 0;
    }
    require(isLeader, "a follower appended a message");
    appendedThrough++;
    wanted--;
    return 1;
  }

  private static void require(final boolean holds, final String violation) {
    if (!holds) {
      throw new SimulationFailure(violation);
    }
  }
}
