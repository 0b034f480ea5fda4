package io.synod.bench.baseline;

import io.aeron.Aeron;
import io.aeron.ExclusivePublication;
import io.aeron.Subscription;
import io.aeron.logbuffer.ControlledFragmentHandler;
import org.agrona.concurrent.Agent;

/** Returns each command to the client at once, so that the client measures one round trip. */
final class BaselineEchoAgent implements Agent {
  private static final int FRAGMENT_LIMIT = 64;

  private final Subscription ingress;
  private final ControlledFragmentHandler handler;

  BaselineEchoAgent(final BaselineSettings settings, final Aeron aeron) {
    ingress = aeron.addSubscription(settings.ingress(), BaselineSettings.STREAM_ID);
    final ExclusivePublication egress =
        aeron.addExclusivePublication(settings.egress(), BaselineSettings.STREAM_ID);
    handler =
        (buffer, offset, length, header) ->
            egress.offer(buffer, offset, length) > 0
                ? ControlledFragmentHandler.Action.CONTINUE
                : ControlledFragmentHandler.Action.ABORT;
  }

  @Override
  public int doWork() {
    return ingress.controlledPoll(handler, FRAGMENT_LIMIT);
  }

  @Override
  public String roleName() {
    return "baseline-echo";
  }
}
