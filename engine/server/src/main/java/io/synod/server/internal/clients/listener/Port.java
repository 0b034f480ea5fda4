package io.synod.server.internal.clients.listener;

import io.synod.net.protocol.Greeting;
import io.synod.net.protocol.Service;
import io.synod.net.socket.SocketStream;
import io.synod.net.tls.Identity;
import io.synod.net.tls.TlsContext;
import io.synod.server.internal.runtime.ErrorLogger;
import io.synod.server.internal.runtime.NodeEvent;
import java.nio.channels.SocketChannel;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;

/** The state that the threads of a {@link Listener} and its streams share. */
final class Port implements AutoCloseable {
  final TlsContext tls;

  /** Null without TLS. */
  final CertificateWatch certificates;

  final ListenerLimits limits;
  final int adminPort;
  final ErrorLogger logger;
  final Map<Service, Consumer<SocketStream>> handlers = new ConcurrentHashMap<>();
  final Set<Service> declined = ConcurrentHashMap.newKeySet();

  /** The connections that sessions and subscribers hold. */
  final AtomicInteger served = new AtomicInteger();

  final AtomicInteger servedMembers = new AtomicInteger();
  final AtomicLong refused = new AtomicLong();
  final Ticket uncounted = new Ticket();

  volatile int nodeId;
  volatile long clusterId = Greeting.ANY_CLUSTER;
  volatile long historyId = Greeting.ANY_HISTORY;

  /** Ties one stream to the port, which counts it from {@link #count} until it is closed. */
  final class Ticket implements SocketStream.Owner {
    private AtomicInteger counter;

    void count(final Service service) {
      counter = service == Service.MEMBER ? servedMembers : served;
      counter.incrementAndGet();
    }

    @Override
    public void onBanned(final Identity peer) {
      logger.onWarning(
          "refuses the certificate of "
              + peer
              + " until it restarts, because its holder tried to stall the node with TLS key updates; revoke it with synod cert revoke");
    }

    @Override
    public void onClosed() {
      if (counter != null) {
        counter.decrementAndGet();
      }
    }
  }

  Port(
      final TlsContext tls,
      final ListenerLimits limits,
      final int adminPort,
      final ErrorLogger logger) {
    this.tls = tls;
    if (tls != null) {
      logger.onInfo(NodeEvent.Kind.START, "uses the TLS of {}", tls.preferOpenSsl());
    }
    certificates = tls == null ? null : new CertificateWatch(tls, logger);
    this.limits = limits;
    this.adminPort = adminPort;
    this.logger = logger;
  }

  @Override
  public void close() {
    if (tls != null) {
      tls.releaseOpenSsl();
    }
  }

  Greeting welcome(final Greeting.Status status) {
    return Greeting.welcome(status, nodeId, clusterId).inHistory(historyId);
  }

  /** Counts a refusal and logs it. The log throttles messages that begin with the same cause. */
  void onRefused(final String cause, final SocketChannel channel, final String detail) {
    refused.incrementAndGet();
    logger.onWarning(
        "refused "
            + cause
            + " from "
            + channel.socket().getInetAddress().getHostAddress()
            + ": "
            + detail);
  }
}
