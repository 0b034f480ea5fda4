package io.synod.client.internal.core;

import io.synod.client.Credentials;
import io.synod.client.internal.core.IngressPublisher.Purpose;
import io.synod.client.internal.protocol.ClientStreams;
import io.synod.client.internal.protocol.MessageChannel;
import io.synod.client.internal.protocol.SigningChannel;
import io.synod.codec.internal.frame.MessageSigner;
import java.util.concurrent.TimeUnit;
import org.agrona.concurrent.NanoClock;

/** The client's handshake with one node: it opens the route, and repeats Connect with back-off. */
final class NodeLink {
  private static final long MIN_CONNECT_INTERVAL_NS = TimeUnit.MILLISECONDS.toNanos(100);

  /** A node forgets a waiting client that has been silent for two seconds. */
  private static final long MAX_CONNECT_INTERVAL_NS = TimeUnit.MILLISECONDS.toNanos(500);

  private static final byte[] NO_CHALLENGE = {};

  private final String endpoint;
  private final Route route;
  private final Credentials credentials;
  private final MessageSigner signer;
  private final NanoClock clock;
  private boolean hasFailed;
  private boolean isResolving;
  private MessageChannel channel;
  private long epoch;
  private int challengeId;
  private byte[] challengeResponse;
  private long lastConnectNs;
  private long nextConnectNs;
  private long connectIntervalNs;
  private long openStartNs;
  private long openDurationNs;
  private long heardNs;
  private int nodeId;
  private String advertised = "";

  // Relaying.
  private int namedLeader = -1;
  private long namedNs;
  private boolean isRelay;
  private long relayNs;

  /** The signer is null if messages are not signed. */
  NodeLink(
      final String endpoint,
      final Route route,
      final Credentials credentials,
      final MessageSigner signer,
      final NanoClock clock) {
    this.endpoint = endpoint;
    this.route = route;
    this.credentials = credentials;
    this.signer = signer;
    this.clock = clock;
    openStartNs = clock.nanoTime();
    isResolving = route.isResolving();
  }

  String endpoint() {
    return endpoint;
  }

  Route route() {
    return route;
  }

  /**
   * Returns the node's id, or 0 if it has never admitted the client on this link. On a relayed link
   * it is the leader's id.
   */
  int nodeId() {
    return nodeId;
  }

  void nodeId(final int id) {
    nodeId = id;
  }

  /** Returns true if the link leads to the node with an endpoint, perhaps under another name. */
  boolean leadsTo(final String other) {
    return endpoint.equals(other) || (isIdentified() && advertised.equals(other));
  }

  /** Records the node's advertised endpoint, which differs from the link's behind NAT. */
  void advertised(final String value) {
    advertised = value;
  }

  /** Returns true if the node has announced its advertised endpoint on this link. */
  boolean isIdentified() {
    return !advertised.isEmpty();
  }

  /** Returns true if the node is known to advertise another endpoint than the link uses. */
  boolean isAlias() {
    return isIdentified() && !advertised.equals(endpoint);
  }

  /** Notes the leader that the node names, which is negative for none. */
  void onLeaderNamed(final int leaderId, final long nowNs) {
    if (leaderId != namedLeader) {
      namedLeader = leaderId;
      namedNs = nowNs;
    }
  }

  /** Returns for how long the node has named the same leader, or 0 if it names none. */
  long namedForNs(final long nowNs) {
    return namedLeader < 0 ? 0 : nowNs - namedNs;
  }

  /** Repeats the Connect without delay, unless one has been sent since the given time. */
  void connectUnlessSentSince(final long sinceNs) {
    if (lastConnectNs - sinceNs < 0) {
      nextConnectNs = sinceNs;
    }
  }

  /** Asks the node to relay a new epoch to the leader that it names. The next epoch is direct. */
  void relay(final long newEpoch, final long nowNs) {
    restart(newEpoch, nowNs);
    isRelay = true;
    relayNs = nowNs;
    nodeId = namedLeader;
    namedLeader = -1;
  }

