package io.synod.cli.status;

import static io.synod.cli.Table.left;
import static io.synod.cli.Table.right;

import io.synod.cli.AdminClient;
import io.synod.cli.AdminOptions;
import io.synod.cli.ClusterOptions;
import io.synod.cli.Json;
import io.synod.cli.Table;
import io.synod.cli.Terminal;
import io.synod.codec.frame.DropReason;
import io.synod.net.protocol.Endpoint;
import io.synod.paxos.Ballot;
import io.synod.server.internal.replica.membership.ClusterHealth;
import io.synod.server.internal.runtime.metrics.Metric;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.time.Instant;
import java.time.LocalTime;
import java.time.ZoneId;
import java.time.temporal.ChronoUnit;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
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
 * {@code synod status}: shows a {@link Verdict} on the cluster, a table of all nodes including
 * those that are down, and their warnings.
 */
@Command(
    name = "status",
    description = {
      "Says whether the cluster is healthy, degraded or unavailable, and shows every current"
          + " member, which it finds through the given nodes.",
      "The exit code is 0 if all members are ready, 3 if a node leads but a member is down or"
          + " not ready or lacks contact with a voter, and 4 if no node leads."
    },
    exitCodeList = {
      "0:healthy",
      "1:the state is unknown; the reason is printed",
      "2:invalid arguments",
      "3:degraded",
      "4:unavailable"
    })
public final class StatusCommand implements Callable<Integer> {
  private static final long WATCH_INTERVAL_MS = 1_000;
  private static final long ELECTION_POLL_MS = 200;
  private static final long ELECTION_WAIT_NS = TimeUnit.SECONDS.toNanos(3);
  private static final String CLEAR_SCREEN = "\033[H\033[J";

