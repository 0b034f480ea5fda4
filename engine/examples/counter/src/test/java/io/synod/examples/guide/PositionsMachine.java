package io.synod.examples.guide;

import io.synod.api.CommandContext;
import io.synod.api.QueryContext;
import io.synod.api.SnapshotInput;
import io.synod.api.SnapshotOutput;
import io.synod.api.StateMachine;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Keeps a position for each account. A command is an account (int) and a quantity to add (long),
 * and is answered with the new position. A query is an account.
 */
public final class PositionsMachine implements StateMachine {
  private static final int ACCOUNTS = 4096;

  private final UnsafeBuffer positions = new UnsafeBuffer(new byte[ACCOUNTS * Long.BYTES]);
  private long hash;

  @Override
  public void onCommand(CommandContext context, DirectBuffer command, int offset, int length) {
    if (length != Integer.BYTES + Long.BYTES || !isAccount(command.getInt(offset))) {
      return; // invalid input gets an empty reply, never an exception
    }
    int account = command.getInt(offset);
    long before = positions.getLong(account * Long.BYTES);
    long after = before + command.getLong(offset + Integer.BYTES);
    positions.putLong(account * Long.BYTES, after);
    hash += hashOf(account, after) - hashOf(account, before);
    context.publish(command, offset, length);
    context.reply(positions, account * Long.BYTES, Long.BYTES);
  }

  @Override
  public void onQuery(QueryContext context, DirectBuffer query, int offset, int length) {
    if (length != Integer.BYTES || !isAccount(query.getInt(offset))) {
      throw new IllegalArgumentException("unknown account"); // rejects only this query
    }
    context.reply(positions, query.getInt(offset) * Long.BYTES, Long.BYTES);
  }

  @Override
  public void saveSnapshot(SnapshotOutput output) {
    output.write(positions, 0, positions.capacity());
  }

  @Override
  public void loadSnapshot(SnapshotInput input) {
    input.read(positions, 0, positions.capacity());
    hash = 0;
    for (int account = 0; account < ACCOUNTS; account++) {
      hash += hashOf(account, positions.getLong(account * Long.BYTES));
    }
  }

  @Override
  public long stateHash() {
    return hash;
  }

  private static long hashOf(int account, long position) {
    long mixed = position * (2L * account + 1) * 0x9E3779B97F4A7C15L; // 0 for an empty account
    return mixed ^ (mixed >>> 32);
  }

  private static boolean isAccount(int account) {
    return account >= 0 && account < ACCOUNTS;
  }
}
