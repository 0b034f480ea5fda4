package io.synod.server.internal.config;

import io.synod.paxos.Configuration;
import io.synod.paxos.Member;

/**
 * A node's place in a cluster. At the bootstrap it follows from the settings. Afterwards it comes
 * from the data directory, or from a seed if the node is joining.
 *
 * @param self this node's entry in the newest known configuration that lists it.
 * @param origin the cluster's first configuration.
 * @param latest the newest configuration that is known to be chosen when the node starts.
 */
public record NodeIdentity(
    long clusterId, Member self, Configuration origin, Configuration latest) {}
