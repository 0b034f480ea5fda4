package io.synod.server.internal.node.export;

/** No reachable member still has the next value. The subscriber can go on after a snapshot. */
public final class LogCompactedException extends Exception {
  private static final long serialVersionUID = 1L;

  LogCompactedException(final long instance) {
    super("every reachable member has compacted instance " + instance);
  }
}
