package io.synod.admin.internal;

import static io.synod.admin.internal.JsonResponses.put;
import static org.eclipse.jetty.http.HttpStatus.OK_200;
import static org.eclipse.jetty.http.HttpStatus.SERVICE_UNAVAILABLE_503;

import io.synod.server.internal.node.admin.AdminSource;
import io.synod.server.internal.runtime.NodeEvent;
import java.util.List;

/**
 * The liveness and readiness probes, and the node's recent events. None of them waits for the
 * node's thread. The probes also answer before there is a node, so that a supervisor does not
 * restart a process that reads a long journal or waits to join.
 */
final class HealthRoutes {
  private volatile String reasonWithoutNode = "is starting";

  void addTo(final Routes routes) {
    routes.get("/health", Access.PUBLIC, HealthRoutes::health);
    routes.get("/ready", Access.PUBLIC, this::ready);
    routes.get("/v1/events", Access.READ, HealthRoutes::events);
  }

  /** Sets the reason that {@code /ready} gives while there is no node. */
  void notReady(final String reason) {
    reasonWithoutNode = reason;
  }

  String reasonWithoutNode() {
    return reasonWithoutNode;
  }

  private static void health(final AdminExchange exchange) {
    final AdminSource node = exchange.node();
    answer(exchange, "live", node == null ? "" : node.notLiveReason());
  }

  private void ready(final AdminExchange exchange) {
    final AdminSource node = exchange.node();
    answer(exchange, "ready", node == null ? reasonWithoutNode : node.notReadyReason());
  }

  private static void answer(
      final AdminExchange exchange, final String field, final String reason) {
    exchange.sendJson(
        reason.isEmpty() ? OK_200 : SERVICE_UNAVAILABLE_503,
        json -> json.name(field).value(reason.isEmpty()).name("reason").value(reason));
  }

  private static void events(final AdminExchange exchange) {
    final List<NodeEvent> events = exchange.node().events(exchange.after());
    exchange.sendJson(OK_200, json -> put(json, "events", events));
  }
}
