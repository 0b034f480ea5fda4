package io.synod.cli.status;

import io.synod.server.internal.replica.membership.ClusterHealth;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;

/**
 * The state of a cluster in one line, as {@code synod status} derives it from the nodes' answers.
 *
 * @param reason says who leads, and what is wrong with each node that is down or not ready.
 */
record Verdict(State state, String reason) {
  /** The states of a cluster, each with the command's exit code. */
  enum State {
    /** A node leads, and every member is ready. */
    HEALTHY(0),
    /** No node gave its status for a reason that lies with the caller, such as a wrong token. */
    UNKNOWN(1),
    /** A node leads, but a member is down or not ready. */
    DEGRADED(3),
    /** No node knows a leader, so the cluster accepts no commands. */
    UNAVAILABLE(4);

    final int exitCode;

    State(final int exitCode) {
      this.exitCode = exitCode;
    }

    @Override
    public String toString() {
      return name().toLowerCase(Locale.ROOT);
    }
  }

  /**
   * Words the verdict.
   *
   * @param health is empty if no node has told its configuration.
   */
  static Verdict of(final List<NodeStatus> nodes, final Optional<ClusterHealth> health) {
    // A removed node may answer for a while, but the cluster does not need it.
    final List<NodeStatus> members =
        nodes.stream().filter(node -> !node.kind().equals("removed")).toList();
    if (nodes.stream().allMatch(node -> node.kind().isEmpty())) {
      final NodeStatus refusing =
          nodes.stream().filter(NodeStatus::isRefusal).findFirst().orElse(null);
      if (refusing != null) {
        return new Verdict(State.UNKNOWN, refusing.endpoint() + ": " + refusing.problem());
      }
    }
    final List<NodeStatus> unready = members.stream().filter(node -> !node.isReady()).toList();
    final long leader = NodeStatus.leaderId(members);
    if (leader < 0) {
      final long up = members.stream().filter(NodeStatus::isRunning).count();
      return new Verdict(
          State.UNAVAILABLE,
          "no leader, and "
              + count(up, members)
              + " running"
              + problems(members.stream().filter(node -> !node.isUp()).toList()));
    }
    final String summary =
        String.format(
            "node %s leads, and %s ready", leader, count(members.size() - unready.size(), members));
    // The nodes' own words are more exact than the model's, and cover addresses that are no
    // members.
    final List<String> others =
        health
            .map(each -> unready.isEmpty() ? each.problems() : each.brokenLinks())
            .orElse(List.of());
    final String problems =
        problems(unready) + others.stream().map(each -> "; " + each).collect(Collectors.joining());
    return new Verdict(
        problems.isEmpty() ? State.HEALTHY : State.DEGRADED,
        summary + problems + health.map(each -> "; " + each.describeTolerance()).orElse(""));
  }

  @Override
  public String toString() {
    return state + ": " + reason;
  }

  private static String count(final long count, final List<NodeStatus> members) {
    return count + " of " + members.size() + " members are";
  }

  /** Describes each node after a semicolon. Nodes that wait for the same thing share one entry. */
  private static String problems(final List<NodeStatus> nodes) {
    final Map<String, List<NodeStatus>> groups = new LinkedHashMap<>();
    for (final NodeStatus node : nodes) {
      final boolean isWaiting = node.isRunning() && !node.isUp();
      groups
          .computeIfAbsent(isWaiting ? node.problem() : describe(node), key -> new ArrayList<>())
          .add(node);
    }
    final StringBuilder text = new StringBuilder();
    for (final List<NodeStatus> group : groups.values()) {
      text.append("; ");
      group.subList(0, group.size() - 1).forEach(node -> text.append(node.endpoint()).append(", "));
      text.append(describe(group.get(group.size() - 1)));
    }
    return text.toString();
  }

  private static String describe(final NodeStatus node) {
    if (!node.kind().isEmpty()) {
      return "node " + node.settings().getOrDefault("node.id", "?") + " " + node.notReadyReason();
    }
    return node.endpoint()
        + (node.answer() == NodeStatus.Answer.DOWN ? " is " : ": ")
        + node.problem();
  }
}
