package io.synod.server.internal.node.host;

import io.synod.server.internal.config.NodeConfig;
import io.synod.server.internal.node.admin.AdminProvider;
import io.synod.server.internal.node.admin.AdminService;
import io.synod.server.internal.node.admin.AdminSource;
import io.synod.server.internal.runtime.NodeLogger;
import io.synod.server.internal.runtime.SideFunction;
import io.synod.server.internal.runtime.ThreadWorker;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import org.agrona.CloseHelper;

/** A node's HTTP server, which starts as soon as its port and address are usable. */
final class NodeHttp implements AdminService {
  private final ThreadWorker starter = new ThreadWorker("synod-http-start");

  /** Null if the server was required, and until the first attempt has ended. */
  private volatile SideFunction opening;

  private volatile AdminService server;

  private String notReadyReason = "is starting";
  private AdminSource node;

  /**
   * Starts the server. Unless it is required, a failed start is repeated instead of thrown, and the
   * node recovers in the meantime, because loading the server's classes takes long.
   */
  NodeHttp(final NodeConfig config, final boolean isRequired, final NodeLogger logger) {

    final AdminProvider provider = AdminProvider.find().orElseThrow();
    final Runnable start = () -> onStarted(provider.start(config, logger));
    if (isRequired) {
      startAndWait(start);
    } else {
      starter.start(() -> opening = new SideFunction("its HTTP server", start, logger::onWarning));
    }
  }

  /** Jetty would consume an interrupt of the launching thread, and fail as if for its port. */
  private void startAndWait(final Runnable start) {
    final CompletableFuture<Void> started = CompletableFuture.runAsync(start, starter::start);
    starter.join();
    try {
      started.join();
    } catch (final CompletionException e) {
      throw OwnThreadLoop.rethrown(e.getCause());
    }
  }

  /** Returns after the first attempt to start the server has ended. */
  @Override
  public void serve(final AdminSource source) {
    starter.join();
    synchronized (this) {
      node = source;
      if (server != null) {
        server.serve(node);
      }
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
    starter.join();
    CloseHelper.close(opening);
    CloseHelper.close(server);
  }

  private synchronized void onStarted(final AdminService started) {
    started.notReady(notReadyReason);
    if (node != null) {
      started.serve(node);
    }
    server = started;
  }
}
