package io.synod.test;

import io.synod.api.CommandContext;
import io.synod.api.SnapshotInput;
import io.synod.api.SnapshotOutput;
import io.synod.api.StateMachine;
import org.agrona.DirectBuffer;

/** Ignores every command and has no state. A test overrides the callbacks that it examines. */
public class StatelessMachine implements StateMachine {
  @Override
  public void onCommand(
      final CommandContext context,
      final DirectBuffer buffer,
      final int offset,
      final int length) {}

  @Override
  public void saveSnapshot(final SnapshotOutput output) {}

  @Override
  public void loadSnapshot(final SnapshotInput input) {}
}
