package io.synod.cli.internal.status;

import io.synod.cli.internal.AdminClient;
import io.synod.cli.internal.AdminOptions;
import io.synod.cli.internal.ClusterOptions;
import io.synod.cli.internal.Json;
import io.synod.client.internal.protocol.Endpoint;
import io.synod.codec.internal.frame.DropReason;
import io.synod.paxos.internal.Ballot;
import io.synod.server.internal.metrics.Metric;
import java.io.PrintWriter;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/**
 * {@code synod status}: shows a table of all nodes, including those that are down, and their
 * warnings.
 */
@Command(
    name = "status",
    description = {
      "Shows the status of every current member, which it finds through the given nodes. The exit"
          + " code is 1 if any member is down."
    })
public final class StatusCommand implements Callable<Integer> {
  private static final int SOME_DOWN = 1;
  private static final String FORMAT = "%-22s%-6s%-21s%-9s%14s%14s%11s%11s%10s%14s%10s%13s%n";

  /**
   * The setting that differs between two nodes if one drops the other's messages for this reason.
   */
  private static final Map<DropReason, String> MISMATCHES =
      new TreeMap<>(
          Map.of(
              DropReason.FORGED, "key.file",
              DropReason.FOREIGN_CLUSTER, "cluster.id",
              DropReason.OTHER_DURABILITY, "durability"));

  /** Nodes may drop each other's messages if they differ in one of these settings. */
  private static final List<String> SHARED =
      List.of(
          "application.name",
          "members",
          "quorum.phase1",
          "quorum.phase2",
          "lease.ms",
          "lease.drift.percent",
          "durability",
          "format.version",
          "max.command.length",
          "mtu");

  @Spec private CommandSpec spec;

  @Mixin private ClusterOptions cluster;
  @Mixin private AdminOptions admin;

  @Option(names = "--json", description = "Print every setting and metric as JSON.")
  private boolean json;

  @Override
  public Integer call() throws InterruptedException {
    final List<NodeStatus> nodes = new ArrayList<>();
    final List<Endpoint> seeds = cluster.adminEndpoints();
    final AdminClient client = admin.client(cluster.config());
    for (final Endpoint endpoint : ClusterFinder.adminApis(client, seeds)) {
      nodes.add(NodeStatus.of(client, endpoint));
    }
    final PrintWriter out = spec.commandLine().getOut();
    if (json) {
      out.print(Json.text(Map.of("nodes", nodes.stream().map(StatusCommand::fields).toList())));
    } else {
      print(nodes, out);
      printRecovering(nodes, out);
    }
    return nodes.stream().allMatch(NodeStatus::isUp) ? 0 : SOME_DOWN;
  }

  static void print(final List<NodeStatus> nodes, final PrintWriter out) {
    out.printf(
        Locale.ROOT,
        FORMAT,
        "node",
        "id",
        "role",
        "ballot",
        "chosen",
        "applied",
        "in flight",
        "elections",
        "sent MiB",
        "snapshot",
        "retained",
        "journal MiB");
    for (final NodeStatus node : nodes) {
      if (!node.isUp()) {
        out.printf(
            Locale.ROOT,
            "%-22s%-6s%s%n",
            node.endpoint(),
            node.settings().getOrDefault("node.id", "-"),
            node.problem());
        continue;
      }
      out.printf(
          Locale.ROOT,
          FORMAT,
          node.endpoint(),
          node.settings().getOrDefault("node.id", "?"),
          role(node),
          ballot(node.metric(Metric.BALLOT)),
          node.metric(Metric.CHOSEN_INSTANCE),
          node.kind().endsWith("witness") ? "-" : node.metric(Metric.APPLIED_INSTANCE),
          node.metric(Metric.IN_FLIGHT_INSTANCES),
          node.metric(Metric.ELECTIONS),
          node.metric(Metric.PEER_SENT_BYTES) >> 20,
          node.metric(Metric.SNAPSHOT_INSTANCE),
          node.metric(Metric.SNAPSHOTS_RETAINED),
          node.metric(Metric.JOURNAL_SIZE_BYTES) >> 20);
    }
    for (final NodeStatus node : nodes) {
      printLag(node, out);
      node.warnings().forEach(w -> out.printf(Locale.ROOT, "%-22s%s%n", node.endpoint(), w));
      if (node.metric(Metric.LEADER_ID) < 0) {
        MISMATCHES.forEach((reason, setting) -> printMismatch(node, reason, setting, out));
        printMismatch(node, DropReason.FOREIGN_CONFIGURATION, differing(nodes), out);
      }
      final long differed = node.metric(Metric.PEER_DIVERGED_INSTANCE);
      if (differed > 0) {
        out.printf(
            Locale.ROOT,
            "%-22sfound that another node had diverged at instance %d: its log names that"
                + " node%n",
            node.endpoint(),
            differed);
      }
    }
  }

