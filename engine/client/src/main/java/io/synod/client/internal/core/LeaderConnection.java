package io.synod.client.internal.core;

import io.synod.client.internal.protocol.MessageChannel;
import io.synod.codec.internal.client.RejectCode;
import io.synod.codec.internal.frame.MessageSigner;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.agrona.concurrent.NanoClock;

/**
 * Finds the leader and keeps the connection to it.
 *
 * <p>Without a leader, the client opens links to one node after another and keeps them open. A
 * follower names the leader, reports when that changes, and admits the client if it is elected
 * itself. The search also starts when the leader is late with a keep-alive response, while the
 * connection to it continues. A new leader then already knows the client, and nothing is lost if
 * the old leader was only slow.
 *
 * <p>If a node keeps naming a leader that does not admit the client, the client asks that node to
 * relay. The relayed link is a connection like any other. Meanwhile the client keeps asking the
 * leader directly, in a higher epoch, so the direct path takes over as soon as it works.
 */
final class LeaderConnection {
  /** Receives the changes of the connection. */
  interface Listener {
    /** A node has admitted the client. It may replace a leader without an earlier disconnection. */
    void onAdmitted(ConnectResponse response);

    void onDisconnected(String reason);

    void onSessionEnded(String reason);

    void onEndpointsChanged(List<String> endpoints);
  }

  /** The time that a node has to respond before the next one is tried as well. */
  private static final long SEARCH_STEP_NS = TimeUnit.MILLISECONDS.toNanos(20);

  /**
   * A step is extended by this multiple of the time it took to open a route. More routes would only
   * slow down a media driver that is already busy.
   */
  private static final int OPEN_DURATION_MULTIPLIER = 4;

  private static final long MAX_SEARCH_STEP_NS = TimeUnit.SECONDS.toNanos(2);

  /** While a leader is connected, links to the other nodes are opened at this interval. */
  private static final long STANDBY_STEP_NS = TimeUnit.MILLISECONDS.toNanos(200);

  /**
   * A longer gap between two polls counts as a pause of the client, not as silence of the nodes.
   */
  private static final long STALL_NS = TimeUnit.MILLISECONDS.toNanos(20);

  /**
   * The link to an unreachable node is replaced after this many leader timeouts. The time then
   * doubles, because a new link is work for a node that may be overloaded. A node that receives the
   * stream but does not respond gets the maximum time.
   */
  private static final int CONNECT_TIMEOUT_MULTIPLIER = 10;

  private static final long MAX_CONNECT_TIMEOUT_NS = TimeUnit.MINUTES.toNanos(1);

  private static final Set<RejectCode> PERMANENT =
      EnumSet.of(RejectCode.OTHER_CLUSTER, RejectCode.VERSION, RejectCode.NOT_AUTHENTICATED);

  /** For this long, a rejection is reported in preference to the less informative redirects. */
  private static final long REJECTION_TTL_NS = TimeUnit.SECONDS.toNanos(2);

  /**
   * A leader that has consumed this many bytes counts as alive. Keep-alives alone never reach this
   * threshold.
   */
  private static final int PROGRESS_BYTES = 64 * 1024;

  /** Limits the links that redirects can make the client open. */
  private static final int MAX_LINKS = 32;

  private static final String TAKEN_OVER = "another client has resumed the session";

  private final ClientConfig config;
  private final Connector connector;
  private final NanoClock clock;
  private final ConnectionEpochs epochs;
  private final IngressPublisher publisher;
  private final MessageSigner signer;
  private final Listener listener;
  private final long keepAliveIntervalNs;
  private final long idleKeepAliveIntervalNs;
  private final long leaderTimeoutNs;

  /** The search for a new leader starts after the current one has been silent for this long. */
  private final long suspicionNs;

  private final long searchStepNs;

  /** False if a process has many clients, because each link is work for both of its ends. */
  private final boolean keepsStandbyLinks;

  private final List<NodeLink> links = new ArrayList<>();
  private final EndpointSelector selector;

  /** One of the links, or null if no leader is connected. */
  private NodeLink leader;

