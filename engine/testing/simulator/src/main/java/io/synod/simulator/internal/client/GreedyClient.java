package io.synod.simulator.internal.client;

import io.synod.api.ReadConsistency;
import io.synod.client.internal.core.ConnectResponse;
import io.synod.client.internal.core.EgressHandler;
import io.synod.server.internal.clients.frontend.ConnectionLimits;
import io.synod.simulator.SimulationFailure;
import io.synod.simulator.internal.cluster.SimulatedNode;
import io.synod.simulator.internal.plan.SeededRandom;
import io.synod.simulator.internal.plan.SimulationPlan;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;

/**
 * An application that tests a node's limits with {@link HostileClient}s of one principal. It never
 * closes a session, asks witnesses for reads, floods the query queue, and stops reading. The node
 * must enforce its limits and keep serving the other clients.
 */
final class GreedyClient {
  /** The client's number, above those of all other clients. */
  private static final int CLIENT = 41;

  /** This many messages of short queries overflow a node's queue. */
  private static final int FLOOD_MESSAGES = 8;

  private static final int QUERIES_PER_MESSAGE = 256;

  /** A connection then falls silent, so that its session expires. */
  private static final int MAX_ACTIONS = 16;

  private static final long DISTANT_SESSION = 1L << 50;

  private final ClientEnvironment environment;
  private final SeededRandom random;
  private final List<Connection> admitted = new ArrayList<>();
  private final List<Visitor> visitors = new ArrayList<>();
  private boolean mayFlood;
  private boolean mayCrowd;

  GreedyClient(final ClientEnvironment environment) {
    this.environment = environment;
    random = environment.random();
    // A flood is slow to simulate.
    mayFlood = random.nextInt(3) == 0;
    mayCrowd = !mayFlood;
  }

  /** Opens more connections, and uses those that have a session. */
  void act() {
    final SimulatedNode leader = environment.cluster().leader();
    admitted.removeIf(each -> !environment.recorder().isOpen(each.response.sessionId()));
    admitted.forEach(Connection::misbehave);
    visitors.forEach(visitor -> visitor.client.close());
    visitors.clear();
    if (leader != null && mayCrowd) {
      crowd(leader.id());
    }
    if (leader == null || random.nextInt(4) == 0) {
      open(environment.any(environment.nodes(member -> true)), true);
    } else if (random.nextInt(1 + admitted.size()) == 0) {
      open(leader.id(), false);
      open(leader.id(), false);
    }
  }

  /** Claims a session beyond the log, and connects more readers than a node admits. */
  private void crowd(final int node) {
    mayCrowd = false;
    visitors.add(new Visitor(node, DISTANT_SESSION));
    for (int i = ConnectionLimits.maxConnections(environment.plan().sessionLimit()) / 2;
        i >= 0;
        i--) {
      visitors.add(new Visitor(node, 0));
    }
  }

  private void open(final int node, final boolean isReadOnly) {
    new Connection(node, isReadOnly)
        .client.authenticate(environment.principals().statedName(CLIENT));
  }

  /** A connection that only asks to be admitted: to a session, or as a reader if the id is 0. */
  private final class Visitor implements EgressHandler {
    private final HostileClient client;
    private final long sessionId;

    Visitor(final int node, final long sessionId) {
      this.sessionId = sessionId;
      final Principals principals = environment.principals();
      client =
          new HostileClient(
              environment.network(), CLIENT, node, principals.certifiedName(CLIENT), this);
      client.authenticate(principals.statedName(CLIENT));
    }

    @Override
    public void onLeader(final int leaderId, final long ballot) {
      client.connect(environment.network().newId(), sessionId, 1, sessionId == 0 ? 0 : 1);
    }

    @Override
    public void onConnected(final ConnectResponse response) {
      if (sessionId != 0) {
        throw new SimulationFailure("a client is admitted to a session that was never opened");
      }
    }
  }

  private final class Connection implements EgressHandler {
    private final int node;
    private final int window;
    private final HostileClient client;
    private final long clientId = environment.network().newId();
    private ConnectResponse response;
    private boolean hasAsked;
    private long epoch = 1;
    private int actions;

    Connection(final int node, final boolean isReadOnly) {
      this.node = node;
      window = isReadOnly ? 0 : 1;
      final String name = environment.principals().certifiedName(CLIENT);
      client = new HostileClient(environment.network(), CLIENT, node, name, this);
    }

    @Override
    public void onLeader(final int leaderId, final long ballot) {
      if (!hasAsked) {
        hasAsked = true;
        client.connect(clientId, 0, epoch, window);
      }
    }

    @Override
    public void onConnected(final ConnectResponse connected) {
      if (response != null) {
        return;
      }
      response = connected;
      if (window == 0) {
        checkReadable();
        sendQueries();
        return;
      }
      admitted.add(this);
      checkPrincipalLimit();
      client.deaf(random.nextBoolean());
    }

    /** The entry of the higher epoch comes first, so the request with the lower one is fenced. */
    void misbehave() {
      if (actions++ >= MAX_ACTIONS) {
        return;
      }
      client.keepAlive();
      if (random.nextInt(4) == 0) {
        epoch += 2;
        client.connect(clientId, response.sessionId(), epoch, window);
        client.connect(clientId, response.sessionId(), epoch - random.nextInt(2), window);
      }
    }

    private void sendQueries() {
      if (environment.queries() == null) {
        return;
      }
      client.deaf(!mayFlood);
      client.queries(
          1, ReadConsistency.STALE, List.of(new byte[SimulationPlan.MAX_COMMAND_LENGTH + 1]));
      final List<byte[]> queries =
          Collections.nCopies(
              mayFlood ? QUERIES_PER_MESSAGE : 1, environment.queries().next(random, CLIENT, 1));
      for (int i = 0; i < FLOOD_MESSAGES; i++) {
        client.queries(2 + (long) i * queries.size(), ReadConsistency.LINEARIZABLE, queries);
      }
      mayFlood = false;
    }

    private void checkReadable() {
      if (!environment.cluster().node(node).self().isLearner()) {
        throw new SimulationFailure("a witness has admitted a read-only client: node=" + node);
      }
    }

    /** A leader may not know all sessions yet, but it knows those that it has admitted. */
    private void checkPrincipalLimit() {
      final long known =
          admitted.stream()
              .filter(each -> each.response.ballot() == response.ballot())
              .filter(each -> environment.recorder().isOpen(each.response.sessionId()))
              .count();
      if (environment.principals().areAuthenticated()
          && known > environment.plan().sessionLimitPerPrincipal()) {
        throw new SimulationFailure("a principal has more sessions than its limit: node=" + node);
      }
    }
  }
}
