package io.synod.server.internal.statemachine;

/**
 * A node's announcement of a slow query, which puts that query in {@link QueryQuarantine}.
 *
 * @param client the hash of the client's identity, which is equal on all nodes.
 * @param query the hash of the query and its principal, which is equal on all nodes.
 * @param state whether the query is still running.
 * @param ageNs the time since the query began.
 * @param remainingNs for how much longer the quarantine lasts, or 0 if it has ended.
 */
public record SlowQuery(long client, long query, State state, long ageNs, long remainingNs) {

  /** The progress of a slow query. */
  public enum State {
    /** The query is running, and may be a harmless scan. */
    RUNNING,

    /** The query is running, and is hanging its node or filling the heap. */
    RUNAWAY,

    /** The query has returned or thrown. */
    ENDED
  }
}
