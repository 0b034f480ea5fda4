package io.synod.cli.internal.recover;

import com.google.gson.Gson;
import com.google.gson.JsonObject;
import io.synod.cli.internal.AdminClient;
import io.synod.cli.internal.TaskProgress;
import io.synod.cli.internal.UserException;
import io.synod.cli.internal.status.ClusterView;
import io.synod.cli.internal.status.NodeStatus;
import io.synod.client.internal.net.BlockingStream;
import io.synod.client.internal.net.SocketStream;
import io.synod.client.internal.protocol.Endpoint;
import io.synod.client.internal.protocol.Greeting;
import io.synod.client.internal.protocol.Service;
import io.synod.server.common.Membership;
import io.synod.server.internal.config.NodeSettings;
import io.synod.server.internal.control.ControlClient;
import io.synod.server.internal.metrics.Metric;
import java.io.FilterInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintWriter;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;

/**
 * The observers that {@code synod unsafe-promote} turns into a new cluster, as their admin APIs
 * show them.
 *
 * <p>All of them must start from the same snapshot. Each one records the {@link Decision} when it
 * is promoted, and the one that has taken the snapshot is promoted last. A repeated command
 * therefore finds both the decision and its snapshot. Every listed node must answer, because a
 * silent one may be the only one that has recorded a decision.
 */
final class SurvivingSite {
  /** No observer may have heard a leader for this long, which is many election timeouts. */
  private static final long SILENCE_NS = TimeUnit.SECONDS.toNanos(2);

  private static final long APPLY_TIMEOUT_NS = TimeUnit.SECONDS.toNanos(60);
  private static final long POLL_INTERVAL_MS = 100;

  /**
   * The new cluster, as {@code GET /v1/promotion} describes it.
   *
   * @param instance the last instance of the former cluster that the new one holds.
   * @param members the new cluster's members, in the format of the setting.
   */
  record Decision(
      long formerClusterId, long clusterId, long instance, long clusterTimeNs, String members) {}

  private final List<Endpoint> endpoints;
  private final AdminClient client;
  private final PrintWriter out;

  /** The nodes that have yet to be promoted, in ascending order of id. */
  private List<NodeStatus> observers = new ArrayList<>();

  private Membership latest;

  /** The node that has taken the snapshot, or null if an earlier run has asked for it. */
  private NodeStatus source;

  SurvivingSite(final List<Endpoint> endpoints, final AdminClient client, final PrintWriter out) {
    this.endpoints = endpoints;
    this.client = client;
    this.out = out;
  }

  /** Asks all nodes, and returns the decision of an earlier run, or null if there was none. */
  Decision earlierDecision() throws InterruptedException {
    final List<NodeStatus> nodes = statuses(endpoints);
    Decision decision = null;
    for (final NodeStatus node : nodes) {
      final JsonObject record = page(node, "/v1/promotion");
      final Decision own = record.size() == 0 ? null : new Gson().fromJson(record, Decision.class);
      if (own == null) {
        observers.add(node);
      } else if (decision != null && !decision.equals(own)) {
        throw new UserException(
            "the nodes were promoted to different clusters: " + decision + " and " + own);
      } else {
        decision = own;
      }
    }
    if (decision != null && !idsOf(decision).equals(nodes.stream().map(this::id).toList())) {
      throw new UserException(
          "an earlier run has chosen the members " + decision.members() + ": list exactly those");
    }
    return decision;
  }

  /**
   * Checks that the listed nodes are observers of one cluster, that they hear no leader, and that
   * no other member is running. It also waits until they have applied what they hold.
   */
  void checkClusterIsDead() throws InterruptedException {
    final long startNs = System.nanoTime();
    checkRoles();
    while (true) {
      observers = statuses(endpoints);
      final long waitedNs = System.nanoTime() - startNs;
      final NodeStatus hearing =
          observers.stream().min(Comparator.comparingLong(this::silenceNs)).orElseThrow();
      if (silenceNs(hearing) < SILENCE_NS) {
        checkHasNotHeard(hearing, waitedNs);
      } else if (waitedNs > APPLY_TIMEOUT_NS || observers.stream().allMatch(this::hasAppliedAll)) {
        break;
      }
      Thread.sleep(POLL_INTERVAL_MS);
    }
    for (final Membership.Member member : latest.members()) {
      if (observers.stream().noneMatch(node -> id(node) == member.id())) {
        checkIsDown(member);
      }
    }
  }

