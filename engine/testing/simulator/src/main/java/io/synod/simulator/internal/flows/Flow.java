package io.synod.simulator.internal.flows;

import io.synod.paxos.Configuration;
import io.synod.paxos.Member;
import io.synod.paxos.Quorums;
import io.synod.paxos.Replica;
import io.synod.paxos.ReplicaSettings;
import io.synod.paxos.Role;
import io.synod.simulator.internal.cluster.Message;
import io.synod.simulator.internal.cluster.SimulatedCluster;
import io.synod.simulator.internal.cluster.SimulatedNetwork;
import io.synod.simulator.internal.cluster.SimulatedNode;
import io.synod.simulator.internal.report.SequenceDiagram;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;

/**
 * The protocol flows that {@code synod trace} prints. Each is a short scripted run of real replicas
 * in the simulator, whose messages are recorded as a sequence diagram.
 */
public enum Flow {
  /** One instance, both phases. */
  BASIC("basic", "Basic Paxos: one instance, both phases", true),
  /** Phase 1 once, then a value. */
  MULTI("multi", "Multi-Paxos, first run: phase 1 once, then Accept for instance I", true),
  /** The next values, without phase 1. */
  MULTI_STEADY(
      "multi-steady",
      "Multi-Paxos, phase 1 skipped: the same leader, instances I + 1 and I + 2",
      true),
  /** The first value on servers, which combine all roles. */
  COLLAPSED(
      "collapsed",
      "Multi-Paxos, roles collapsed: every server is proposer, acceptor and learner",
      false),
  /** The steady leader on servers. */
  COLLAPSED_STEADY(
      "collapsed-steady",
      "Multi-Paxos, roles collapsed, steady leader: one round trip per value, pipelined",
      false),
  /** The leader crashes and a follower takes over. */
  FAILOVER(
      "failover",
      "Failover: the leader crashes, and a follower runs a pre-vote and phase 1",
      false),
  /** Leader recovery finds a gap, and a vote that the new leader does not hold. */
  TAKEOVER_WITH_GAPS(
      "takeover-with-gaps",
      "Leader recovery: the highest-ballot vote is re-proposed, and a gap becomes a no-op",
      false),
  /** A partitioned leader returns without knowing that it has been deposed. */
  DEPOSED_LEADER(
      "deposed-leader",
      "A deposed leader: its proposal is rejected and is never chosen, and it follows",
      false),
  /** Two candidates at once. */
  DUEL("duel", "Two candidates campaign at once: the higher ballot wins", false),
  /** A follower that missed values. */
  LAGGING_FOLLOWER(
      "lagging-follower",
      "Catch-up: a partitioned follower fetches the chosen values that it missed",
      false),

  /** A configuration change that removes the leader. */
  RECONFIGURATION(
      "reconfiguration",
      "Reconfiguration: the leader removes itself, and the next configuration elects its successor",
      false);

  private static final String CLIENT = "Client";
  private static final long LONG_NS = 10_000_000_000L;

  private final String label;
  private final String title;
  private final boolean hasSeparateRoles;

  Flow(final String label, final String title, final boolean hasSeparateRoles) {
    this.label = label;
    this.title = title;
    this.hasSeparateRoles = hasSeparateRoles;
  }

  /** Returns the flow's name on the command line, such as {@code multi-steady}. */
  public String label() {
    return label;
  }

  /** Returns a one-line description of the flow. */
  public String title() {
    return title;
  }

  /** Runs the flow and returns the messages that were sent. */
  public SequenceDiagram run() {
    final Run run = new Run(title, hasSeparateRoles);
    switch (this) {
      case BASIC -> basic(run);
      case MULTI, COLLAPSED -> firstRun(run);
      case MULTI_STEADY, COLLAPSED_STEADY -> steady(run);
      case FAILOVER -> failover(run);
      case TAKEOVER_WITH_GAPS -> takeoverWithGaps(run);
      case DEPOSED_LEADER -> deposedLeader(run);
      case DUEL -> duel(run);
      case RECONFIGURATION -> reconfiguration(run);
      case LAGGING_FOLLOWER -> laggingFollower(run);
    }
    return run.diagram;
  }

  private static void basic(final Run run) {
    run.start();
    run.request(1, "x=1");
    run.cluster.node(1).replica().campaign();
    run.cluster.settle();
  }

  private static void firstRun(final Run run) {
    basic(run);
    run.diagram.note("the leader keeps ballot 1.1, whose phase 1 covers all later instances");
  }

  private static void steady(final Run run) {
    run.quietly(() -> basic(run));
    run.diagram.note("the leader has ballot 1.1; instance 1 is chosen");
    run.request(1, "x=2");
    run.request(1, "x=3");
    run.cluster.settle();
  }

  private static void failover(final Run run) {
    run.quietly(() -> basic(run));
    run.crash(1);
    run.cluster.runUntil(() -> run.cluster.leader() != null, LONG_NS);
    final int leader = run.cluster.leader().id();
    run.request(leader, "x=2");
    run.cluster.settle();
  }

  private static void takeoverWithGaps(final Run run) {
    run.quietly(() -> basic(run));
    run.diagram.note(
        "the Accepts of instance 2 are lost, and that of instance 3 reaches only server 2");
    run.cluster
        .network()
        .filter(
            (from, to, message) ->
                !(message instanceof Message.Accept accept && (accept.instance() == 2 || to == 3)));
    run.request(1, "x=2");
    run.request(1, "x=3");
    run.cluster.settle();
    run.crash(1);
    run.cluster.network().filter((from, to, message) -> true);
    run.cluster.node(3).replica().campaign();
    run.cluster.settle();
    run.cluster.settle();
    run.diagram.note(
        "instance 4 is the new leader's own no-op; once it is chosen, so are all earlier ones");
    run.cluster.runUntil(
        () -> run.cluster.node(3).replica().status().appliedThrough() == 4, LONG_NS);
    run.diagram.note("x=2 was lost with server 1; the client has no reply and resends it");
    run.request(3, "x=2");
    run.cluster.settle();
  }

