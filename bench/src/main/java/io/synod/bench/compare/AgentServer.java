package io.synod.bench.compare;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import io.synod.bench.process.Hosts;
import io.synod.bench.report.HostInfo;
import io.synod.cli.Json;
import io.synod.cli.UserException;
import java.io.IOException;
import java.net.HttpURLConnection;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.util.Objects;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.agrona.CloseHelper;

/** Serves the {@link AgentApi}, and runs at most one node at a time. Thread-safe. */
final class AgentServer implements AutoCloseable {
  private static final int MAX_BODY_LENGTH = 16 * 1024;

  private final HttpServer server;
  private final ExecutorService threads = Executors.newCachedThreadPool();
  private final byte[] authorization;
  private final Path data;
  private final Consumer<String> logger;
  private AgentNode node;
  private String owner;
  private long renewedNs;
  private boolean isClosed;

  /**
   * Starts serving.
   *
   * @param data an existing directory for the data of the nodes.
   * @throws UserException if the address cannot be bound.
   */
  AgentServer(
      final InetSocketAddress address,
      final String token,
      final Path data,
      final Consumer<String> logger) {
    authorization = ("Bearer " + token).getBytes(StandardCharsets.UTF_8);
    this.data = data;
    this.logger = logger;
    try {
      server = HttpServer.create(address, 0);
    } catch (final IOException e) {
      throw new UserException(
          "cannot listen on %s:%d: %s; give --bind an address of this host, and a free --port"
              .formatted(Hosts.format(address.getAddress()), address.getPort(), e.getMessage()),
          e);
    }
    server.setExecutor(threads);
    server.createContext("/", this::serve);
    server.start();
  }

  int port() {
    return server.getAddress().getPort();
  }

  /** Stops the node if its controller has been silent for too long. Call this periodically. */
  synchronized void expireLease(final long nowNs) {
    if (node != null && nowNs - renewedNs > TimeUnit.MILLISECONDS.toNanos(AgentApi.LEASE_MS)) {
      logger.accept("the controller is silent; stopping the node and deleting its data");
      stopNode();
    }
  }

  @Override
  public void close() {
    synchronized (this) {
      isClosed = true;
      stopNode();
    }
    server.stop(0);
    threads.shutdownNow();
  }

  private void serve(final HttpExchange exchange) throws IOException {
    try (exchange) {
      final String given = String.valueOf(exchange.getRequestHeaders().getFirst("Authorization"));
      if (!MessageDigest.isEqual(given.getBytes(StandardCharsets.UTF_8), authorization)) {
        logger.accept("refused a request without the token from " + caller(exchange));
        respond(
            exchange,
            HttpURLConnection.HTTP_FORBIDDEN,
            "the token is wrong: give the same --token file to all four commands");
        return;
      }
      final byte[] body = exchange.getRequestBody().readNBytes(MAX_BODY_LENGTH);
      try {
        final Object answer = answer(exchange, new String(body, StandardCharsets.UTF_8));
        respond(exchange, HttpURLConnection.HTTP_OK, answer);
      } catch (final IOException | InterruptedException | RuntimeException e) {
        final String reason = e instanceof UserException ? e.getMessage() : e.toString();
        logger.accept(reason);
        respond(exchange, HttpURLConnection.HTTP_CONFLICT, reason);
      }
    }
  }

  private synchronized Object answer(final HttpExchange exchange, final String body)
      throws IOException, InterruptedException {
    final String trial = exchange.getRequestHeaders().getFirst(AgentApi.TRIAL_HEADER);
    final String path = exchange.getRequestURI().getPath();
    if (node != null && !Objects.equals(trial, owner)) {
      throw new UserException(
          "another comparison is using this agent; if it has crashed, try again in %d s"
              .formatted(AgentApi.LEASE_MS / 1000));
    }
    final Object answer =
        switch (path) {
          case AgentApi.DESCRIBE -> describe(exchange);
          case AgentApi.START -> startNode(exchange, trial, parse(body));
          case AgentApi.COMPILING -> runningNode().compilingNs();
          case AgentApi.USAGE -> runningNode().usage();
          case AgentApi.SETTINGS -> runningNode().settings();
          case AgentApi.STOP -> stopNode();
          default ->
              throw new UserException(
                  "unknown request: use the same release of Synod on all hosts");
        };
    renewedNs = System.nanoTime();
    return answer;
  }

  private AgentApi.Host describe(final HttpExchange exchange) {
    return new AgentApi.Host(
        AgentApi.version(),
        HostInfo.summary(),
        Runtime.getRuntime().availableProcessors(),
        HostInfo.disk(data),
        HostInfo.socketBufferLimit(),
        caller(exchange));
  }

  private static AgentApi.Start parse(final String body) {
    try {
      final AgentApi.Start start = Json.parse(body, AgentApi.Start.class);
      start.deployment().checkRemoteNode(start.id());
      return start;
    } catch (final RuntimeException e) {
      // Gson wraps the exception of a record's constructor.
      throw new UserException(
          "invalid deployment: " + Objects.requireNonNullElse(e.getCause(), e).getMessage(), e);
    }
  }

  /** Does nothing if the trial's node is running, because an HTTP client may repeat a request. */
  private String startNode(
      final HttpExchange exchange, final String trial, final AgentApi.Start start)
      throws IOException, InterruptedException {
    final Deployment deployment = start.deployment();
    final String expected = deployment.hosts().node(start.id() - 1);
    final String own = Hosts.format(exchange.getLocalAddress().getAddress());
    if (!own.equals(expected)) {
      throw new UserException(
          "this host has the address %s and not %s: give --hosts addresses that NAT does not change"
              .formatted(own, expected));
    }
    if (isClosed) {
      throw new UserException("the agent is shutting down");
    }
    if (node == null) {
      logger.accept(
          "node %d of %s: %s".formatted(start.id(), deployment.system(), deployment.setup()));
      node = new AgentNode(start, data);
      owner = trial;
    }
    return "started";
  }

  private AgentNode runningNode() {
    if (node == null) {
      throw new UserException("no node is running: the agent has restarted or lost contact");
    }
    node.checkAlive();
    return node;
  }

  private String stopNode() {
    CloseHelper.close(node);
    node = null;
    return "stopped";
  }

  private static String caller(final HttpExchange exchange) {
    return Hosts.format(exchange.getRemoteAddress().getAddress());
  }

  private static void respond(final HttpExchange exchange, final int status, final Object value)
      throws IOException {
    final byte[] body = Json.text(value).getBytes(StandardCharsets.UTF_8);
    exchange.getResponseHeaders().set("Content-Type", "application/json");
    exchange.sendResponseHeaders(status, body.length);
    exchange.getResponseBody().write(body);
  }
}
