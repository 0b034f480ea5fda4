package io.synod.server.internal.feed;

import io.synod.codec.internal.frame.MessageKeys;
import java.nio.file.Path;

/**
 * The settings of a node's {@link EventFeed}.
 *
 * @param clusterId the cluster that publishes the events.
 * @param directory the queue's directory, to which no other process may write.
 * @param maxBytes the maximum total length of the queue's files.
 * @param reserveBytes the disk space to leave free.
 * @param maxEventLength the length in bytes of the longest event that must fit the live stream.
 * @param channel the Aeron channel for live events, or empty for none.
 * @param advertisedChannel the same channel with the address at which subscribers reach the node.
 * @param aeronDirectory the directory of an external media driver, or null to embed one.
 * @param driverTuning true if an embedded media driver is tuned.
 * @param members the nodes that store events when the feed starts.
 * @param keys the keys that sign live events, or null if the cluster has none.
 */
public record FeedSettings(
    long clusterId,
    Path directory,
    long maxBytes,
    long reserveBytes,
    int maxEventLength,
    String channel,
    String advertisedChannel,
    Path aeronDirectory,
    boolean driverTuning,
    FeedMembers members,
    MessageKeys keys) {}
