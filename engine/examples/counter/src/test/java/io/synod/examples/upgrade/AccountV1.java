package io.synod.examples.upgrade;

import io.synod.api.CommandContext;
import io.synod.api.QueryContext;
import io.synod.api.SnapshotInput;
import io.synod.api.SnapshotOutput;
import io.synod.api.StateMachine;
import java.nio.charset.StandardCharsets;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * The first release of an account, which {@link AccountV2} upgrades. A command is an amount of
 * dollars to deposit (long). Commands and queries are answered with a statement in ASCII. This
 * release declares no versions, so it supports only version 1.
 *
 * <p>Run it with {@code --application account=io.synod.examples.upgrade.AccountV1}.
 */
public final class AccountV1 implements StateMachine {
  private long balance;

  @Override
  public void onCommand(CommandContext context, DirectBuffer command, int offset, int length) {
    if (length == Long.BYTES) {
      balance += command.getLong(offset);
    }
    DirectBuffer statement = statement();
    context.reply(statement, 0, statement.capacity());
  }

  @Override
  public void onQuery(QueryContext context, DirectBuffer query, int offset, int length) {
    DirectBuffer statement = statement();
    context.reply(statement, 0, statement.capacity());
  }

  @Override
  public void saveSnapshot(SnapshotOutput output) {
    output.writeLong(balance);
  }

  @Override
  public void loadSnapshot(SnapshotInput input) {
    balance = input.readLong();
  }

  private DirectBuffer statement() {
    return new UnsafeBuffer(("version=1 dollars=" + balance).getBytes(StandardCharsets.US_ASCII));
  }
}
