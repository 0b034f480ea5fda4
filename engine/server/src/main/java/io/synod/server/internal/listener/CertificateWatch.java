package io.synod.server.internal.listener;

import io.synod.client.internal.net.SocketStream;
import io.synod.client.internal.tls.Identity;
import io.synod.client.internal.tls.TlsContext;
import io.synod.server.internal.runtime.ErrorLog;
import io.synod.server.internal.runtime.NodeEvent;
import java.io.IOException;
import java.nio.channels.SocketChannel;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;

/**
 * Reloads a node's TLS files, reports their problems, and ends the connections of revoked
 * certificates for every service. It runs on the listener's thread.
 */
final class CertificateWatch {
  private static final long RELOAD_INTERVAL_NS = TimeUnit.SECONDS.toNanos(5);

  private final TlsContext tls;
  private final ErrorLog log;
  private final Map<SocketChannel, Identity> parties = new ConcurrentHashMap<>();
  private List<Long> revoked = List.of();
  private Identity own;
  private long reloadedNs = System.nanoTime() - RELOAD_INTERVAL_NS;
  private volatile String warning = "";

  CertificateWatch(final TlsContext tls, final ErrorLog log) {
    this.tls = tls;
    this.log = log;
    own = tls.own();
  }

  /** Any thread may call this. */
  String warning() {
    return warning;
  }

  /** Watches an open stream, or returns false if its party was revoked during the handshake. */
  boolean admit(final SocketStream stream) {
    if (tls.revocations().isRevoked(stream.peer())) {
      return false;
    }
    parties.put(stream.channel(), stream.peer());
    return true;
  }

  /** Any thread may call this. */
  void onClosed(final SocketChannel channel) {
    parties.remove(channel);
  }

  void onTick(final long nowNs) {
    final List<Long> latest = tls.revocations().ids();
    if (!latest.equals(revoked)) {
      revoked = latest;
      parties.forEach(this::endIfRevoked);
    }
    if (nowNs - reloadedNs >= RELOAD_INTERVAL_NS) {
      reloadedNs = nowNs;
      reload();
    }
  }

  /** The service that owns the stream sees its end, and closes it on its own thread. */
  private void endIfRevoked(final SocketChannel channel, final Identity party) {
    if (tls.revocations().isRevoked(party)) {
      parties.remove(channel);
      log.onWarning("ended a connection whose certificate is revoked: " + party);
      try {
        channel.shutdownInput().shutdownOutput();
      } catch (final IOException ignored) {
        // The connection has ended already.
      }
    }
  }

  private void reload() {
    tls.reload();
    if (!own.equals(tls.own())) {
      own = tls.own();
      log.onInfo(NodeEvent.Kind.START, "uses a new certificate, which expires at {}", tls.expiry());
    }
    final String latest = tls.warning(Instant.now());
    if (!latest.isEmpty() && !latest.equals(warning)) {
      log.onWarning(latest);
    }
    warning = latest;
  }
}
