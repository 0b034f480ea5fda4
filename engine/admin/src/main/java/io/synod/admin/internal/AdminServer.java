package io.synod.admin.internal;

import static org.eclipse.jetty.http.HttpStatus.BAD_REQUEST_400;
import static org.eclipse.jetty.http.HttpStatus.METHOD_NOT_ALLOWED_405;
import static org.eclipse.jetty.http.HttpStatus.NOT_FOUND_404;
import static org.eclipse.jetty.http.HttpStatus.SERVICE_UNAVAILABLE_503;

import io.synod.server.internal.admin.AdminResponse;
import io.synod.server.internal.admin.AdminService;
import io.synod.server.internal.admin.AdminSource;
import java.io.IOException;
import java.time.Duration;
import java.util.Map;
import java.util.ServiceLoader;
import java.util.function.Function;
import org.agrona.CloseHelper;
import org.eclipse.jetty.server.Handler;
import org.eclipse.jetty.server.HttpConfiguration;
import org.eclipse.jetty.server.HttpConnectionFactory;
import org.eclipse.jetty.server.Request;
import org.eclipse.jetty.server.Response;
import org.eclipse.jetty.server.Server;
import org.eclipse.jetty.server.ServerConnector;
import org.eclipse.jetty.util.Callback;
import org.eclipse.jetty.util.component.LifeCycle;
import org.eclipse.jetty.util.thread.QueuedThreadPool;
import org.eclipse.jetty.util.thread.ScheduledExecutorScheduler;

/**
 * A node's HTTP server. It finds the route of a request in {@link Routes}, lets {@link AdminAccess}
 * check the caller, and calls the route's handler.
 *
 * <p>Except during the upload of an authorised caller, no thread waits for a caller or for the
 * node, so slow callers cannot starve others.
 */
public final class AdminServer implements AdminService {
  private static final int MAX_THREADS = 6;
  private static final int ACCEPT_BACKLOG = 128;
  private static final int SEND_BUFFER_BYTES = 256 * 1024;
  private static final Duration IDLE_TIMEOUT = Duration.ofSeconds(40);
  private static final Duration STOP_TIMEOUT = Duration.ofSeconds(1);

  private final Routes routes = new Routes();
  private final ConnectionBudget budget = new ConnectionBudget();
  private final AdminAccess access;
  private final Server server;
  private final ServerConnector connector;
  private volatile Map<String, Function<String, AdminResponse>> dataPages = Map.of();
  private volatile AdminSource node;

  /**
   * Starts a server.
   *
   * @param host the local address to listen on.
   * @param port the TCP port, or 0 to let the operating system choose one.
   * @throws IllegalStateException if the port is in use or the address is not local.
   */
  AdminServer(final String host, final int port, final AdminAccess access) {
    this.access = access;
    new NodeRoutes().addTo(routes);
    ServiceLoader.load(AdminExtension.class, AdminExtension.class.getClassLoader())
        .forEach(extension -> extension.addRoutes(routes));
    server = newServer("synod-http-" + port);
    connector = newConnector(host, port);
    server.addConnector(connector);
    server.setHandler(
        new Handler.Abstract() {
          @Override
          public boolean handle(final Request request, final Response response, final Callback done)
              throws IOException {
            dispatch(request, response, done);
            return true;
          }
        });
    try {
      server.start();
    } catch (final Exception e) {
      close();
      throw new IllegalStateException(
          "the admin API cannot listen on TCP "
              + host
              + ":"
              + port
              + ": "
              + (e.getCause() == null ? e : e.getCause()).getMessage()
              + "; choose another http.port, or set http.port=off",
          e);
    }
  }

  /** Starts a server without tokens or TLS on a free loopback port. */
  public static AdminServer onLoopback(final AdminSource node) {
    final AdminServer server =
        new AdminServer("127.0.0.1", 0, new AdminAccess(null, "localhost", line -> {}, line -> {}));
    server.serve(node, Map.of());
    return server;
  }

  @Override
  public void serve(
      final AdminSource node, final Map<String, Function<String, AdminResponse>> dataPages) {
    this.dataPages = dataPages;
    this.node = node;
  }

  /** Returns the TCP port that the server listens on. */
  public int port() {
    return connector.getLocalPort();
  }

  @Override
  public void close() {
    // Jetty cannot wait for its threads if the interrupt flag is set.
    final boolean wasInterrupted = Thread.interrupted();
    // Jetty 12.1 can wait forever if it cancels a response whose write fails at the same time.
    // Stopping the thread pool interrupts that wait. A normal stop cancels this task.
    server.getScheduler().schedule(() -> LifeCycle.stop(server.getThreadPool()), STOP_TIMEOUT);
    CloseHelper.quietClose(server::stop);
    if (wasInterrupted) {
      Thread.currentThread().interrupt();
    }
  }

  private static Server newServer(final String name) {
    final QueuedThreadPool threads = new QueuedThreadPool(MAX_THREADS, 2);
    threads.setName(name);
    threads.setDaemon(true);
    threads.setReservedThreads(0);
    threads.setStopTimeout(STOP_TIMEOUT.toMillis());
    return new Server(threads, new ScheduledExecutorScheduler(name + "-timer", true), null);
  }

  private ServerConnector newConnector(final String host, final int port) {
    final HttpConfiguration http = new HttpConfiguration();
    http.setSendServerVersion(false);
    http.setSendDateHeader(false);
    // The selector thread also accepts, so connections cannot be opened faster than evicted.
    final ServerConnector created =
        new ServerConnector(server, 0, 1, new HttpConnectionFactory(http));
    created.setHost(host);
    created.setPort(port);
    created.setAcceptQueueSize(ACCEPT_BACKLOG);
    created.setAcceptedSendBufferSize(SEND_BUFFER_BYTES);
    created.setIdleTimeout(IDLE_TIMEOUT.toMillis());
    created.addEventListener(budget);
    return created;
  }

  private void dispatch(final Request request, final Response response, final Callback done)
      throws IOException {
    final String path = String.valueOf(request.getHttpURI().getPath());
    final boolean isGet = request.getMethod().equals("GET");
    final Routes.Route route = routes.find(request.getMethod(), path);
    final Exchange exchange = new Exchange(request, response, done, budget, node, route);
    if (isGet && dataPages.containsKey(path)) {
      exchange.send(dataPages.get(path).apply(exchange.query()));
      return;
    }
    if (route == null) {
      exchange.send(
          Json.error(
              isGet ? NOT_FOUND_404 : METHOD_NOT_ALLOWED_405,
              "there is no such operation; see /v1/openapi.yaml"));
      return;
    }
    if (route.access() == Access.ADMIN) {
      final AdminResponse refusal = access.check(request);
      if (refusal != null) {
        exchange.send(refusal);
        return;
      }
      budget.release(request.getConnectionMetaData().getConnection());
    }
    if (exchange.node() == null && route.access() != Access.PUBLIC) {
      exchange.send(Json.error(SERVICE_UNAVAILABLE_503, "the node is starting"));
      return;
    }
    try {
      route.handler().handle(exchange);
    } catch (final BadRequestException e) {
      exchange.send(Json.error(BAD_REQUEST_400, e.getMessage()));
    }
  }
}
