package io.synod.server.internal.node.host;

import io.synod.server.internal.node.config.NodeConfig;
import io.synod.server.internal.node.runtime.NodeLogger;
import io.synod.server.internal.node.runtime.SideFunction;
import io.synod.server.internal.observe.admin.AdminProvider;
import io.synod.server.internal.observe.admin.AdminService;
import io.synod.server.internal.observe.admin.AdminSource;
import org.agrona.CloseHelper;

/** A node's HTTP server, which starts as soon as its port and address are usable. */
final class NodeHttp implements AdminService {
  private final SideFunction opening;
  private volatile AdminService server;
  private String notReadyReason = "is starting";
  private AdminSource node;

  NodeHttp(final NodeConfig config, final NodeLogger logger) {
    final AdminProvider provider = AdminProvider.find().orElseThrow();
    opening =
        new SideFunction(
            "its HTTP server", () -> onStarted(provider.start(config, logger)), logger::onWarning);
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
    return opening.problem();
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
    opening.close();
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
