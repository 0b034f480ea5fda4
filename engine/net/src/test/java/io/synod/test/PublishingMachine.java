package io.synod.test;

import io.synod.api.CommandContext;
import io.synod.api.QueryContext;
import io.synod.api.SnapshotInput;
import io.synod.api.SnapshotOutput;
import io.synod.api.StateMachine;
import org.agrona.DirectBuffer;

/** Publishes every command as an event. */
public final class PublishingMachine extends StatelessMachine {
  @Override
  public void onCommand(final CommandContext context, final DirectBuffer buffer, final int offset, final int length) {
    context.publish(buffer, offset, length);
  }
}