  /** An observer does not vote, so nothing else shows that it has fallen behind or is cut off. */
  private static void printLag(final NodeStatus node, final PrintWriter out) {
    if (node.isUp() && node.kind().equals("observer")) {
      out.printf(
          Locale.ROOT,
          "%-22slags by %,d instances and last heard the leader %,d ms ago%s%n",
          node.endpoint(),
          node.metric(Metric.LAG_INSTANCES),
          TimeUnit.NANOSECONDS.toMillis(node.metric(Metric.LEADER_SILENCE_NANOSECONDS)),
          node.metric(Metric.IS_UPSTREAM_DOWN) == 1 ? "; its upstream delivers nothing" : "");
    }
  }

  private static String differing(final List<NodeStatus> nodes) {
    final String names =
        SHARED.stream()
            .filter(
                name ->
                    nodes.stream()
                            .map(node -> node.settings().get(name))
                            .filter(Objects::nonNull)
                            .distinct()
                            .count()
                        > 1)
            .collect(Collectors.joining(" and "));
    return names.isEmpty() ? "members" : names;
  }

  /** Explains why a node may have no leader although the other nodes are running. */
  private static void printMismatch(
      final NodeStatus node, final DropReason reason, final String setting, final PrintWriter out) {
    final long dropped = node.metrics().getOrDefault(Metric.PEER_MESSAGES_DROPPED.key(reason), 0L);
    if (dropped > 0) {
      out.printf(
          Locale.ROOT,
          "%-22shas dropped %,d messages from nodes with a different %s: its log names" + " them%n",
          node.endpoint(),
          dropped,
          setting);
    }
  }

  static void printRecovering(final List<NodeStatus> nodes, final PrintWriter out) {
    final List<String> ids =
        nodes.stream()
            .filter(node -> node.metric(Metric.IS_RECOVERING_VOTES) == 1)
            .map(node -> node.settings().getOrDefault("node.id", "?"))
            .toList();
    if (ids.isEmpty()) {
      return;
    }
    out.println(
        "recovering (non-voting) because of possibly lost votes: "
            + (ids.size() == 1 ? "node " : "nodes ")
            + String.join(", ", ids));
    out.println(
        nodes.stream().anyMatch(node -> node.metric(Metric.IS_LEADER) == 1)
            ? "the leader brings them up to date, and then they vote again"
            : "if no leader is elected, too few voting nodes are left: see synod unsafe-recover --help");
  }

  private static String role(final NodeStatus node) {
    final String kind = node.kind().equals("server") ? "" : node.kind();
    if (node.metric(Metric.IS_RECOVERING_VOTES) == 1) {
      return kind.isEmpty() ? "recovering" : kind + ", recovering";
    }
    if (node.metric(Metric.IS_LEADER) == 1) {
      return kind.isEmpty() ? "leader" : kind + ", leader";
    }
    if (!kind.isEmpty()) {
      return kind;
    }
    return node.metric(Metric.LEADER_ID) < 0
        ? "no leader"
        : "follower of " + node.metric(Metric.LEADER_ID);
  }

  private static String ballot(final long ballot) {
    return ballot <= 0 ? "-" : Ballot.format(ballot);
  }

  private static Map<String, Object> fields(final NodeStatus node) {
    final Map<String, Object> fields = new LinkedHashMap<>();
    fields.put("node", node.endpoint().toString());
    fields.put("up", node.isUp());
    if (node.isUp()) {
      fields.put("role", node.kind());
      fields.put("settings", node.settings());
      fields.put("metrics", node.metrics());
      fields.put("warnings", node.warnings());
    } else {
      fields.put("problem", node.problem());
    }
    return fields;
  }
}
