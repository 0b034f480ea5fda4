package io.synod.simulator.internal.client;

import io.synod.api.Authoriser;
import io.synod.api.Durability;
import io.synod.api.Throttle;
import io.synod.paxos.Configuration;
import io.synod.paxos.Member;
import io.synod.server.internal.config.NodeConfig;
import io.synod.server.internal.config.NodeIdentity;
import io.synod.server.internal.config.NodeSettings;
import io.synod.simulator.internal.cluster.SimulatedNode;
import io.synod.simulator.internal.plan.Addresses;
import io.synod.simulator.internal.plan.SimulationPlan;
import java.util.HashMap;
import java.util.Map;
import java.util.stream.Collectors;

/** Builds the configuration of each simulated node, and maps client endpoints to nodes. */
public final class NodeContexts {

  private final SimulationPlan plan;
  private final Configuration configuration;
  private final Principals principals;
  private final Map<Integer, NodeConfig> contexts = new HashMap<>();

  /** The node that last had each port. */
  private final Map<Integer, Integer> owners = new HashMap<>();

  private final Map<Integer, Integer> ports = new HashMap<>();
  private int ranges;

  NodeContexts(final SimulationPlan plan) {
    this.plan = plan;
    configuration = plan.origin();
    configuration.members().forEach(this::bind);
    ranges = configuration.members().size();
    principals = new Principals(plan);
  }

  /** Returns an address that no node has had. */
  public String newAddress() {
    return Addresses.of(ranges++);
  }

  /** Records the address that a chosen configuration gives to a member. */
  public void bind(final Member member) {
    owners.put(portOf(member.address()), member.id());
    ports.put(member.id(), portOf(member.address()));
  }

  public NodeConfig of(final int node) {
    return contexts.computeIfAbsent(node, id -> create(id, principals.authoriser(), null));
  }

  /**
   * Returns the settings of a starting node, with the identity that its disk records. The throttle
   * may be null.
   */
  public NodeConfig of(final SimulatedNode node, final Throttle throttle) {
    return create(node.id(), authoriserOf(node), throttle)
        .withIdentity(
            new NodeIdentity(
                Addresses.CLUSTER_ID,
                node.self().withAddress(node.address()),
                node.origin(),
                node.stored()));
  }

  /** Returns the id of the node that serves clients at an endpoint. */
  int nodeAt(final String endpoint) {
    return owners.get(portOf(endpoint));
  }

  int port(final int node) {
    return ports.get(node);
  }

  private static int portOf(final String endpoint) {
    return Integer.parseInt(endpoint.substring(endpoint.indexOf(':') + 1));
  }

  /** The check of a query takes as long as the node's other callbacks. */
  private Authoriser authoriserOf(final SimulatedNode node) {
    final Authoriser authoriser = principals.authoriser();
    if (authoriser == null) {
      return null;
    }
    return (operation, principal, buffer, offset, length) -> {
      if (operation == Authoriser.Operation.QUERY) {
        node.onCallback();
      }
      return authoriser.rejectionReason(operation, principal, buffer, offset, length);
    };
  }

  private NodeConfig create(final int node, final Authoriser authoriser, final Throttle throttle) {
    return NodeConfig.builder()
        .set(NodeSettings.CLUSTER_ID, Addresses.CLUSTER_ID)
        .set(
            NodeSettings.NODE_ID,
            configuration.indexOf(node) < 0 ? configuration.members().get(0).id() : node)
        .set(
            NodeSettings.MEMBERS,
            configuration.members().stream().map(this::text).collect(Collectors.joining(",")))
        .set(NodeSettings.DURABILITY, plan.isDurable() ? Durability.DURABLE : Durability.REPLICATED)
        .set(
            NodeSettings.MAX_CLOCK_SKEW_MS,
            SimulationPlan.MAX_CLOCK_SKEW_NS / SimulationPlan.MILLISECOND)
        .set(NodeSettings.STATE_HASH_INTERVAL_MS, plan.stateHashIntervalMs())
        .set(
            "preferred.leaders",
            plan.preferredLeader() == 0 ? "" : Integer.toString(plan.preferredLeader()))
        .set(
            NodeSettings.CALLBACK_TIMEOUT_MS, plan.callbackTimeoutNs() / SimulationPlan.MILLISECOND)
        .set(NodeSettings.APPLICATION_NAME, "simulated")
        .set(NodeSettings.DATA_DIR, "simulated")
        .set(NodeSettings.MAX_COMMAND_LENGTH, SimulationPlan.MAX_COMMAND_LENGTH)
        .set(NodeSettings.REPLY_BUFFER_LENGTH, 4L * Integer.highestOneBit(plan.maxReplyLength()))
        .authoriser(authoriser)
        .throttle(throttle)
        .set(NodeSettings.REPLY_CACHE_BYTES, plan.replyCacheBytes(node))
        .set(NodeSettings.SESSION_LIMIT, plan.sessionLimit())
        .set(
            NodeSettings.SESSION_LIMIT_PER_PRINCIPAL,
            principals.areAuthenticated() ? plan.sessionLimitPerPrincipal() : 0)
        .set(NodeSettings.SESSION_TIMEOUT_MS, plan.sessionTimeoutNs() / SimulationPlan.MILLISECOND)
        .build();
  }

  private String text(final Member member) {
    return member.id() + "=" + member.address() + "/" + role(member);
  }

  private static String role(final Member member) {
    if (member.isServer()) {
      return "server";
    }
    return member.isProposer() ? "proposer" : member.isAcceptor() ? "witness" : "observer";
  }
}
