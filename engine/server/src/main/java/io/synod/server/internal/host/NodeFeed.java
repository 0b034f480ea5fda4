package io.synod.server.internal.host;

import io.synod.client.internal.protocol.Endpoint;
import io.synod.paxos.internal.Configuration;
import io.synod.paxos.internal.Member;
import io.synod.server.internal.admin.AdminResponse;
import io.synod.server.internal.config.ClusterMember;
import io.synod.server.internal.config.NodeConfig;
import io.synod.server.internal.config.NodeSettings;
import io.synod.server.internal.feed.EventFeed;
import io.synod.server.internal.feed.FeedMembers;
import io.synod.server.internal.feed.FeedSettings;
import io.synod.server.internal.metrics.Metrics;
import io.synod.server.internal.rsm.EventSink;
import io.synod.server.internal.runtime.NodeLogger;
import io.synod.server.internal.startup.EndpointCheck;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.stream.Stream;
import org.agrona.CloseHelper;

/** Connects a node to its {@link EventFeed}. If the feed is disabled, every method does nothing. */
public final class NodeFeed implements AutoCloseable {
  private final NodeConfig config;
  private final EventFeed feed;
  private int configuration;

  /** Opens the feed if it is enabled. The feed's thread calls {@code isLeader}. */
  NodeFeed(final NodeConfig config, final BooleanSupplier isLeader, final NodeLogger log) {
    this.config = config;
    feed = config.hasFeed() ? new EventFeed(settings(config), isLeader, log) : null;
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

  /** Passes on the sequence number of the last event that the state machine has published. */
  void onPublished(final long through) {
    if (feed != null) {
      feed.onPublished(through);
    }
  }

  void registerMetrics(final Metrics metrics) {
    if (feed != null) {
      feed.registerMetrics(metrics);
    }
  }

  /** Adds the page from which subscribers and peers fetch stored events. */
  void addTo(final Map<String, Function<String, AdminResponse>> pages) {
    if (feed != null) {
      pages.put(EventFeed.PATH, feed::answer);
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

  private static FeedSettings settings(final NodeConfig config) {

    return new FeedSettings(
        config.clusterId(),
        config.dataDirectory().resolve(EventFeed.DIRECTORY),
        config.feedMaxBytes(),
        config.diskReserveBytes(),
        config.maxReplyLength(),
        channel(config, config.bindAddress()),
        channel(config, config.self().endpoint()),
        config.feedAeronDirectory().isEmpty() ? null : Path.of(config.feedAeronDirectory()),
        config.driverTuning(),
        members(config, config.latestConfiguration()),
        config.keys());
  }

  /** A node that was just removed may still hold events that this one lacks. */
  private static FeedMembers members(final NodeConfig config, final Configuration latest) {
    final String self = httpEndpoint(config, config.self().member());
    return new FeedMembers(
        latest.number(),
        httpEndpoints(config, latest.members()).toList(),
        httpEndpoints(config, latest.peers()).filter(each -> !each.equals(self)).toList());
  }

  private static Stream<String> httpEndpoints(final NodeConfig config, final List<Member> nodes) {
    return nodes.stream().filter(Member::isLearner).map(node -> httpEndpoint(config, node));
  }

  private static String httpEndpoint(final NodeConfig config, final Member node) {
    final ClusterMember member = new ClusterMember(node, config.endpointOf(node));
    return member.endpoint().host() + ":" + EndpointCheck.httpPort(config, member);
  }

  private static String channel(final NodeConfig config, final Endpoint base) {
    return switch (config.feedChannel()) {
      case NodeSettings.OFF -> "";
      case NodeSettings.AUTO ->
          "aeron:udp?control-mode=dynamic|control=" + config.feedEndpoint(base);
      default -> config.feedChannel();
    };
  }
}
