package io.synod.server.common;

/**
 * The node does not start because its cluster has removed it. This is permanent: the host can
 * return only as a new node, with an empty data directory.
 */
public final class NodeRemovedException extends IllegalStateException {
  private static final long serialVersionUID = 1L;

  /** Creates an exception whose message says how the host can join again. */
  public NodeRemovedException(final String message) {
    super(message);
  }
}
