package io.synod.server.internal.config;

/** The values of the setting {@code warm.up}. */
public enum WarmUpMode {
  OFF,
  /** Warms up for as long as the cluster has a quorum without this node. */
  AUTO,
  /** Warms up even if the cluster is unavailable meanwhile. */
  ALWAYS
}
