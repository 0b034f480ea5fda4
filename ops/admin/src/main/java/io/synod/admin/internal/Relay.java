package io.synod.admin.internal;

import static org.eclipse.jetty.http.HttpStatus.BAD_GATEWAY_502;
import static org.eclipse.jetty.http.HttpStatus.NOT_FOUND_404;

import io.synod.net.protocol.Endpoint;
import io.synod.net.socket.HostLookup;
import io.synod.net.tls.TlsContext;
import io.synod.server.internal.node.admin.AdminResponse;
import java.io.IOException;
import java.net.URI;
import java.net.UnknownHostException;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.HttpTimeoutException;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Future;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.SynchronousQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import javax.net.ssl.SSLContext;
import org.agrona.CloseHelper;

/**
 * Passes the console's requests to another member, for a browser that can reach only this node.
 *
 * <p>The caller names a member's id and one of a few operations, and never an address. Both nodes
 * check the caller's token. The Via header makes the member ignore this node's certificate and
 * address, so the caller gains no rights. With TLS, only a member can receive the token.
 */
final class Relay implements AutoCloseable {
  private static final Pattern READS =
      Pattern.compile("([0-9]{1,9})(/v1/(?:status|events|members|latency/recent))");
  private static final Pattern ACTIONS = Pattern.compile("([0-9]{1,9})(/v1/(?:leader|snapshot))");
  private static final Pattern QUERY = Pattern.compile("[a-z]+=[a-z0-9]+");

  /** The console waits a little longer, so that it learns the cause of a failure. */
  private static final Duration READ_TIMEOUT = Duration.ofMillis(2500);

  private static final Duration ACTION_TIMEOUT = Duration.ofSeconds(35);
  private static final int MAX_IN_FLIGHT = 32;
  private static final long MAX_RESPONSE_BYTES = 1 << 20;

  private final TlsContext tls;
  private final Routes routes;
  private final ExecutorService threads =
      new ThreadPoolExecutor(
          0, MAX_IN_FLIGHT, 1, TimeUnit.MINUTES, new SynchronousQueue<>(), Relay::newThread);
  private HttpClient http;

  /**
   * Creates a relay for the operations in a table of routes.
   *
   * @param tls null if the members do not speak TLS.
   */
  Relay(final TlsContext tls, final Routes routes) {
    this.tls = tls;
    this.routes = routes;
  }

  void addRoutes() {
    routes.get("/relay/*", Access.READ, exchange -> relay(exchange, "GET", READS));
    routes.post("/relay/*", exchange -> relay(exchange, "POST", ACTIONS));
  }

  /** Ends the threads. Before Java 21, only the collector ends those of an HTTP client. */
  @Override
  public synchronized void close() {
    threads.shutdownNow();
    final Object client = http;
    http = null;
    if (client instanceof AutoCloseable closeable) {
      CloseHelper.quietClose(closeable);
    }
  }

  private void relay(final AdminExchange exchange, final String method, final Pattern allowed)
      throws IOException {
    final Matcher target = allowed.matcher(exchange.argument());
    final String query = exchange.query();
    if (!target.matches() || (query != null && !QUERY.matcher(query).matches())) {
      exchange.send(
          JsonResponses.error(
              NOT_FOUND_404, "this request is not relayed; send it to the member itself"));
      return;
    }
    final int id = Integer.parseInt(target.group(1));
    final Map<String, String> settings = exchange.node().settings();
    if (id == StatusJson.nodeId(settings)) {
      routes.find(method, target.group(2)).handler().handle(exchange);
      return;
    }
    final Endpoint api =
        exchange
            .node()
            .knownMembership()
            .member(id)
            .map(member -> Endpoint.parse(MembersJson.adminApi(settings, member)))
            .orElse(null);
    if (api == null) {
      exchange.send(JsonResponses.error(NOT_FOUND_404, "node " + id + " is not a member"));
      return;
    }
    send(exchange, id, method, api, target.group(2) + (query == null ? "" : "?" + query));
  }