  private String problem =
      "no node has answered yet; check that the nodes are running, and that this client has"
          + " their clusterId and, if they use one, their key";
  private boolean isPermanentlyRejected;
  private boolean isClosed;
  private int leaderStreamId;
  private boolean hasLeaderStreamEnded;
  private long nowNs;
  private long nextStepNs;
  private long keepAliveSentNs;
  private boolean awaitsKeepAliveAck;
  private long rejectedNs;
  private long connectTimeoutNs;
  private long leaderLostNs;

  /** How long the leader may take to admit the client before a relay is tried. */
  private long relayDelayNs;

  /** The leader that the last node that was asked to relay had named. */
  private String relayTarget;

  /** The leader's position in the ingress stream when its progress was last noted. */
  private long takenBytes;

  private long connectionCount;

  /** The signer is null if messages are not signed. */
  LeaderConnection(
      final ClientConfig config,
      final Connector connector,
      final NanoClock clock,
      final ConnectionEpochs epochs,
      final IngressPublisher publisher,
      final MessageSigner signer,
      final Listener listener) {
    this.config = config;
    this.connector = connector;
    this.clock = clock;
    this.epochs = epochs;
    this.publisher = publisher;
    this.signer = signer;
    this.listener = listener;
    keepAliveIntervalNs = config.keepAliveIntervalNs();
    idleKeepAliveIntervalNs = config.idleKeepAliveIntervalNs();
    leaderTimeoutNs = config.leaderTimeoutNs();
    connectTimeoutNs = CONNECT_TIMEOUT_MULTIPLIER * leaderTimeoutNs;
    // Any node admits a read-only client, which prefers the nodes in the configured order.
    final boolean isReadOnly = config.readOnly();
    suspicionNs = isReadOnly ? leaderTimeoutNs : keepAliveIntervalNs + keepAliveIntervalNs / 2;
    searchStepNs = isReadOnly ? leaderTimeoutNs : SEARCH_STEP_NS;
    final LeaderHintCache hints = isReadOnly ? null : connector.leaderHints();
    keepsStandbyLinks = !isReadOnly && hints == null;
    selector = new EndpointSelector(config.endpoints(), links, hints, suspicionNs);
    nowNs = clock.nanoTime();
    leaderLostNs = nowNs;
    relayDelayNs = leaderTimeoutNs;
    nextStepNs = nowNs;
    rejectedNs = nowNs - 2 * REJECTION_TTL_NS;
  }

  /** Returns true if the egress stream belongs to the current connection. */
  boolean isCurrent(final int streamId) {
    return leader != null && streamId == leaderStreamId;
  }

  boolean isConnected() {
    return leader != null;
  }

  boolean isLocal() {
    return leader != null && leader.route().isLocal();
  }

  boolean isRelayed() {
    return leader != null && leader.isRelay();
  }

  List<String> endpoints() {
    return selector.current();
  }

  long connectionCount() {
    return connectionCount;
  }

  /** Describes why there is no connection. */
  String problem() {
    for (int i = 0; i < links.size() && !isPermanentlyRejected; i++) {
      final Route route = links.get(i).route();
      if (route.isResolving()) {
        return problem + " (" + route.addressProblem() + ")";
      }
    }
    return problem;
  }

  /** Returns true if no leader is connected and the last rejection cannot be retried. */
  boolean isPermanentlyRejected() {
    return isPermanentlyRejected;
  }

  /** Returns the stream to the leader. The client must be connected. */
  MessageChannel channel() {
    return leader.channel();
  }

  /** Runs one duty cycle. The client is idle if no command or query is in flight. */
  int doWork(final long timeNs, final boolean isIdle) {
    if (isClosed) {
      return 0;
    }
    final long gapNs = timeNs - nowNs;
    nowNs = timeNs;
    if (gapNs > STALL_NS) {
      // Part of the gap still counts, so that timeouts expire even if the client is always
      // polled rarely.
      final long stallNs = gapNs - STALL_NS;
      nextStepNs += stallNs;
      for (int i = 0; i < links.size(); i++) {
        links.get(i).onStall(stallNs);
      }
    }
    final int work = leader == null ? 0 : checkLeader(isIdle);
    if (isSearching()) {
      return work + search();
    }
    final boolean needsOtherLinks = keepsStandbyLinks || selector.isScout() || isRelayed();
    return work + (needsOtherLinks ? maintainStandbyLinks() : closeOtherLinks());
  }

