package io.synod.server.internal.config;

/** The values of the setting {@code warm.up}. */
public enum WarmUpMode {
  /** Warms up if the node has a workload, for as long as its cluster has a quorum without it. */
  AUTO,
  /** Warms up even if the cluster is unavailable meanwhile. */
  ALWAYS,
  OFF
}
