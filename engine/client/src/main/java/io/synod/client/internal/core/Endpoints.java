package io.synod.client.internal.core;

import java.util.List;

/**
 * The nodes of a configuration, as one node has announced them to a client.
 *
 * @param epoch the epoch of the link on which they were announced.
 * @param configuration the number of the configuration.
 * @param sender the advertised endpoint of the node that announced them, or an empty string.
 * @param members the advertised endpoints of the nodes.
 * @param candidates the number of leading members that may admit this client.
 */
public record Endpoints(
    long epoch, int configuration, String sender, List<String> members, int candidates) {}
