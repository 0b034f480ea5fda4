package io.synod.bench.demo;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import io.synod.admin.internal.console.ConsoleFiles;
import io.synod.cli.AdminClient;
import io.synod.cli.Json;
import io.synod.cli.UserException;
import io.synod.net.protocol.Endpoint;
import io.synod.server.internal.node.admin.AdminResponse;
import java.io.IOException;
import java.net.HttpURLConnection;
import java.net.InetSocketAddress;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Serves the page of a {@link LiveDemo} on loopback: the nodes' console with another entry script,
 * and the operations under {@code /demo/} that this script uses. It forwards the console's requests
 * to the nodes, because the browser does not trust their certificates.
 *
 * <p>The page gets the admin token from this server and needs it to kill the leader. Another web
 * site cannot read the token, because no response allows cross-origin access, and because a request
 * must name a loopback host, which defeats DNS rebinding.
 */
final class DemoServer implements AutoCloseable {
  private static final String HOST = "127.0.0.1";
  private static final Pattern OWN_HOST = Pattern.compile("(127\\.0\\.0\\.1|localhost)(:[0-9]+)?");
  private static final Pattern NODE_PATH = Pattern.compile("/demo/node/([1-9])(/v1/.*)");
  private static final Set<String> OWN_FILES = Set.of("main.js", "demo.css");

  private final HttpServer server;
  private final ExecutorService threads = Executors.newCachedThreadPool();
  private final String token;
  private AdminClient admin;
  private List<Endpoint> nodes = List.of();

  /**
   * Binds the port, and answers nothing until {@link #start}.
   *
   * @throws UserException if the port is in use.
   */
  @SuppressWarnings("AddressSelection") // The host is a numeric address.
  DemoServer(final int port, final String token) {
    this.token = token;
    try {
      server = HttpServer.create(new InetSocketAddress(HOST, port), 0);
    } catch (final IOException e) {
      throw new UserException(
          "the console cannot listen on TCP port %d: %s; choose another --port"
              .formatted(port, e.getMessage()),
          e);
    }
    server.setExecutor(threads);
  }

  /** Names the nodes' admin APIs in the order of their ids. Call this before {@link #start}. */
  void forward(final AdminClient client, final List<Endpoint> adminApis) {
    admin = client;
    nodes = adminApis;
  }

  /**
   * Starts answering.
   *
   * @param state supplies the body of {@code GET /demo/state}.
   * @param killLeader serves {@code POST /demo/kill-leader}, and returns false to refuse it.
   */
  void start(final Supplier<Map<String, Object>> state, final BooleanSupplier killLeader) {
    server.createContext(
        "/",
        exchange -> {
          try (exchange) {
            final AdminResponse response = answer(exchange, state, killLeader);
            response.headers().forEach(exchange.getResponseHeaders()::set);
            exchange.getResponseHeaders().set("X-Content-Type-Options", "nosniff");
            exchange.sendResponseHeaders(response.status(), response.body().length);
            exchange.getResponseBody().write(response.body());
          }
        });
    server.start();
  }

  String address() {
    return "http://" + HOST + ":" + server.getAddress().getPort() + "/";
  }

  @Override
  public void close() {
    server.stop(0);
    threads.shutdownNow();
  }

  private AdminResponse answer(
      final HttpExchange exchange,
      final Supplier<Map<String, Object>> state,
      final BooleanSupplier killLeader)
      throws IOException {
    if (!OWN_HOST.matcher(header(exchange, "Host")).matches()) {
      return error(HttpURLConnection.HTTP_FORBIDDEN, "open the demo at " + address());
    }
    final Matcher node = NODE_PATH.matcher(exchange.getRequestURI().toString());
    if (node.matches() && Integer.parseInt(node.group(1)) <= nodes.size()) {
      return askNode(exchange, nodes.get(Integer.parseInt(node.group(1)) - 1), node.group(2));
    }
    final String request = exchange.getRequestMethod() + " " + exchange.getRequestURI().getPath();
    return switch (request) {
      case "GET /demo/token" -> json(HttpURLConnection.HTTP_OK, Map.of("token", token));
      case "GET /demo/state" -> json(HttpURLConnection.HTTP_OK, state.get());
      case "POST /demo/kill-leader" -> kill(header(exchange, "Authorization"), killLeader);
      default ->
          request.startsWith("GET /")
              ? file(request.substring("GET /".length()))
              : error(HttpURLConnection.HTTP_BAD_METHOD, "there is no such operation");
    };
  }

  /** If the node is down, the exception closes the browser's connection, as the console expects. */
  private AdminResponse askNode(final HttpExchange exchange, final Endpoint node, final String path)
      throws IOException {
    try {
      final HttpResponse<String> response =
          admin.forward(
              node,
              exchange.getRequestMethod(),
              path,
              exchange.getRequestHeaders().getFirst("Authorization"),
              exchange.getRequestBody().readAllBytes());
      return AdminResponse.json(response.statusCode(), response.body());
    } catch (final InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IOException("the demo is stopping", e);
    }
  }

  private AdminResponse kill(final String authorization, final BooleanSupplier killLeader) {
    if (!MessageDigest.isEqual(
        authorization.getBytes(StandardCharsets.UTF_8),
        ("Bearer " + token).getBytes(StandardCharsets.UTF_8))) {
      return error(
          HttpURLConnection.HTTP_UNAUTHORIZED, "the token is missing or wrong; reload the page");
    }
    return killLeader.getAsBoolean()
        ? json(HttpURLConnection.HTTP_ACCEPTED, Map.of())
        : error(HttpURLConnection.HTTP_CONFLICT, "wait until the last killed node has caught up");
  }

  private static AdminResponse file(final String name) throws IOException {
    return OWN_FILES.contains(name)
        ? ConsoleFiles.file(DemoServer.class, name)
        : ConsoleFiles.file(name);
  }

  private static String header(final HttpExchange exchange, final String name) {
    return String.valueOf(exchange.getRequestHeaders().getFirst(name));
  }

  private static AdminResponse error(final int status, final String reason) {
    return json(status, Map.of("error", reason));
  }

  private static AdminResponse json(final int status, final Map<String, Object> body) {
    return AdminResponse.json(status, Json.line(body));
  }
}