  void printHoldings() {
    for (final NodeStatus node : observers) {
      out.printf(
          Locale.ROOT,
          "node %d at %s holds instance %d of cluster time %s, and last heard a leader %d s ago%n",
          id(node),
          node.endpoint(),
          node.metric(Metric.APPLIED_INSTANCE),
          Instant.EPOCH.plusNanos(node.metric(Metric.CLUSTER_TIME_NANOSECONDS)),
          TimeUnit.NANOSECONDS.toSeconds(silenceNs(node)));
    }
  }

  /**
   * Has the most advanced observer take a snapshot of everything that it holds.
   *
   * @param clusterId the new cluster's id, or null for the former one plus 1.
   */
  Decision decide(final Long clusterId, final PrintWriter err) throws InterruptedException {
    source =
        observers.stream()
            .max(Comparator.comparingLong(node -> node.metric(Metric.APPLIED_INSTANCE)))
            .orElseThrow();
    final long applied = source.metric(Metric.APPLIED_INSTANCE);
    if (applied < 1) {
      throw new UserException("no observer holds an instance: restore a backup instead");
    }
    long instance = 0;
    try {
      // The node may already be writing an older snapshot.
      while (instance < applied) {
        instance = client.takeSnapshot(source.endpoint(), err);
      }
    } catch (final IOException e) {
      throw failure(source, "took no snapshot", e);
    }
    final String members =
        observers.stream()
            .map(node -> id(node) + "=" + memberOf(node).address())
            .collect(Collectors.joining(","));
    final long former = clusterId(source);
    return new Decision(
        former,
        clusterId != null ? clusterId : former % Long.MAX_VALUE + 1,
        instance,
        statuses(List.of(source.endpoint())).get(0).metric(Metric.CLUSTER_TIME_NANOSECONDS),
        members);
  }

  /** Sends the decision and its snapshot to each node that is still an observer. */
  void promote(final Decision decision) throws InterruptedException {
    if (observers.isEmpty()) {
      return;
    }
    final List<NodeStatus> order = new ArrayList<>(observers);
    source = source != null ? source : holderOf(decision, order);
    order.remove(source);
    order.add(source);
    final String path =
        "/v1/promotion?cluster="
            + decision.clusterId()
            + "&members="
            + URLEncoder.encode(decision.members(), StandardCharsets.UTF_8);
    for (final NodeStatus node : order) {
      try (AdminClient.Download snapshot =
              client.openSnapshot(source.endpoint(), decision.instance());
          TaskProgress progress = new TaskProgress("promoting", snapshot.length())) {
        client.upload(node.endpoint(), path, reporting(snapshot.input(), progress));
      } catch (final IOException e) {
        throw failure(node, "was not promoted", e);
      }
      out.println("node " + id(node) + " is promoted");
    }
  }

  /** Waits until all nodes run in the new cluster and one of them leads, and returns its id. */
  long awaitLeader(final Decision decision, final Duration timeout) throws InterruptedException {
    final long startNs = System.nanoTime();
    while (true) {
      final List<Endpoint> missing = new ArrayList<>();
      long leader = 0;
      for (final Endpoint endpoint : endpoints) {
        final NodeStatus node = NodeStatus.of(client, endpoint);
        if (!node.isUp() || clusterId(node) != decision.clusterId()) {
          missing.add(endpoint);
        } else if (node.metric(Metric.IS_LEADER) == 1) {
          leader = id(node);
        }
      }
      if (leader != 0 && missing.isEmpty()) {
        return leader;
      }
      if (System.nanoTime() - startNs > timeout.toNanos()) {
        throw new UserException(
            missing.isEmpty()
                ? "all nodes are promoted, but none leads yet: see synod status"
                : "all nodes are promoted, but " + missing + " must be started again");
      }
      Thread.sleep(POLL_INTERVAL_MS);
    }
  }

  private void checkRoles() throws InterruptedException {
    for (final NodeStatus node : observers) {
      if (clusterId(node) != clusterId(observers.get(0))) {
        throw new UserException(
            node.endpoint() + " and " + observers.get(0).endpoint() + " are in different clusters");
      }
      final Membership known = membership(node);
      latest = latest == null || known.number() > latest.number() ? known : latest;
    }
    for (final NodeStatus node : observers) {
      final Membership.Member member = memberOf(node);
      if (member == null || member.role() != Membership.Role.OBSERVER) {
        throw new UserException(
            "node " + id(node) + " at " + node.endpoint() + " is not an observer: do not list it");
      }
    }
  }

