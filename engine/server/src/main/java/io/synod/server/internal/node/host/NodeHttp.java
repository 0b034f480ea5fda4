package io.synod.server.internal.node.host;

import io.synod.server.internal.config.NodeConfig;
import io.synod.server.internal.node.admin.AdminProvider;
import io.synod.server.internal.node.admin.AdminService;
import io.synod.server.internal.node.admin.AdminSource;
import io.synod.server.internal.runtime.NodeLogger;
import io.synod.server.internal.runtime.SideFunction;
import io.synod.server.internal.runtime.ThreadWorker;
import java.lang.ref.SoftReference;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Supplier;
import org.agrona.CloseHelper;

/**
 * A node's HTTP server, which starts as soon as its port and address are usable. Jetty may stop
 * serving for good if a callback fills the heap for a moment, so it is then checked and replaced.
 */
final class NodeHttp implements AdminService {
  private static final long WATCH_INTERVAL_NS = TimeUnit.SECONDS.toNanos(1);

  private final Supplier<SideFunction> opener;
  private final ThreadWorker watcher = new ThreadWorker("synod-http-watch");
  private final NodeLogger logger;
  private volatile SideFunction opening;
  private volatile AdminService server;
  private volatile boolean isClosed;
  private String notReadyReason = "is starting";
  private AdminSource node;

  /** The JVM clears every soft reference before it lets an allocation fail. */
  private SoftReference<Object> canary = new SoftReference<>(new Object());

  /** Starts the server. Unless it is required, a failed start is repeated instead of thrown. */
  NodeHttp(final NodeConfig config, final boolean isRequired, final NodeLogger logger) {
    this.logger = logger;
    final AdminProvider provider = AdminProvider.find().orElseThrow();
    final Runnable start = () -> onStarted(provider.start(config, logger));
    opener = () -> new SideFunction("its HTTP server", start, logger::onWarning);
    if (isRequired) {
      start.run();
    } else {
      opening = opener.get();
    }
    watcher.startRepeatable(this::watch);
  }

  @Override
  public synchronized void serve(final AdminSource source) {
    node = source;

    if (server != null) {
      server.serve(node);
    }
  }

  @Override
  public String warning() {
    return opening == null ? "" : opening.problem();
  }

  @Override
  public synchronized void notReady(final String reason) {
    notReadyReason = reason;
    if (server != null) {
      server.notReady(reason);
    }
  }

  @Override
  public void close() {
    isClosed = true;
    watcher.wake();
    watcher.join();
    CloseHelper.close(opening);
    CloseHelper.close(server);
  }

  private void watch() {
    while (!isClosed) {
      if (canary.get() == null) {
        final SoftReference<Object> next = new SoftReference<>(new Object());
        replaceIfUnresponsive();
        canary = next;
      }
      LockSupport.parkNanos(WATCH_INTERVAL_NS);
    }
  }

  private void replaceIfUnresponsive() {
    CloseHelper.close(opening);
    if (server != null && server.closeIfUnresponsive()) {
      synchronized (this) {
        server = null;
      }
      logger.onWarning("restarts its HTTP server, which has not responded since the heap was full");
    }
    if (server == null) {
      opening = opener.get();
    }
  }

  private synchronized void onStarted(final AdminService started) {
    started.notReady(notReadyReason);
    if (node != null) {
      started.serve(node);
    }
    server = started;
  }
}