  boolean isRelay() {
    return isRelay;
  }

  /** Returns when the node was asked to relay. */
  long relayNs() {
    return relayNs;
  }

  long epoch() {
    return epoch;
  }

  /** Returns the stream to the node, or null if it is not open yet. */
  MessageChannel channel() {
    return channel;
  }

  /** Returns true while the link waits for the local network stack. */
  boolean isOpening() {
    return channel == null && !hasFailed && !isResolving;
  }

  /** Returns how long it took to open the route, or 0 if it is not open yet. */
  long openDurationNs() {
    return openDurationNs;
  }

  /** Returns when the node was last heard from, or when the handshake could start. */
  long heardNs() {
    return heardNs;
  }

  void onHeard(final long nowNs) {
    heardNs = nowNs;
  }

  /** Excludes a pause of the client from the node's silence. */
  void onStall(final long durationNs) {
    heardNs += durationNs;
  }

  /** Starts a handshake in a new epoch without delay. */
  void restart(final long newEpoch, final long nowNs) {
    renew(newEpoch);
    heardNs = nowNs;
    nextConnectNs = nowNs;
    connectIntervalNs = MIN_CONNECT_INTERVAL_NS;
  }

  /** Uses a new epoch from the next scheduled Connect on. */
  void renew(final long newEpoch) {
    nodeId = isRelay ? 0 : nodeId;
    isRelay = false;
    epoch = newEpoch;
    respond(0, NO_CHALLENGE);
  }

  /** Answers a new challenge without delay. */
  void onChallenged(final int id, final byte[] challenge, final long nowNs) {
    if (id != challengeId) {
      respond(id, challenge);
      nextConnectNs = nowNs;
    }
  }

  /**
   * Sends a Connect if one is due, and returns the amount of work done.
   *
   * @param isStandby true if another node serves the client, so that there is no hurry.
   * @throws RouteException once, if the route cannot be opened.
   */
  int connect(final IngressPublisher publisher, final boolean isStandby, final long nowNs)
      throws RouteException {
    if (channel == null && !open(nowNs)) {
      // A local delay must not count as silence of the node.
      heardNs = isOpening() ? nowNs : heardNs;
      return 0;
    }
    final Purpose direct = isStandby ? Purpose.STANDBY : Purpose.CONNECT;
    if (nowNs - nextConnectNs < 0
        || !route.isConnected()
        || publisher.connect(
                channel,
                epoch,
                route.responseEndpoint(),
                challengeId,
                challengeResponse,
                isRelay ? Purpose.RELAY : direct)
            <= 0) {
      return 0;
    }
    lastConnectNs = nowNs;
    nextConnectNs = nowNs + (isStandby ? MAX_CONNECT_INTERVAL_NS : connectIntervalNs);
    connectIntervalNs = Math.min(MAX_CONNECT_INTERVAL_NS, 2 * connectIntervalNs);
    return 1;
  }

  private void respond(final int id, final byte[] challenge) {
    challengeId = id;
    challengeResponse = credentials.respond(challenge);
    if (challengeResponse.length > Credentials.MAX_LENGTH) {
      throw new IllegalArgumentException(
          "credentials are too long: length="
              + challengeResponse.length
              + " max="
              + Credentials.MAX_LENGTH);
    }
  }

  private boolean open(final long nowNs) throws RouteException {
    if (hasFailed) {
      return false;
    }
    final MessageChannel opened;
    try {
      opened = route.open(nowNs);
    } catch (final RouteException e) {
      hasFailed = true;
      throw e;
    }
    if (isResolving) {
      // A slow name service must not be mistaken for a slow media driver.
      isResolving = route.isResolving();
      openStartNs = clock.nanoTime();
    }
    if (opened == null) {
      return false;
    }
    openDurationNs = clock.nanoTime() - openStartNs;
    final long stream = SigningChannel.stream(ClientStreams.INGRESS, route.streamId());
    channel = signer == null ? opened : new SigningChannel(opened, signer, stream);
    return true;
  }
}