  void onConnected(final ConnectResponse response, final int streamId) {
    final NodeLink link = findLink(response.epoch());
    if (link != null && link != leader && link.channel() != null) {
      if (connectionCount > 0 && isForeign(response.previousEpoch())) {
        listener.onSessionEnded(TAKEN_OVER);
        return;
      }
      adoptLeader(link, streamId, response);
      listener.onAdmitted(response);
    } else if (link == null && leader != null && response.epoch() > leader.epoch()) {
      // A closed link was admitted, perhaps to the same node under another name. Its epoch fences
      // the current connection.
      reconnect("a delayed response to a newer connection epoch has fenced this connection");
    }
  }

  void onRedirect(final Redirect redirect, final int streamId) {
    final NodeLink link = findLink(redirect.epoch());
    if (link == null || isFromOtherNode(link, streamId)) {
      return;
    }
    link.onHeard(nowNs);
    final String target = redirect.endpoint();
    if (epochs.isOfLaterClient(redirect.latestEpoch())) {
      if (connectionCount == 0) {
        // Renew all links, so that a response to a lower epoch can no longer admit this client.
        epochs.skipPast(redirect.latestEpoch());
        links.forEach(each -> each.renew(epochs.next()));
      } else if (link.endpoint().equals(target) || link.nodeId() == redirect.leaderId()) {
        // Only the leader is believed. A follower may know a client that never reached the leader.
        listener.onSessionEnded(TAKEN_OVER);
        return;
      }
    }
    final String reason = redirect.describe(link.endpoint());
    if (link == leader && config.readOnly() && redirect.leaderId() < 0 && selector.hasChoice()) {
      // The node cannot confirm reads without a leader, and another node may have one.
      selector.continueAfter(link.endpoint());
      abandonLeader(reason);
    } else if (link == leader) {
      // The node will name the next leader, or lead again.
      reconnect(reason);
      nextStepNs = nowNs + searchStepNs;
    } else if (link.isRelay()) {
      link.restart(epochs.next(), nowNs);
    } else {
      if (nowNs - rejectedNs > REJECTION_TTL_NS) {
        noteProblem(reason);
      }
      if (link.leadsTo(target)
          || (redirect.latestEpoch() > link.epoch() && findLink(redirect.latestEpoch()) == null)) {
        // The node leads, perhaps under another name, and has seen a higher epoch than this link's.
        link.renew(epochs.next());
      }
      considerRelay(link, redirect);
    }
    if (config.readOnly() && selector.hasMembers()) {
      // The node may have been removed, or may still be catching up.
      nextStepNs = nowNs;
    }
    if (redirect.hasEndpoint()
        && isSearching()
        && links.size() < MAX_LINKS
        && !selector.isLinked(target)) {
      openLink(target);
      nextStepNs = nowNs + suspicionNs;
    }
  }

  void onEndpoints(final Endpoints endpoints) {
    final NodeLink link = findLink(endpoints.epoch());
    if (link != null && !link.isRelay() && !endpoints.sender().isEmpty()) {
      link.advertised(endpoints.sender());
      // A node keeps one connection for each client, so two links to it would displace each other.
      for (int i = links.size() - 1; i >= 0; i--) {
        final NodeLink other = links.get(i);
        if (other != link && other != leader && other.endpoint().equals(endpoints.sender())) {
          closeLink(other);
        }
      }
    }
    final boolean isAlias = links.stream().anyMatch(NodeLink::isAlias);
    final List<String> previous = selector.current();
    if (selector.onEndpoints(endpoints, isAlias) && !selector.current().equals(previous)) {
      listener.onEndpointsChanged(selector.current());
    }
  }

