package io.synod.server.internal.clients.feed;

import java.util.Map;

/**
 * The nodes that store events in one configuration. Each map gives their ids by {@code host:port}.
 *
 * @param configuration the number of the configuration.
 * @param members the nodes that subscribers are told about.
 * @param sources the other nodes from which this one fetches missing events.
 */
public record FeedMembers(
    int configuration, Map<String, Integer> members, Map<String, Integer> sources) {}
