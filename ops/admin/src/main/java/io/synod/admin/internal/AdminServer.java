package io.synod.admin.internal;

import io.synod.admin.internal.console.ConsoleFiles;
import io.synod.net.tls.TlsContext;
import io.synod.server.internal.node.admin.AdminService;
import io.synod.server.internal.node.admin.AdminSource;
import io.synod.server.internal.runtime.ThreadSupervisor;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.channels.SelectionKey;
import java.nio.channels.SocketChannel;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Executor;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import javax.net.ssl.SSLEngine;
import org.agrona.CloseHelper;
import org.eclipse.jetty.io.ManagedSelector;
import org.eclipse.jetty.io.SelectorManager;
import org.eclipse.jetty.server.ConnectionFactory;
import org.eclipse.jetty.server.DetectorConnectionFactory;
import org.eclipse.jetty.server.HttpConfiguration;
import org.eclipse.jetty.server.HttpConnectionFactory;
import org.eclipse.jetty.server.SecureRequestCustomizer;
import org.eclipse.jetty.server.Server;
import org.eclipse.jetty.server.ServerConnector;
import org.eclipse.jetty.util.ssl.SslContextFactory;
import org.eclipse.jetty.util.thread.QueuedThreadPool;
import org.eclipse.jetty.util.thread.ScheduledExecutorScheduler;
import org.eclipse.jetty.util.thread.Scheduler;

/**
 * A node's HTTP server. It owns Jetty's threads and connectors, and passes each request to the
 * {@link Dispatcher}. With TLS, the same port also accepts plain HTTP, and the first bytes of a
 * connection tell the two apart.
 *
 * <p>An admin request may wait for its body, for the audit log or for the disk, so it runs in a
 * separate thread pool, which is empty while unused. No other thread waits for a caller or for the
 * node, so nobody can starve the probes or the event feed.
 */
public final class AdminServer implements AdminService {
  private static final int MAX_THREADS = 6;
  private static final int MAX_ADMIN_THREADS = 4;
  private static final int MAX_TLS_THREADS = 2;
  private static final int ACCEPT_BACKLOG = 128;
  private static final int SEND_BUFFER_BYTES = 256 * 1024;

  private static final Duration IDLE_TIMEOUT = Duration.ofSeconds(40);
  private static final Duration STOP_TIMEOUT = Duration.ofSeconds(1);
  private static final Duration STUCK_INTERVAL = Duration.ofMillis(200);

  private final ThreadSupervisor supervisor = ThreadSupervisor.current();
  private final Routes routes = new Routes();
  private final ConnectionBudget budget = new ConnectionBudget();
  private final Set<Thread> busyThreads = ConcurrentHashMap.newKeySet();
  private final TlsContext tls;
  private final Dispatcher dispatcher;
  private final Relay relay;
  private final HealthRoutes health = new HealthRoutes();
  private final QueuedThreadPool adminThreads;
  private final QueuedThreadPool tlsThreads;
  private final Server server;

  /** Jetty catches whatever a selector throws, and closes that selector for good. */
  private final class SupervisedSelector extends ManagedSelector {
    SupervisedSelector(final SelectorManager manager, final int id) {
      super(manager, id);
    }

    @Override
    protected void onSelectFailed(final Throwable cause) {
      if (cause instanceof OutOfMemoryError error) {
        onFullHeap(error);
      }
    }
  }

  /** Takes each engine from the node's context, and so follows its reloads and revocations. */
  private static final class Engines extends SslContextFactory.Server {
    private final TlsContext tls;

    Engines(final TlsContext tls) {
      this.tls = tls;
      setSslContext(tls.sslContext());
    }

    @Override
    public SSLEngine newSSLEngine() {
      final SSLEngine engine = tls.newServerEngine();
      // Browsers and Prometheus send a token instead of a certificate.
      engine.setWantClientAuth(true);
      return engine;
    }

    @Override
    public SSLEngine newSSLEngine(final String host, final int port) {
      return newSSLEngine();
    }

    @Override
    public SSLEngine newSSLEngine(final InetSocketAddress address) {
      return newSSLEngine();
    }
  }

  /**
   * Starts a server.
   *
   * @param audit receives a log line for each admin request that is served.
   * @param warn receives warnings. Anybody can cause these, so the consumer must limit their rate.
   * @throws IllegalStateException if the port is in use or an address is not local.
   */
  AdminServer(
      final AdminSettings settings, final Consumer<String> audit, final Consumer<String> warn) {
    tls = settings.tls();
    new NodeRoutes().addTo(routes);
    health.addTo(routes);
    relay = new Relay(tls, routes);
    relay.addRoutes();
    ConsoleFiles.addRoutes(routes);
    final String name = "synod-http-" + settings.port();
    adminThreads = newThreads(name + "-admin", 0, MAX_ADMIN_THREADS);
    tlsThreads = newThreads(name + "-tls", 0, MAX_TLS_THREADS);
    dispatcher =
        new Dispatcher(
            settings, routes, health::reasonWithoutNode, budget, adminThreads, audit, warn);
    server =
        new Server(
            newThreads(name, 2, MAX_THREADS),
            new ScheduledExecutorScheduler(name + "-timer", true),
            null);
    server.addBean(adminThreads);
    server.addBean(tlsThreads);
    server.setHandler(dispatcher);
    server.setErrorHandler(Dispatcher::handleError);
    try {
      int port = settings.port();
      for (final InetAddress address : settings.listeners()) {
        port = listen(address, port);
      }
      server.start();
    } catch (final Exception e) {
      Arrays.stream(server.getConnectors()).forEach(each -> closeSockets((ServerConnector) each));
      throw new IllegalStateException(
          "the admin API cannot listen on TCP "
              + settings.listeners().stream()
                  .map(address -> address.getHostAddress() + ":" + settings.port())
                  .collect(Collectors.joining(" and "))
              + ": "
              + (e.getCause() == null ? e : e.getCause()).getMessage()
              + "; free the port, choose another http.port, or set http.port=off",
          e);
    }
  }