  void onRejected(final int streamId, final long epoch, final RejectCode code, final String text) {
    final NodeLink link = findLink(epoch);
    if (link == null || isFromOtherNode(link, streamId)) {
      return;
    }
    link.onHeard(nowNs);
    nextStepNs = nowNs;
    final String reason = "the node at " + link.endpoint() + " rejected the client: " + text;
    if (!isSearching() && link != leader) {
      // The node rejects the client, or is the leader under another name.
      closeLink(link);
      selector.exclude(link.endpoint());
    } else if (code != RejectCode.OTHER_CLUSTER || !selector.isOutsider(link.endpoint())) {
      // The address of a removed node may have been reused, which says nothing about this cluster.
      isPermanentlyRejected = PERMANENT.contains(code) && (leader == null || link == leader);
      rejectedNs = nowNs;
      noteProblem(reason);
    }
    if (link == leader) {
      loseLeader(reason);
    }
    if (code == RejectCode.SESSION_ENDED) {
      listener.onSessionEnded(text);
    }
  }

  void onChallenged(final long epoch, final int challengeId, final byte[] challenge) {
    final NodeLink link = findLink(epoch);
    if (link != null && link != leader) {
      link.onHeard(nowNs);
      link.onChallenged(challengeId, challenge, nowNs);
    }
  }

  void onLeaderHeard() {
    if (leader != null) {
      leader.onHeard(nowNs);
    }
  }

  /** Handles a keep-alive response, and returns true if it belongs to the current connection. */
  boolean onAlive(final long epoch) {
    if (leader == null || epoch != leader.epoch()) {
      return false;
    }
    leader.onHeard(nowNs);
    awaitsKeepAliveAck = false;
    selector.onLeaderHeard(leader.endpoint(), nowNs);
    return true;
  }

  /** Notes that replies may be lost. The next duty cycle reconnects, as Aeron is not re-entrant. */
  void onStreamEnded(final int streamId) {
    hasLeaderStreamEnded |= streamId == leaderStreamId;
  }

  /** The leader answers keep-alives, but has not replied to a command for a long time. */
  void onReplyTimeout(final long sequence) {
    reconnect("the leader at " + leader.endpoint() + " has not replied to command " + sequence);
  }

  /** The stream to the leader is closed or no longer connected. */
  void onChannelLost() {
    if (leader != null) {
      abandonLeader("the connection to " + leader.endpoint() + " was lost");
    }
  }

  /** Stops permanently, because the session has ended. */
  void end(final String reason) {
    close();
    problem = reason;
    isPermanentlyRejected = true;
  }

  void close() {
    isClosed = true;
    leader = null;
    links.forEach(link -> link.route().close());
    links.clear();
  }

  private boolean isSearching() {
    return leader == null
        || nowNs - leader.heardNs() > suspicionNs
        || selector.isLeaderSuperseded();
  }

  /** Asks a node to relay if the leader that it names has had enough time to admit the client. */
  private void considerRelay(final NodeLink link, final Redirect redirect) {
    link.onLeaderNamed(
        redirect.hasEndpoint() && !link.leadsTo(redirect.endpoint()) ? redirect.leaderId() : -1,
        nowNs);
    if (relayOverdueNs(link) >= 0 && links.stream().noneMatch(NodeLink::isRelay)) {
      // The leader may only be slow. Each attempt then restarts the admission, so the delay grows.
      relayDelayNs = Math.min(2 * relayDelayNs, CONNECT_TIMEOUT_MULTIPLIER * leaderTimeoutNs);
      relayTarget = redirect.endpoint();
      link.relay(epochs.next(), nowNs);
    }
  }

  /** Returns for how long it has been time to ask a node to relay. It is negative before that. */
  private long relayOverdueNs(final NodeLink link) {
    return config.relay() && leader == null
        ? Math.min(link.namedForNs(nowNs), nowNs - leaderLostNs) - relayDelayNs
        : -1;
  }

