package io.synod.bench.baseline;

import io.aeron.Aeron;
import io.aeron.CommonContext;
import io.aeron.driver.MediaDriver;
import io.aeron.driver.ThreadingMode;
import io.synod.server.internal.peers.transport.DriverTuning;
import org.agrona.CloseHelper;
import org.agrona.concurrent.Agent;
import org.agrona.concurrent.AgentInvoker;
import org.agrona.concurrent.IdleStrategy;
import org.agrona.concurrent.NoOpIdleStrategy;

/**
 * An embedded media driver and its Aeron client. Both run on the thread that calls {@link
 * #invoke()}.
 */
public final class BaselineTransport implements AutoCloseable {
  private final MediaDriver driver;
  private final Aeron aeron;
  private final AgentInvoker driverInvoker;
  private final AgentInvoker clientInvoker;
  private final IdleStrategy idleStrategy;

  private boolean isBusy;

  /** Starts a media driver and connects to it. */
  public BaselineTransport(final BaselineSettings settings) {
    final MediaDriver.Context driverContext =
        DriverTuning.withoutLookUpThread(new MediaDriver.Context())
            .aeronDirectoryName(
                CommonContext.generateRandomDirName().replace("aeron-", "synod-baseline-"))
            .threadingMode(ThreadingMode.INVOKER)
            .dirDeleteOnStart(true)
            .dirDeleteOnShutdown(true)
            .mtuLength(settings.mtuLength())
            .ipcMtuLength(settings.mtuLength())
            .publicationTermBufferLength(BaselineSettings.SHORT_TERM_LENGTH)
            .termBufferSparseFile(false)
            .initialWindowLength(BaselineSettings.SOCKET_BUFFER_LENGTH)
            .socketSndbufLength(BaselineSettings.SOCKET_BUFFER_LENGTH)
            .socketRcvbufLength(BaselineSettings.SOCKET_BUFFER_LENGTH);
    driver = MediaDriver.launch(driverContext);
    driverInvoker = driver.sharedAgentInvoker();
    idleStrategy = settings.idle().strategy();
    try {
      aeron =
          Aeron.connect(
              new Aeron.Context()
                  .aeronDirectoryName(driver.aeronDirectoryName())
                  .useConductorAgentInvoker(true)
                  .driverAgentInvoker(driverInvoker)
                  .awaitingIdleStrategy(NoOpIdleStrategy.INSTANCE));
    } catch (final RuntimeException ex) {
      CloseHelper.quietClose(driver);
      throw ex;
    }
    clientInvoker = aeron.conductorAgentInvoker();
  }

  /** Returns the Aeron client, which only the invoking thread may use. */
  public Aeron aeron() {
    return aeron;
  }

  /**
   * Runs one duty cycle of the client and the driver. After a busy cycle, the driver is invoked
   * repeatedly.
   */
  public int invoke() {
    final int invokes = isBusy ? BaselineSettings.MAX_INVOKES : 1;
    int workCount = clientInvoker.invoke();
    for (int i = 0; i < invokes; i++) {
      final int work = driverInvoker.invoke();
      workCount += work;
      if (work == 0) {
        break;
      }
    }
    return workCount;
  }

  /** Records the total work count of the last duty cycle, for the next {@link #invoke()}. */
  public void busy(final int workCount) {
    isBusy = workCount > 0;
  }

  /** Runs an agent on this thread, with the driver, until this thread is interrupted. */
  void run(final Agent agent) throws Exception {
    while (!Thread.interrupted()) {
      final int workCount = invoke() + agent.doWork();
      busy(workCount);
      idleStrategy.idle(workCount);
    }
  }

  @Override
  public void close() {
    CloseHelper.quietCloseAll(aeron, driver);
  }
}
