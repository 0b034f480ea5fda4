package io.synod.admin.internal;

import io.synod.server.internal.node.admin.AdminResponse;
import io.synod.server.internal.node.admin.AdminSource;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.eclipse.jetty.http.HttpException;
import org.eclipse.jetty.http.HttpHeader;
import org.eclipse.jetty.http.HttpStatus;
import org.eclipse.jetty.io.Connection;
import org.eclipse.jetty.server.Request;
import org.eclipse.jetty.server.Response;
import org.eclipse.jetty.util.Callback;

/**
 * One request and its response, as the handler of a route sees them. The handler must call exactly
 * one of the send methods, none of which waits for the caller.
 */
public final class AdminExchange {
  private static final int MAX_BODY_BYTES = 64 * 1024;

  private final Request request;
  private final Response response;
  private final Callback done;
  private final ConnectionBudget budget;
  private final AdminSource node;
  private final Routes.Route route;
  private final boolean hasAdminToken;
  private JsonFields body;

  AdminExchange(
      final Request request,
      final Response response,
      final Callback done,
      final ConnectionBudget budget,
      final AdminSource node,
      final Routes.Route route,
      final boolean hasAdminToken) {
    this.request = request;
    this.response = response;
    this.done = done;
    this.budget = budget;
    this.node = node;
    this.route = route;
    this.hasAdminToken = hasAdminToken;
  }

  /** Returns the node. It is null while the node starts, which only a public route can see. */
  public AdminSource node() {
    return node;
  }

  /** Returns the part of the path that the route's final {@code *} has matched. */
  public String argument() {
    return request.getHttpURI().getPath().substring(route.path().length() - 1);
  }

  /** Returns the Authorization header, or null if there is none. */
  String authorization() {
    return request.getHeaders().get(HttpHeader.AUTHORIZATION);
  }

  boolean hasAdminToken() {
    return hasAdminToken;
  }

  /** Returns the query string, or null if there is none. */
  public String query() {
    return request.getHttpURI().getQuery();
  }

  /**
   * Returns N of the query {@code after=N}, or 0 if there is no query.
   *
   * @throws BadRequestException for any other query.
   */
  public long after() {
    final String query = query();
    if (query == null) {
      return 0;
    }
    if (!query.startsWith("after=")) {
      throw new BadRequestException("the only parameter is after=N, where N is an event number");
    }
    if (!query.matches("after=[0-9]{1,18}")) {
      throw new BadRequestException("after must be a number of at most 18 digits");
    }
    return Long.parseLong(query.substring("after=".length()));
  }

  /** Waits for the body of a POST request, and parses it as a JSON object. */
  JsonFields readBody() {
    if (query() != null) {
      throw new BadRequestException("this operation takes no query; send a JSON body instead");
    }
    final byte[] bytes;
    try {
      bytes = Request.asInputStream(request).readNBytes(MAX_BODY_BYTES + 1);
    } catch (final IOException | HttpException.RuntimeException e) {
      throw new BadRequestException("the body did not arrive completely; repeat the request");
    }
    if (bytes.length > MAX_BODY_BYTES) {
      throw new BadRequestException("the body must have at most " + MAX_BODY_BYTES + " bytes");
    }
    body = JsonFields.parse(new String(bytes, StandardCharsets.UTF_8));
    return body;
  }

  /** Returns the result of {@link #readBody}. */
  JsonFields body() {
    return body;
  }

  public void sendJson(final int status, final JsonResponses.Fields fields) {
    send(JsonResponses.response(status, fields));
  }

  /** Sends a complete response. Its body must not be changed afterwards. */
  public void send(final AdminResponse answer) {
    final Connection connection = request.getConnectionMetaData().getConnection();
    response.setStatus(answer.status());
    answer.headers().forEach(response.getHeaders()::put);
    if (answer.status() == HttpStatus.UNAUTHORIZED_401) {
      response.getHeaders().put(HttpHeader.WWW_AUTHENTICATE, "Bearer");
    }
    final CallerSocket socket = CallerSocket.of(connection);
    if (socket.hasDeadline()) {
      // A further request, such as the next probe, could run into the connection's deadline.
      response.getHeaders().put(HttpHeader.CONNECTION, "close");
    }
    budget.charge(connection, answer.body().length);
    response.write(
        true,
        ByteBuffer.wrap(answer.body()),
        Callback.from(
            () -> {
              budget.charge(connection, 0);
              socket.onResponseSent();
            },
            done));
  }

  /**
   * Sends a result after the node has produced it. The response is formatted on a thread of the
   * HTTP server, never on the node's thread.
   */
  @SuppressWarnings("FutureReturnValueIgnored") // Jetty reports the outcome to the callback.
  <T> void sendLater(
      final CompletableFuture<T> result,
      final Duration timeout,
      final Function<T, JsonResponses.Fields> onResult,
      final Function<Throwable, AdminResponse> onError) {
    // The given timeout may be longer than the connection's idle timeout.
    request.addIdleTimeoutListener(idle -> false);
    result
        .thenApplyAsync(
            value -> JsonResponses.response(HttpStatus.OK_200, onResult.apply(value)),
            request.getContext())
        .orTimeout(timeout.toMillis(), TimeUnit.MILLISECONDS)
        .whenCompleteAsync(
            (answer, error) ->
                send(
                    error == null
                        ? answer
                        : onError.apply(
                            error instanceof CompletionException ? error.getCause() : error)),
            request.getContext());
  }
}
