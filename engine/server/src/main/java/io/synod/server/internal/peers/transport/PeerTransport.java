package io.synod.server.internal.peers.transport;

import io.aeron.DirectBufferVector;
import io.aeron.logbuffer.BufferClaim;
import io.synod.net.protocol.Endpoint;
import io.synod.net.socket.SocketStream;
import io.synod.net.tls.Identity;
import io.synod.paxos.Member;
import io.synod.server.internal.peers.control.ControlMessage;
import io.synod.server.internal.peers.control.ControlMessage.Link;
import io.synod.server.internal.peers.control.ControlMessage.Refusal;
import io.synod.server.internal.peers.wire.DecoderListener;
import io.synod.server.internal.peers.wire.MessageKind;
import io.synod.server.internal.peers.wire.PeerDecoder;
import io.synod.server.internal.peers.wire.PeerNetwork;
import io.synod.server.internal.peers.wire.PeerOutput;
import io.synod.server.internal.peers.wire.PeerStream;
import io.synod.server.internal.runtime.ErrorLogger;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.agrona.BufferUtil;
import org.agrona.CloseHelper;
import org.agrona.DirectBuffer;
import org.agrona.MutableDirectBuffer;
import org.agrona.collections.Int2ObjectHashMap;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Connects a node to its peers with Aeron. Only the node's thread may use it, unless a method says
 * otherwise.
 *
 * <p>A message to one peer is encoded directly in Aeron's term buffer. A broadcast, or a message
 * that is longer than a datagram, is gathered from its head and its value instead.
 */
public final class PeerTransport implements PeerNetwork, AutoCloseable {
  private static final long WATCH_INTERVAL_NS = TimeUnit.MILLISECONDS.toNanos(20);

  private final TransportCounts counts = new TransportCounts();
  private final Int2ObjectHashMap<PeerLink> linksById = new Int2ObjectHashMap<>();
  private final BufferClaim claim = new BufferClaim();
  private final UnsafeBuffer head =
      new UnsafeBuffer(BufferUtil.allocateDirectAligned(MessageKind.MAX_WITHOUT_VALUE, Long.BYTES));
  private final DirectBufferVector[] vectors = {new DirectBufferVector(), new DirectBufferVector()};
  private final DirectBufferVector[] headOnly = {vectors[0]};
  private final AeronRuntime runtime;
  private final MemberAccess access;
  private final TransportSettings settings;
  private final PeerChannels channels;
  private final ErrorLogger listener;
  private final List<PeerLink> retiring = new ArrayList<>();
  private final PeerAdapter adapter;
  private final ArrivalCounter arrivals;

  /** A copy of the links for other threads. */
  private volatile List<PeerLink> sharedLinks = List.of();

  private PeerLink[] links = {};
  private Broadcast broadcast = new Broadcast(new PeerPublication[0], counts);

  /** Lists the current faults for other threads. It is replaced whenever the peers change. */
  private volatile Supplier<Stream<String>> problems = Stream::empty;

  private long watchedNs = System.nanoTime();
  private boolean hasUnflushed;

  // The current claim.
  private int claimedTo;
  private int claimedHeadLength;
  private boolean isGathered;
  private PeerPublication gatheredFor;

  /**
   * Creates a transport that has no peers until {@link #connect} is called.
   *
   * @param runtime stays open when the transport closes.
   */
  public PeerTransport(
      final AeronRuntime runtime, final MemberAccess access, final ErrorLogger listener) {
    this.access = access;
    this.runtime = runtime;
    this.listener = listener;
    settings = runtime.settings();
    channels = new PeerChannels(settings, runtime.socketBufferBytes());
    arrivals = new ArrivalCounter(settings, counts, listener);
    adapter = new PeerAdapter(runtime, channels, counts, listener);
  }

  @Override
  public int tryClaim(
      final int to, final PeerStream stream, final int headLength, final int valueLength) {
    claimedTo = to;
    claimedHeadLength = headLength;
    if (to == PeerOutput.ALL) {
      isGathered = true;
      return broadcast.isReady() ? 0 : REFUSED;
    }
    final PeerLink link = linksById.get(to);
    if (link == null) {
      counts.onRefused(SendFailure.NOT_OPEN);
      return REFUSED;
    }
    final PeerPublication publication = stream == PeerStream.BULK ? link.bulk() : link.control();
    isGathered = headLength + valueLength > publication.maxPayloadLength();
    if (isGathered) {
      gatheredFor = publication;
      return 0;
    }
    return publication.claim(headLength + valueLength, claim) ? claim.offset() : REFUSED;
  }

  @Override
  public MutableDirectBuffer claimedBuffer() {
    return isGathered ? head : claim.buffer();
  }

  @Override
  public boolean commit(
      final MessageKind kind, final DirectBuffer value, final int offset, final int length) {
    if (!isGathered) {
      if (length > 0) {
        claim.buffer().putBytes(claim.offset() + claimedHeadLength, value, offset, length);
      }
      claim.commit();
    } else if (!offerGathered(value, offset, length)) {
      return false;
    }
    counts.onSent(kind, claimedHeadLength + length);
    hasUnflushed = true;
    return true;
  }

  @Override
  public boolean canBroadcastTo(final int nodeId) {
    final PeerLink link = linksById.get(nodeId);
    return link != null && link.canBroadcast();
  }

  @Override
  public int poll(final PeerDecoder decoder) {
    return adapter.poll(decoder);
  }

  @Override
  public DecoderListener decoderListener() {
    return arrivals;
  }

