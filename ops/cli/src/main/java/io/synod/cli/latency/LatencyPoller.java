package io.synod.cli.latency;

import com.google.gson.Gson;
import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import io.synod.cli.AdminClient;
import io.synod.net.protocol.Endpoint;
import io.synod.server.internal.latency.LatencyEvent;
import io.synod.server.internal.latency.LatencyStats;
import io.synod.server.internal.latency.Stage;
import java.io.IOException;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.HdrHistogram.Histogram;

/** Polls one node, and turns its cumulative histograms into intervals. */
final class LatencyPoller {
  private static final Gson GSON = new Gson();

  private final AdminClient client;
  private final Endpoint endpoint;
  private String problem = "";
  private boolean isKnown;
  private long startedMs;
  private long readMs;
  private long missed;
  private long lastEvent;
  private long lastCommit;
  private Map<Stage, Histogram> totals = Map.of();

  LatencyPoller(final AdminClient client, final Endpoint endpoint) {
    this.client = client;
    this.endpoint = endpoint;
  }

  Endpoint endpoint() {
    return endpoint;
  }

  /** Why the last poll failed, or an empty string. */
  String problem() {
    return problem;
  }

  /** Returns the interval since the last poll. The first poll only sets the baseline. */
  Optional<NodeInterval> read() throws InterruptedException {
    final JsonObject page;
    final NodeInterval.Tail tail;
    final long askedMs;
    try {
      tail =
          GSON.fromJson(
              client.get(endpoint, "/v1/latency/tail?after=" + lastCommit),
              NodeInterval.Tail.class);
      askedMs = System.currentTimeMillis();
      page = client.get(endpoint, "/v1/latency?after=" + lastEvent);
      problem = "";
    } catch (final IOException e) {
      problem = AdminClient.describe(e);
      return Optional.empty();
    }

    if (isKnown && page.get("startedMs").getAsLong() != startedMs) {
      // The node has restarted, which resets its histograms and event numbers.
      begin(page.get("startedMs").getAsLong());
      return read();
    }
    final long nodeMs = page.get("nowMs").getAsLong();
    // The clocks are taken to agree, unless the node's time lies outside the request.
    final long leadMs =
        Math.max(0, nodeMs - System.currentTimeMillis()) + Math.min(0, nodeMs - askedMs);
    final boolean isFirst = !isKnown;
    final Map<Stage, Histogram> now = histograms(page.getAsJsonObject("stages"));
    final List<LatencyEvent> latencyEvents = latencyEvents(page);
    final NodeInterval interval =
        new NodeInterval(
            page.get("node").getAsInt(),
            readMs,
            nodeMs,
            page.get("missed").getAsLong() - missed,
            difference(now, totals),
            latencyEvents,
            tail,
            1000 * leadMs);
    tail.commits().forEach(each -> lastCommit = Math.max(lastCommit, each.number()));
    isKnown = true;
    startedMs = page.get("startedMs").getAsLong();
    readMs = interval.endMs();
    missed = page.get("missed").getAsLong();
    totals = now;
    if (!latencyEvents.isEmpty()) {
      lastEvent = latencyEvents.get(latencyEvents.size() - 1).number();
    }
    return isFirst ? Optional.empty() : Optional.of(interval);
  }

  private void begin(final long newStartMs) {
    startedMs = newStartMs;
    readMs = newStartMs;
    missed = 0;
    lastEvent = 0;
    lastCommit = 0;
    totals = Map.of();
  }

  private static Map<Stage, Histogram> difference(
      final Map<Stage, Histogram> now, final Map<Stage, Histogram> before) {
    final Map<Stage, Histogram> difference = new EnumMap<>(Stage.class);
    now.forEach(
        (stage, total) -> {
          final Histogram rest = total.copy();
          if (before.containsKey(stage)) {
            rest.subtract(before.get(stage));
          }
          if (rest.getTotalCount() > 0) {
            difference.put(stage, rest);
          }
        });
    return difference;
  }

  private static Map<Stage, Histogram> histograms(final JsonObject stages) {
    final Map<Stage, Histogram> histograms = new EnumMap<>(Stage.class);
    stages
        .entrySet()
        .forEach(
            e ->
                histograms.put(
                    Stage.of(e.getKey()), LatencyStats.decode(e.getValue().getAsString())));
    return histograms;
  }

  private static List<LatencyEvent> latencyEvents(final JsonObject page) {
    final List<LatencyEvent> latencyEvents = new ArrayList<>();
    for (final JsonElement element : page.getAsJsonArray("events")) {
      final JsonObject each = element.getAsJsonObject();
      latencyEvents.add(
          new LatencyEvent(
              each.get("number").getAsLong(),
              LatencyEvent.Kind.of(each.get("kind").getAsString()),
              each.get("startUs").getAsLong(),
              each.get("durationUs").getAsLong(),
              each.get("detail").getAsLong(),
              each.get("description").getAsString()));
    }
    return latencyEvents;
  }
}
