package io.synod.bench.scenario;

import com.google.gson.JsonArray;
import com.google.gson.JsonParser;
import io.synod.bench.cluster.Await;
import io.synod.bench.cluster.LoopbackCluster;
import io.synod.cli.internal.UserException;
import java.io.IOException;
import java.io.InputStream;
import java.net.HttpURLConnection;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.util.zip.GZIPInputStream;

/**
 * Makes the requests of a Prometheus server and of one open console, on connections that stay open.
 * It uses no thread of its own, because it shares the host's cores with the nodes.
 */
final class Observers {
  private static final int MEMBERS_INTERVAL_S = 5;
  private static final int TIMEOUT_MS = 30_000;

  /** The header that Prometheus 2 sends. */
  private static final String ACCEPT_METRICS =
      "application/openmetrics-text;version=1.0.0,text/plain;version=0.0.4;q=0.5,*/*;q=0.1";

  private final LoopbackCluster cluster;
  private final long[] lastEvents = new long[LoopbackCluster.NODES + 1];
  private long lastIntervalMs;
  private int polls;

  Observers(final LoopbackCluster cluster) {
    this.cluster = cluster;
  }

  /** Waits until every node answers. A cluster commits before its last node has started. */
  void awaitNodes() throws InterruptedException {
    Await.until(
        "the admin APIs",
        TIMEOUT_MS / 1000,
        () -> {
          cluster.checkAlive();
          try {
            for (int id = 1; id <= LoopbackCluster.NODES; id++) {
              request("GET", id, "/v1/status");
            }
            return true;
          } catch (final IOException | UserException notYet) {
            return false;
          }
        });
  }

  /** Makes the requests of one second. */
  void poll(final int leader) throws IOException {
    for (int id = 1; id <= LoopbackCluster.NODES; id++) {
      request("GET", id, "/metrics");
      request("GET", id, "/v1/status");
      lastEvents[id] = follow(id, "/v1/events", "events", "number", lastEvents[id]);
    }
    if (leader > 0) {
      lastIntervalMs = follow(leader, "/v1/latency/recent", "intervals", "timeMs", lastIntervalMs);
    }
    if (polls++ % MEMBERS_INTERVAL_S == 0) {
      request("GET", 1, "/v1/members?probe=false");
    }
  }

  /** Returns the body of the response, or throws a {@link UserException} if it is an error. */
  String request(final String method, final int id, final String path) throws IOException {
    final HttpURLConnection connection =
        (HttpURLConnection)
            URI.create("http://" + cluster.endpoint(id) + path).toURL().openConnection();
    connection.setRequestMethod(method);
    connection.setReadTimeout(TIMEOUT_MS);
    connection.setRequestProperty("Accept", path.equals("/metrics") ? ACCEPT_METRICS : "*/*");
    connection.setRequestProperty("Accept-Encoding", "gzip");
    if (connection.getResponseCode() >= HttpURLConnection.HTTP_MULT_CHOICE) {
      throw new UserException(
          "node %d answered %s %s with status %d"
              .formatted(id, method, path, connection.getResponseCode()));
    }
    try (InputStream raw = connection.getInputStream();
        InputStream body =
            "gzip".equals(connection.getContentEncoding()) ? new GZIPInputStream(raw) : raw) {
      return new String(body.readAllBytes(), StandardCharsets.UTF_8);
    }
  }

  /** Fetches the new elements of a list, and returns the key of the last one. */
  private long follow(
      final int id, final String path, final String list, final String key, final long after)
      throws IOException {
    final JsonArray elements =
        JsonParser.parseString(request("GET", id, path + "?after=" + after))
            .getAsJsonObject()
            .getAsJsonArray(list);
    return elements.isEmpty()
        ? after
        : elements.get(elements.size() - 1).getAsJsonObject().get(key).getAsLong();
  }
}