  /** An observer whose leader died just now is given time to become silent. */
  private void checkHasNotHeard(final NodeStatus node, final long waitedNs) {
    final boolean hasHeard =
        node.metric(Metric.LEADER_ID) > 0 && waitedNs - silenceNs(node) > SILENCE_NS / 2;
    if (hasHeard || waitedNs > APPLY_TIMEOUT_NS) {
      throw new UserException(
          "the cluster is alive, because node "
              + id(node)
              + " still hears a leader: to move it without loss, use synod members promote");
    }
  }

  /** A node greets anybody with its ids, even if it withholds its status. */
  private void checkIsDown(final Membership.Member member) {
    final Endpoint address = Endpoint.parse(member.address());
    final SocketStream stream =
        SocketStream.connect(
            address, Service.MEMBER, Greeting.ANY_NODE, Greeting.ANY_CLUSTER, null);
    try (BlockingStream blocking = new BlockingStream(stream)) {
      blocking.awaitOpen(ControlClient.TIMEOUT_MS);
    } catch (final IOException ignored) {
      // A node that refuses the connection has still greeted.
    }
    final Greeting welcome = stream.welcome();
    if (welcome != null
        && welcome.clusterId() == clusterId(observers.get(0))
        && welcome.nodeId() == member.id()) {
      throw new UserException(
          "the cluster may be alive, because node "
              + member.id()
              + " at "
              + address
              + " is running: stop that node, or add it to --nodes if it is an observer");
    }
  }

  private Membership.Member memberOf(final NodeStatus node) {
    return latest.members().stream().filter(each -> each.id() == id(node)).findAny().orElse(null);
  }

  private NodeStatus holderOf(final Decision decision, final List<NodeStatus> nodes) {
    return nodes.stream()
        .filter(node -> clusterId(node) == decision.formerClusterId())
        .filter(node -> node.metric(Metric.SNAPSHOT_INSTANCE) == decision.instance())
        .findFirst()
        .orElseThrow(
            () ->
                new UserException(
                    "no remaining observer has the snapshot of instance "
                        + decision.instance()
                        + ": replace those observers in the new cluster with synod members replace"));
  }

  /** Returns the statuses in ascending order of id. */
  private List<NodeStatus> statuses(final List<Endpoint> nodes) throws InterruptedException {
    final List<NodeStatus> statuses = new ArrayList<>();
    for (final Endpoint endpoint : nodes) {
      final NodeStatus node = NodeStatus.of(client, endpoint);
      if (!node.isUp()) {
        throw new UserException(
            "every listed node must be running, but " + endpoint + " is not: " + node.problem());
      }
      statuses.add(node);
    }
    statuses.sort(Comparator.comparingInt(this::id));
    return statuses;
  }

  private Membership membership(final NodeStatus node) throws InterruptedException {
    try {
      return ClusterView.probe(client, node.endpoint()).membership();
    } catch (final IOException e) {
      throw failure(node, "did not answer", e);
    }
  }

  private JsonObject page(final NodeStatus node, final String path) throws InterruptedException {
    try {
      return client.get(node.endpoint(), path);
    } catch (final IOException e) {
      throw failure(node, "did not answer", e);
    }
  }

  private static UserException failure(
      final NodeStatus node, final String what, final IOException cause) {
    return new UserException(
        node.endpoint()
            + " "
            + what
            + ": "
            + AdminClient.describe(cause)
            + "; correct that, and repeat the command",
        cause);
  }

  private static InputStream reporting(final InputStream input, final TaskProgress progress) {
    return new FilterInputStream(input) {
      private long total;

      @Override
      public int read(final byte[] bytes, final int offset, final int length) throws IOException {
        final int count = super.read(bytes, offset, length);
        total += Math.max(0, count);
        progress.to(total);
        return count;
      }
    };
  }

  private static List<Integer> idsOf(final Decision decision) {
    return Arrays.stream(decision.members().split(",", -1))
        .map(member -> Integer.valueOf(member.substring(0, member.indexOf('='))))
        .toList();
  }

  private boolean hasAppliedAll(final NodeStatus node) {
    return node.metric(Metric.APPLIED_INSTANCE) >= node.metric(Metric.CHOSEN_INSTANCE);
  }

  private long silenceNs(final NodeStatus node) {
    return node.metric(Metric.LEADER_SILENCE_NANOSECONDS);
  }

  private int id(final NodeStatus node) {
    return Integer.parseInt(node.settings().get(NodeSettings.NODE_ID.name()));
  }

  private static long clusterId(final NodeStatus node) {
    return Long.parseLong(node.settings().get(NodeSettings.CLUSTER_ID.name()));
  }
}
