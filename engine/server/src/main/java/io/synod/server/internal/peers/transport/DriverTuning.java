package io.synod.server.internal.peers.transport;

import io.aeron.driver.MediaDriver;
import io.aeron.driver.ThreadingMode;

/**
 * Sets up the sockets and the duty cycle of one embedded media driver. If the tuning is off, the
 * driver runs its stock duty cycle.
 */
public final class DriverTuning {
  /** The value {@code false} switches the tuning off for all nodes in the JVM. */
  static final String PROPERTY = "synod.driver.tuning";

  /**
   * The environment variable that is read if {@link #PROPERTY} is not set. Child processes inherit
   * it.
   */
  private static final String VARIABLE = "SYNOD_DRIVER_TUNING";

  /** Opening the streams of a peer causes this many responses of the driver at once. */
  private static final int MAX_RESPONSES = 16;

  /**
   * A NAK is repeated after this multiple of the first delay, which is a microsecond. Aeron's
   * default of 100 is sooner than a sender on a busy host can respond.
   */
  private static final long NAK_RETRY_DELAY_RATIO = 1000;

  private final DriverGuard guard;

  /** Null if the tuning is off. */
  private final TunedSockets sockets;

  /**
   * Creates the tuning for a driver that is not launched yet.
   *
   * @param guard validates the datagrams of the tuned sockets.
   * @param isEnabled the setting of the node. It counts only if {@link #isAllowed}.
   */
  public DriverTuning(final DriverGuard guard, final boolean isEnabled) {
    this.guard = guard;
    sockets = isEnabled && isAllowed() ? new TunedSockets(guard) : null;
  }

  /**
   * Returns false if the system property or the environment switches the tuning off.
   *
   * @throws IllegalArgumentException if the value is neither true nor false.
   */
  public static boolean isAllowed() {
    final String value = System.getProperty(PROPERTY, System.getenv(VARIABLE));
    if (value != null && !value.equals("true") && !value.equals("false")) {
      throw new IllegalArgumentException(
          "set " + PROPERTY + " or " + VARIABLE + " to true or false, not to " + value);
    }
    return !"false".equals(value);
  }

  /**
   * Keeps Aeron 1.51 from starting a thread for name look-ups, which wakes up ten thousand times a
   * second although Synod passes only numeric addresses. Later versions have no such thread in
   * invoker mode, and no such field.
   */
  public static MediaDriver.Context withoutLookUpThread(final MediaDriver.Context context) {
    try {
      AeronInternals.disableAsyncExecutor(context);
    } catch (final ReflectiveOperationException laterVersion) {
      // The node has warned about the version.
    }
    return context;
  }

  /** Installs the guard and its sockets in a driver's context, and returns the same context. */
  public MediaDriver.Context configure(final MediaDriver.Context context) {
    guard.configure(context).nakUnicastRetryDelayRatio(NAK_RETRY_DELAY_RATIO);
    if (sockets != null && context.threadingMode() == ThreadingMode.INVOKER) {
      // Only full cycles read status messages, so each must do so even if it has sent data.
      return context
          .sendToStatusMessagePollRatio(1)
          .sendChannelEndpointSupplier(sockets::newSendEndpoint)
          .receiveChannelEndpointSupplier(sockets::newPolledEndpoint);
    }
    return context
        .sendChannelEndpointSupplier(
            (channel, status, of) -> new SendEndpoint(channel, status, of, guard, () -> true))
        .receiveChannelEndpointSupplier(
            (channel, dispatcher, status, of) ->
                new ReceiveEndpoint(
                    channel, dispatcher, status, of, guard, TunedSockets.MAX_READS));
  }

  /**
   * Creates the duty cycle of a driver in {@link ThreadingMode#INVOKER} mode.
   *
   * @param driver a driver that was launched from the context that {@link #configure} returned.
   * @param conductor runs the conductor of the driver's client.
   */
  public DriverDutyCycle newDutyCycle(final MediaDriver driver, final InvokedAgent conductor) {
    if (sockets != null) {
      try {
        return new TunedDutyCycle(
            driver, sockets, new StockDutyCycle(null, conductor, MAX_RESPONSES));
      } catch (final ReflectiveOperationException | RuntimeException e) {
        guard.warn(
            "runs Aeron's stock duty cycle, which is slower and may allocate, because this version of Aeron lacks "
                + e.getMessage());
      }
    }
    return new StockDutyCycle(InvokedAgent.of(driver), conductor, MAX_RESPONSES);
  }
}
