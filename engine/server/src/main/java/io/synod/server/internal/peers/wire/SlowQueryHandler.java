package io.synod.server.internal.peers.wire;

/** Receives the announcements of the slow queries that the peers run. */
@FunctionalInterface
public interface SlowQueryHandler {
  /**
   * Handles an announcement.
   *
   * @param client the hash of the client's identity.
   * @param query the hash of the query.
   * @param ageNs the time since the query began.
   * @param remainingNs for how much longer the query is in quarantine.
   * @param isRunaway whether the query is hanging the peer or filling its heap.
   */
  void onSlowQuery(
      int from, long client, long query, long ageNs, long remainingNs, boolean isRunaway);
}
