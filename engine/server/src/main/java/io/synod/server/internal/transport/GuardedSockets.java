package io.synod.server.internal.transport;

import io.aeron.driver.MediaDriver;

/** Connects a {@link DriverGuard} to the sockets of an embedded media driver. */
public final class GuardedSockets {
  /**
   * A NAK is repeated after this multiple of the first delay, which is a microsecond. Aeron's
   * default of 100 is sooner than most senders can respond, so many streams on a busy host would
   * request more retransmissions than they can read.
   */
  private static final long NAK_RETRY_DELAY_RATIO = 1000;

  private GuardedSockets() {}

  /** Installs the validating sockets and the guard's log factory, and returns the same context. */
  public static MediaDriver.Context configure(
      final DriverGuard guard, final MediaDriver.Context context) {
    guard.configure(context);
    return context
        .nakUnicastRetryDelayRatio(NAK_RETRY_DELAY_RATIO)
        .sendChannelEndpointSupplier(
            (channel, status, of) -> new SendEndpoint(channel, status, of, guard, () -> true))
        .receiveChannelEndpointSupplier(
            (channel, dispatcher, status, of) ->
                new DrainingReceiveEndpoint(channel, dispatcher, status, of, guard));
  }
}
