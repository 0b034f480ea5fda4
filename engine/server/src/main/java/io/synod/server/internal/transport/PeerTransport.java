package io.synod.server.internal.transport;

import io.aeron.DirectBufferVector;
import io.aeron.logbuffer.BufferClaim;
import io.synod.codec.internal.frame.MessageSigner;
import io.synod.paxos.internal.Member;
import io.synod.server.internal.runtime.ErrorLog;
import io.synod.server.internal.wire.DecoderListener;
import io.synod.server.internal.wire.MessageKind;
import io.synod.server.internal.wire.PeerDecoder;
import io.synod.server.internal.wire.PeerNetwork;
import io.synod.server.internal.wire.PeerStream;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.agrona.BufferUtil;
import org.agrona.CloseHelper;
import org.agrona.DirectBuffer;
import org.agrona.MutableDirectBuffer;
import org.agrona.collections.Int2ObjectHashMap;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Connects a node to its peers with Aeron. Only the node's thread may use it.
 *
 * <p>A message to one peer is encoded directly in Aeron's term buffer. A broadcast, or a message
 * that is longer than a datagram, is gathered from its head and its value instead.
 */
public final class PeerTransport implements PeerNetwork, AutoCloseable {
  private static final long WATCH_INTERVAL_NS = TimeUnit.MILLISECONDS.toNanos(20);

  /** An incarnation may sign 2^44 messages, which lasts for 200 days at a million a second. */
  private static final int MESSAGE_NUMBER_BITS = 44;

  private final TransportCounts counts = new TransportCounts();
  private final Int2ObjectHashMap<PeerLink> linksById = new Int2ObjectHashMap<>();
  private final BufferClaim claim = new BufferClaim();
  private final UnsafeBuffer head =
      new UnsafeBuffer(
          BufferUtil.allocateDirectAligned(
              MessageSigner.LENGTH + MessageKind.MAX_WITHOUT_VALUE, Long.BYTES));
  private final DirectBufferVector[] vectors = {new DirectBufferVector(), new DirectBufferVector()};
  private final DirectBufferVector[] headOnly = {vectors[0]};
  private final AeronRuntime runtime;
  private final TransportSettings settings;
  private final int signatureLength;
  private final PeerLink[] links;
  private final Broadcast broadcast;
  private final PeerAdapter adapter;
  private final ArrivalCounter arrivals;
  private long watchedNs = System.nanoTime();
  private boolean hasUnflushed;

  // The current claim.
  private int claimedTo;
  private int claimedHeadLength;
  private boolean isGathered;
  private PeerPublication gatheredFor;

  /**
   * Opens the streams. The peers need not be running yet.
   *
   * @param runtime stays open when the transport closes.
   * @throws TransportException if an endpoint of this node cannot be opened.
   */
  public PeerTransport(final AeronRuntime runtime, final ErrorLog listener) {
    this.runtime = runtime;
    settings = runtime.settings();
    signatureLength = settings.signatureLength();
    final PeerChannels channels = new PeerChannels(settings, runtime.socketBufferBytes());
    final List<PeerLink> inOrder = new ArrayList<>();
    for (final Member member : settings.configuration().members()) {
      if (member.id() != settings.nodeId()) {
        final PeerLink link = new PeerLink(runtime, channels, member.id(), counts, listener);
        linksById.put(member.id(), link);
        inOrder.add(link);
      }
    }
    links = inOrder.toArray(PeerLink[]::new);
    broadcast =
        new Broadcast(
            Arrays.stream(links).map(PeerLink::broadcast).toArray(PeerPublication[]::new), counts);
    arrivals = new ArrivalCounter(settings, counts, listener);
    adapter = new PeerAdapter(runtime, counts, listener);
    for (final PeerLink link : links) {
      link.start();
    }
  }

  /**
   * Creates the signer of this incarnation, or returns null if the cluster has no keys. An acceptor
   * numbers its messages by its incarnation. An observer may restart with an empty directory and
   * lose that count, so it uses a random epoch.
   */
  public MessageSigner newSigner() {
    if (settings.keys() == null) {
      return null;
    }
    return settings.configuration().member(settings.nodeId()).isAcceptor()
        ? new MessageSigner(
            settings.keys(), settings.clusterId(), settings.incarnation() << MESSAGE_NUMBER_BITS)
        : MessageSigner.withRandomEpoch(settings.keys(), settings.clusterId());
  }

  @Override
  public int tryClaim(
      final int to, final PeerStream stream, final int headLength, final int valueLength) {
    claimedTo = to;
    claimedHeadLength = headLength;
    if (to == ALL) {
      isGathered = true;
      return broadcast.isReady() ? 0 : REFUSED;
    }
    final PeerPublication publication =
        stream == PeerStream.BULK ? link(to).bulk() : link(to).control();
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
    counts.onSent(kind, claimedHeadLength - signatureLength + length);
    hasUnflushed = true;
    return true;
  }

  @Override
  public boolean canBroadcastTo(final int nodeId) {
    return link(nodeId).canBroadcast();
  }

  @Override
  public int poll(final PeerDecoder decoder) {
    return adapter.poll(decoder);
  }

  @Override
  public DecoderListener decoderListener() {
    return arrivals;
  }

  @Override
  public void connect(final List<Member> peers) {
    // TODO(transport)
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
    if (nowNs - watchedNs >= WATCH_INTERVAL_NS) {
      watchedNs = nowNs;
      for (int i = 0; i < links.length; i++) {
        links[i].watch(nowNs, adapter.receiver(i).isConnected());
      }
    }
    return workCount;
  }

  /**
   * The current faults of the links to other members. Any thread may call this.
   *
   * @return one line for each fault, with its cause and remedy.
   */
  public List<String> warnings() {
    final List<String> warnings = new ArrayList<>();
    for (int i = 0; i < links.length; i++) {
      warnings.add(links[i].problem());
      warnings.add(adapter.receiver(i).problem());
    }
    warnings.removeIf(String::isEmpty);
    return warnings;
  }

  @Override
  public boolean isConnected(final int nodeId) {
    final PeerLink link = linksById.get(nodeId);
    return link != null && link.isConnected();
  }

  /** Returns the transport's counters, which the node's thread updates. */
  public TransportCounts counts() {
    return counts;
  }

  @Override
  public void close() {
    CloseHelper.quietCloseAll(links);
    adapter.close();
  }

  private boolean offerGathered(final DirectBuffer value, final int offset, final int length) {
    vectors[0].reset(head, 0, claimedHeadLength);
    vectors[1].reset(value, offset, length);
    final DirectBufferVector[] message = length == 0 ? headOnly : vectors;
    return claimedTo == ALL ? broadcast.offer(message) : gatheredFor.offer(message);
  }

  private PeerLink link(final int to) {
    final PeerLink link = linksById.get(to);
    if (link == null) {
      throw new IllegalArgumentException("the receiver is not a peer of this node: to=" + to);
    }
    return link;
  }
}