  /** Starts a server without tokens or TLS on a free loopback port. */
  public static AdminServer onLoopback(final AdminSource node) {
    final InetAddress loopback = InetAddress.getLoopbackAddress();
    final AdminServer server =
        new AdminServer(
            new AdminSettings(loopback, loopback, 0, null, null, null, List.of()),
            line -> {},
            line -> {});
    server.serve(node);
    return server;
  }

  @Override
  public void serve(final AdminSource node) {
    dispatcher.serve(node);
  }

  @Override
  public void notReady(final String reason) {
    health.notReady(reason);
  }

  /** Returns the TCP port that the server listens on. */
  public int port() {
    return connector().getLocalPort();
  }

  ServerConnector connector() {
    return (ServerConnector) server.getConnectors()[0];
  }

  Routes routes() {
    return routes;
  }

  @Override
  public void close() {
    // Jetty cannot wait for its threads if the interrupt flag is set.
    final boolean wasInterrupted = Thread.interrupted();
    endStuckWaits();
    CloseHelper.quietCloseAll(server::stop, relay);
    if (wasInterrupted) {
      Thread.currentThread().interrupt();
    }
  }

  /** A socket keeps its port until its selector has let go of it. */
  private static void closeSockets(final ServerConnector connector) {
    CloseHelper.quietClose((AutoCloseable) connector.getTransport());
    CloseHelper.quietCloseAll(connector.getConnectedEndPoints());
    connector
        .getSelectorManager()
        .getBeans(ManagedSelector.class)
        .forEach(each -> CloseHelper.quietClose(each.getSelector()));
  }

  /**
   * Jetty 12.1 can wait forever on a latch if it cancels a response whose write fails at the same
   * time. That can happen once for each connection, so this repeats until the scheduler stops.
   * Other waits must not be interrupted, because an interrupted selector never completes the stop.
   */
  private void endStuckWaits() {
    final Runnable check =
        () -> {
          busyThreads.stream().filter(AdminServer::awaitsLatch).forEach(Thread::interrupt);
          endStuckWaits();
        };
    server.getScheduler().schedule(check, STUCK_INTERVAL);
  }

  /**
   * Jetty may serve nothing afterwards. Other errors are left to it, because a caller may cause
   * them.
   */
  private void onFullHeap(final OutOfMemoryError error) {
    if (supervisor != null) {
      supervisor.onFailure(Thread.currentThread(), error);
    }
  }

  private static boolean awaitsLatch(final Thread thread) {
    final Object blocker = LockSupport.getBlocker(thread);
    return blocker != null && CountDownLatch.class.equals(blocker.getClass().getEnclosingClass());
  }

  private QueuedThreadPool newThreads(final String name, final int min, final int max) {
    final QueuedThreadPool threads =
        new QueuedThreadPool(max, min) {
          @Override
          protected void runJob(final Runnable job) {
            busyThreads.add(Thread.currentThread());
            try {
              job.run();
            } catch (final OutOfMemoryError e) {
              onFullHeap(e);
              throw e;
            } finally {
              busyThreads.remove(Thread.currentThread());
            }
          }
        };
    threads.setName(name);
    threads.setDaemon(true);
    threads.setReservedThreads(0);
    threads.setStopTimeout(STOP_TIMEOUT.toMillis());
    return threads;
  }

  /** Opens a connector, and returns its port. */
  private int listen(final InetAddress address, final int port) throws IOException {
    final HttpConfiguration http = new HttpConfiguration();
    http.setSendServerVersion(false);
    http.setSendDateHeader(false);
    final List<ConnectionFactory> protocols = new ArrayList<>();
    if (tls != null) {
      // The caller verifies the name in the certificate, so the server need not repeat that.
      http.addCustomizer(new SecureRequestCustomizer(false));
      protocols.add(
          new DetectorConnectionFactory(new FairTlsFactory(new Engines(tls), tlsThreads)));
    }
    protocols.add(new HttpConnectionFactory(http));
    // The selector thread also accepts, so connections cannot be opened faster than evicted.
    final ServerConnector connector =
        new ServerConnector(server, 0, 1, protocols.toArray(ConnectionFactory[]::new)) {
          @Override
          protected SelectorManager newSelectorManager(
              final Executor executor, final Scheduler scheduler, final int selectors) {
            return new ServerConnectorManager(executor, scheduler, selectors) {
              @Override
              protected ManagedSelector newSelector(final int id) {
                return new SupervisedSelector(this, id);
              }
            };
          }

          @Override
          protected CallerSocket newEndPoint(
              final SocketChannel channel, final ManagedSelector selector, final SelectionKey key) {
            final CallerSocket socket = new CallerSocket(channel, selector, key, getScheduler());
            socket.setIdleTimeout(getIdleTimeout());
            return socket;
          }
        };
    connector.setHost(address.getHostAddress());
    connector.setPort(port);
    connector.setAcceptQueueSize(ACCEPT_BACKLOG);
    connector.setAcceptedSendBufferSize(SEND_BUFFER_BYTES);
    connector.setIdleTimeout(IDLE_TIMEOUT.toMillis());
    connector.addEventListener(budget);
    server.addConnector(connector);
    connector.open();
    return connector.getLocalPort();
  }
}
