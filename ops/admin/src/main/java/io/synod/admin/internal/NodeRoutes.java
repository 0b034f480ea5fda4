package io.synod.admin.internal;

import static io.synod.admin.internal.JsonResponses.put;
import static org.eclipse.jetty.http.HttpStatus.ACCEPTED_202;
import static org.eclipse.jetty.http.HttpStatus.CONFLICT_409;
import static org.eclipse.jetty.http.HttpStatus.OK_200;
import static org.eclipse.jetty.http.HttpStatus.SERVICE_UNAVAILABLE_503;

import io.synod.server.common.Membership;
import io.synod.server.common.MembershipChangeException;
import io.synod.server.internal.latency.ThreadProbe;
import io.synod.server.internal.node.admin.AdminResponse;
import io.synod.server.internal.node.admin.AdminSource;
import io.synod.server.internal.replica.membership.ChangeRequest;
import java.io.IOException;
import java.io.InputStream;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Supplier;

/**
 * The routes below {@code /v1}, which read a node's status and operate its cluster. {@code
 * openapi.yaml} describes each of them.
 */
final class NodeRoutes {
  private static final Duration HASH_TIMEOUT = Duration.ofSeconds(10);
  private static final Duration FULL_HASH_TIMEOUT = Duration.ofMinutes(15);
  private static final Duration SNAPSHOT_TIMEOUT = Duration.ofSeconds(5);
  private static final Duration TRANSFER_TIMEOUT = Duration.ofSeconds(30);
  private static final Duration MEMBERS_TIMEOUT = Duration.ofSeconds(35);
  private static final Executor STALL_CHECK =
      CompletableFuture.delayedExecutor(250, TimeUnit.MILLISECONDS, Runnable::run);

  private CompletableFuture<Long> snapshot;

  void addTo(final Routes routes) {
    routes.get("/v1/openapi.yaml", Access.PUBLIC, NodeRoutes::describe);
    routes.get("/metrics", Access.READ, new MetricsEndpoint());
    routes.get("/v1/status", Access.READ, NodeRoutes::status);
    routes.get("/v1/latency", Access.READ, NodeRoutes::latency);
    routes.get("/v1/latency/tail", Access.READ, NodeRoutes::tail);
    routes.get("/v1/latency/recent", Access.READ, NodeRoutes::recentLatency);
    routes.get("/v1/members", Access.READ, NodeRoutes::listMembers);
    routes.post("/v1/members", NodeRoutes::changeMembers);
    routes.post("/v1/leader", NodeRoutes::transfer);
    routes.post("/v1/snapshot", this::takeSnapshot);
    routes.get("/v1/state-hash", Access.ADMIN, NodeRoutes::stateHash);
  }

  private static void describe(final AdminExchange exchange) throws IOException {
    try (InputStream text = NodeRoutes.class.getResourceAsStream("openapi.yaml")) {
      exchange.send(
          new AdminResponse(
              OK_200, Map.of("Content-Type", "application/yaml"), text.readAllBytes()));
    }
  }

  private static void status(final AdminExchange exchange) {
    exchange.sendJson(
        OK_200,
        json -> {
          StatusJson.status(json, exchange.node());
          json.name("isAdminToken").value(exchange.hasAdminToken());
        });
  }

  private static void latency(final AdminExchange exchange) {
    final long after = exchange.after();
    exchange.sendJson(OK_200, json -> StatusJson.latency(json, exchange.node(), after));
  }

  private static void tail(final AdminExchange exchange) {
    final long after = exchange.after();
    exchange.sendJson(
        OK_200,
        json -> {
          put(json, "commits", exchange.node().slowCommits(after));
          put(json, "threadCpuNs", ThreadProbe.cpuNsByName());
        });
  }

  private static void recentLatency(final AdminExchange exchange) {
    final long afterMs = exchange.after();
    exchange.sendJson(
        OK_200, json -> put(json, "intervals", exchange.node().recentLatency(afterMs)));
  }

  private static void listMembers(final AdminExchange exchange) {
    final AdminSource node = exchange.node();
    if (exchange.query() == null) {
      exchange.sendLater(
          watched(node, node::membership),
          MEMBERS_TIMEOUT,
          membership -> json -> MembersJson.members(json, node, membership),
          NodeRoutes::unavailable);
    } else if (exchange.query().equals("probe=false")) {
      exchange.sendJson(OK_200, json -> MembersJson.members(json, node, node.knownMembership()));
    } else {
      throw new BadRequestException(
          "the only parameter of GET /v1/members is probe=false; use POST for a change");
    }
  }

