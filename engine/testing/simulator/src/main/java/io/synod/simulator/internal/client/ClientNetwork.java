package io.synod.simulator.internal.client;

import io.synod.server.internal.clients.frontend.ClientConnection;
import io.synod.server.internal.clients.frontend.ClientFrontend;
import io.synod.server.internal.clients.frontend.ClientTransport;
import io.synod.simulator.internal.cluster.Scheduler;
import io.synod.simulator.internal.cluster.SimulatedCluster;
import io.synod.simulator.internal.cluster.SimulatedNode;
import io.synod.simulator.internal.cluster.TraceEvent;
import io.synod.simulator.internal.plan.SeededRandom;
import io.synod.simulator.internal.plan.SimulationPlan;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.IntPredicate;

/**
 * The network between clients and nodes, which behaves like TCP. Its {@link SimulatedConnection}s
 * have short reads and writes, stall, are reset, and die without notice.
 */
public final class ClientNetwork {
  /** Decides whether a client and a node can reach each other. */
  @FunctionalInterface
  public interface Filter {
    boolean passes(int client, int node);
  }

  /** The client's end of its connections. */
  interface Receiver {
    /** A connection has something to read, or has ended. */
    void onReadable();

    /** The client has sent a Connect message. */
    default void onConnectSent(final long epoch) {}

    /** Returns the bytes that a node may have sent and the client has not read. */
    default int window() {
      return Integer.MAX_VALUE;
    }

    /** Returns the name of a query in traces. */
    default long queryName(final long number) {
      return number;
    }
  }

  final SimulatedCluster cluster;
  final SimulationPlan plan;
  final Scheduler scheduler;
  final SeededRandom random;
  final Map<Long, Long> confirmedBySession = new HashMap<>();
  double loss;
  double tail;
  double refusal;
  Consumer<TraceEvent> observer;

  /** True while the bytes of clients reach their nodes without a delay. */
  boolean isInstant;

  private final Map<Integer, NodeTransport> transports = new HashMap<>();
  private Filter filter = (client, node) -> true;
  private Filter restriction = (client, node) -> true;
  private int lastId;

  ClientNetwork(
      final SimulatedCluster cluster,
      final SimulationPlan plan,
      final Scheduler scheduler,
      final SeededRandom random) {
    this.cluster = cluster;
    this.plan = plan;
    this.scheduler = scheduler;
    this.random = random;
  }

  /** Sets the probability that a segment is lost, and which clients can reach which nodes. */
  public void cut(final double newLoss, final Filter newFilter) {
    loss = newLoss;
    filter = newFilter;
  }

  /** Sets a second filter, which {@link #cut} does not replace. */
  public void restrict(final Filter newRestriction) {
    restriction = newRestriction;
  }

  /** Sets the probabilities of a long delay, and of a short read or write. */
  public void faults(final double newTail, final double newRefusal) {
    tail = newTail;
    refusal = newRefusal;
  }

  /** Creates the transport of a starting node. */
  public ClientTransport start(final int node) {
    final NodeTransport transport = new NodeTransport(member -> forwards(node, member));
    transports.put(node, transport);
    return transport;
  }

  /** Ends the connections of a node that has crashed, and those that it has forwarded. */
  public void onCrash(final int node) {
    final NodeTransport transport = transports.remove(node);
    if (transport != null) {
      transport.forwarded.forEach(SimulatedConnection::onCrash);
      transport.connections.keySet().forEach(SimulatedConnection::onCrash);
    }
  }

  boolean passes(final int client, final int node) {
    return filter.passes(client, node)
        && restriction.passes(client, node)
        && cluster.network().hasTcp(node);
  }

  /** Returns true if a node can pass the bytes of a client on to another node now. */
  boolean forwards(final int entry, final int node) {
    final SimulatedNode target = cluster.node(node);
    return cluster.node(entry).runs()
        && cluster.network().connectsByTcp(entry, target.self().withAddress(target.address()));
  }

  /** Returns a positive number that is unique in this run. */
  int newId() {
    return ++lastId;
  }

  /** Returns the transport of a node, or null if the node is down. */
  NodeTransport transport(final int node) {
    return cluster.node(node).isUp() ? transports.get(node) : null;
  }

  /** Connects one incarnation of a node to its clients. */
  static final class NodeTransport implements ClientTransport {
    final List<SimulatedConnection> forwarded = new ArrayList<>();

    /** The value is null until the frontend has accepted the connection. */
    final Map<SimulatedConnection, ClientConnection> connections = new LinkedHashMap<>();

    /** The connections that have had input or have ended since they were last found empty. */
    final Set<SimulatedConnection> readable = new LinkedHashSet<>();

    /** The nodes to which forwarding has failed, until they are found to be reachable. */
    final Set<Integer> failing = new HashSet<>();

    private final IntPredicate isReachable;

    NodeTransport(final IntPredicate isReachable) {
      this.isReachable = isReachable;
    }

    @Override
    public boolean cannotForwardTo(final int nodeId) {
      if (failing.contains(nodeId) && isReachable.test(nodeId)) {
        failing.remove(nodeId);
      }
      return failing.contains(nodeId);
    }

    @Override
    public void poll(final ClientFrontend frontend, final long nowNs) {
      if (readable.isEmpty()) {
        return;
      }
      for (final SimulatedConnection each : List.copyOf(readable)) {
        if (each.nodeEnd().failure() != null) {
          readable.remove(each);
          connections.remove(each);
        } else if (connections.get(each) == null) {
          connections.put(each, frontend.accept(each.nodeEnd(), each.certifiedName(), "simulated"));
        } else if (each.nodeEnd().isReadable()) {
          frontend.onReadable(connections.get(each));
        } else {
          readable.remove(each);
        }
      }
    }
  }
}
