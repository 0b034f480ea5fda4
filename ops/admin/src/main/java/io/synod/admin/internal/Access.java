package io.synod.admin.internal;

/** Who may call a route. {@link AdminAccess} enforces it. */
public enum Access {
  /**
   * Anybody, without a token and even while the node is starting. The response must not reveal the
   * node's settings or data.
   */
  PUBLIC,

  /** Callers that may read the node's status. */
  READ,

  /** Callers that may change the cluster and read its state. */
  ADMIN
}
