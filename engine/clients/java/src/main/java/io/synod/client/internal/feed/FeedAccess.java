package io.synod.client.internal.feed;

import io.synod.net.protocol.Endpoint;
import io.synod.net.socket.SocketStream;
import java.util.function.BiFunction;

/**
 * How a subscriber or a member connects to the feed of a node.
 *
 * @param connector takes an endpoint, and the id of the node that is wanted there or 0.
 */
public record FeedAccess(
    BiFunction<Endpoint, Integer, SocketStream> connector,
    String name,
    boolean isMember,
    FeedHistory history) {}
