package io.synod.bench.aeroncluster;

import io.aeron.cluster.client.AeronCluster;
import io.aeron.cluster.client.EgressListener;
import io.aeron.cluster.codecs.EventCode;
import io.aeron.logbuffer.BufferClaim;
import io.aeron.logbuffer.Header;
import io.synod.bench.baseline.BaselineTransport;
import io.synod.bench.load.CommandSupplier;
import io.synod.bench.load.Connection;
import java.nio.ByteOrder;
import java.util.concurrent.TimeUnit;
import org.agrona.CloseHelper;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.IdleStrategy;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * The client of Aeron Cluster in a comparison. Its media driver runs on the polling thread, which
 * saves a hand-over between threads. Commands that fit a datagram are written with {@code
 * tryClaim}. Their first 8 bytes hold the sequence number, which the echo service returns.
 *
 * <p>Aeron Cluster drops the commands in flight if its leader fails, so this client sends them
 * again to the new leader. The echo service needs only their sequence numbers and their length.
 */
public final class AeronClusterConnection implements Connection, EgressListener {
  private static final int REPLY_LIMIT = 64;
  private static final long CONNECT_TIMEOUT_NS = TimeUnit.SECONDS.toNanos(60);
  private static final long KEEP_ALIVE_NS = TimeUnit.SECONDS.toNanos(1);

  private final BaselineTransport transport;
  private final AeronCluster cluster;
  private final int maxClaimLength;
  private final BufferClaim claim = new BufferClaim();
  private final UnsafeBuffer copy = new UnsafeBuffer(new byte[CommandSupplier.MAX_LENGTH]);
  private ReplyHandler replyHandler = (sequence, buffer, offset, length) -> {};
  private long sequence;

  /** All commands up to this one have been answered. */
  private long answered;

  /** All commands up to this one have been answered, or sent to the current leader. */
  private long sent;

  private int lastLength;
  private int copiedLength;
  private volatile int leaderId;
  private long keptAliveNs = System.nanoTime();
  private int lastWork;

  /**
   * Connects to the cluster, and blocks until it has a leader.
   *
   * @param settings the same settings that the members use.
   * @throws io.aeron.exceptions.TimeoutException if there is no leader within a minute.
   */
  public AeronClusterConnection(final AeronClusterSettings settings) {
    transport = new BaselineTransport(settings.transport());
    try {
      cluster = connect(settings);
      leaderId = cluster.leaderMemberId() + 1;
      maxClaimLength =
          cluster.ingressPublication().maxPayloadLength() - AeronCluster.SESSION_HEADER_LENGTH;
    } catch (final RuntimeException e) {
      CloseHelper.quietClose(transport);
      throw e;
    }
  }

  private AeronCluster connect(final AeronClusterSettings settings) {
    final IdleStrategy idle = settings.transport().idle().strategy();
    try (AeronCluster.AsyncConnect connecting =
        AeronCluster.asyncConnect(
            new AeronCluster.Context()
                .aeron(transport.aeron())
                .ownsAeronClient(false)
                .agentInvoker(transport.aeron().context().driverAgentInvoker())
                .newLeaderTimeoutNs(CONNECT_TIMEOUT_NS)
                .messageTimeoutNs(CONNECT_TIMEOUT_NS)
                .ingressChannel("aeron:udp")
                .ingressEndpoints(settings.ingressEndpoints())
                .egressChannel(settings.egressChannel())
                .idleStrategy(idle)
                .egressListener(this))) {
      AeronCluster connected = connecting.poll();
      while (connected == null) {
        idle.idle(transport.invoke());
        connected = connecting.poll();
      }
      return connected;
    }
  }

  @Override
  public String settings() {
    return cluster.context().toString();
  }

  @Override
  public int leaderId() {
    return leaderId;
  }

  @Override
  public long offer(final DirectBuffer buffer, final int offset, final int length) {
    if (sent < sequence || !trySendNext(buffer, offset, length)) {
      return 0;
    }
    lastLength = length;
    return ++sequence;
  }

  private boolean trySendNext(final DirectBuffer buffer, final int offset, final int length) {
    final long position =
        length <= maxClaimLength
            ? claimNext(buffer, offset, length)
            : offerNext(buffer, offset, length);
    if (position < 0 && cluster.isClosed()) {
      throw new IllegalStateException("the session is closed: position=" + position);
    }
    if (position > 0) {
      sent++;
      lastWork++;
    }
    return position > 0;
  }

  private long claimNext(final DirectBuffer buffer, final int offset, final int length) {
    final long position = cluster.tryClaim(length, claim);
    if (position > 0) {
      final int start = claim.offset() + AeronCluster.SESSION_HEADER_LENGTH;
      claim.buffer().putBytes(start, buffer, offset, length);
      claim.buffer().putLong(start, sent + 1, ByteOrder.LITTLE_ENDIAN);
      claim.commit();
    }
    return position;
  }

  /** The echo's commands differ only in their sequence number, so each length is copied once. */
  private long offerNext(final DirectBuffer buffer, final int offset, final int length) {
    if (length != copiedLength) {
      copy.putBytes(0, buffer, offset, length);
      copiedLength = length;
    }
    copy.putLong(0, sent + 1, ByteOrder.LITTLE_ENDIAN);
    return cluster.offer(copy, 0, length);
  }

  @Override
  public int poll(final ReplyHandler handler) {
    replyHandler = handler;
    transport.busy(lastWork);
    int workCount = transport.invoke();
    int replies = 0;
    int taken;
    do {
      taken = cluster.pollEgress();
      replies += taken;
    } while (taken > 0 && replies < REPLY_LIMIT);
    workCount += replies;
    lastWork = workCount;
    while (sent < sequence && trySendNext(copy, 0, lastLength)) {
      // Resend the commands that a failed leader has dropped.
    }
    final long nowNs = System.nanoTime();
    if (nowNs - keptAliveNs > KEEP_ALIVE_NS && cluster.sendKeepAlive()) {
      keptAliveNs = nowNs;
    }
    return workCount;
  }

  @Override
  public void onMessage(
      final long clusterSessionId,
      final long timestamp,
      final DirectBuffer buffer,
      final int offset,
      final int length,
      final Header header) {
    final long replied = buffer.getLong(offset, ByteOrder.LITTLE_ENDIAN);
    if (replied == answered + 1) {
      answered = replied;
    }
    replyHandler.onReply(replied, buffer, offset, length);
  }

  @Override
  public void onNewLeader(
      final long clusterSessionId,
      final long leadershipTermId,
      final int leaderMemberId,
      final String ingressEndpoints) {
    leaderId = leaderMemberId + 1;
    sent = answered;
  }

  @Override
  public void onSessionEvent(
      final long correlationId,
      final long clusterSessionId,
      final long leadershipTermId,
      final int leaderMemberId,
      final EventCode code,
      final String detail) {
    if (code != EventCode.OK) {
      throw new IllegalStateException("the session has ended: " + code + " " + detail);
    }
  }

  @Override
  public void close() {
    CloseHelper.quietCloseAll(cluster, transport);
  }
}
