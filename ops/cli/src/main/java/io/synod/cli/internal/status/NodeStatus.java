package io.synod.cli.internal.status;

import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import com.google.gson.JsonSyntaxException;
import io.synod.client.internal.net.HostLookup;
import io.synod.client.internal.protocol.Endpoint;
import io.synod.server.internal.admin.AdminSource;
import io.synod.server.internal.metrics.Metric;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintWriter;
import java.net.UnknownHostException;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.channels.UnresolvedAddressException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;

/**
 * A node's response to {@code GET /v1/status}. The static methods are the client of the admin API.
 *
 * @param endpoint the address of the node's admin API.
 * @param problem why the node did not answer or has failed, or an empty string if it is running.
 * @param kind the node's role, such as server or observer, or an empty string if it did not answer.
 * @param settings the settings by name, or none if the node did not answer.
 * @param metrics the metrics by name, or none if the node did not answer.
 * @param warnings the current warnings, or none if the node did not answer.
 */
public record NodeStatus(
    Endpoint endpoint,
    String problem,
    String kind,
    Map<String, String> settings,
    Map<String, Long> metrics,
    List<String> warnings) {
  private static final Duration CONNECT_TIMEOUT = Duration.ofSeconds(1);
  private static final Duration SHORT_TIMEOUT = Duration.ofSeconds(4);
  private static final Duration TIMEOUT = Duration.ofSeconds(12);
  private static final Duration POST_TIMEOUT = Duration.ofSeconds(40);
  private static final int OK = 200;
  private static final int ACCEPTED = 202;
  private static final HttpClient HTTP =
      HttpClient.newBuilder()
          .version(HttpClient.Version.HTTP_1_1)
          .connectTimeout(CONNECT_TIMEOUT)
          .build();

  /** A state hash in hexadecimal, and the last instance that was applied to that state. */
  public record Hash(long appliedThrough, String hash) {}

  /**
   * A snapshot that is being downloaded.
   *
   * @param length its length in bytes, or 0 if the node did not report it.
   */
  public record Download(InputStream input, long length) implements AutoCloseable {
    @Override
    public void close() throws IOException {
      input.close();
    }
  }

  /** Fetches a node's status. If the request fails, the result has the reason as its problem. */
  public static NodeStatus of(final Endpoint endpoint) throws InterruptedException {
    try {
      final JsonObject answer = get(endpoint, new AdminToken(), "/v1/status");
      final Map<String, String> settings = new TreeMap<>();
      answer
          .getAsJsonObject("settings")
          .entrySet()
          .forEach(e -> settings.put(e.getKey(), e.getValue().getAsString()));
      final Map<String, Long> metrics = new TreeMap<>();
      answer
          .getAsJsonObject("metrics")
          .entrySet()
          .forEach(e -> metrics.put(e.getKey(), e.getValue().getAsLong()));
      final List<String> warnings = new ArrayList<>();
      answer.getAsJsonArray("warnings").forEach(e -> warnings.add(e.getAsString()));
      final String failure = answer.get("failure").getAsString();
      return new NodeStatus(
          endpoint,
          failure.isEmpty() ? "" : "has failed and no longer votes: " + failure,
          answer.get("role").getAsString(),
          settings,
          metrics,
          warnings);
    } catch (final IOException e) {
      return unavailable(endpoint, describe(e));
    } catch (final RuntimeException e) {
      return unavailable(endpoint, "is not a Synod node");
    }
  }

  /** Asks a node for its state hash and the instance that the hash belongs to. */
  public static Hash hashOf(final Endpoint endpoint, final AdminToken token)
      throws IOException, InterruptedException {
    final JsonObject answer = get(endpoint, token, "/v1/state-hash");
    return new Hash(
        answer.get("appliedThrough").getAsLong(), answer.get("stateHash").getAsString());
  }

  /**
   * Returns a node's response to {@code GET /v1/latency}.
   *
   * @param event the number of the last latency event that the caller has seen, or 0.
   */
  public static JsonObject latencyOf(final Endpoint endpoint, final long event)
      throws IOException, InterruptedException {
    return get(endpoint, new AdminToken(), "/v1/latency?after=" + event);
  }

  /**
   * Makes a node take a snapshot and waits until it is on disk.
   *
   * @param err receives a progress line every few seconds.
   * @return the snapshot's instance.
   * @throws IOException with the node's reason if it takes no snapshot.
   */
  public static long takeSnapshot(
      final Endpoint endpoint, final AdminToken token, final PrintWriter err)
      throws IOException, InterruptedException {
    final long startNs = System.nanoTime();
    JsonObject answer = post(endpoint, token, "/v1/snapshot");
    while (!answer.has("instance")) {
      final long waitedS = TimeUnit.NANOSECONDS.toSeconds(System.nanoTime() - startNs);
      err.println(endpoint + " is writing a snapshot: " + waitedS + " s");
      answer = post(endpoint, token, "/v1/snapshot");
    }
    return answer.get("instance").getAsLong();
  }

  /**
   * Asks the leader to transfer leadership, and waits for the transfer.
   *
   * @param transferee the id of the server that should lead, or {@link AdminSource#ANY}.
   * @return the new leader's id.
   * @throws IOException with the node's reason if the transfer fails.
   */
  public static int transferLeadership(
      final Endpoint endpoint, final AdminToken token, final int transferee)
      throws IOException, InterruptedException {
    final String path = transferee == AdminSource.ANY ? "/v1/leader" : "/v1/leader/" + transferee;
    return post(endpoint, token, path).get("leader").getAsInt();
  }

  /**
   * Sends {@code POST /v1/members}, and returns the response, which has an error if it is a
   * failure.
   */
  public static JsonObject changeMembers(
      final Endpoint endpoint, final AdminToken token, final String query)
      throws IOException, InterruptedException {
    return parse(endpoint, sendPost(endpoint, token, "/v1/members?" + query).body());
  }

  /**
   * Starts to download the snapshot of an instance. The caller must close the result.
   *
   * @throws IOException with the node's reason if it does not provide the snapshot.
   */
  public static Download openSnapshot(
      final Endpoint endpoint, final AdminToken token, final long instance)
      throws IOException, InterruptedException {
    final HttpRequest request =
        token
            .authorise(
                HttpRequest.newBuilder(HostLookup.httpUri(endpoint, "/v1/snapshot/" + instance)))
            .build();
    final HttpResponse<InputStream> response =
        HTTP.send(request, HttpResponse.BodyHandlers.ofInputStream());
    if (response.statusCode() != OK) {
      try (InputStream body = response.body()) {
        final String text = new String(body.readAllBytes(), StandardCharsets.UTF_8);
        throw new IOException(problem(parse(endpoint, text), response.statusCode()));
      }
    }
    return new Download(
        response.body(), response.headers().firstValueAsLong("Content-Length").orElse(0));
  }

  /** Returns a JSON page that anybody may fetch. */
  public static JsonObject page(final Endpoint endpoint, final String path)
      throws IOException, InterruptedException {
    return get(endpoint, new AdminToken(), path);
  }

  /**
   * Posts a body of any length, and waits for the answer without a timeout.
   *
   * @throws IOException with the node's reason if it refuses the request.
   */
  public static void upload(
      final Endpoint endpoint, final AdminToken token, final String path, final InputStream body)
      throws IOException, InterruptedException {
    final HttpRequest request =
        token
            .authorise(HttpRequest.newBuilder(HostLookup.httpUri(endpoint, path)))
            .POST(HttpRequest.BodyPublishers.ofInputStream(() -> body))
            .build();
    final HttpResponse<String> response = HTTP.send(request, HttpResponse.BodyHandlers.ofString());
    if (response.statusCode() != OK) {
      throw new IOException(problem(parse(endpoint, response.body()), response.statusCode()));
    }
  }

  /** Returns whether the node answered and has not failed. */
  public boolean isUp() {
    return problem.isEmpty();
  }

  /** Returns the value of a metric, or -1 if the node did not report it. */
  public long metric(final Metric metric) {
    return metrics.getOrDefault(metric.key(), -1L);
  }

  private static NodeStatus unavailable(final Endpoint endpoint, final String problem) {
    return new NodeStatus(endpoint, problem, "", Map.of(), Map.of(), List.of());
  }

  /**
   * Returns a node's response to {@code GET /v1/members} without probes, which it gives at once.
   */
  static JsonObject knownMembers(final Endpoint endpoint) throws IOException, InterruptedException {
    return get(endpoint, new AdminToken(), "/v1/members?probe=false", SHORT_TIMEOUT);
  }

  static JsonObject get(final Endpoint endpoint, final AdminToken token, final String path)
      throws IOException, InterruptedException {
    return get(endpoint, token, path, TIMEOUT);
  }

  private static JsonObject get(
      final Endpoint endpoint, final AdminToken token, final String path, final Duration timeout)
      throws IOException, InterruptedException {
    final HttpRequest request =
        token
            .authorise(HttpRequest.newBuilder(HostLookup.httpUri(endpoint, path)))
            .timeout(timeout)
            .build();
    final HttpResponse<String> response = HTTP.send(request, HttpResponse.BodyHandlers.ofString());
    if (response.statusCode() != OK) {
      throw new IOException(endpoint + " answers " + response.statusCode() + " to " + path);
    }
    return parse(endpoint, response.body());
  }

  private static JsonObject post(final Endpoint endpoint, final AdminToken token, final String path)
      throws IOException, InterruptedException {
    final HttpResponse<String> response = sendPost(endpoint, token, path);
    final JsonObject answer = parse(endpoint, response.body());
    if (response.statusCode() != OK && response.statusCode() != ACCEPTED) {
      throw new IOException(problem(answer, response.statusCode()));
    }
    return answer;
  }

  private static HttpResponse<String> sendPost(
      final Endpoint endpoint, final AdminToken token, final String path)
      throws IOException, InterruptedException {
    final HttpRequest request =
        token
            .authorise(HttpRequest.newBuilder(HostLookup.httpUri(endpoint, path)))
            .timeout(POST_TIMEOUT)
            .POST(HttpRequest.BodyPublishers.noBody())
            .build();
    return HTTP.send(request, HttpResponse.BodyHandlers.ofString());
  }

  private static String problem(final JsonObject answer, final int status) {
    return answer.has("error") ? answer.get("error").getAsString() : "HTTP " + status;
  }

  private static JsonObject parse(final Endpoint endpoint, final String body) throws IOException {
    try {
      return JsonParser.parseString(body).getAsJsonObject();
    } catch (final JsonSyntaxException | IllegalStateException e) {
      throw new IOException(
          endpoint + " is not a Synod node: its response is not a JSON object", e);
    }
  }

  /** Describes why a request to a node failed. */
  public static String describe(final IOException error) {
    for (Throwable cause = error; cause != null; cause = cause.getCause()) {
      if (cause instanceof UnresolvedAddressException || cause instanceof UnknownHostException) {
        return "unknown host";
      }
    }
    if (error instanceof java.net.ConnectException) {
      return "down";
    }
    return error.getMessage() == null ? error.getClass().getSimpleName() : error.getMessage();
  }
}