  private void adoptLeader(
      final NodeLink link, final int streamId, final ConnectResponse response) {
    leader = link;
    leaderStreamId = streamId;
    hasLeaderStreamEnded = false;
    link.route().prefer();
    link.onHeard(nowNs);
    link.nodeId(response.leaderId());
    relayDelayNs = leaderTimeoutNs;
    selector.unreachableLeader(link.isRelay() ? relayTarget : null);
    selector.onAdmitted(link.endpoint(), response.ballot(), nowNs);
    keepAliveSentNs = nowNs;
    awaitsKeepAliveAck = false;
    takenBytes = link.channel().takenBytes();
    connectTimeoutNs = CONNECT_TIMEOUT_MULTIPLIER * leaderTimeoutNs;
    connectionCount++;
    isPermanentlyRejected = false;
    for (int i = links.size() - 1; i >= 0; i--) {
      final NodeLink other = links.get(i);
      if (other == leader) {
        continue;
      }
      if (selector.isStandby(other.endpoint())) {
        // The next leader needs an epoch above this one, and the id that the session now has.
        other.restart(epochs.next(), nowNs);
      } else {
        // A redirect opened this link, and the node has another name in the settings.
        closeLink(other);
      }
    }
  }

  /** Sends keep-alives, and disconnects from the leader if it is silent or a stream has ended. */
  private int checkLeader(final boolean isIdle) {
    final String endpoint = leader.endpoint();
    final long taken = leader.channel().takenBytes();
    if (taken - takenBytes >= PROGRESS_BYTES) {
      // Long commands keep the leader busy. Resending them would make it slower still.
      takenBytes = taken;
      leader.onHeard(nowNs);
    }
    final boolean mayDefer =
        selector.reliesOnScout()
            && !awaitsKeepAliveAck
            && idleKeepAliveIntervalNs > keepAliveIntervalNs;
    if (mayDefer && isIdle) {
      // The leader owes this client no response, so its silence means nothing.
      leader.onHeard(nowNs);
    }
    if (nowNs - leader.heardNs() > leaderTimeoutNs) {
      final String reason = "the leader at " + endpoint + " is silent";
      if (leader.route().isLocal()) {
        // If the node's media driver died with it, this route will never work again.
        abandonLeader(reason);
      } else {
        // The leader may only be slow, and a new route would make it slower still.
        reconnect(reason);
      }
      return 1;
    }
    if (hasLeaderStreamEnded) {
      abandonLeader("the stream of the leader at " + endpoint + " has ended or lost a message");
      if (!selector.isLinked(endpoint)) {
        openLink(endpoint);
      }
      return 1;
    }
    if (!leader.route().isConnected()) {
      onChannelLost();
      return 1;
    }
    final boolean isDeferred = mayDefer && nowNs - leader.heardNs() < keepAliveIntervalNs;
    if (nowNs - keepAliveSentNs >= (isDeferred ? idleKeepAliveIntervalNs : keepAliveIntervalNs)
        && publisher.keepAlive(leader.channel()) > 0) {
      keepAliveSentNs = nowNs;
      awaitsKeepAliveAck = true;
      return 1;
    }
    return 0;
  }

  private int search() {
    int work = 0;
    long longestOpenNs = 0;
    for (int i = links.size() - 1; i >= 0; i--) {
      final NodeLink link = links.get(i);
      if (link != leader) {
        work += pollLink(link);
      }
      longestOpenNs = Math.max(longestOpenNs, link.openDurationNs());
      if (link.isOpening()) {
        nextStepNs = nowNs + searchStepNs;
      }
    }
    final long extensionNs = Math.min(MAX_SEARCH_STEP_NS, OPEN_DURATION_MULTIPLIER * longestOpenNs);
    if (nowNs - nextStepNs >= extensionNs) {
      nextStepNs = nowNs + searchStepNs;
      work += tryNextNode();
    }
    return work;
  }

  /** Keeps the client known to the followers, so that the next leader admits it without delay. */
  private int maintainStandbyLinks() {
    int work = 0;
    for (int i = links.size() - 1; i >= 0; i--) {
      if (links.get(i) != leader) {
        work += pollLink(links.get(i));
      }
    }
    if (nowNs - nextStepNs >= STANDBY_STEP_NS) {
      nextStepNs = nowNs;
      work += tryNextNode();
    }
    return work;
  }

