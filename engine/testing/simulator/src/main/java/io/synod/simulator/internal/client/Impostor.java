package io.synod.simulator.internal.client;

import io.synod.client.internal.core.ConnectResponse;
import io.synod.client.internal.core.EgressHandler;
import io.synod.codec.client.RejectCode;
import io.synod.simulator.SimulationFailure;
import io.synod.simulator.internal.cluster.SimulatedNode;
import io.synod.simulator.internal.plan.SeededRandom;
import io.synod.simulator.internal.plan.SimulationPlan;

/**
 * A client that opens a session honestly and then lies on further connections: it states a false
 * name, or claims the session as another principal. No lie may be admitted, and neither may a
 * request for a second session on one connection.
 */
final class Impostor {
  /** The impostor's number, above those of all clients and readers. */
  private static final int CLIENT = 40;

  private static final double SECOND_SESSION = 0.25;

  private final ClientEnvironment environment;
  private final long clientId;
  private Attempt last;
  private long sessionId;
  private boolean hasEnded;

  Impostor(final ClientEnvironment environment) {
    this.environment = environment;
    clientId = environment.network().newId();
  }

  /** Returns true if the session has ended, so that a new impostor is needed. */
  boolean hasEnded() {
    return hasEnded;
  }

  /** Connects to the leader or to any node. */
  void connect() {
    final SeededRandom random = environment.random();
    final SimulatedNode leader = environment.cluster().leader();
    final int node =
        leader != null && random.nextInt(4) > 0
            ? leader.id()
            : environment.any(environment.nodes(SimulationPlan::serves));
    if (last != null && random.nextInt(4) > 0) {
      last.client.close();
    }
    final boolean isOther = sessionId != 0 && random.nextInt(3) == 0;
    final boolean hasFalseName = random.nextInt(3) == 0;
    last = new Attempt(node, isOther ? CLIENT + 1 : CLIENT, hasFalseName);
  }

  private final class Attempt implements EgressHandler {
    private final HostileClient client;
    private final boolean isLie;

    /** Whether the liar repeats the request that has opened the session, instead of naming it. */
    private final boolean reopens;

    private long admittedSessionId;

    Attempt(final int node, final int principal, final boolean hasFalseName) {
      final Principals principals = environment.principals();
      isLie = principal != CLIENT || hasFalseName;
      reopens = principal != CLIENT && !hasFalseName && environment.random().nextBoolean();
      client =
          new HostileClient(
              environment.network(), CLIENT, node, principals.certifiedName(principal), this);
      client.authenticate(
          hasFalseName ? principals.falseName(principal) : principals.statedName(principal));
    }

    @Override
    public void onLeader(final int leaderId, final long ballot) {
      if (ballot != 0) {
        client.connect(clientId, reopens ? 0 : sessionId, 1, 1);
      }
    }

    @Override
    public void onConnected(final ConnectResponse response) {
      if (admittedSessionId != 0 && admittedSessionId != response.sessionId()) {
        throw new SimulationFailure("a connection is admitted to a second session");
      }
      admittedSessionId = response.sessionId();
      if (reopens && response.sessionId() != sessionId) {
        // The session has ended, so its client id was free for any principal.
        hasEnded = true;
      } else if (isLie) {
        throw new SimulationFailure("a client is admitted under a false name");
      }
      if (sessionId == 0) {
        sessionId = response.sessionId();
      }
      if (!isLie && environment.random().chance(SECOND_SESSION)) {
        client.connect(environment.network().newId(), 0, 1, 1);
      }
    }

    @Override
    public void onRejected(final RejectCode code, final long latestEpoch, final String text) {
      hasEnded |= code == RejectCode.SESSION_ENDED;
    }
  }
}
