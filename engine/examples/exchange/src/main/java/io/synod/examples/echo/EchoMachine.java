package io.synod.examples.echo;

import io.synod.api.CommandContext;
import io.synod.api.QueryContext;
import io.synod.api.SnapshotInput;
import io.synod.api.SnapshotOutput;
import io.synod.api.StateMachine;
import org.agrona.DirectBuffer;

/**
 * The state machine of the benchmarks. It replies to each command and query with the same bytes,
 * and its only state is the number of commands applied.
 */
public final class EchoMachine implements StateMachine {
  private long commands;

  @Override
  public void onCommand(
      final CommandContext context, final DirectBuffer buffer, final int offset, final int length) {
    commands++;
    context.reply(buffer, offset, length);
  }

  @Override
  public void onQuery(
      final QueryContext context, final DirectBuffer buffer, final int offset, final int length) {
    context.reply(buffer, offset, length);
  }

  @Override
  public void saveSnapshot(final SnapshotOutput output) {
    output.writeLong(commands);
  }

  @Override
  public void loadSnapshot(final SnapshotInput input) {
    commands = input.readLong();
  }

  @Override
  public long stateHash() {
    return commands;
  }
}
