package io.synod.server.internal.node.startup;

import io.synod.net.protocol.Endpoint;
import io.synod.server.internal.config.ClusterMember;
import io.synod.server.internal.config.NodeConfig;
import io.synod.server.internal.peers.control.ControlMessage.Bootstrap;
import io.synod.server.internal.peers.control.ControlMessage.Describe;
import io.synod.server.internal.peers.control.ControlMessage.Description;
import io.synod.server.internal.peers.control.ControlMessage.Ticket;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Creates a cluster from members that wait in {@code Standby}. It orders them to bootstrap only if
 * all of them answer and none has a history, and {@link Founding} does the rest. A member that has
 * lost its disk is therefore never bootstrapped again, and running this a second time is harmless.
 */
public final class ClusterBootstrap {
  private static final long TIMEOUT_MS = 1_000;

  /** A starting member closes its port briefly. If it stays closed, the process has ended. */
  private static final long MAX_CLOSED_NS = TimeUnit.SECONDS.toNanos(15);

  private final NodeConfig config;
  private final long maxClosedNs;
  private final Map<Endpoint, Long> closedSinceNs = new HashMap<>();
  private final Discovery discovery;
  private final List<Endpoint> members;
  private Set<Endpoint> running = Set.of();
  private boolean hasOrdered;

  /** Prepares the bootstrap of the cluster that the settings of any of its members describe. */
  public ClusterBootstrap(final NodeConfig config) {
    this(config, MAX_CLOSED_NS);
  }

  ClusterBootstrap(final NodeConfig config, final long maxClosedNs) {
    this.config = config;
    this.maxClosedNs = maxClosedNs;
    discovery = new Discovery(config);
    members = endpoints(config);
  }

  private static List<Endpoint> endpoints(final NodeConfig config) {
    return config.listedMembers().stream().map(ClusterMember::endpoint).toList();
  }

  /** Returns true if this object has ordered a bootstrap, and false if it has changed nothing. */
  public boolean hasOrdered() {
    return hasOrdered;
  }

  /** Returns the addresses of the members that did not run as nodes during the last step. */
  public List<Endpoint> absentMembers() {
    return members.stream().filter(member -> !running.contains(member)).toList();
  }

  /**
   * Asks every member once, and sends the orders that are due.
   *
   * @return what the bootstrap waits for, or an empty string if the cluster exists.
   * @throws IllegalStateException if a member has ended after its order.
   */
  public String step() throws InterruptedException {
    final List<Discovery.Answer> answers = askRunning(config, discovery);
    running = answers.stream().map(Discovery.Answer::node).collect(Collectors.toSet());
    final long begun = answers.stream().filter(Discovery.Answer::hasHistory).count();
    if (hasOrdered ? begun == members.size() : begun > 0) {
      return "";
    }
    final List<String> obstacles = new ArrayList<>();
    final Map<Endpoint, Ticket> tickets = new HashMap<>();
    for (int i = 0; i < members.size(); i++) {
      final Endpoint member = members.get(i);
      final Long sinceNs = closedSinceNs.remove(member);
      if (running.contains(member)) {
        continue;
      }
      final Discovery.Answer answer = discovery.call(member, new Bootstrap(false));
      final String problem = problemOf(answer, config.listedMembers().get(i).member().id());
      if (problem.isEmpty()) {
        tickets.put(member, (Ticket) answer.message());
      } else {
        obstacles.add(member + ": " + problem);
      }
      if (hasOrdered() && answer.isPortClosed()) {
        onClosed(member, sinceNs == null ? System.nanoTime() : sinceNs);
      }
    }
    if (!agree(tickets.values(), Discovery.descriptions(answers).toList())) {
      obstacles.add(
          "the members differ in their application, roles, quorums, durability, leases, maximum"
              + " lengths, format version or restored state, so give them the same settings, release and source");
    } else if (obstacles.isEmpty() && begun == 0) {
      // If an order is lost, the next step repeats it.
      tickets.keySet().forEach(member -> discovery.call(member, new Bootstrap(true)));
      hasOrdered = true;
    }
    return obstacles.isEmpty() ? "the members are starting" : String.join("; ", obstacles);
  }

  /** The members that an earlier, interrupted bootstrap has started must fit the waiting ones. */
  private static boolean agree(final Collection<Ticket> tickets, final List<Description> started) {
    return tickets.stream().map(Ticket::agreed).distinct().count() <= 1
        && started.stream().map(Discovery::fingerprint).distinct().count() <= 1
        && tickets.stream()
            .allMatch(ticket -> started.stream().allMatch(each -> fits(ticket, each)));
  }

  /** A waiting member has no application name unless its settings state one. */
  private static boolean fits(final Ticket ticket, final Description started) {
    return Stream.of(started.application(), "")
        .anyMatch(name -> WaitingMember.checksum(started.origin(), name) == ticket.agreed());
  }

  private void onClosed(final Endpoint member, final long sinceNs) {
    closedSinceNs.put(member, sinceNs);
    if (System.nanoTime() - sinceNs >= maxClosedNs) {
      throw new IllegalStateException(
          "the member at "
              + member
              + " has ended during the bootstrap: fix the cause in its log, start it, and run synod bootstrap again");
    }
  }

  /** Returns true if a running member has entered a history of the cluster. */
  public static boolean hasBegun(final NodeConfig config, final Discovery discovery)
      throws InterruptedException {
    return askRunning(config, discovery).stream().anyMatch(Discovery.Answer::hasHistory);
  }

  private static List<Discovery.Answer> askRunning(
      final NodeConfig config, final Discovery discovery) throws InterruptedException {
    return discovery.ask(Set.copyOf(endpoints(config)), Describe.ANONYMOUS, TIMEOUT_MS).stream()
        .filter(Discovery.Answer::isRunning)
        .toList();
  }

  /** Returns an empty string if an answer is the ticket of the member that was asked. */
  private String problemOf(final Discovery.Answer answer, final int nodeId) {
    if (!(answer.message() instanceof Ticket ticket)) {
      return answer.message() == null ? answer.problem() : "its answer is not a ticket";
    }
    if (!ticket.members().equals(WaitingMember.membersOf(config))) {
      return "it has other members";
    }
    return ticket.nodeId() == nodeId
        ? ""
        : "node "
            + ticket.nodeId()
            + " has answered instead of node "
            + nodeId
            + ", so check node.id, address and DNS";
  }
}