  private int closeOtherLinks() {
    int work = 0;
    for (int i = links.size() - 1; i >= 0; i--) {
      if (links.get(i) != leader) {
        closeLink(links.get(i));
        work++;
      }
    }
    return work;
  }

  /** Continues the handshake of a link, or closes the link if it is broken or has timed out. */
  private int pollLink(final NodeLink link) {
    if (link.route().isBroken(nowNs)) {
      closeLink(link);
      return 1;
    }
    if (link.isRelay() && nowNs - link.relayNs() > CONNECT_TIMEOUT_MULTIPLIER * leaderTimeoutNs) {
      link.restart(epochs.next(), nowNs);
    }
    final long overdueNs = relayOverdueNs(link);
    if (overdueNs >= 0) {
      // Only a fresh redirect shows that the node still follows that leader and knows this client.
      link.connectUnlessSentSince(nowNs - overdueNs);
    }
    final long timeoutNs = link.route().isConnected() ? MAX_CONNECT_TIMEOUT_NS : connectTimeoutNs;
    if (nowNs - link.heardNs() > timeoutNs) {
      if (isSearching()) {
        connectTimeoutNs =
            Math.max(connectTimeoutNs, Math.min(2 * connectTimeoutNs, MAX_CONNECT_TIMEOUT_NS));
      }
      selector.onSilent(link.endpoint());
      closeLink(link);
      noteProblem(
          "the node at "
              + link.endpoint()
              + " does not answer; check that it is running, that this UDP port and the next"
              + " one are open, and that this client has the right clusterId and key");
      return 1;
    }
    try {
      return link.connect(publisher, !isSearching() && !isRelayed(), nowNs);
    } catch (final RouteException e) {
      // The link stays until it times out, so that other nodes are tried in the meantime.
      noteProblem("cannot send to " + link.endpoint() + ": " + e.getMessage());
      return 1;
    }
  }

  private int tryNextNode() {
    final String endpoint = selector.next(isSearching(), nowNs);
    if (endpoint == null) {
      return 0;
    }
    openLink(endpoint);
    return 1;
  }

  private void openLink(final String endpoint) {
    try {
      final NodeLink link =
          new NodeLink(endpoint, connector.open(endpoint), config.credentials(), signer, clock);
      startLink(link);
    } catch (final RouteException | IllegalArgumentException e) {
      noteProblem("cannot connect to " + endpoint + ": " + e.getMessage());
    }
  }

  private void startLink(final NodeLink link) {
    try {
      link.restart(epochs.next(), nowNs);
    } catch (final RuntimeException e) {
      // The application's Credentials threw an exception or returned too many bytes.
      link.route().close();
      throw e;
    }
    links.add(link);
  }

  private void closeLink(final NodeLink link) {
    links.remove(link);
    link.route().close();
  }

  /** Starts a new handshake with the leader on the existing route. */
  private void reconnect(final String reason) {
    leader.restart(epochs.next(), nowNs);
    nextStepNs = nowNs;
    loseLeader(reason);
  }

  private void abandonLeader(final String reason) {
    closeLink(leader);
    nextStepNs = nowNs;
    loseLeader(reason);
  }

  private void loseLeader(final String reason) {
    leader = null;
    selector.onLeaderLost();
    leaderLostNs = nowNs;
    hasLeaderStreamEnded = false;
    problem = reason;
    listener.onDisconnected(reason);
  }

  private void noteProblem(final String reason) {
    if (leader == null) {
      problem = reason;
    }
  }

  /**
   * Returns true if the epoch shows that another client has owned the session. That client may have
   * used the sequences of this client's commands, which would then get the wrong replies.
   */
  private boolean isForeign(final long previousEpoch) {
    return previousEpoch != 0 && !epochs.isOwn(previousEpoch);
  }

  /** Only the leader may end the connection. An attacker could make other nodes quote its epoch. */
  private boolean isFromOtherNode(final NodeLink link, final int streamId) {
    return link == leader && streamId != leaderStreamId;
  }

  private NodeLink findLink(final long epoch) {
    for (int i = 0; i < links.size(); i++) {
      if (links.get(i).epoch() == epoch) {
        return links.get(i);
      }
    }
    return null;
  }
}
