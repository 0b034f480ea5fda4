package io.synod.server.internal.feed;

import java.util.List;

/**
 * The nodes that store events in one configuration, by the {@code host:port} of their admin API.
 *
 * @param configuration the number of the configuration.
 * @param members the nodes that subscribers are told about.
 * @param sources the other nodes from which this one fetches missing events.
 */
public record FeedMembers(int configuration, List<String> members, List<String> sources) {}
