package io.synod.server.internal.statemachine;

/**
 * A node's announcement of a slow query, which puts that query in {@link QueryQuarantine}.
 *
 * @param number counts the slow queries of the node. It may wrap around.
 * @param client the hash of the client's identity, which is equal on all nodes.
 * @param query the hash of the query and its principal, which is equal on all nodes.
 * @param isCheck whether the throttle or the authoriser is slow, and not the state machine.
 * @param state whether the query is still running.
 * @param ageNs the time since the query began.
 * @param remainingNs for how much longer the quarantine lasts, or 0 if it has ended.
 */
public record SlowQuery(
    int number,
    long client,
    long query,
    boolean isCheck,
    State state,
    long ageNs,
    long remainingNs) {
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
