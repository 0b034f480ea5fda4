package io.synod.simulator.internal.client;

import io.synod.client.internal.core.ConnectResponse;
import io.synod.codec.internal.client.RejectCode;
import io.synod.simulator.SimulationFailure;
import io.synod.simulator.internal.cluster.SimulatedNode;
import io.synod.simulator.internal.plan.SeededRandom;
import io.synod.simulator.internal.plan.SimulationPlan;
import java.util.HashSet;
import java.util.Set;

/**
 * Drives a {@link HostileClient} that opens a session honestly and then lies about its credentials:
 * it uses a wrong secret, or claims the session as another principal. No lie may be admitted.
 */
final class Impostor extends HostileClient.Handler {
  /** The impostor's number, above those of all clients and readers. */
  private static final int CLIENT = 40;

  private final ClientEnvironment environment;

  private final Set<Long> lyingEpochs = new HashSet<>();
  private final HostileClient client;
  private boolean hasSession;
  private boolean hasEnded;
  private int node;

  Impostor(final ClientEnvironment environment) {
    this.environment = environment;

    final ClientNetwork network = environment.network();
    client = new HostileClient(network, CLIENT, network.newId(), 0, 1, this);
  }

  /** Returns true if the session has ended, so that a new impostor is needed. */
  boolean hasEnded() {
    return hasEnded;
  }

  /** Starts a handshake with the leader or with any node, on a new or on the current stream. */
  void connect() {
    final SeededRandom random = environment.random();
    final SimulatedNode leader = environment.cluster().leader();
    final int next =
        leader != null && random.nextInt(4) > 0
            ? leader.id()
            : environment.any(environment.nodes(SimulationPlan::serves));
    if (next != node || random.nextBoolean()) {
      node = next;
      client.open(node);
    }
    final Principals principals = environment.principals();
    if (random.nextInt(3) < (hasSession ? 2 : 1)) {
      lyingEpochs.add(client.epoch() + 1);
      client.connect(principals.lie(CLIENT, hasSession && random.nextBoolean()));
    } else {
      client.connect(principals.credentials(CLIENT));
    }
  }

  @Override
  public void onConnected(final ConnectResponse response, final int streamId) {
    if (lyingEpochs.contains(response.epoch())) {
      throw new SimulationFailure("a client is admitted with false credentials");
    }
    if (!hasSession) {
      hasSession = true;
      client.sessionId(response.sessionId());
    }
  }

  @Override
  public void onChallenged(final long epoch, final int challengeId, final byte[] challenge) {
    client.respond(epoch, challengeId, challenge);
  }

  @Override
  public void onRejected(
      final int streamId, final long epoch, final RejectCode reason, final String text) {
    hasEnded |= reason == RejectCode.SESSION_ENDED;
  }
}
