package io.synod.server.internal.runtime;

import io.synod.server.internal.runtime.NodeEvent.Kind;
import io.synod.server.internal.runtime.NodeEvent.Level;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.MDC;
import org.slf4j.helpers.NOPLogger;

/**
 * A node's log. Any thread may report an event, which only adds it to an {@link EventRing}. A
 * thread of the logger writes the events to SLF4J, so an appender that blocks or throws cannot
 * delay the node. If that thread falls behind by a whole ring, it logs how many events it has lost.
 * Repeated warnings and errors are summarised by {@link SimilarWarnings}.
 */
public final class NodeLogger implements ErrorLogger, AutoCloseable {
  private static final Logger ADMIN_LOG = LoggerFactory.getLogger("io.synod.admin");
  private static final long IDLE_NS = TimeUnit.SECONDS.toNanos(1);
  private static final long FLUSH_POLL_NS = TimeUnit.MILLISECONDS.toNanos(1);

  /** A node must be able to stop although its appender is blocked. */
  private static final long FLUSH_TIMEOUT_NS = TimeUnit.SECONDS.toNanos(2);

  /** The backend stamps a line when it is written, so a longer delay is stated in the line. */
  private static final long LATE_MS = 1_000;

  private static final Object[] NO_ARGUMENTS = {};

  private final Logger logger;
  private final long flushTimeoutNs;
  private final EventRing ring = new EventRing();
  private final SimilarWarnings warnings = new SimilarWarnings();
  private final ThreadWorker writer = new ThreadWorker("synod-log");
  private volatile int nodeId;
  private volatile long written;
  private volatile long dropped;
  private volatile boolean isRunning = true;

  /** Starts the writing thread, which inherits the caller's CPU affinity. */
  public NodeLogger() {
    this(LoggerFactory.getLogger("io.synod.server.SynodNode"), FLUSH_TIMEOUT_NS);
  }

  /** Returns a log that writes nothing. */
  public static NodeLogger silent() {
    return new NodeLogger(NOPLogger.NOP_LOGGER, FLUSH_TIMEOUT_NS);
  }

  NodeLogger(final Logger logger, final long flushTimeoutNs) {
    this.logger = logger;
    this.flushTimeoutNs = flushTimeoutNs;
    writer.start(this::run);
  }

  /**
   * Names the node in the lines that are written from now on. A joining node has no id at first.
   */
  public void identify(final int nodeId) {
    this.nodeId = nodeId;
  }

  @Override
  public void onWarning(final String message) {
    addLimited(Level.WARN, message, null);
  }

  @Override
  public void onError(final String message, final Throwable cause) {
    if (cause instanceof ExplainedException) {
      addLimited(Level.ERROR, message + ": " + cause.getMessage(), null);
    } else {
      addLimited(Level.ERROR, message, cause);
    }
  }

  @Override
  public void onEvent(
      final Level level, final Kind kind, final String format, final Object... arguments) {
    ring.add(level, kind, format, arguments, null);
    writer.wake();
  }

  /**
   * Records an authorised admin request. An audit line must not be lost, so it is written on the
   * calling thread, which must not be the node's.
   */
  public void onAdminRequest(final String request) {
    ADMIN_LOG.info("node {}: {}", nodeId, request);
  }

  /** Returns the retained events after the given number, whatever the level of the log is. */
  public List<NodeEvent> events(final long after) {
    return ring.after(after).stream().map(EventRing.Entry::toEvent).toList();
  }

  /** Returns the number of events that were not logged, because the backend was slow or failed. */
  public long dropped() {
    return dropped;
  }

  /** Waits for up to two seconds until all events so far are written, including the summaries. */
  public void flush() {
    final long startNs = System.nanoTime();
    warnings.flush();
    final long last = ring.last();
    // A pending interrupt would end each wait at once.
    final boolean wasInterrupted = Thread.interrupted();
    while (isRunning && written < last && System.nanoTime() - startNs < flushTimeoutNs) {
      LockSupport.parkNanos(FLUSH_POLL_NS);
    }
    if (wasInterrupted) {
      Thread.currentThread().interrupt();
    }
  }

  /** Flushes the log and lets its thread end. The events remain readable. */
  @Override
  public void close() {
    flush();
    isRunning = false;
    writer.wake();
    if (written == ring.last()) {
      writer.join(flushTimeoutNs);
    }
  }

  private void addLimited(final Level level, final String message, final Throwable cause) {
    warnings.log(
        message,
        line -> {
          ring.add(level, Kind.WARNING, line, NO_ARGUMENTS, cause);
          writer.wake();
        },
        System.nanoTime());
  }

  /** Allocates nothing without events, because a garbage collection would also pause the node. */
  private void run() {
    while (isRunning) {
      warnings.doWork(System.nanoTime());
      writeNewEvents();
      // An appender may have consumed the wake-up by parking this thread.
      LockSupport.parkNanos(written == ring.last() ? IDLE_NS : FLUSH_POLL_NS);
    }
    writeNewEvents();
  }

  @SuppressWarnings("NonAtomicVolatileUpdate") // Only the writing thread counts.
  private void writeNewEvents() {
    if (written == ring.last()) {
      return;
    }
    for (final EventRing.Entry entry : ring.after(written)) {
      final long lost = entry.number() - written - 1;
      if (lost > 0) {
        dropped += lost;
        write(
            new EventRing.Entry(
                0,
                System.currentTimeMillis(),
                Level.WARN,
                Kind.WARNING,
                "has dropped {} log events because the logging backend was blocked or too slow",
                new Object[] {lost},
                null));
      }
      if (!write(entry)) {
        dropped++;
      }
      written = entry.number();
    }
  }

  /** Returns false if the backend has thrown, which must not end the log for good. */
  private boolean write(final EventRing.Entry entry) {
    try {
      final int id = nodeId;
      final long lateMs = System.currentTimeMillis() - entry.timeMs();
      final String line =
          (id == 0 ? "" : "node " + id + ": ")
              + entry.message()
              + (lateMs < LATE_MS ? "" : " (logged " + lateMs + " ms late)");
      MDC.put("kind", entry.kind().toString());
      if (id != 0) {
        MDC.put("node", Integer.toString(id));
      }
      switch (entry.level()) {
        case DEBUG -> logger.debug(line, entry.cause());
        case INFO -> logger.info(line, entry.cause());
        case WARN -> logger.warn(line, entry.cause());
        case ERROR -> logger.error(line, entry.cause());
      }
      return true;
    } catch (final Throwable e) {
      return false;
    }
  }
}
