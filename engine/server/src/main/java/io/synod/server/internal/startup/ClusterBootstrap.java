package io.synod.server.internal.startup;

import io.synod.client.internal.protocol.Endpoint;
import io.synod.server.internal.config.NodeConfig;
import io.synod.server.internal.startup.BootstrapPage.Ticket;
import java.io.IOException;
import java.net.ConnectException;
import java.net.SocketException;
import java.net.SocketTimeoutException;
import java.net.UnknownHostException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;

/**
 * Creates a cluster from members that wait in {@code Standby}. It orders them to bootstrap only if
 * all of them are without data at the same time. A member that has lost its disk is therefore never
 * bootstrapped again while another member has its data, even if that one is down, and running this
 * a second time is harmless.
 */
public final class ClusterBootstrap {
  /** The remedy if a bootstrap has started too few members to form a quorum. */
  public static final String START_OVER =
      "If the cluster has never had a quorum, it holds no commands: stop all nodes, empty their data"
          + " directories, start them and run synod bootstrap again";

  private static final long TIMEOUT_MS = 1_000;

  /** A starting member closes its HTTP port briefly. If it stays closed, the process has ended. */
  private static final long MAX_CLOSED_NS = TimeUnit.SECONDS.toNanos(15);

  private final NodeConfig config;
  private final long maxClosedNs;
  private final Map<Endpoint, Long> closedSinceNs = new HashMap<>();
  private final Discovery discovery;
  private final List<Endpoint> members;
  private Set<Endpoint> running = Set.of();
  private Map<Endpoint, Ticket> previousTickets = Map.of();
  private Map<Endpoint, Ticket> orderedTickets = Map.of();

  /** Prepares the bootstrap of the cluster that the settings of any of its members describe. */
  public ClusterBootstrap(final NodeConfig config) {
    this(config, MAX_CLOSED_NS);
  }

  ClusterBootstrap(final NodeConfig config, final long maxClosedNs) {
    this.config = config;
    this.maxClosedNs = maxClosedNs;
    discovery = new Discovery(config);
    members = httpEndpoints(config);
  }

  private static List<Endpoint> httpEndpoints(final NodeConfig config) {
    return config.listedMembers().stream()
        .map(each -> new Endpoint(each.endpoint().host(), EndpointCheck.httpPort(config, each)))
        .toList();
  }

  /** Returns true if this object has ordered a bootstrap, and false if it has changed nothing. */
  public boolean hasOrdered() {
    return !orderedTickets.isEmpty();
  }

  /** Returns the HTTP addresses of the members that did not run as nodes during the last step. */
  public List<Endpoint> absentMembers() {
    return members.stream().filter(member -> !running.contains(member)).toList();
  }

  /**
   * Asks every member once, and sends the orders that are due.
   *
   * @return what the bootstrap waits for, or an empty string if the cluster exists.
   * @throws IllegalStateException if a member has ended after its order, or has lost its order
   *     while others have started.
   */
  public String step() throws InterruptedException {
    running = running(config, discovery);
    if (hasOrdered() ? running.containsAll(members) : !running.isEmpty()) {
      return "";
    }
    final List<String> obstacles = new ArrayList<>();
    final Map<Endpoint, Ticket> tickets = new HashMap<>();
    for (int i = 0; i < members.size(); i++) {
      final Endpoint member = members.get(i);
      final Long sinceNs = closedSinceNs.remove(member);
      try {
        if (!running.contains(member)) {
          tickets.put(member, fetchTicket(member, config.listedMembers().get(i).member().id()));
        }
      } catch (final SocketException | SocketTimeoutException | UnknownHostException e) {
        if (hasOrdered() && e instanceof ConnectException) {
          onClosed(member, sinceNs == null ? System.nanoTime() : sinceNs);
        }
        obstacles.add(member + ": it does not answer: " + Discovery.describe(e));
      } catch (final IOException | IllegalArgumentException e) {
        obstacles.add(member + ": " + (hasOrdered() ? "it is starting" : Discovery.describe(e)));
      }
    }
    if (tickets.values().stream().map(Ticket::terms).distinct().count() > 1) {
      obstacles.add(
          "the members differ in their application, roles, quorums, durability, leases, maximum"
              + " lengths or format version, so give them the same settings and release");
    } else if (tickets.size() == members.size() && tickets.equals(previousTickets)) {
      // Two equal rounds prove that all members were waiting at the moment between the rounds.
      orderedTickets = tickets;
    }
    previousTickets = tickets;
    tickets.forEach((member, ticket) -> order(member, ticket, !running.isEmpty()));
    return obstacles.isEmpty() ? "the members are starting" : String.join("; ", obstacles);
  }

  private void onClosed(final Endpoint member, final long sinceNs) {
    closedSinceNs.put(member, sinceNs);
    if (System.nanoTime() - sinceNs >= maxClosedNs) {
      throw new IllegalStateException(
          "the member at "
              + member
              + " has ended during the bootstrap: fix the cause in its log and start it. If it then"
              + " waits without data, run synod members replace. "
              + START_OVER);
    }
  }

  /** Returns the members that run as nodes of the cluster. */
  public static Set<Endpoint> running(final NodeConfig config, final Discovery discovery)
      throws InterruptedException {
    return discovery.ask(Set.copyOf(httpEndpoints(config)), TIMEOUT_MS).stream()
        .filter(answer -> answer.page() != null && answer.page().clusterId() == config.clusterId())
        .map(Discovery.Answer::node)
        .collect(Collectors.toSet());
  }

  private Ticket fetchTicket(final Endpoint member, final int nodeId) throws IOException {
    final String query = "nonce=" + BootstrapPage.randomHex();
    return Discovery.get(
        member,
        BootstrapPage.PATH + "?" + query,
        (body, signature) -> BootstrapPage.ticketOf(query, body, signature, config, nodeId));
  }

  private void order(final Endpoint member, final Ticket ticket, final boolean hasClusterStarted) {
    if (ticket.equals(orderedTickets.get(member))) {
      final String query = BootstrapPage.orderFor(ticket.id(), config.keys());
      try {
        Discovery.get(member, BootstrapPage.PATH + "?" + query, (body, signature) -> body);
      } catch (final IOException ignored) {
        // The next step repeats the order if the member is still waiting.
      }
    } else if (hasClusterStarted) {
      throw new IllegalStateException(
          "the cluster was created, but the member at "
              + member
              + " has restarted without data: fix the cause in its log, and run synod members"
              + " replace. "
              + START_OVER);
    }
  }
}
