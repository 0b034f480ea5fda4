package io.synod.admin.internal;

import io.synod.server.internal.node.runtime.FairShare;
import io.synod.server.internal.node.runtime.RoundRobin;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.concurrent.Executor;
import javax.net.ssl.SSLEngine;
import org.eclipse.jetty.http.HttpVersion;
import org.eclipse.jetty.io.EndPoint;
import org.eclipse.jetty.io.ssl.SslConnection;
import org.eclipse.jetty.server.Connector;
import org.eclipse.jetty.server.SslConnectionFactory;
import org.eclipse.jetty.util.ssl.SslContextFactory;

/**
 * Serves TLS connections on threads of their own, at which the callers' addresses take turns.
 * Anybody can start a handshake, which takes milliseconds. A flood of them therefore delays no
 * plain probe, and delays another address by only one handshake for each step of its own.
 */
final class FairTlsFactory extends SslConnectionFactory {
  private final Executor threads;

  /** Guarded by this factory's lock. */
  private final RoundRobin<Runnable> tasks = new RoundRobin<>();

  FairTlsFactory(final SslContextFactory.Server engines, final Executor threads) {
    super(engines, HttpVersion.HTTP_1_1.asString());
    this.threads = threads;
  }

  @Override
  protected SslConnection newSslConnection(
      final Connector connector, final EndPoint socket, final SSLEngine engine) {
    final long party =
        socket.getRemoteSocketAddress() instanceof InetSocketAddress remote
            ? FairShare.partyOf(remote.getAddress())
            : 0;
    final Executor turns = task -> submit(party, task);
    return new SslConnection(
        connector.getByteBufferPool(), turns, getSslContextFactory(), socket, engine) {
      @Override
      public void onFillable() {
        turns.execute(super::onFillable);
      }
    };
  }

  @SuppressWarnings("UnnecessaryMethodReference") // The queue would merge two equal tasks.
  private void submit(final long party, final Runnable task) {
    synchronized (this) {
      tasks.add(List.of(party), task::run);
    }
    threads.execute(() -> next().run());
  }

  private synchronized Runnable next() {
    return tasks.poll();
  }
}