  /**
   * The setting that differs between two nodes if one drops the other's messages for this reason.
   */
  private static final Map<DropReason, String> MISMATCHES =
      new TreeMap<>(
          Map.of(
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

  @Mixin private ClusterOptions.Positional cluster;
  @Mixin private AdminOptions admin;

  @Option(names = "--json", description = "Print the verdict and every setting and metric as JSON.")
  private boolean json;

  @Option(
      names = "--watch",
      description = "Repeat every second until Ctrl-C. With --json, print one line each time.")
  private boolean watch;

  @Override
  public Integer call() throws InterruptedException {
    final Set<Endpoint> seeds = new LinkedHashSet<>(cluster.adminEndpoints());
    final AdminClient client = admin.client(cluster.config());
    final PrintWriter out = spec.commandLine().getOut();
    List<Endpoint> members = List.of();
    while (true) {
      // The members of the last round lead to the cluster after the given nodes have stopped.
      final Set<Endpoint> known = new LinkedHashSet<>(seeds);
      known.addAll(members);
      final ClusterFinder finder = new ClusterFinder(client, List.copyOf(known));
      members = finder.adminApis();
      final List<NodeStatus> nodes =
          watch ? NodeStatus.of(client, members) : fetchSettled(finder, members);
      final Optional<ClusterHealth> health = finder.health(nodes);
      final Verdict verdict = Verdict.of(nodes, health);
      out.print(json ? json(verdict, health, nodes) : text(verdict, nodes));
      // This also flushes. An error means that the reader of a pipe has gone.
      if (out.checkError() || !watch) {
        return verdict.state().exitCode;
      }
      Thread.sleep(WATCH_INTERVAL_MS);
    }
  }

  /**
   * Waits for the end of an election, and for the first contact with a node that has just started.
   */
  private static List<NodeStatus> fetchSettled(
      final ClusterFinder finder, final List<Endpoint> endpoints) throws InterruptedException {
    List<NodeStatus> nodes = NodeStatus.of(finder.client(), endpoints);
    final long deadlineNs = System.nanoTime() + ELECTION_WAIT_NS;
    while (isSettling(finder, nodes) && System.nanoTime() - deadlineNs < 0) {
      Thread.sleep(ELECTION_POLL_MS);
      nodes = NodeStatus.of(finder.client(), endpoints);
    }
    return nodes;
  }

  private static boolean isSettling(final ClusterFinder finder, final List<NodeStatus> nodes) {
    if (NodeStatus.leaderId(nodes) < 0) {
      return nodes.stream().anyMatch(NodeStatus::isReady);
    }
    return finder.health(nodes).filter(health -> !health.brokenLinks().isEmpty()).isPresent();
  }

  private String json(
      final Verdict verdict, final Optional<ClusterHealth> health, final List<NodeStatus> nodes) {
    final Map<String, Object> fields = new LinkedHashMap<>();
    fields.put("verdict", verdict.state().toString());
    fields.put("reason", verdict.reason());
    fields.put("tolerance", health.map(ClusterHealth::tolerance).orElse(-1));
    fields.put("canTakeOver", health.map(ClusterHealth::candidates).orElse(List.of()));
    fields.put("timeMs", System.currentTimeMillis());
    fields.put("nodes", nodes.stream().map(StatusCommand::fields).toList());
    return watch ? Json.line(fields) + System.lineSeparator() : Json.text(fields);
  }

  private String text(final Verdict verdict, final List<NodeStatus> nodes) {
    final StringWriter text = new StringWriter();
    final PrintWriter out = new PrintWriter(text);
    if (watch && Terminal.columns() > 0) {
      out.print(CLEAR_SCREEN);
    }
    final boolean hasWarnings = nodes.stream().anyMatch(node -> !node.warnings().isEmpty());
    out.println(verdict + (hasWarnings ? "; see the warnings below" : ""));
    print(nodes, out);
    printRecovering(nodes, out);
    printDurability(nodes, out);
    printHistory(nodes, out);
    printArchive(nodes, out);
    if (watch) {
      out.println("as of " + LocalTime.now(ZoneId.systemDefault()).truncatedTo(ChronoUnit.SECONDS));
      out.println();
    }
    return text.toString();
  }

  static void print(final List<NodeStatus> nodes, final PrintWriter out) {
    final Table table =
        new Table(
            left("node", 20),
            left("id", 4),
            left("role", 19),
            left("ballot", 9),
            right("chosen", 12),
            right("applied", 12),
            right("in flight", 9),
            right("elections", 9),
            right("sent MiB", 8),
            right("snapshot", 12),
            right("retained", 8),
            right("journal MiB", 11));
    for (final NodeStatus node : nodes) {
      if (!node.isUp()) {
        table.note(node.endpoint(), node.settings().getOrDefault("node.id", "-"), node.problem());
        continue;
      }
      table.row(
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
      noteLag(table, node);
      if (node.isUp() && !node.isReady() && !node.warnings().contains(node.notReadyReason())) {
        table.note(node.endpoint(), node.notReadyReason());
      }
      node.warnings().forEach(w -> table.note(node.endpoint(), w));
      if (node.metric(Metric.LEADER_ID) < 0) {
        MISMATCHES.forEach((reason, setting) -> noteMismatch(table, node, reason, setting));
        noteMismatch(table, node, DropReason.FOREIGN_CONFIGURATION, differing(nodes));
      }
      final long differed = node.metric(Metric.PEER_DIVERGED_INSTANCE);
      if (differed > 0 && !haveAgreedSince(nodes, differed)) {
        table.note(
            node.endpoint(),
            "found that another node had diverged at instance "
                + differed
                + ": its log names that node");
      }
    }
    out.print(table);
  }

  /** A node that has diverged stops, so a repair is complete only when every node is up. */
  private static boolean haveAgreedSince(final List<NodeStatus> nodes, final long instance) {
    return nodes.stream().allMatch(NodeStatus::isUp)
        && nodes.stream()
            .filter(node -> node.metric(Metric.STATE_HASHES) > 0)
            .allMatch(node -> node.metric(Metric.STATE_AGREED_INSTANCE) >= instance);
  }

  /** An observer does not vote, so nothing else shows that it is lagging or partitioned. */
  private static void noteLag(final Table table, final NodeStatus node) {
    if (node.isUp() && node.kind().equals("observer")) {
      table.note(
          node.endpoint(),
          String.format(
              Locale.ROOT,
              "lags by %,d instances and last heard the leader %,d ms ago",
              node.metric(Metric.LAG_INSTANCES),
              TimeUnit.NANOSECONDS.toMillis(node.metric(Metric.LEADER_SILENCE_NANOSECONDS))));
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
    return names.isEmpty() ? "list of members or backup" : names;
  }

  /** Explains why a node may have no leader although the other nodes are running. */
  private static void noteMismatch(
      final Table table, final NodeStatus node, final DropReason reason, final String setting) {
    final long dropped = node.metrics().getOrDefault(Metric.PEER_MESSAGES_DROPPED.key(reason), 0L);
    if (dropped > 0) {
      table.note(
          node.endpoint(),
          String.format(
              Locale.ROOT,
              "has dropped %,d messages from nodes with a different %s: its log names them",
              dropped,
              setting));
    }
  }

  /** Prints the weakest level, because the nodes differ while the level is being changed. */
  static void printDurability(final List<NodeStatus> nodes, final PrintWriter out) {
    final List<String> levels =
        nodes.stream().map(node -> node.settings().get("durability")).toList();
    if (levels.contains("replicated")) {
      out.println("durability: replicated, so a power loss on several hosts can lose commands");
    } else if (levels.contains("durable")) {
      out.println("durability: durable");
    }
  }

  static void printHistory(final List<NodeStatus> nodes, final PrintWriter out) {
    for (final NodeStatus node : nodes) {
      if (node.isUp() && node.metric(Metric.HISTORY_SIZE_BYTES) >= 0) {
        out.printf(
            Locale.ROOT,
            "history of node %s (%,d MiB): the state %s%n",
            node.settings().getOrDefault("node.id", "?"),
            node.metric(Metric.HISTORY_SIZE_BYTES) >> 20,
            describeHistory(node));
      }
    }
  }

  private static String describeHistory(final NodeStatus node) {
    final long instance = node.metric(Metric.HISTORY_START_INSTANCE);
    if (instance < 0) {
      return "cannot be rebuilt from these files at present";
    }
    return instance == 0
        ? "can be rebuilt from the beginning"
        : "can be rebuilt from the snapshot of instance " + instance + ", " + historyTime(node);
  }

  private static String historyTime(final NodeStatus node) {
    return Instant.EPOCH
        .plusNanos(node.metric(Metric.HISTORY_START_TIME_NANOSECONDS))
        .truncatedTo(ChronoUnit.SECONDS)
        .toString();
  }

  /** Prints the worst view, because a partitioned node sees no lag. */
  static void printArchive(final List<NodeStatus> nodes, final PrintWriter out) {
    nodes.stream()
        .filter(node -> node.metrics().containsKey(Metric.ARCHIVE_INSTANCE.key()))
        .max(Comparator.comparingLong(node -> node.metric(Metric.ARCHIVE_LAG_NANOSECONDS)))
        .ifPresent(
            node ->
                out.printf(
                    Locale.ROOT,
                    "archive: through instance %d, lags by %,d instances and %,.1f s, unacknowledged gaps: %d%n",
                    node.metric(Metric.ARCHIVE_INSTANCE),
                    node.metric(Metric.ARCHIVE_LAG_INSTANCES),
                    node.metric(Metric.ARCHIVE_LAG_NANOSECONDS) / 1e9,
                    node.metric(Metric.ARCHIVE_GAPS)));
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
        "recovering (excluded from elections) because of possibly lost votes: "
            + (ids.size() == 1 ? "node " : "nodes ")
            + String.join(", ", ids));
    out.println(
        NodeStatus.leaderId(nodes) >= 0
            ? "the leader brings them up to date, and then they take part again"
            : "if no leader is elected, too few other nodes are left: see synod unsafe-recover --help");
  }

  private static String role(final NodeStatus node) {
    final String kind = node.kind().equals("server") ? "" : node.kind();
    if (!node.isCurrent()) {
      return kind.isEmpty() ? "stale" : kind + ", stale";
    }
    if (node.metric(Metric.IS_RECOVERING_VOTES) == 1) {
      return kind.isEmpty() ? "recovering" : kind + ", recovering";
    }
    if (node.metric(Metric.IS_LEADER) == 1) {
      return kind.isEmpty() ? "leader" : kind + ", leader";
    }
    if (!kind.isEmpty()) {
      return kind;
    }
    if (Long.toString(node.metric(Metric.LEADER_ID)).equals(node.settings().get("node.id"))) {
      return "taking over";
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
    fields.put("ready", node.isReady());
    if (node.isUp()) {
      fields.put("notReadyReason", node.notReadyReason());
      fields.put("role", node.kind());
      final long start = node.metric(Metric.HISTORY_START_INSTANCE);
      fields.put("historyStartInstance", start);
      if (start > 0) {
        fields.put("historyStartTime", historyTime(node));
      }
      fields.put("settings", node.settings());
      fields.put("metrics", node.metrics());
      fields.put("warnings", node.warnings());
    } else {
      fields.put("problem", node.problem());
    }
    return fields;
  }
}
