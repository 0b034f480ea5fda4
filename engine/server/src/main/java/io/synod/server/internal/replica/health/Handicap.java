package io.synod.server.internal.replica.health;

/**
 * Why a node that still votes should not lead. A leader that has a handicap transfers to a peer
 * that has none. If several apply, the first one counts.
 */
public enum Handicap {
  STORAGE_FAULT(Readiness.State.STORAGE_FAULT),
  FEED_STUCK(Readiness.State.FEED_STUCK),
  /** The node steps down by itself if its journal becomes full. */
  OUT_OF_SPACE(Readiness.State.OUT_OF_SPACE),
  IN_MINORITY(Readiness.State.IN_MINORITY),
  CERTIFICATE_REFUSED(Readiness.State.CERTIFICATE_REFUSED),
  PORT_UNREACHABLE(Readiness.State.PORT_UNREACHABLE),
  /** Slow instances or pauses hold the node up for much of its time. */
  SLOW(Readiness.State.READY),
  NONE(Readiness.State.READY);

  final Readiness.State state;

  Handicap(final Readiness.State state) {
    this.state = state;
  }

  /** Returns true if a leader with this handicap may serve nobody. */
  public boolean isUrgent() {
    return state != Readiness.State.READY && this != OUT_OF_SPACE;
  }

  /** Returns a phrase that follows the node's name. It is empty if the node can still be ready. */
  public String text() {
    return state.text;
  }
}
