package io.synod.server.internal.listener;

import io.synod.server.internal.runtime.ThreadWorker;
import java.io.IOException;
import java.nio.channels.Selector;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.agrona.CloseHelper;

/** A thread of the listener. It sleeps in a selector, and it survives any fault of one cycle. */
abstract class SelectorLoop implements AutoCloseable {
  /** The interval in which deadlines are checked. */
  static final long TICK_MS = 100;

  private static final long PAUSE_NS = TimeUnit.MILLISECONDS.toNanos(10);

  final Port port;
  final Selector selector = Selector.open();

  private final ThreadWorker thread;
  private volatile boolean isRunning = true;
  private long tickNs = System.nanoTime();

  SelectorLoop(final Port port, final String name) throws IOException {
    this.port = port;
    thread = new ThreadWorker(name);
  }

  /** Waits for at most {@link #TICK_MS}, and serves the connections that are ready. */
  abstract void doWork() throws IOException;

  abstract void onTick(long nowNs);

  /** Closes all connections. The thread has ended. */
  abstract void onClose();

  final void start() {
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
        if (port.isIsolated) {
          LockSupport.parkNanos(PAUSE_NS);
          continue;
        }
        doWork();
        final long nowNs = System.nanoTime();
        if (TimeUnit.NANOSECONDS.toMillis(nowNs - tickNs) >= TICK_MS && !port.isIsolated) {
          tickNs = nowNs;
          onTick(nowNs);
        }
      } catch (final IOException | RuntimeException | LinkageError | OutOfMemoryError e) {
        port.log.onError("could not serve its TCP port, and keeps trying", e);
        LockSupport.parkNanos(PAUSE_NS);
      }
    }
  }
}
