package io.synod.simulator.internal.client;

import io.synod.client.internal.core.Connector;
import io.synod.net.protocol.ByteStream;
import io.synod.simulator.internal.plan.SimulationPlan;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** Connects one {@code ClientCore} to the simulated network. */
final class SimulatedConnector implements Connector, ClientNetwork.Receiver {
  /** A client looks at its standby connections only this often. */
  private static final long STANDBY_POLL_NS = SimulationPlan.MILLISECOND / 2;

  private final ClientEnvironment environment;
  private final int client;
  private final Runnable poll;
  private final List<SimulatedConnection> connections = new ArrayList<>();
  private final Map<Long, Integer> queryNames = new HashMap<>();
  private int window = Integer.MAX_VALUE;
  private long lowestEpoch = Long.MAX_VALUE;
  private long highestEpoch;

  /** Creates the connector, which runs {@code poll} when there is something to read. */
  SimulatedConnector(final ClientEnvironment environment, final int client, final Runnable poll) {
    this.environment = environment;
    this.client = client;
    this.poll = poll;
  }

  /** Returns true if all epochs that this client has sent are below those of another. */
  boolean precedes(final SimulatedConnector other) {
    return highestEpoch < other.lowestEpoch;
  }

  /** Back-pressures the nodes if this many bytes are unread. */
  void limitWindow(final int bytes) {
    window = bytes;
  }

  void nameQuery(final long number, final int name) {
    queryNames.put(number, name);
  }

  /** Closes all connections, as the kernel does for a process that is killed. */
  void close() {
    connections.stream()
        .map(SimulatedConnection::clientEnd)
        .filter(end -> end.failure() == null)
        .forEach(ByteStream::close);
  }

  @Override
  public ByteStream open(final String endpoint, final int nodeId) {
    final int entry = environment.contexts().nodeAt(endpoint);
    final String name = environment.principals().certifiedName(client);
    connections.removeIf(each -> each.clientEnd().failure() != null);
    connections.add(
        new SimulatedConnection(
            environment.network(),
            client,
            endpoint,
            entry,
            nodeId == 0 ? entry : nodeId,
            name,
            this));
    return connections.get(connections.size() - 1).clientEnd();
  }

  @Override
  public void onReadable() {
    poll.run();
    if (connections.stream()
        .map(SimulatedConnection::clientEnd)
        .anyMatch(end -> end.failure() == null && end.isReadable())) {
      environment.network().scheduler.schedule(STANDBY_POLL_NS, poll);
    }
  }

  @Override
  public void onConnectSent(final long epoch) {
    lowestEpoch = Math.min(lowestEpoch, epoch);
    highestEpoch = Math.max(highestEpoch, epoch);
  }

  @Override
  public int window() {
    return window;
  }

  @Override
  public long queryName(final long number) {
    return queryNames.getOrDefault(number, (int) number);
  }
}
