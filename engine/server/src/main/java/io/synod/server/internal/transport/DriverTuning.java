package io.synod.server.internal.transport;

import io.aeron.driver.MediaDriver;
import io.aeron.driver.ThreadingMode;
import io.synod.client.internal.SharedCoreIdleStrategy;
import java.util.concurrent.TimeUnit;
import org.agrona.concurrent.AgentInvoker;
import org.agrona.concurrent.AgentRunner;
import org.agrona.concurrent.BackoffIdleStrategy;
import org.agrona.concurrent.IdleStrategy;

/**
 * The tuning of one embedded media driver. If it is off, the methods leave the driver's context
 * alone, the driver runs its stock duty cycle, and the tuning uses no reflection.
 */
public final class DriverTuning {
  /** The value {@code false} switches the tuning off for all nodes and clients in the JVM. */
  static final String PROPERTY = "synod.driver.tuning";

  /**
   * The environment variable that is read if {@link #PROPERTY} is not set. Child processes inherit
   * it.
   */
  private static final String VARIABLE = "SYNOD_DRIVER_TUNING";

  private static final long ASYNC_EXECUTOR_MIN_PARK_NS = TimeUnit.MILLISECONDS.toNanos(1);
  private static final long ASYNC_EXECUTOR_MAX_PARK_NS = TimeUnit.MILLISECONDS.toNanos(8);

  /** The conductor must keep up with streams that any sender can open and abandon. */
  private static final int MAX_RESPONSES = 16;

  /** Null if the tuning is off. */
  private final TunedSockets sockets;

  /**
   * Creates the tuning for a driver that is not launched yet.
   *
   * @param guard validates the datagrams of the tuned sockets.
   * @param isEnabled the setting of the node or client. It counts only if {@link #isAllowed}.
   */
  public DriverTuning(final DriverGuard guard, final boolean isEnabled) {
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
   * Returns an idle strategy for the driver's asynchronous executor, which maps new log buffers. By
   * default the executor polls ten thousand times a second and takes a core each time.
   */
  public static IdleStrategy asyncExecutorIdleStrategy() {
    return new BackoffIdleStrategy(0, 0, ASYNC_EXECUTOR_MIN_PARK_NS, ASYNC_EXECUTOR_MAX_PARK_NS);
  }

  /** Tunes the driver of one node or client. Call this after {@link DriverGuard#configure}. */
  public MediaDriver.Context configure(final MediaDriver.Context context) {
    if (sockets != null) {
      if (context.threadingMode() == ThreadingMode.INVOKER) {
        // Only full cycles read status messages, so each must do so even if it has sent data.
        context.sendToStatusMessagePollRatio(1);
      }
      context
          .asyncExecutorIdleStrategy(asyncExecutorIdleStrategy())
          .sendChannelEndpointSupplier(sockets::newSendEndpoint)
          .receiveChannelEndpointSupplier(sockets::newPolledEndpoint);
    }
    return context;
  }

  /** Tunes a driver that many clients share. Call this after {@link DriverGuard#configure}. */
  public MediaDriver.Context configureShared(final MediaDriver.Context context) {
    if (sockets != null) {
      context.threadingMode(ThreadingMode.INVOKER);
    }
    return context;
  }

  /**
   * Starts the thread of a shared driver. The caller must close it before the driver.
   *
   * @param driver a driver that was launched from the context of {@link #configureShared}.
   * @return null if the tuning is off, because the driver then has its own thread.
   */
  public AgentRunner startShared(final MediaDriver driver) {
    if (sockets == null) {
      return null;
    }
    final AgentRunner runner =
        new AgentRunner(
            new SharedCoreIdleStrategy(),
            driver.context().countedErrorHandler(),
            null,
            new SelectiveDriver(driver, sockets.guard()));
    AgentRunner.startOnThread(runner);
    return runner;
  }

  /**
   * Creates the duty cycle of a driver in {@link ThreadingMode#INVOKER} mode.
   *
   * @param driver a driver that was launched from the context that {@link #configure} returned.
   * @param conductor runs the conductor of the driver's client.
   */
  public DriverDutyCycle newDutyCycle(final MediaDriver driver, final AgentInvoker conductor) {
    return sockets == null
        ? new StockDutyCycle(driver.sharedAgentInvoker(), conductor, MAX_RESPONSES)
        : new TunedDutyCycle(driver, sockets, new StockDutyCycle(null, conductor, MAX_RESPONSES));
  }

  /**
   * Selects the one response channel whose socket is read between full cycles. A client also has
   * sockets for followers, and reading those would delay its commits.
   */
  public void prefer(final String responseChannel) {
    if (sockets != null) {
      sockets.prefer(responseChannel);
    }
  }
}
