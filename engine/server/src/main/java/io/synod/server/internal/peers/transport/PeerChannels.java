package io.synod.server.internal.peers.transport;

import io.aeron.ChannelUriStringBuilder;
import io.synod.server.internal.config.HostNames;
import io.synod.server.internal.config.NodeSettings;
import io.synod.server.internal.peers.transport.PeerMonitor.Route;
import java.net.InetSocketAddress;
import java.util.concurrent.TimeUnit;
import org.agrona.BitUtil;

/** Builds the Aeron channel URIs between nodes, and calculates the sizes of their buffers. */
final class PeerChannels {

  private static final int TERMS = 3;

  /** The space for the files of the media driver itself. */
  private static final long DRIVER_BYTES = 13L << 20;

  private static final int MIN_BROADCAST_TERM_BYTES = 4 << 20;
  private static final int MIN_ACCEPTED_TERM_BYTES = 64 << 20;

  /** The URI of a publication, and the properties of its log buffer that the URI names. */
  record Channel(String uri, int termBytes, boolean isSparse) {}

  private final TransportSettings settings;
  private final int socketBufferBytes;

  PeerChannels(final TransportSettings settings, final int socketBufferBytes) {
    this.settings = settings;
    this.socketBufferBytes = socketBufferBytes;
  }

  /** Returns the channel of a broadcast stream on a node that has the given number of peers. */
  Channel broadcast(final Route route, final int peers) {
    return publication(route, broadcastTermBytes(settings, peers), false);
  }

  Channel control(final Route route) {
    return publication(route, settings.limits().controlTermBytes(), false);
  }

  Channel bulk(final Route route) {
    return publication(route, settings.termBytes(), true);
  }

  /**
   * The peers' broadcast streams divide one term length among them, down to a minimum. A stream
   * keeps its length if peers are added later, so the lengths on one node may differ.
   */
  static int broadcastTermBytes(final TransportSettings settings, final int peers) {
    final int share = settings.termBytes() / BitUtil.findNextPositivePowerOfTwo(Math.max(1, peers));
    final int needed =
        BitUtil.findNextPositivePowerOfTwo(
            NodeSettings.MESSAGES_PER_TERM * settings.longestMessageBytes());
    return Math.min(
        settings.termBytes(), Math.max(share, Math.max(needed, MIN_BROADCAST_TERM_BYTES)));
  }

  /** Returns the maximum number of unsent bytes in a publication. */
  static int windowLength(final int termBytes) {
    return termBytes / 2;
  }

  /**
   * Returns the channel that the streams from all peers share. Its term buffers are sparse, because
   * touching all their pages at once takes tens of milliseconds, which would stall the leader
   * whenever a peer reconnects.
   */
  String subscription() {
    return new ChannelUriStringBuilder()
        .media("udp")
        .endpoint(settings.bindAddress().toString())
        .socketRcvbufLength(socketBufferBytes)
        .receiverWindowLength(Math.min(settings.limits().receiveWindowBytes(), socketBufferBytes))
        .sparse(true)
        .group(false)
        .build();
  }

  /** Nodes may differ in term.length while the setting is being changed. */
  static int maxTermBytes(final TransportSettings settings) {
    return Math.max(settings.termBytes(), MIN_ACCEPTED_TERM_BYTES);
  }

  /**
   * Returns the space in bytes that the streams from all peers use once their buffers have filled.
   */
  private static long inboundBytes(final TransportSettings settings, final int peers) {
    return (long) TERMS
        * peers
        * ((long) settings.termBytes()
            + broadcastTermBytes(settings, peers)
            + settings.limits().controlTermBytes());
  }

  /**
   * Returns the space in bytes that a node's inbound and outbound streams need in the driver's
   * directory.
   */
  static long neededBytes(final TransportSettings settings) {
    return DRIVER_BYTES + 2 * inboundBytes(settings, settings.configuration().members().size() - 1);
  }

  private Channel publication(final Route route, final int termBytes, final boolean isSparse) {
    final InetSocketAddress remote = route.remote();
    final String uri =
        new ChannelUriStringBuilder()
            .media("udp")
            .endpoint(HostNames.format(remote.getAddress()) + ":" + remote.getPort())
            .mtu(route.mtu() - settings.encryptionOverhead())
            .publicationWindowLength(windowLength(termBytes))
            .termLength(termBytes)
            .socketSndbufLength(socketBufferBytes)
            .linger(TimeUnit.MILLISECONDS.toNanos(TransportTimeouts.LINGER_MS))
            .sparse(isSparse)
            .build();
    return new Channel(uri, termBytes, isSparse);
  }
}
