package io.synod.server.internal.storage.datadir;

import io.synod.paxos.Configuration;

/**
 * How a node entered its cluster. The manifest records this when the data directory is created, so
 * that later starts need neither a seed nor the settings of the bootstrap.
 *
 * @param origin the cluster's first configuration. It gets the founders' disk ids later.
 * @param joined the latest configuration that was known at the time. It lists the node.
 * @param isBootstrapped whether the bootstrap of the cluster created the directory.
 */
public record Enrollment(Configuration origin, Configuration joined, boolean isBootstrapped) {
  /** Returns the enrollment of a node that takes part in the bootstrap. */
  public static Enrollment bootstrap(final Configuration origin) {
    return new Enrollment(origin, origin, true);
  }

  public Enrollment withOrigin(final Configuration value) {
    return new Enrollment(value, joined.number() == 1 ? value : joined, isBootstrapped);
  }
}
