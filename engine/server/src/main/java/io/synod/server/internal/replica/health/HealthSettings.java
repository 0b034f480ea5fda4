package io.synod.server.internal.replica.health;

import io.synod.paxos.Configuration;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.Function;

/**
 * The settings of a node and the facts about its host that {@link NodeWarnings} needs.
 *
 * @param address the address at which the node runs.
 * @param isDataOpen tells whether other users have access to the data directory.
 * @param overruled describes the settings that have no effect under a configuration.
 * @param removal the warning of a node that has ended because it was removed.
 */
public record HealthSettings(
    int nodeId,
    String address,
    String dataDirectory,
    BooleanSupplier isDataOpen,
    boolean isBootIdKnown,
    long replyCacheBytes,
    int sessionLimit,
    Function<Configuration, List<String>> overruled,
    String removal) {}