  private static HttpRequest.Builder request(final AdminExchange exchange, final String method) {
    final HttpRequest.Builder request = HttpRequest.newBuilder().header("Via", "1.1 synod");
    if (method.equals("POST")) {
      request.POST(HttpRequest.BodyPublishers.ofString(exchange.body().toString()));
    }
    if (exchange.authorization() != null) {
      request.header("Authorization", exchange.authorization());
    }
    return request;
  }

  /** This may wait for the name service, so it must not run on a thread of the HTTP server. */
  private URI uri(final Endpoint api, final String path) throws UnknownHostException {
    final URI plain = HostLookup.httpUri(api, path);
    return tls == null ? plain : URI.create("https:" + plain.getRawSchemeSpecificPart());
  }

  @SuppressWarnings("FutureReturnValueIgnored") // Jetty reports the outcome to its callback.
  private void send(
      final AdminExchange exchange,
      final int id,
      final String method,
      final Endpoint api,
      final String path) {
    final Duration timeout = method.equals("POST") ? ACTION_TIMEOUT : READ_TIMEOUT;
    final HttpRequest.Builder request = request(exchange, method).timeout(timeout);
    // The client's sendAsync would complete in the common pool, which the application may occupy.
    final CompletableFuture<HttpResponse<byte[]>> pending = new CompletableFuture<>();
    final Future<?> call;
    try {
      call =
          threads.submit(
              () -> {
                try {
                  pending.complete(client().send(request.uri(uri(api, path)).build(), Relay::body));
                } catch (final IOException | InterruptedException | RuntimeException e) {
                  pending.completeExceptionally(e);
                }
              });
    } catch (final RejectedExecutionException e) {
      exchange.send(
          JsonResponses.error(BAD_GATEWAY_502, "too many requests are being relayed; try again"));
      return;
    }
    // The request's own timeout ends at the headers.
    pending
        .thenApply(response -> answer(id, response))
        .orTimeout(timeout.toMillis(), TimeUnit.MILLISECONDS)
        .whenComplete(
            (answer, error) -> {
              call.cancel(error instanceof TimeoutException);
              exchange.send(error == null ? answer : failure(error));
            });
  }

  private static Thread newThread(final Runnable task) {
    final Thread thread = new Thread(task, "synod-admin-relay");
    thread.setDaemon(true);
    return thread;
  }

  private static HttpResponse.BodySubscriber<byte[]> body(final HttpResponse.ResponseInfo info) {
    final long length = info.headers().firstValueAsLong("Content-Length").orElse(Long.MAX_VALUE);
    return length <= MAX_RESPONSE_BYTES
        ? HttpResponse.BodySubscribers.ofByteArray()
        : HttpResponse.BodySubscribers.replacing(null);
  }

  /** No header is passed on, so whatever answers cannot serve a page under this node's origin. */
  private static AdminResponse answer(final int id, final HttpResponse<byte[]> response) {
    return response.body() == null
        ? JsonResponses.error(BAD_GATEWAY_502, "the response is too long to be relayed")
        : new AdminResponse(
            response.statusCode(),
            Map.of("Content-Type", "application/json", "Synod-Member", Integer.toString(id)),
            response.body());
  }

  private static AdminResponse failure(final Throwable error) {
    final boolean isLate =
        error instanceof TimeoutException || error.getCause() instanceof HttpTimeoutException;
    return JsonResponses.error(
        BAD_GATEWAY_502, (isLate ? "no answer to" : "no connection from") + " the relaying node");
  }

  /** A client has threads, so it is created on demand, and again if the certificates change. */
  private synchronized HttpClient client() {
    final SSLContext context = tls == null ? null : tls.sslContext();
    if (http == null || (context != null && !context.equals(http.sslContext()))) {
      final HttpClient.Builder builder =
          HttpClient.newBuilder()
              .version(HttpClient.Version.HTTP_1_1)
              .proxy(HttpClient.Builder.NO_PROXY);
      http = (context == null ? builder : builder.sslContext(context)).build();
    }
    return http;
  }
}
