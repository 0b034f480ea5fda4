package io.synod.server.internal.peers.transport;

import io.synod.codec.frame.ValueMessages;
import io.synod.codec.peer.Durability;
import io.synod.net.protocol.Endpoint;
import io.synod.paxos.Configuration;
import io.synod.paxos.Member;
import io.synod.server.common.DriverMode;
import io.synod.server.common.IdleStrategyType;
import io.synod.server.internal.config.HostNames;
import io.synod.server.internal.config.NetworkTap;
import io.synod.server.internal.config.NodeSettings;
import io.synod.server.internal.peers.wire.WireConfig;
import java.nio.file.Path;
import java.util.List;

/**
 * The part of a node's validated settings that the transport uses.
 *
 * @param configuration the latest configuration at the start, which gives this node its slot.
 * @param bindAddress the numeric local host and the base port.
 * @param aeronDirectory the media driver's directory, or null for a private one in shared memory.
 * @param driverIdle the idle strategy of the media driver's own threads.
 * @param termBytes the term length of the streams that carry values.
 * @param crashHints whether the loss of a connection to a peer counts as a sign of its crash.
 * @param isEncrypted whether the node encrypts its datagrams.
 */
public record TransportSettings(
    long clusterId,
    int nodeId,
    Configuration configuration,
    int fingerprint,
    Durability durability,
    Endpoint bindAddress,
    HostNames hostNames,
    NetworkTap tap,
    DriverMode driverMode,
    boolean driverTuning,
    Path aeronDirectory,
    IdleStrategyType driverIdle,
    int mtuBytes,
    int termBytes,
    int maxValueBytes,
    boolean crashHints,
    boolean isEncrypted,
    Limits limits) {

  /**
   * Buffer lengths and timeouts that users cannot set. Only tests change them.
   *
   * @param controlTermBytes the term length of the streams that carry no values.
   * @param socketBufferBytes the send and receive buffer that is requested for each socket.
   * @param receiveWindowBytes how far a sender may be ahead of a receiver.
   * @param imageLivenessMs the time without a packet after which a stream is closed.
   * @param clientLivenessMs how long a local client may be silent before the driver frees its
   *     resources, and how long a driver thread may hang before the node stops.
   * @param reopenMs the interval at which a faulty link is checked and its host is resolved again.
   *     A working link is checked at five times this interval.
   * @param rejoinMs how long a stream may wait for a lost datagram before this node rejoins it at
   *     the sender's position.
   * @param keyDatagrams the number of datagrams after which a key is replaced.
   * @param keyMs the time after which a key is replaced.
   */
  public record Limits(
      int controlTermBytes,
      int socketBufferBytes,
      int receiveWindowBytes,
      long imageLivenessMs,
      long clientLivenessMs,
      long reopenMs,
      long rejoinMs,
      long keyDatagrams,
      long keyMs) {
    /** With the default MTU, this is just below the 2^34.5 blocks that TLS 1.3 allows one key. */
    private static final long KEY_DATAGRAMS = 1L << 27;

    public static final Limits DEFAULT = withControlTerm(1 << 20);
    public static final Limits SMALL = withControlTerm(256 << 10);

    private static Limits withControlTerm(final int controlTermBytes) {
      return new Limits(
          controlTermBytes,
          2 << 20,
          2 << 20,
          TransportTimeouts.IMAGE_LIVENESS_MS,
          TransportTimeouts.CLIENT_LIVENESS_MS,
          TransportTimeouts.REOPEN_MS,
          TransportTimeouts.REJOIN_MS,
          KEY_DATAGRAMS,
          TransportTimeouts.KEY_LIFETIME_MS);
    }
  }

  /** The settings of the encoder and the decoder. */
  public WireConfig wireConfig() {
    return new WireConfig(clusterId, configuration, fingerprint, nodeId, durability, maxValueBytes);
  }

  /** Returns this node's slot, which never changes. */
  int slot() {
    final List<Member> peers = configuration.peers();
    return peers.get(Configuration.indexOf(peers, nodeId)).slot();
  }

  /** The length of the longest message with a value. */
  int longestMessageBytes() {
    return maxValueBytes + ValueMessages.MAX_HEAD_LENGTH;
  }

  /** The number of bytes by which Aeron's datagrams must be shorter than those on the wire. */
  int encryptionOverhead() {
    return isEncrypted ? NodeSettings.ENCRYPTION_OVERHEAD : 0;
  }
}
