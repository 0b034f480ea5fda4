package io.synod.admin.internal;

import static org.eclipse.jetty.http.HttpStatus.BAD_REQUEST_400;
import static org.eclipse.jetty.http.HttpStatus.INTERNAL_SERVER_ERROR_500;
import static org.eclipse.jetty.http.HttpStatus.METHOD_NOT_ALLOWED_405;
import static org.eclipse.jetty.http.HttpStatus.NOT_FOUND_404;
import static org.eclipse.jetty.http.HttpStatus.NO_CONTENT_204;
import static org.eclipse.jetty.http.HttpStatus.SERVICE_UNAVAILABLE_503;

import io.synod.net.tls.Identity;
import io.synod.server.internal.node.admin.AdminResponse;
import io.synod.server.internal.node.admin.AdminSource;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.eclipse.jetty.http.HttpHeader;
import org.eclipse.jetty.http.HttpStatus;
import org.eclipse.jetty.server.Handler;
import org.eclipse.jetty.server.Request;
import org.eclipse.jetty.server.Response;
import org.eclipse.jetty.server.handler.ErrorHandler;
import org.eclipse.jetty.util.Callback;

/**
 * Handles every request of an {@link AdminServer}. It finds the route in {@link Routes}, lets
 * {@link AdminAccess} check the caller, and calls the route's handler.
 *
 * <p>The probes are served on every connection, with or without TLS, so that supervisors do not
 * depend on the admin settings.
 */
final class Dispatcher extends Handler.Abstract {
  private static final Set<String> PROBES = Set.of("/health", "/ready");
  private static final String FAILED = "the request failed: see the node's log";

  private final Routes routes;
  private final Supplier<String> reasonWithoutNode;
  private final ConnectionBudget budget;
  private final Executor adminThreads;
  private final AdminAccess access;
  private final Consumer<String> audit;
  private final Consumer<String> warn;
  private volatile AdminSource source;

  Dispatcher(
      final AdminSettings settings,
      final Routes routes,
      final Supplier<String> reasonWithoutNode,
      final ConnectionBudget budget,
      final Executor adminThreads,
      final Consumer<String> audit,
      final Consumer<String> warn) {
    this.routes = routes;
    this.reasonWithoutNode = reasonWithoutNode;
    this.budget = budget;
    this.adminThreads = adminThreads;
    this.audit = audit;
    this.warn = warn;
    access = new AdminAccess(settings, warn);
  }

  void serve(final AdminSource node) {
    source = node;
  }

  @Override
  public boolean handle(final Request request, final Response response, final Callback done) {
    final AdminSource node = source;
    final String path = String.valueOf(request.getHttpURI().getPath());
    // Load balancers probe with HEAD. Jetty omits the body of the response.
    final boolean isHeadProbe = request.getMethod().equals("HEAD") && PROBES.contains(path);
    final Routes.Route route = routes.find(isHeadProbe ? "GET" : request.getMethod(), path);
    final AdminExchange exchange =
        new AdminExchange(
            request, response, done, budget, node, route, access.hasAdminToken(request));
    CrossSitePolicy.protect(response.getHeaders());
    try {
      final CrossSitePolicy.Origin origin = access.share(request, node, response.getHeaders());
      final AdminResponse answer =
          route == null
              ? answerWithoutRoute(request, response, origin)
              : check(request, route, origin, node);
      if (answer != null) {
        exchange.send(answer);
      } else if (route.access() == Access.ADMIN) {
        budget.release(request.getConnectionMetaData().getConnection());
        adminThreads.execute(() -> handleAdmin(request, route, exchange));
      } else {
        route.handler().handle(exchange);
      }
    } catch (final IOException | RuntimeException e) {
      fail(request, exchange, e);
    }
    return true;
  }

  /** Answers a request that Jetty has rejected, or whose response has failed before it began. */
  static boolean handleError(final Request request, final Response response, final Callback done) {
    final int status = response.getStatus();
    final AdminResponse answer =
        JsonResponses.error(
            status,
            HttpStatus.isServerError(status)
                ? FAILED
                : "the request is not valid HTTP: "
                    + request.getAttribute(ErrorHandler.ERROR_MESSAGE));
    CrossSitePolicy.protect(response.getHeaders());
    answer.headers().forEach(response.getHeaders()::put);
    response.write(true, ByteBuffer.wrap(answer.body()), done);
    return true;
  }

  private void fail(final Request request, final AdminExchange exchange, final Throwable error) {
    if (error instanceof BadRequestException) {
      exchange.send(JsonResponses.error(BAD_REQUEST_400, error.getMessage()));
    } else {
      warn.accept(
          "could not answer "
              + request.getMethod()
              + " "
              + request.getHttpURI().getPath()
              + ": "
              + error);
      exchange.send(JsonResponses.error(INTERNAL_SERVER_ERROR_500, FAILED));
    }
  }

  /** Returns the response that refuses a request, or null if the route may handle it. */
  private AdminResponse check(
      final Request request,
      final Routes.Route route,
      final CrossSitePolicy.Origin origin,
      final AdminSource node) {
    final AdminResponse misdirected =
        PROBES.contains(route.path()) ? null : access.checkConnection(request);
    if (misdirected != null || route.access() == Access.PUBLIC) {
      return misdirected;
    }
    final AdminResponse refusal = access.checkCaller(request, route.access(), origin, node);
    if (refusal != null) {
      return refusal;
    }
    CallerSocket.of(request.getConnectionMetaData().getConnection())
        .onAuthorised(access.hasCredential(request));
    return node == null ? withoutNode() : null;
  }

  /** Reads the arguments of an authorised admin request, logs it, and calls its handler. */
  private void handleAdmin(
      final Request request, final Routes.Route route, final AdminExchange exchange) {
    try {
      final String body = route.method().equals("POST") ? " " + exchange.readBody() : "";
      final Identity party = AdminAccess.party(request);
      audit.accept(
          "admin request "
              + route.method()
              + " "
              + request.getHttpURI().getPathQuery()
              + body
              + " from "
              + (party == null ? "" : party + " at ")
              + AdminAccess.caller(request).getHostAddress());
      route.handler().handle(exchange);
    } catch (final IOException | RuntimeException | Error e) {
      fail(request, exchange, e);
    }
  }

  private AdminResponse answerWithoutRoute(
      final Request request, final Response response, final CrossSitePolicy.Origin origin) {
    final String path = String.valueOf(request.getHttpURI().getPath());
    final String methods = routes.methods(path);
    if (!methods.isEmpty()) {
      // A load balancer may probe with OPTIONS, and must not mistake a preflight for readiness.
      if (request.getMethod().equals("OPTIONS")
          && request.getHeaders().contains(HttpHeader.ORIGIN)
          && origin != CrossSitePolicy.Origin.FOREIGN) {
        CrossSitePolicy.allowRequests(response.getHeaders());
        return new AdminResponse(NO_CONTENT_204, Map.of(), new byte[0]);
      }
      response.getHeaders().put(HttpHeader.ALLOW, methods);
      return JsonResponses.error(METHOD_NOT_ALLOWED_405, "the methods of this path are " + methods);
    }
    return JsonResponses.error(
        NOT_FOUND_404, "there is no such path; /v1/openapi.yaml lists the paths");
  }

  private AdminResponse withoutNode() {
    return JsonResponses.error(
        SERVICE_UNAVAILABLE_503, "the node is not ready: it " + reasonWithoutNode.get());
  }
}
