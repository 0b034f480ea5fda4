package io.synod.test;

import io.synod.api.CommandContext;
import org.agrona.DirectBuffer;

/** Publishes every command as an event. */
public final class PublishingMachine extends StatelessMachine {
  @Override
  public void onCommand(
      final CommandContext context, final DirectBuffer buffer, final int offset, final int length) {
    context.publish(buffer, offset, length);
  }
}
