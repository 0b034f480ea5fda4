package io.synod.server.internal.node.host;

import io.synod.net.protocol.Service;
import io.synod.net.tls.Identity;
import io.synod.paxos.Configuration;
import io.synod.paxos.Member;
import io.synod.paxos.ReadBarrier;
import io.synod.server.internal.clients.feed.EventFeed;
import io.synod.server.internal.clients.feed.FeedAdmission;
import io.synod.server.internal.clients.feed.FeedMembers;
import io.synod.server.internal.clients.feed.FeedSettings;
import io.synod.server.internal.clients.listener.Listener;
import io.synod.server.internal.config.NodeConfig;
import io.synod.server.internal.node.startup.MemberService;
import io.synod.server.internal.replica.group.ReplicaGroup;
import io.synod.server.internal.runtime.NodeLogger;
import io.synod.server.internal.runtime.metrics.Metrics;
import io.synod.server.internal.statemachine.EventSink;
import io.synod.server.internal.storage.journal.HistoryDirectory;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.agrona.CloseHelper;

/** Connects a node to its {@link EventFeed}, which may be disabled. */
public final class NodeFeed implements AutoCloseable {
  private final NodeConfig config;
  private final EventFeed feed;
  private final FeedAdmission admission;
  private int configuration;
  private volatile Configuration newest;

  /** Opens the feed if it is enabled. */
  NodeFeed(
      final NodeConfig config,
      final Listener listener,
      final HistoryDirectory history,
      final NodeLogger logger) {
    this.config = config;
    newest = config.latestConfiguration();
    admission =
        new FeedAdmission(
            config.authoriser(), config.eventFilter(), config::isFeedReader, this::isAccepted);
    feed =
        config.hasFeed()
            ? new EventFeed(
                settings(config, NodeListener.feedRoom(config, listener.limits())),
                listener,
                admission,
                history::makeRoom,
                logger)
            : null;
    if (feed == null) {
      listener.decline(Service.FEED);
    }
  }

  EventSink events() {
    return feed == null ? EventSink.NONE : feed.events();
  }

  /** Follows the latest configuration. */
  void reconfigure(final Configuration latest) {
    if (feed != null && latest.number() != configuration) {
      configuration = latest.number();
      feed.reconfigure(members(config, latest));
    }
  }

  /** Passes on the number of the last published event, and decides about new subscribers. */
  void doWork(final ReplicaGroup group) {
    // Sessions need the configuration even if there is no feed.
    newest = group.replica().status().configuration();
    if (feed != null) {
      feed.onPublished(group.publishedEvents());
      admission.doWork(group.applier().code());
      if (feed.barrier().isWanted() && !group.isSnapshotInProgress()) {
        final ReadBarrier reads = group.replica().reads();
        feed.barrier()
            .doWork(
                reads::join,
                reads.readable(),
                group.applier().histories(),
                group.publishedEvents());
      }
    }
  }

  void registerMetrics(final Metrics metrics) {
    if (feed != null) {
      feed.registerMetrics(metrics);
    }
  }

  /** Returns why the feed is not storing events, or an empty string. Any thread may call this. */
  public String problem() {
    return feed == null ? "" : feed.problem();
  }

  @Override
  public void close() {
    CloseHelper.close(feed);
  }

  /** A member that is joining must be served before its configuration is confirmed. */
  private boolean isAccepted(final Identity peer) {
    return !config.tls().revocations().isRevoked(peer)
        && (peer.role() != Identity.Role.MEMBER
            || newest.members().stream()
                .anyMatch(member -> MemberService.names(peer, member, config)));
  }

  private static FeedSettings settings(final NodeConfig config, final int connections) {
    return new FeedSettings(
        config.clusterId(),
        config.dataDirectory().resolve(EventFeed.DIRECTORY),
        config.feedMaxBytes(),
        config.diskReserveBytes(),
        connections,
        members(config, config.latestConfiguration()),
        config.isFeedAutomatic() && !EventFeed.hasEvents(config.dataDirectory()));
  }

  /** A node that was just removed may still hold events that this one lacks. */
  private static FeedMembers members(final NodeConfig config, final Configuration latest) {
    final Map<String, Integer> sources = learners(config, latest.peers());
    sources.values().remove(config.nodeId());
    return new FeedMembers(latest.number(), learners(config, latest.members()), sources);
  }

  private static Map<String, Integer> learners(final NodeConfig config, final List<Member> nodes) {
    final Map<String, Integer> ids = new LinkedHashMap<>();
    nodes.stream()
        .filter(Member::isLearner)
        .forEach(node -> ids.put(config.endpointOf(node).toString(), node.id()));
    return ids;
  }

  /** Returns the checks of certificates, which sessions share. */
  FeedAdmission admission() {
    return admission;
  }
}