  /**
   * {@inheritDoc}
   *
   * <p>This only starts the opening and closing, which {@link #doWork} and a worker complete. The
   * streams of unchanged peers are left alone.
   */
  @Override
  public void connect(final List<Member> peers) {
    final List<String> invalid = new ArrayList<>();
    final List<Member> usable = peers.stream().filter(peer -> isUsable(peer, invalid)).toList();
    for (final PeerLink link : links) {
      if (usable.stream().noneMatch(link::leadsTo)) {
        linksById.remove(link.peerId());
        link.disconnect();
        retiring.add(link);
      }
    }
    links = usable.stream().map(peer -> link(peer, usable.size())).toArray(PeerLink[]::new);
    broadcast =
        new Broadcast(
            Arrays.stream(links).map(PeerLink::broadcast).toArray(PeerPublication[]::new), counts);
    adapter.connect(usable);
    arrivals.connect(usable);

    final PeerLink[] linked = links;
    sharedLinks = List.of(linked);
    final List<PeerReceiver> receivers =
        IntStream.range(0, links.length).mapToObj(adapter::receiver).toList();
    problems =
        () ->
            Stream.of(
                    invalid.stream(),
                    Arrays.stream(linked).flatMap(PeerLink::problems),
                    receivers.stream().flatMap(PeerReceiver::problems))
                .flatMap(stream -> stream);
  }

  /**
   * Answers a peer that opens a control connection. Any thread may call this.
   *
   * @param caller null without TLS.
   */
  public ControlMessage answer(final Link request, final Identity caller) {
    final ControlConnection connection = connectionWith(request.from());
    return connection == null
        ? new Refusal("node " + settings.nodeId() + " knows no member " + request.from())
        : connection.answer(request, caller);
  }

  /** Takes over a connection after its answer has been sent. Any thread may call this. */
  public void keep(final int peerId, final SocketStream stream) {
    final ControlConnection connection = connectionWith(peerId);
    if (connection == null) {
      stream.close();
    } else {
      connection.keep(stream);
    }
  }

  @Override
  public void flush() {
    if (takeUnflushed()) {
      runtime.send();
    }
  }

  /**
   * Whether messages were committed since the last flush. If so, the caller must have the driver
   * send them.
   */
  public boolean takeUnflushed() {
    final boolean had = hasUnflushed;
    hasUnflushed = false;
    return had;
  }

  @Override
  public int doWork(final long nowNs) {
    int workCount = adapter.doWork(nowNs);
    for (final PeerLink link : links) {
      workCount += link.doWork(nowNs);
    }
    if (!retiring.isEmpty()) {
      retire(nowNs);
    }
    if (nowNs - watchedNs >= WATCH_INTERVAL_NS) {
      watchedNs = nowNs;
      int connections = 0;
      for (int i = 0; i < links.length; i++) {
        links[i].watch(nowNs, adapter.receiver(i).isConnected());
        if (links[i].connection().isConnected()) {
          connections++;
        }
      }
      counts.crashHintConnections(connections);
    }
    return workCount;
  }

  /**
   * The current faults of the links to other members. Any thread may call this.
   *
   * @return one line for each fault, with its cause and remedy.
   */
  public List<String> warnings() {
    return problems.get().filter(problem -> !problem.isEmpty()).toList();
  }

  /**
   * Returns true if one of the {@link #warnings} says that a peer does not listen or answer. Any
   * thread may call this.
   */
  public boolean reportsDown(final int nodeId) {
    return sharedLinks.stream().anyMatch(link -> link.peerId() == nodeId && link.reportsDown());
  }

  @Override
  public boolean isConnected(final int nodeId) {
    final PeerLink link = linksById.get(nodeId);
    return link != null && link.isConnected();
  }

  @Override
  public int takeCrashHint() {
    for (final PeerLink link : links) {
      if (link.connection().takeHint()) {
        return link.peerId();
      }
    }
    return NO_HINT;
  }

  /** Returns the transport's counters, which the node's thread updates. */
  public TransportCounts counts() {
    return counts;
  }

  @Override
  public void close() {
    CloseHelper.quietCloseAll(links);
    CloseHelper.quietCloseAll(retiring);
    adapter.close();
  }

  private boolean offerGathered(final DirectBuffer value, final int offset, final int length) {
    vectors[0].reset(head, 0, claimedHeadLength);
    vectors[1].reset(value, offset, length);
    final DirectBufferVector[] message = length == 0 ? headOnly : vectors;
    return claimedTo == PeerOutput.ALL ? broadcast.offer(message) : gatheredFor.offer(message);
  }

  /** Returns false, and records the reason, if a peer has no valid address. */
  private boolean isUsable(final Member peer, final List<String> reasons) {
    if (peer.slot() == settings.slot()) {
      // The peer has owned this node's slot before it or after it, so they are never both members.
      return false;
    }
    try {
      Endpoint.parse(peer.address());
      return true;
    } catch (final IllegalArgumentException e) {
      final String reason =
          "cannot connect to node "
              + peer.id()
              + " at "
              + peer.address()
              + ": "
              + e.getMessage()
              + "; change the address";
      listener.onWarning(reason);
      reasons.add(reason);
      return false;
    }
  }

  private PeerLink link(final Member peer, final int peerCount) {
    if (!linksById.containsKey(peer.id())) {
      linksById.put(
          peer.id(), new PeerLink(runtime, channels, peer, peerCount, access, counts, listener));
    }
    return linksById.get(peer.id());
  }

  private void retire(final long nowNs) {
    retiring.removeIf(link -> link.retire(nowNs));
  }

  private ControlConnection connectionWith(final int peerId) {
    return sharedLinks.stream()
        .filter(link -> link.peerId() == peerId)
        .map(PeerLink::connection)
        .findAny()
        .orElse(null);
  }
}
