package io.synod.simulator.internal.client;

import io.synod.client.ConnectionListener;
import io.synod.client.QueryListener;
import io.synod.client.ReplyListener;
import io.synod.client.internal.core.ClientConfig;
import io.synod.client.internal.core.ClientCore;
import io.synod.client.internal.core.ClientListeners;
import io.synod.simulator.internal.cluster.SimulatedCluster;
import io.synod.simulator.internal.plan.Addresses;
import io.synod.simulator.internal.plan.SimulationPlan;
import java.util.List;
import org.agrona.collections.MutableLong;

/** Production clients on the simulated network, which send only what a test offers. */
public final class ScriptedClients {
  private static final long POLL_NS = 5 * SimulationPlan.MILLISECOND;
  private static final long TIMEOUT_NS = 400 * SimulationPlan.MILLISECOND;
  private static final int WINDOW = 8;

  private final SimulatedClients events;
  private final ClientEnvironment environment;
  private int count;

  /** Uses the network and the schedule of {@code events}, whose plan should have no clients. */
  public ScriptedClients(
      final SimulatedCluster cluster, final SimulationPlan plan, final SimulatedClients events) {
    this.events = events;
    environment =
        new ClientEnvironment(
            cluster,
            plan,
            events.contexts(),
            new Principals(plan),
            events.network(),
            null,
            null,
            null,
            events.features(),
            new MutableLong(),
            plan.random("scripted clients"));
  }

  /** Starts a client, which is read-only if it has a listener for queries. */
  public ClientCore connect(
      final List<String> endpoints, final ReplyListener replies, final QueryListener answers) {
    final ClientConfig config =
        new ClientConfig(
            Addresses.CLUSTER_ID,
            endpoints,
            SimulationPlan.MAX_QUERY_LENGTH,
            WINDOW,
            WINDOW * SimulationPlan.MAX_QUERY_LENGTH,
            TIMEOUT_NS / 4,
            TIMEOUT_NS,
            TIMEOUT_NS,
            TIMEOUT_NS,
            "",
            null,
            0,
            answers != null,
            false);
    final ClientCore client =
        new ClientCore(
            config,
            new ClientListeners(replies, answers, null, ConnectionListener.NONE),
            new SimulatedConnector(environment, count++, () -> {}),
            environment::nowNs,
            environment::nowNs,
            environment.random().split());
    repeat(client::poll);
    return client;
  }

  /** Runs an action every few simulated milliseconds. */
  public void repeat(final Runnable action) {
    action.run();
    events.schedule(POLL_NS, () -> repeat(action));
  }
}