  private static void changeMembers(final AdminExchange exchange) {
    final AdminSource node = exchange.node();
    final ChangeRequest request = ChangeJson.parse(exchange.body());
    if (node.isStale()) {
      // The request has not reached the thread, so the caller may safely try another node.
      exchange.send(
          MembersJson.failure(
              node,
              new MembershipChangeException(
                  MembershipChangeException.Reason.NOT_LEADER,
                  AdminSource.ANY,
                  describeStale(node))));
      return;
    }
    exchange.sendLater(
        watch(node, node.changeMembership(request)),
        MEMBERS_TIMEOUT,
        membership -> json -> MembersJson.members(json, node, membership),
        error ->
            MembersJson.failure(
                node,
                error instanceof MembershipChangeException failure
                    ? failure
                    : new MembershipChangeException(
                        MembershipChangeException.Reason.OUTCOME_UNKNOWN,
                        AdminSource.ANY,
                        "the node did not answer, so the outcome is unknown: repeat the same"
                            + " request")));
  }

  private static void transfer(final AdminExchange exchange) {
    final JsonFields body = exchange.body();
    final int transferee = body.has("leader") ? body.count("leader") : AdminSource.ANY;
    body.rejectOthers();
    if (transferee != AdminSource.ANY) {
      final Membership known = exchange.node().knownMembership();
      if (transferee == known.leaderId()) {
        exchange.sendJson(OK_200, json -> json.name("leader").value(transferee));
        return;
      }
      final Membership.Role role =
          known.member(transferee).map(Membership.Member::role).orElse(null);
      if (role != Membership.Role.SERVER) {
        exchange.send(
            JsonResponses.error(
                CONFLICT_409,
                "node "
                    + transferee
                    + " cannot lead, because it is not a "
                    + (role == null ? "member" : "server")
                    + ": choose a server from synod members list"));
        return;
      }
    }
    exchange.sendLater(
        watched(exchange.node(), () -> exchange.node().transferLeadership(transferee)),
        TRANSFER_TIMEOUT,
        leader -> json -> json.name("leader").value(leader),
        NodeRoutes::unavailable);
  }

  private void takeSnapshot(final AdminExchange exchange) {
    exchange.body().rejectOthers();
    exchange.sendLater(
        snapshot(exchange.node()),
        SNAPSHOT_TIMEOUT,
        instance -> json -> json.name("instance").value(instance),
        error ->
            error instanceof TimeoutException
                ? JsonResponses.response(ACCEPTED_202, json -> {})
                : unavailable(error));
  }

  /** Returns the snapshot in progress, or starts one. A large state can take minutes to write. */
  private synchronized CompletableFuture<Long> snapshot(final AdminSource node) {
    if (snapshot == null || snapshot.isDone()) {
      snapshot = unlessStale(node, node::takeSnapshot);
    }
    return snapshot;
  }

  private static void stateHash(final AdminExchange exchange) {
    final AdminSource node = exchange.node();
    final boolean isFull = exchange.query() != null;
    if (isFull && !exchange.query().equals("full=true")) {
      throw new BadRequestException("the only parameter of GET /v1/state-hash is full=true");
    }
    exchange.sendLater(
        watched(node, isFull ? node::fullStateHash : node::stateHash),
        isFull ? FULL_HASH_TIMEOUT : HASH_TIMEOUT,
        hash -> json -> StatusJson.stateHash(json, hash),
        error ->
            error instanceof TimeoutException
                ? JsonResponses.error(
                    SERVICE_UNAVAILABLE_503,
                    "the node is saving, loading or hashing its state: try again later")
                : unavailable(error));
  }

  /** Makes a request of the node's thread, unless that thread is blocked. */
  private static <T> CompletableFuture<T> unlessStale(
      final AdminSource node, final Supplier<CompletableFuture<T>> request) {
    return node.isStale()
        ? CompletableFuture.failedFuture(new IllegalStateException(describeStale(node)))
        : request.get();
  }

  private static <T> CompletableFuture<T> watched(
      final AdminSource node, final Supplier<CompletableFuture<T>> request) {
    return unlessStale(node, () -> watch(node, request.get()));
  }

  /** Fails a pending request once the node's thread is blocked. */
  private static <T> CompletableFuture<T> watch(
      final AdminSource node, final CompletableFuture<T> result) {
    failOnceStale(node, result);
    return result;
  }

  private static void failOnceStale(final AdminSource node, final CompletableFuture<?> result) {
    if (node.isStale()) {
      result.completeExceptionally(new IllegalStateException(describeStale(node)));
    } else if (!result.isDone()) {
      STALL_CHECK.execute(() -> failOnceStale(node, result));
    }
  }

  private static String describeStale(final AdminSource node) {
    return "the node cannot answer, because it " + node.notReadyReason();
  }

  private static AdminResponse unavailable(final Throwable error) {
    return JsonResponses.error(
        SERVICE_UNAVAILABLE_503,
        error instanceof TimeoutException
            ? "the node did not answer in time"
            : String.valueOf(error.getMessage()));
  }
}
