package io.synod.server.internal.clients.listener;

import io.synod.server.internal.runtime.RoundRobin;
import java.util.List;

/**
 * The handshakes that wait for the listener's thread. Their groups take turns. If a crowd's
 * handshakes all advanced together, they would all time out together. Those that have begun
 * therefore get every second turn, and a group may have only a few that wait to begin.
 */
final class HandshakeQueue<T> {
  /** A node that has just started needs a second or two for this many on a busy host. */
  static final int MAX_WAITING = 32;

  private final RoundRobin<T> fresh = new RoundRobin<>();
  private final RoundRobin<T> begun = new RoundRobin<>();
  private boolean wasFresh;

  boolean isEmpty() {
    return fresh.isEmpty() && begun.isEmpty();
  }

  boolean isWaiting(final List<?> group) {
    return fresh.count(group) + begun.count(group) > 0;
  }

  /** Returns true if a group may not add a handshake that has yet to begin. */
  boolean isFull(final List<?> group) {
    return fresh.count(group) >= MAX_WAITING;
  }

  /** Adds a handshake, or returns false if it has yet to begin and its group is full. */
  boolean offer(final List<?> group, final T handshake, final boolean hasBegun) {
    if (!hasBegun && isFull(group)) {
      return false;
    }
    (hasBegun ? begun : fresh).add(group, handshake);
    return true;
  }

  void remove(final List<?> group, final T handshake) {
    fresh.remove(group, handshake);
    begun.remove(group, handshake);
  }

  /** Removes and returns the handshake that has the next turn. There must be one. */
  T poll() {
    wasFresh = begun.isEmpty() || (!wasFresh && !fresh.isEmpty());
    return (wasFresh ? fresh : begun).poll();
  }
}
