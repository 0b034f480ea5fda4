package io.synod.admin.internal;

import static io.synod.admin.internal.JsonResponses.put;

import com.google.gson.stream.JsonWriter;
import io.synod.server.common.StateHash;
import io.synod.server.internal.config.Setting;
import io.synod.server.internal.latency.LatencyEvent;
import io.synod.server.internal.latency.LatencyStats;
import io.synod.server.internal.latency.Stage;
import io.synod.server.internal.node.admin.AdminSource;
import java.io.IOException;
import java.util.HexFormat;
import java.util.Map;

/** Writes the responses that describe one node: its status, its state hash and its latencies. */
final class StatusJson {
  private StatusJson() {}

  static void status(final JsonWriter json, final AdminSource node) throws IOException {
    final Map<String, String> settings = node.settings();
    // The console polls these two long maps, for which Gson's binding would leave more garbage.
    json.name("settings").beginObject();
    for (final Map.Entry<String, String> setting : settings.entrySet()) {
      json.name(setting.getKey()).value(setting.getValue());
    }
    json.endObject();
    json.name("metrics").beginObject();
    for (final Map.Entry<String, Long> metric : node.metrics().entrySet()) {
      json.name(metric.getKey()).value(metric.getValue().longValue());
    }
    json.endObject();
    put(json, "warnings", node.warnings());
    json.name("role").value(role(node, nodeId(settings)));
    json.name("failure").value(node.failure());
    final String notReadyReason = node.notReadyReason();
    json.name("ready").value(notReadyReason.isEmpty());
    json.name("notReadyReason").value(notReadyReason);
    json.name("stale").value(node.isStale());
    json.name("startedMs").value(node.startedMs());
  }

  static void stateHash(final JsonWriter json, final StateHash hash) throws IOException {
    json.name("appliedThrough").value(hash.appliedThrough());
    json.name("stateHash").value(HexFormat.of().toHexDigits(hash.hash()));
    json.name("hashVersion").value(hash.hashVersion());
  }

  static void latency(final JsonWriter json, final AdminSource node, final long afterEvent)
      throws IOException {
    final LatencyStats stats = node.latency(afterEvent);
    json.name("node").value(nodeId(node.settings()));
    json.name("startedMs").value(stats.startedMs());
    json.name("nowMs").value(stats.nowMs());
    json.name("missed").value(stats.missed());
    json.name("stages").beginObject();
    for (final Map.Entry<Stage, String> stage : stats.stages().entrySet()) {
      json.name(stage.getKey().label()).value(stage.getValue());
    }
    json.endObject();
    json.name("events").beginArray();
    for (final LatencyEvent event : stats.latencyEvents()) {
      json.beginObject();
      json.name("number").value(event.number());
      json.name("kind").value(event.kind().label());
      json.name("startUs").value(event.startUs());
      json.name("durationUs").value(event.durationUs());
      json.name("detail").value(event.detail());
      json.name("description").value(event.description());
      json.endObject();
    }
    json.endArray();
  }

  static int nodeId(final Map<String, String> settings) {
    return Integer.parseInt(settings.getOrDefault("node.id", "0"));
  }

  static String role(final AdminSource node, final int id) {
    return node.knownMembership()
        .member(id)
        .map(self -> Setting.format(self.role()))
        .orElse("removed");
  }
}
