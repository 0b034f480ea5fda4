package io.synod.server.internal.ingress;

import io.aeron.Aeron;
import io.aeron.CommonContext;
import io.aeron.ExclusivePublication;
import io.aeron.Image;
import io.aeron.Subscription;
import io.aeron.exceptions.RegistrationException;
import io.aeron.logbuffer.ControlledFragmentHandler.Action;
import io.aeron.logbuffer.Header;
import io.synod.client.internal.net.AeronMessageChannel;
import io.synod.client.internal.protocol.ClientStreams;
import io.synod.client.internal.protocol.Endpoint;
import io.synod.client.internal.protocol.MessageChannel;
import io.synod.client.internal.protocol.SharedMemory;
import io.synod.codec.internal.frame.MessageSigner;
import io.synod.codec.internal.frame.ReplyBuilder;
import io.synod.server.internal.frontend.ClientFrontend;
import io.synod.server.internal.frontend.ClientTransport;
import io.synod.server.internal.frontend.ConnectRequest;
import io.synod.server.internal.frontend.ConnectionLimits;
import io.synod.server.internal.frontend.FrontendCounts;
import io.synod.server.internal.frontend.FrontendSettings;
import io.synod.server.internal.transport.AeronRuntime;
import org.agrona.BitUtil;
import org.agrona.DirectBuffer;
import org.agrona.LangUtil;
import org.agrona.collections.Long2ObjectHashMap;

/**
 * Connects a {@link ClientFrontend} to clients on UDP and on shared memory. A message that the
 * frontend cannot accept stays in its stream, so Aeron's flow control slows down its sender.
 */
public final class AeronClientTransport implements ClientTransport {
  /** The maximum number of fragments per poll, for UDP and for shared memory separately. */
  private static final int FRAGMENT_LIMIT = 128;

  /** Aeron rejects a message or an MTU that is longer than this fraction of a term. */
  private static final int MESSAGES_PER_TERM = 8;

  private static final int MIN_TERM_LENGTH = 1 << 16;

  private final FrontendSettings settings;
  private final AeronRuntime runtime;
  private final Aeron aeron;
  private final String localChannel;
  private final MessageSigner signer;
  private final BoundedFragmentAssembler assembler;
  private final Long2ObjectHashMap<ResponseRoute> routeByRegistration = new Long2ObjectHashMap<>();
  private ClientFrontend frontend;
  private FrontendCounts counts;
  private ResponseRoutes routes;
  private Subscription subscription;
  private Subscription localSubscription;
  private IdleImageReaper reaper;

  /** The image of the message that is being handled. */
  private Image currentImage;

  private boolean isPollingLocal;
  private boolean isBackPressured;
  private Throwable failure;

  /** Creates a transport that opens nothing until {@link #start} is called. */
  public AeronClientTransport(final FrontendSettings settings, final AeronRuntime runtime) {
    this.settings = settings;
    this.runtime = runtime;
    aeron = runtime.aeron();
    localChannel = CommonContext.IPC_CHANNEL + "?" + channelSettings(settings);
    signer =
        settings.keys() == null
            ? null
            : MessageSigner.withRandomEpoch(settings.keys(), settings.clusterId());
    assembler =
        new BoundedFragmentAssembler(
            this::onMessage,
            this::isTrusted,
            ConnectionLimits.maxMessageLength(0),
            ConnectionLimits.maxMessageLength(settings.maxCommandLength()),
            ConnectionLimits.maxConnections(settings.sessionLimit()),
            System::nanoTime,
            this::onDropped);
  }

  /** Returns the term length in bytes of the publications that carry replies. */
  public static int termLength(final FrontendSettings settings) {
    final int signature = settings.keys() == null ? 0 : MessageSigner.LENGTH;
    final int longest =
        Math.max(settings.mtu(), signature + ReplyBuilder.lengthOf(settings.maxReplyLength()));
    return Math.max(
        MIN_TERM_LENGTH, BitUtil.findNextPositivePowerOfTwo(MESSAGES_PER_TERM * longest));
  }

  static String channelSettings(final FrontendSettings settings) {
    return "mtu=" + settings.mtu() + "|term-length=" + termLength(settings);
  }

  /**
   * Binds the sockets and starts to listen for clients.
   *
   * @throws IllegalStateException if a socket cannot be bound.
   */
  public void start(final ClientFrontend frontend) {
    this.frontend = frontend;
    counts = frontend.counts();
    final Endpoint ingress = runtime.settings().bindAddress();
    try {
      routes =
          new ResponseRoutes(
              aeron,
              runtime.responses(),
              ingress,
              channelSettings(settings),
              settings.sessionTimeoutMs(),
              counts,
              frontend::onConnect);
    } catch (final RegistrationException e) {
      throw bindFailure(
          "reply to clients from UDP " + ClientStreams.responseEndpoint(ingress),
          "check that the port is free.",
          e);
    }
    try {
      subscription =
          aeron.addSubscription(
              // A NAK is repeated every 50 ms, because there may be thousands of streams.
              CommonContext.UDP_CHANNEL + "?nak-delay=50us|endpoint=" + ingress,
              ClientStreams.INGRESS,
              null,
              this::onUnavailableImage);
    } catch (final RegistrationException e) {
      throw bindFailure(
          "listen for clients on UDP " + ingress,
          "check that the port is free and that the address belongs to this host.",
          e);
    }
    reaper = new IdleImageReaper(subscription, routes, counts, settings.sessionTimeoutMs());
    localSubscription =
        aeron.addSubscription(
            CommonContext.IPC_CHANNEL,
            SharedMemory.ingress(settings.endpointOf(settings.self())),
            null,
            this::onUnavailableImage);
  }

