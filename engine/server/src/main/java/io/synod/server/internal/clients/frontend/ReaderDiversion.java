package io.synod.server.internal.clients.frontend;

import io.synod.codec.client.RejectCode;
import java.util.HashMap;
import java.util.Map;
import org.agrona.concurrent.NanoClock;

/**
 * Sends read-only clients to other nodes while a snapshot or a replay occupies the state machine,
 * because their queries would wait for a time that grows with the state. A client that keeps coming
 * back has found no other node, so it is admitted and waits.
 */
final class ReaderDiversion {

  /** When each client was first sent away during the current snapshot. */
  private final Map<ClientConnection.ClientId, Long> divertedNs = new HashMap<>();

  private final ConnectionTable connections;
  private final ControlPublisher control;
  private final NanoClock clock;
  private final int maxClients;
  private boolean isBusy;
  private boolean isDiverting;
  private long busySinceNs;

  ReaderDiversion(
      final FrontendSettings settings,
      final ConnectionTable connections,
      final ControlPublisher control,
      final NanoClock clock) {
    this.connections = connections;
    this.control = control;
    this.clock = clock;
    maxClients = settings.maxConnections();
  }

  void update(final boolean busy) {
    if (!isBusy) {
      busySinceNs = clock.nanoTime();
    }
    isBusy = busy;
    final boolean diverting =
        busy && clock.nanoTime() - busySinceNs >= ClientTimeouts.DIVERSION_GRACE_NS;
    if (diverting == isDiverting) {
      return;
    }
    isDiverting = diverting;
    divertedNs.clear();
    for (final ClientConnection connection : connections.all()) {
      if (connection.state == ClientConnection.State.READ_ONLY && mustDivert(connection)) {
        divert(connection);
      }
    }
  }

  boolean mustDivert(final ClientConnection connection) {
    final Long sinceNs = divertedNs.get(connection.request.client());
    return isDiverting
        && (sinceNs == null || clock.nanoTime() - sinceNs < ClientTimeouts.DIVERSION_SEARCH_NS);
  }

  void divert(final ClientConnection connection) {
    if (divertedNs.size() < maxClients) {
      divertedNs.putIfAbsent(connection.request.client(), clock.nanoTime());
    }
    control.reject(
        connection,
        RejectCode.UNAVAILABLE,
        "it is saving or loading a snapshot, or replaying its log");
  }
}
