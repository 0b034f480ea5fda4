package io.synod.client.internal.net;

import io.aeron.Aeron;
import io.aeron.ErrorCode;
import io.aeron.ExclusivePublication;
import io.aeron.Image;
import io.aeron.Subscription;
import io.aeron.UnavailableImageHandler;
import io.aeron.exceptions.AeronException;
import io.aeron.exceptions.RegistrationException;
import io.aeron.logbuffer.FragmentHandler;
import io.synod.client.internal.core.Route;
import io.synod.client.internal.core.RouteException;
import io.synod.client.internal.protocol.ClientStreams;
import io.synod.client.internal.protocol.Endpoint;
import io.synod.client.internal.protocol.MessageChannel;
import java.util.concurrent.TimeUnit;

/**
 * A UDP stream to a node, and the Aeron response channel on which that node replies. The client
 * sends the first datagram on both sockets, so both work through NAT.
 *
 * <p>Aeron binds a response subscription to one publication of the node for life. If either stream
 * ends, both must be replaced.
 */
final class UdpRoute implements Route {
  /**
   * The time that a node has to open the reply stream. Aeron binds the subscription to the first
   * stream that is announced. If the node restarts before that stream connects, no other ever will.
   */
  static final long HANDSHAKE_TIMEOUT_NS = TimeUnit.SECONDS.toNanos(3);

  private static final int MAX_PORT = 0xFFFF;

  private final ClientDriver driver;
  private final Aeron aeron;
  private final HostLookup lookup;
  private final String channelSettings;
  private final UnavailableImageHandler ended;
  private Endpoint address;
  private long subscriptionId = Aeron.NULL_VALUE;
  private long publicationId = Aeron.NULL_VALUE;
  private Subscription subscription;
  private ExclusivePublication publication;
  private boolean wasConnected;
  private long connectedNs;
  private boolean hasEnded;
  private boolean isClosed;

  UdpRoute(
      final ClientDriver driver,
      final Endpoint node,
      final String channelSettings,
      final UnavailableImageHandler ended) {
    this.driver = driver;
    aeron = driver.aeron();
    this.channelSettings = channelSettings;
    this.ended = ended;
    if (node.port() == MAX_PORT) {
      throw new IllegalArgumentException(
          "the port must be below 65535, because a node sends replies from the next port: " + node);
    }
    lookup = new HostLookup(node);
    address = lookup.address(System.nanoTime());
  }

  @Override
  public MessageChannel open(final long nowNs) throws RouteException {
    address = address == null ? lookup.address(nowNs) : address;
    if (address == null) {
      return null;
    }
    try {
      if (subscription != null || subscribe()) {
        publish();
      }
    } catch (final RegistrationException e) {
      if (e.errorCode() != ErrorCode.RESOURCE_TEMPORARILY_UNAVAILABLE) {
        throw new RouteException(e.getMessage(), e);
      }
      // The driver is still closing the socket of an earlier connection to this node.
      subscriptionId = subscription == null ? Aeron.NULL_VALUE : subscriptionId;
      publicationId = Aeron.NULL_VALUE;
    } catch (final AeronException e) {
      throw new RouteException(e.getMessage(), e);
    }
    return publication == null
        ? null
        : new AeronMessageChannel(publication, publication::close, driver.guard().activity());
  }

  @Override
  public int streamId() {
    return publication.sessionId();
  }

  @Override
  public boolean isConnected() {
    return publication != null && publication.isConnected();
  }

  @Override
  public boolean isResolving() {
    return address == null;
  }

  @Override
  public String addressProblem() {
    return lookup.problem();
  }

  @Override
  public boolean isBroken(final long nowNs) {
    if (hasEnded || aeron.isClosed()) {
      return true;
    }
    if (isConnected()) {
      connectedNs = wasConnected ? connectedNs : nowNs;
      wasConnected = true;
      return subscription.hasNoImages() && nowNs - connectedNs > HANDSHAKE_TIMEOUT_NS;
    }
    return wasConnected || (address != null && !address.equals(lookup.address(nowNs)));
  }

  @Override
  public String responseEndpoint() {
    return subscription.hasNoImages() ? "" : ClientStreams.RESPONSE_BOUND;
  }

  @Override
  public void prefer() {
    driver.prefer(subscription.channel());
  }

  @Override
  public void close() {
    isClosed = true;
    try {
      if (publicationId != Aeron.NULL_VALUE) {
        aeron.asyncRemovePublication(publicationId);
      }
      if (subscriptionId != Aeron.NULL_VALUE) {
        aeron.asyncRemoveSubscription(subscriptionId);
      }
    } catch (final AeronException ignored) {
      // The media driver is gone or busy. The streams end with the Aeron client.
    }
  }

  boolean isClosed() {
    return isClosed;
  }

  /** Polls the node's messages and returns the number of fragments. */
  int poll(final FragmentHandler handler, final int limit) {
    return isClosed || subscription == null ? 0 : subscription.poll(handler, limit);
  }

  private boolean subscribe() {
    if (subscriptionId == Aeron.NULL_VALUE) {
      subscriptionId =
          aeron.asyncAddSubscription(
              ClientStreams.responseChannel(address), ClientStreams.EGRESS, null, this::onEnded);
    }
    subscription = aeron.getSubscription(subscriptionId);
    return subscription != null;
  }

  private void publish() {
    if (publicationId == Aeron.NULL_VALUE) {
      publicationId =
          aeron.asyncAddExclusivePublication(
              ClientStreams.ingressChannel(address, subscriptionId) + "|" + channelSettings,
              ClientStreams.INGRESS);
    }
    publication = aeron.getExclusivePublication(publicationId);
  }

  private void onEnded(final Image image) {
    hasEnded = true;
    ended.onUnavailableImage(image);
  }
}