  /** Returns true if messages can arrive without the media driver having any work. */
  public boolean hasLocalClients() {
    return !localSubscription.hasNoImages();
  }

  @Override
  public int poll(final long nowNs) {
    isBackPressured = false;
    frontend.beginPoll();
    int work = runtime.poll(subscription, assembler, FRAGMENT_LIMIT);
    isPollingLocal = true;
    // Local clients get their own budget, so that remote clients cannot starve them.
    frontend.beginPoll();
    work += localSubscription.controlledPoll(assembler, FRAGMENT_LIMIT);
    isPollingLocal = false;
    work += routes.doWork(nowNs);
    frontend.flush();
    if (failure != null) {
      LangUtil.rethrowUnchecked(failure);
    }
    if (isBackPressured) {
      counts.backPressuredPolls++;
    }
    return work;
  }

  /** Rejects idle streams. A rejection waits for the media driver. */
  public void doSlowWork(final long nowNs) {
    reaper.doSlowWork(nowNs);
  }

  @Override
  public ConnectRequest route(final ConnectRequest request) {
    if (!isPollingLocal) {
      return routes.onConnect(currentImage, request);
    }
    if (SharedMemory.egress(request.endpoint()) > 0) {
      return request;
    }
    counts.malformed++;
    return null;
  }

  @Override
  public void onAuthenticated(final ConnectRequest request) {
    if (!isPollingLocal) {
      routes.onAuthenticated(request.endpoint());
      runtime.guard().trust(subscription.imageBySessionId(request.stream()));
    }
  }

  @Override
  public String hostOf(final int stream) {
    final Image image = subscription.imageBySessionId(stream);
    return image == null ? "this host" : image.sourceIdentity().replaceAll(":\\d+$", "");
  }

  @Override
  public long open(final String endpoint) {
    final ResponseRoute route = routes.find(endpoint);
    if (route == null) {
      return aeron.asyncAddExclusivePublication(localChannel, SharedMemory.egress(endpoint));
    }
    final long registrationId = aeron.nextCorrelationId();
    routeByRegistration.put(registrationId, route);
    route.connections++;
    return registrationId;
  }

  @Override
  public MessageChannel find(final long registrationId) {
    final ResponseRoute route = routeByRegistration.remove(registrationId);
    if (route != null) {
      return signed(
          new AeronMessageChannel(
              route.publication, () -> route.connections--, runtime.guard().activity()));
    }
    try {
      final ExclusivePublication publication = aeron.getExclusivePublication(registrationId);
      return publication == null ? null : signed(new AeronMessageChannel(publication));
    } catch (final RegistrationException e) {
      throw new OpenFailedException(e);
    }
  }

  @Override
  public void cancel(final long registrationId) {
    final ResponseRoute route = routeByRegistration.remove(registrationId);
    if (route == null) {
      aeron.asyncRemovePublication(registrationId);
    } else {
      route.connections--;
    }
  }

  /** Aeron would swallow an exception and skip the message, so {@link #poll} rethrows it. */
  private Action onMessage(
      final DirectBuffer buffer, final int offset, final int length, final Header header) {
    try {
      currentImage = (Image) header.context();
      if (frontend.onMessage(header.sessionId(), buffer, offset, length)) {
        return Action.CONTINUE;
      }
      isBackPressured = true;
    } catch (final RuntimeException | Error e) {
      failure = e;
    }
    return Action.ABORT;
  }

  /** If the client sends again, Aeron rejoins its stream at a later position, after a gap. */
  private void onUnavailableImage(final Image image) {
    final int stream = image.sessionId();
    assembler.free(stream);
    reaper.onStreamEnded(stream);
    routes.onStreamEnded(stream);
    frontend.onStreamEnded(stream);
  }

  private void onDropped(final int stream) {
    counts.malformed++;
    frontend.onStreamEnded(stream);
  }

  /** Clients on shared memory run as the node's own user. */
  private boolean isTrusted(final int stream) {
    return routes.isAuthenticated(stream) || localSubscription.imageBySessionId(stream) != null;
  }

  private MessageChannel signed(final AeronMessageChannel channel) {
    return channel.signedBy(signer, ClientStreams.EGRESS);
  }

  private IllegalStateException bindFailure(
      final String action, final String hint, final RegistrationException cause) {
    return new IllegalStateException(
        "node "
            + settings.nodeId()
            + " cannot "
            + action
            + ": "
            + cause.getMessage()
            + "; "
            + hint
            + " The members setting defines the address",
        cause);
  }
}
