package io.synod.server.internal.replica.health;

import io.synod.server.internal.replica.ReplicaTimeouts;

/**
 * The state of the thread that runs a node, which the node's replica cannot see.
 *
 * @param failure the failure that has stopped the node, or null.
 * @param stalledNs for how long the thread has not run its duty cycle.
 * @param stallCause what holds the thread up, if it has stalled.
 */
public record HostState(Phase phase, Throwable failure, long stalledNs, String stallCause) {
  /** Returns true if a thread has stalled for so long that what it has published is out of date. */
  public static boolean isStale(final long stalledNs) {
    return stalledNs >= ReplicaTimeouts.MAX_STALL_NS;
  }

  /** Whether the node should be running, or why not. */
  public enum Phase {
    RUNNING(""),
    REMOVED(Readiness.State.REMOVED.text),
    STOPPING("is stopping"),
    DIVERGED("has diverged from the other nodes, and is saving the evidence");

    /** Describes the phase as a phrase that follows the node's name. */
    public final String text;

    Phase(final String text) {
      this.text = text;
    }
  }
}
