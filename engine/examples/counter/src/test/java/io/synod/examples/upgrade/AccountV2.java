package io.synod.examples.upgrade;

import io.synod.api.CommandContext;
import io.synod.api.Declaration;
import io.synod.api.EventContext;
import io.synod.api.QueryContext;
import io.synod.api.SnapshotInput;
import io.synod.api.SnapshotOutput;
import io.synod.api.StateMachine;
import java.nio.charset.StandardCharsets;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * The second release of {@link AccountV1}. Application version 2 keeps the balance in cents, and
 * charges a fee of one cent per dollar. Until an operator activates that version, this code gives
 * the same replies and writes the same snapshots as the first release.
 *
 * <p>Run it with {@code --application account=io.synod.examples.upgrade.AccountV2}.
 */
public class AccountV2 implements StateMachine {
  private long balance; // dollars in version 1, and cents in version 2
  private long fees; // always 0 in version 1

  @Override
  public Declaration declaration() {
    return Declaration.DEFAULT.withVersions(1, 2);
  }

  @Override
  public void onCommand(CommandContext context, DirectBuffer command, int offset, int length) {
    long dollars = length == Long.BYTES ? command.getLong(offset) : 0;
    if (context.applicationVersion() >= 2) {
      balance += 99 * dollars;
      fees += dollars;
    } else {
      balance += dollars;
    }
    DirectBuffer statement = statement(context.applicationVersion());
    context.reply(statement, 0, statement.capacity());
  }

  @Override
  public void onVersionActivated(EventContext context, int version) {
    if (version == 2) {
      balance *= 100;
    }
  }

  @Override
  public void saveSnapshot(SnapshotOutput output) {
    output.writeLong(balance);
    if (output.applicationVersion() >= 2) {
      output.writeLong(fees);
    }
  }

  @Override
  public void loadSnapshot(SnapshotInput input) {
    balance = input.readLong();
    fees = input.applicationVersion() >= 2 ? input.readLong() : 0;
  }

  @Override
  public void onQuery(QueryContext context, DirectBuffer query, int offset, int length) {
    DirectBuffer statement = statement(context.applicationVersion());
    context.reply(statement, 0, statement.capacity());
  }

  private DirectBuffer statement(int version) {
    String text =
        version >= 2
            ? "version=2 cents=" + balance + " fees=" + fees
            : "version=1 dollars=" + balance;
    return new UnsafeBuffer(text.getBytes(StandardCharsets.US_ASCII));
  }
}
