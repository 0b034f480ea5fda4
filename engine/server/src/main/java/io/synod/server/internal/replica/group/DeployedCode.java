package io.synod.server.internal.replica.group;

/** The code of the service that a node has started with. */
public interface DeployedCode {
  /** Returns a checksum of the service's classes, or 0 if it is unknown. */
  int build();

  /** Returns true unless the node last served its state with this same build. */
  boolean isChanged();

  /** Notes that the node has ended its replay, and now serves its state with this build. */
  void onLive();
}
