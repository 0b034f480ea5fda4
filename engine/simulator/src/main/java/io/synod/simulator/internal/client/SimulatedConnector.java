package io.synod.simulator.internal.client;

import io.synod.client.internal.core.ClientCore;
import io.synod.client.internal.core.Connector;
import io.synod.client.internal.core.EgressAdapter;
import io.synod.client.internal.core.LeaderHintCache;
import io.synod.client.internal.core.Route;
import io.synod.client.internal.protocol.MessageChannel;
import io.synod.simulator.internal.cluster.ClientMessages;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.agrona.concurrent.UnsafeBuffer;

/** Connects one {@link ClientCore} to the simulated network. */
final class SimulatedConnector implements Connector, ClientNetwork.Receiver {
  private final ClientNetwork network;
  private final NodeContexts contexts;
  private final int client;
  private final LeaderHintCache hints;
  private final Runnable onArrival;
  private final ClientMessages reader;
  private final List<SimulatedRoute> routes = new ArrayList<>();
  private final Deque<Runnable> inbox = new ArrayDeque<>();
  private final Map<Long, Integer> queryNames = new HashMap<>();
  private EgressAdapter egress;
  private ClientNetwork.Parcel current;
  private int window = Integer.MAX_VALUE;
  private int silentLosses;
  private long lowestEpoch = Long.MAX_VALUE;
  private long highestEpoch;

  /**
   * Creates the connector.
   *
   * @param hints null if the client searches for the leader alone.
   * @param onArrival is called when there is something to poll.
   */
  SimulatedConnector(
      final ClientNetwork network,
      final NodeContexts contexts,
      final int client,
      final LeaderHintCache hints,
      final Runnable onArrival) {
    this.network = network;
    this.contexts = contexts;
    this.client = client;
    this.hints = hints;
    this.onArrival = onArrival;
    reader = network.newReader();
  }

  /** Returns the node that sent the message being delivered, or 0 if it may have been relayed. */
  int sender() {
    final ClientNetwork.Link link = current.stream().link();
    return link.hasAskedForRelay() ? 0 : link.node();
  }

  /** Returns the number of the pushed message being delivered. */
  long pushNumber() {
    return reader.read(current.bytes()).pushNumber();
  }

  /** Returns true if all epochs that this client has sent are below those of another. */
  boolean precedes(final SimulatedConnector other) {
    return highestEpoch < other.lowestEpoch;
  }

  int silentLosses() {
    return silentLosses;
  }

  /** Back-pressures the nodes if this many messages are unread, until the next poll. */
  void limitWindow(final int messages) {
    window = messages;
  }

  void nameQuery(final long number, final int name) {
    queryNames.put(number, name);
  }

  @Override
  public void start(final EgressAdapter receiver) {
    egress = receiver;
  }

  @Override
  public Route open(final String endpoint) {
    final String name = "route " + network.newId();
    final SimulatedRoute route =
        new SimulatedRoute(network.open(client, contexts.nodeAt(endpoint), endpoint, name, this));
    routes.add(route);
    return route;
  }

  @Override
  public int poll(final boolean hasSent) {
    window = Integer.MAX_VALUE;
    final int count = inbox.size();
    for (int i = 0; i < count; i++) {
      inbox.remove().run();
    }
    return count;
  }

  @Override
  public void flush() {
    // The network carries a message as soon as it is committed.
  }

  @Override
  public LeaderHintCache leaderHints() {
    return hints;
  }

  @Override
  public void close() {
    List.copyOf(routes).forEach(Route::close);
  }

  @Override
  public void onParcel(final ClientNetwork.Parcel parcel) {
    inbox.add(() -> deliver(parcel));
    onArrival.run();
  }

  @Override
  public void onConnectSent(final long epoch) {
    lowestEpoch = Math.min(lowestEpoch, epoch);
    highestEpoch = Math.max(highestEpoch, epoch);
  }

  @Override
  public void onEnded(final ClientNetwork.Link link) {
    inbox.add(() -> end(link));
    onArrival.run();
  }

  @Override
  public void onSilentLoss() {
    silentLosses++;
  }

  @Override
  public boolean isFull() {
    return inbox.size() >= window;
  }

  @Override
  public long queryName(final long number) {
    // A node may answer a query of the session's previous owner, which the client then ignores.
    final Integer name = queryNames.get(number);
    return name == null ? number : name;
  }

  private void deliver(final ClientNetwork.Parcel parcel) {
    if (find(parcel.stream().link()) != null) {
      current = parcel;
      final long dropped = egress.dropped();
      final byte[] bytes = parcel.bytes();
      final boolean isValid =
          egress.onMessage(new UnsafeBuffer(bytes), 0, bytes.length, parcel.stream().id());
      parcel.check(!isValid, egress.dropped() == dropped);
    }
  }

  private void end(final ClientNetwork.Link link) {
    final SimulatedRoute route = find(link);
    if (route != null) {
      route.hasEnded = true;
      egress.onStreamEnded(link.egress().id());
    }
  }

  private SimulatedRoute find(final ClientNetwork.Link link) {
    for (final SimulatedRoute route : routes) {
      if (route.link == link) {
        return route;
      }
    }
    return null;
  }

  private final class SimulatedRoute implements Route {
    private final ClientNetwork.Link link;
    private boolean isOpen;
    private boolean hasEnded;

    SimulatedRoute(final ClientNetwork.Link link) {
      this.link = link;
    }

    @Override
    public MessageChannel open(final long nowNs) {
      isOpen = !network.isBusy();
      return isOpen ? link.ingress() : null;
    }

    @Override
    public int streamId() {
      return link.ingress().id();
    }

    @Override
    public boolean isConnected() {
      return isOpen && link.isEstablished() && !link.ingress().isClosed();
    }

    @Override
    public boolean isBroken(final long nowNs) {
      return hasEnded || link.ingress().isClosed();
    }

    @Override
    public String responseEndpoint() {
      return link.endpoint();
    }

    @Override
    public void close() {
      routes.remove(this);
      link.close();
    }
  }
}