  private static void deposedLeader(final Run run) {
    run.quietly(() -> basic(run));
    run.diagram.note("server 1 is partitioned; server 2 takes over");
    run.cluster.network().filter((from, to, message) -> from != 1 && to != 1);
    run.cluster.node(2).replica().campaign();
    run.request(2, "x=2");
    run.cluster.settle();
    run.diagram.note("server 1 is back and still believes that it leads");
    run.cluster.network().filter((from, to, message) -> true);
    run.request(1, "y=9");
    run.cluster.settle();
    run.request(2, "x=3");
    run.cluster.settle();
    run.cluster.runUntil(
        () -> run.cluster.node(1).replica().status().chosenThrough() == 3, LONG_NS);
    run.cluster.settle();
  }

  private static void duel(final Run run) {
    run.start();
    run.diagram.note("servers 1 and 3 campaign at the same time");
    run.cluster.node(1).replica().campaign();
    run.cluster.node(3).replica().campaign();
    run.cluster.settle();
    run.request(3, "x=1");
    run.cluster.settle();
  }

  private static void laggingFollower(final Run run) {
    run.quietly(() -> basic(run));
    run.diagram.note("server 3 is partitioned");
    run.cluster.network().filter((from, to, message) -> to != 3);
    run.request(1, "x=2");
    run.request(1, "x=3");
    run.cluster.settle();
    run.diagram.note("server 3 is back");
    run.cluster.network().filter((from, to, message) -> true);
    run.request(1, "x=4");
    run.cluster.settle();
    run.cluster.runUntil(
        () -> run.cluster.node(3).replica().status().chosenThrough() == 4, LONG_NS);
    run.cluster.settle();
  }

  private static void reconfiguration(final Run run) {
    run.quietly(() -> basic(run));
    run.diagram.note("configuration 2 consists of servers 2 and 3");
    final Configuration first = run.configuration;
    final List<Member> members = List.of(first.member(2), first.member(3));
    final Replica leader = run.cluster.node(1).replica();
    leader.proposeChange(first.next(2, members, Quorums.majority(2), first.agreed(), 0), 2);
    run.cluster.settle();
    run.diagram.note("instance 3 settles configuration 2, so server 1 is no longer needed");
    run.request(2, "x=2");
    run.cluster.settle();
  }

  /** The simulated cluster of one flow, and the diagram that records it. */
  private static final class Run {
    private final Configuration configuration;
    private final SimulatedCluster cluster;
    private final SequenceDiagram diagram;
    private final boolean hasSeparateRoles;
    private boolean quiet;

    Run(final String title, final boolean hasSeparateRoles) {
      this.hasSeparateRoles = hasSeparateRoles;
      configuration = hasSeparateRoles ? separateRoles() : Configuration.servers(1, 2, 3);
      cluster =
          new SimulatedCluster(
              configuration, id -> ReplicaSettings.defaults(id, configuration), false, 1);
      final List<String> names = new ArrayList<>(List.of(CLIENT));
      configuration.members().forEach(member -> names.add(name(member.id())));
      diagram = new SequenceDiagram(title, names);
      cluster
          .network()
          .observer(
              (from, to, message, fate) ->
                  message(
                      name(from),
                      name(to),
                      message.toString(),
                      fate != SimulatedNetwork.Fate.ARRIVES || !cluster.node(to).isUp()));
      cluster.onApplied(this::reply);
    }

    private static Configuration separateRoles() {
      return new Configuration(
          1,
          List.of(
              new Member(1, Set.of(Role.PROPOSER)),
              new Member(2, Set.of(Role.ACCEPTOR)),
              new Member(3, Set.of(Role.ACCEPTOR)),
              new Member(4, Set.of(Role.ACCEPTOR)),
              new Member(5, Set.of(Role.LEARNER))),
          Quorums.majority(3));
    }

    private String name(final int id) {
      if (!hasSeparateRoles) {
        return "Server " + id;
      }
      final Member member = configuration.member(id);
      final String role =
          member.isProposer() ? "Proposer" : member.isAcceptor() ? "Acceptor" : "Learner";
      return role + " " + id;
    }

    void start() {
      cluster.startAll();
    }

    void quietly(final Runnable part) {
      quiet = true;
      part.run();
      quiet = false;
    }

    void request(final int id, final String value) {
      message(CLIENT, name(id), "Request(" + value + ")", false);
      cluster.node(id).request(value.getBytes(StandardCharsets.US_ASCII));
    }

    void crash(final int id) {
      diagram.note(name(id) + " crashes");
      cluster.crash(id);
    }

    private void message(
        final String from, final String to, final String text, final boolean lost) {
      if (!quiet) {
        diagram.message(from, to, text, lost ? SimulatedNetwork.Fate.LOST.mark() : "");
      }
    }

    private void reply(
        final SimulatedNode node, final long instance, final long ballot, final byte[] value) {
      final boolean replies =
          hasSeparateRoles
              ? configuration.member(node.id()).isLearner()
              : node.replica().status().isLeader();
      if (replies && value.length > 0) {
        message(
            name(node.id()),
            CLIENT,
            "Reply(I=" + instance + ", " + Message.valueText(value) + ")",
            false);
      }
    }
  }
}
