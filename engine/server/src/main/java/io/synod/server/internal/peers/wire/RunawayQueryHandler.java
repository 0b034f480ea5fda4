package io.synod.server.internal.peers.wire;

/** Receives the announcements of the queries that hang a peer or fill its heap. */
@FunctionalInterface
public interface RunawayQueryHandler {
  /**
   * Handles an announcement.
   *
   * @param client the hash of the client's identity.
   * @param query the hash of the query.
   * @param ageNs the time since the query began.
   * @param remainingNs for how much longer the query is in quarantine.
   */
  void onRunawayQuery(int from, long client, long query, long ageNs, long remainingNs);
}
