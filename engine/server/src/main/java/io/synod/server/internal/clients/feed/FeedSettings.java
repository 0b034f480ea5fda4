package io.synod.server.internal.clients.feed;

import java.nio.file.Path;

/**
 * The settings of a node's {@link EventFeed}.
 *
 * @param clusterId the cluster that publishes the events.
 * @param directory the queue's directory, to which no other process may write.
 * @param maxBytes the maximum total length of the queue's files.
 * @param reserveBytes the disk space to leave free.
 * @param connectionLimit the most connections of subscribers.
 * @param members the nodes that store events when the feed starts.
 * @param opensOnDemand whether the feed waits for the first event or subscriber before it opens.
 */
public record FeedSettings(
    long clusterId,
    Path directory,
    long maxBytes,
    long reserveBytes,
    int connectionLimit,
    FeedMembers members,
    boolean opensOnDemand) {

  /** Describes a feed that opens at once. */
  FeedSettings(
      final long clusterId,
      final Path directory,
      final long maxBytes,
      final long reserveBytes,
      final int connectionLimit,
      final FeedMembers members) {
    this(clusterId, directory, maxBytes, reserveBytes, connectionLimit, members, false);
  }
}
