package io.synod.server.internal.clients.listener;

import io.synod.server.internal.runtime.ErrorLogger;
import io.synod.server.internal.runtime.ThreadWorker;
import java.io.IOException;
import java.nio.channels.Selector;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.agrona.CloseHelper;

/**
 * A thread that serves TCP connections. It sleeps in a selector, and it survives any fault that a
 * caller or a file may cause in one cycle.
 */
public abstract class SelectorLoop implements AutoCloseable {
  /** The interval in which deadlines are checked. */
  protected static final long TICK_MS = 100;

  private static final long PAUSE_NS = TimeUnit.MILLISECONDS.toNanos(10);

  protected final Selector selector = Selector.open();

  private final ErrorLogger logger;
  private final ThreadWorker thread;
  private volatile boolean isRunning = true;
  private long tickNs = System.nanoTime();

  protected SelectorLoop(final String name, final ErrorLogger logger) throws IOException {
    this.logger = logger;
    thread = new ThreadWorker(name);
  }

  /** Waits for at most {@link #TICK_MS}, and serves the connections that are ready. */
  protected abstract void doWork() throws IOException;

  protected abstract void onTick(long nowNs);

  /** Closes all connections. The thread has ended. */
  protected abstract void onClose();

  public final void start() {
    thread.start(this::run);
  }

  @Override
  public final void close() {
    isRunning = false;
    selector.wakeup();
    thread.join();
    onClose();
    CloseHelper.quietClose(selector);
  }

  private void run() {
    while (isRunning) {
      try {
        doWork();
        final long nowNs = System.nanoTime();
        if (TimeUnit.NANOSECONDS.toMillis(nowNs - tickNs) >= TICK_MS) {
          tickNs = nowNs;
          onTick(nowNs);
        }
      } catch (final IOException
          | RuntimeException
          | LinkageError
          | InternalError
          | StackOverflowError e) {
        logger.onError("could not serve its TCP port, and keeps trying", e);
        LockSupport.parkNanos(PAUSE_NS);
      }
    }
  }
}
