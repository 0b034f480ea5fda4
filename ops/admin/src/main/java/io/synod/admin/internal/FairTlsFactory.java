package io.synod.admin.internal;

import io.synod.net.tls.KeyUpdateLimit;
import io.synod.net.tls.RecordLimits;
import io.synod.server.internal.runtime.FairShare;
import io.synod.server.internal.runtime.RoundRobin;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.concurrent.Executor;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLEngineResult;
import javax.net.ssl.SSLException;
import org.eclipse.jetty.http.HttpVersion;
import org.eclipse.jetty.io.EndPoint;
import org.eclipse.jetty.io.ssl.SslConnection;
import org.eclipse.jetty.io.ssl.SslHandshakeListener;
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
    final LimitedConnection connection =
        new LimitedConnection(connector, task -> submit(party, task), socket, engine);
    connection.addHandshakeListener(connection);
    return connection;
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

  /** Jetty reads until a record holds data, so other records could keep a thread for ever. */
  private final class LimitedConnection extends SslConnection implements SslHandshakeListener {
    private final RecordLimits limits = new RecordLimits(false);
    private volatile boolean isHandshaking = true;

    LimitedConnection(
        final Connector connector,
        final Executor turns,
        final EndPoint socket,
        final SSLEngine engine) {
      super(connector.getByteBufferPool(), turns, getSslContextFactory(), socket, engine);
    }

    @Override
    public void onFillable() {
      getExecutor().execute(super::onFillable);
    }

    @Override
    public void handshakeSucceeded(final SslHandshakeListener.Event event) {
      isHandshaking = false;
    }

    @Override
    protected SSLEngineResult unwrap(
        final SSLEngine engine, final ByteBuffer records, final ByteBuffer data)
        throws SSLException {
      final SSLEngineResult result = KeyUpdateLimit.unwrap(engine, records, data);
      if (result.bytesConsumed() > 0 && result.bytesProduced() == 0) {
        if (isHandshaking) {
          limits.onHandshakeRecord(result.bytesConsumed());
        } else {
          limits.onControlRecord(result.bytesConsumed());
        }
      }
      return result;
    }
  }
}
