package io.synod.cli.status;

import com.google.gson.JsonObject;
import io.synod.cli.AdminClient;
import io.synod.net.protocol.Endpoint;
import io.synod.server.internal.replica.membership.ClusterHealth.Condition;
import io.synod.server.internal.runtime.metrics.Metric;
import java.io.IOException;
import java.net.http.HttpTimeoutException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.stream.Collectors;

/**
 * A node's response to {@code GET /v1/status}.
 *
 * @param endpoint the address of the node's admin API.
 * @param problem why the node did not answer or has failed, or an empty string if it is running.
 * @param kind the node's role, such as server or observer, or an empty string if it did not answer.
 * @param settings the settings by name, or none if the node did not answer.
 * @param metrics the metrics by name, or none if the node did not answer.
 * @param warnings the current warnings, or none if the node did not answer.
 * @param notReadyReason why the node is not ready, or an empty string if it is or did not answer.
 * @param isStale whether the node's thread is blocked, so that its metrics are out of date.
 * @param answer whether the node answered, or why it did not.
 */
public record NodeStatus(
    Endpoint endpoint,
    String problem,
    String kind,
    Map<String, String> settings,
    Map<String, Long> metrics,
    List<String> warnings,
    String notReadyReason,
    boolean isStale,
    Answer answer) {
  /** The outcome of a request for a node's status, or for the members that it knows. */
  public enum Answer {
    /** The node has answered. It may have failed. */
    RECEIVED,
    /** The process runs but has no node yet, for example before the bootstrap. */
    WAITING,
    /** Nothing accepts connections at the address. */
    DOWN,
    /** No answer has arrived in time. */
    TIMED_OUT,
    /**
     * The request failed although the node may be running, because of a token, a certificate, a
     * host name or another program on the port.
     */
    REFUSED;

    /**
     * These requests do not need the node's thread, so they are unavailable only without a node.
     */
    static Answer of(final IOException error) {
      if (error instanceof AdminClient.UnavailableException) {
        return WAITING;
      }
      if (error instanceof HttpTimeoutException) {
        return TIMED_OUT;
      }
      return AdminClient.isDown(error) ? DOWN : REFUSED;
    }
  }

  /** Fetches a node's status. If the request fails, the result has the reason as its problem. */
  public static NodeStatus of(final AdminClient client, final Endpoint endpoint)
      throws InterruptedException {
    try {
      final JsonObject answer = client.get(endpoint, "/v1/status");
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
          warnings,
          answer.get("notReadyReason").getAsString(),
          answer.get("stale").getAsBoolean(),
          Answer.RECEIVED);
    } catch (final IOException e) {
      return unavailable(endpoint, AdminClient.describe(e), Answer.of(e));
    } catch (final RuntimeException e) {
      return unavailable(endpoint, "is not a Synod node", Answer.REFUSED);
    }
  }

  /**
   * Asks in parallel, so that the answers are of the same moment and dead hosts cost one timeout.
   */
  public static List<NodeStatus> of(final AdminClient client, final List<Endpoint> endpoints)
      throws InterruptedException {
    final List<Callable<NodeStatus>> requests = new ArrayList<>();
    endpoints.forEach(endpoint -> requests.add(() -> of(client, endpoint)));
    final ExecutorService threads = Executors.newCachedThreadPool();
    try {
      final List<NodeStatus> nodes = new ArrayList<>();
      for (final Future<NodeStatus> answer : threads.invokeAll(requests)) {
        nodes.add(answer.get());
      }
      return nodes;
    } catch (final ExecutionException e) {
      throw new IllegalStateException(e.getCause());
    } finally {
      threads.shutdownNow();
    }
  }

  /** Returns the condition of each node that has answered, by id. */
  public static Map<Integer, Condition> conditions(final List<NodeStatus> nodes) {
    final Map<Integer, NodeStatus> byId = new TreeMap<>();
    nodes.forEach(node -> byId.put((int) node.claim().nodeId(), node));
    byId.remove((int) LeaderClaim.NONE);
    final Map<Integer, Condition> conditions = new TreeMap<>();
    byId.forEach((id, node) -> conditions.put(id, node.condition(byId.keySet())));
    return conditions;
  }

  private Condition condition(final Set<Integer> peers) {
    return new Condition(
        isUp() ? notReadyReason : problem,
        peers.stream()
            .filter(id -> metrics.getOrDefault(Metric.PEER_IS_UP.key(id), 1L) == 0)
            .collect(Collectors.toSet()));
  }

  /** Returns whether the node answered and has not failed. */
  public boolean isUp() {
    return problem.isEmpty();
  }

  /** Returns whether the process answered, even if it is still waiting to start its node. */
  boolean isRunning() {
    return isUp() || answer == Answer.WAITING;
  }

  boolean isRefusal() {
    return answer == Answer.REFUSED;
  }

  public boolean isReady() {
    return isUp() && notReadyReason.isEmpty();
  }

  /**
   * Returns whether the node's metrics are recent. A node that has failed or whose thread is
   * blocked reports old values.
   */
  public boolean isCurrent() {
    return isUp() && !isStale;
  }

  /** Returns the value of a metric, or -1 if the node did not report it. */
  public long metric(final Metric metric) {
    return metrics.getOrDefault(metric.key(), -1L);
  }

  /** Returns the id of the leader that the nodes name, or -1. It may not be among them. */
  public static long leaderId(final List<NodeStatus> nodes) {
    return LeaderClaim.leader(nodes.stream().map(NodeStatus::claim).toList());
  }

  /** Returns the leader, if it is among the nodes. */
  public static Optional<NodeStatus> leader(final List<NodeStatus> nodes) {
    final long id = leaderId(nodes);
    return nodes.stream().filter(node -> id >= 0 && node.claim().nodeId() == id).findFirst();
  }

  private LeaderClaim claim() {
    return new LeaderClaim(
        settings.containsKey("node.id")
            ? Long.parseLong(settings.get("node.id"))
            : LeaderClaim.NONE,
        metric(Metric.LEADER_ID),
        metric(Metric.IS_LEADER) == 1,
        metric(Metric.BALLOT),
        isCurrent());
  }

  private static NodeStatus unavailable(
      final Endpoint endpoint, final String problem, final Answer answer) {
    return new NodeStatus(endpoint, problem, "", Map.of(), Map.of(), List.of(), "", false, answer);
  }
}
