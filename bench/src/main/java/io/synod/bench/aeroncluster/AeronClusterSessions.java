package io.synod.bench.aeroncluster;

import io.aeron.Aeron;
import io.aeron.cluster.client.AeronCluster;
import io.aeron.driver.MediaDriver;
import io.aeron.driver.ThreadingMode;
import io.aeron.logbuffer.BufferClaim;
import io.aeron.logbuffer.Header;
import io.synod.bench.load.Connection;
import io.synod.bench.load.RoundRobinConnection;
import java.io.UncheckedIOException;
import java.net.DatagramSocket;
import java.net.SocketException;
import java.nio.ByteOrder;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.agrona.CloseHelper;
import org.agrona.DirectBuffer;

/**
 * Many sessions of Aeron Cluster, which are used round-robin. Each has its own ingress and egress
 * stream. They share one stock media driver with its own thread.
 */
public final class AeronClusterSessions implements Connection {
  private static final String SHORT_TERMS = "term-length=64k";

  /** Keep-alives are rare, because the leader reads only one datagram in each duty cycle. */
  private static final long KEEP_ALIVE_NS = TimeUnit.SECONDS.toNanos(30);

  private static final int FIRST_EGRESS_ID = 1000;
  private static final long TIMEOUT_NS = TimeUnit.MINUTES.toNanos(10);

  /** A leader that reads one datagram per duty cycle would lose the requests of more sessions. */
  private static final int MAX_CONNECTING = 32;

  /** All sessions share one socket, so their egress streams need different ids. */
  private final int egressPort = freePort();

  private final MediaDriver driver =
      MediaDriver.launchEmbedded(
          new MediaDriver.Context()
              .threadingMode(ThreadingMode.SHARED)
              .termBufferSparseFile(true)
              .dirDeleteOnShutdown(true));
  private final Aeron aeron =
      Aeron.connect(
          new Aeron.Context()
              .aeronDirectoryName(driver.aeronDirectoryName())
              .useConductorAgentInvoker(true));
  private final List<AeronCluster.AsyncConnect> connecting = new ArrayList<>();
  private final List<Session> sessions = new ArrayList<>();
  private final BufferClaim claim = new BufferClaim();
  private final String leader;
  private final int count;
  private int nextEgressId = FIRST_EGRESS_ID;
  private ReplyHandler replies;
  private long sequence;
  private int nextToOffer;
  private int nextToPoll;

  /**
   * Creates sessions that connect while they are polled.
   *
   * @param leaderId the leader's id, from 1. The sessions do not contact the other members.
   */
  public AeronClusterSessions(
      final AeronClusterSettings settings, final int leaderId, final int count) {
    leader = settings.ingressEndpoints().split(",", -1)[leaderId - 1];
    this.count = count;
  }

  /** Returns the number of sessions that are open. */
  public int connectedCount() {
    return sessions.size();
  }

  @Override
  public long offer(final DirectBuffer buffer, final int offset, final int length) {
    nextToOffer = nextToOffer + 1 < sessions.size() ? nextToOffer + 1 : 0;
    final Session session = sessions.get(nextToOffer);
    final boolean isClaimed = session.cluster.tryClaim(length, claim) > 0;
    if (isClaimed) {
      final int start = claim.offset() + AeronCluster.SESSION_HEADER_LENGTH;
      claim.buffer().putBytes(start, buffer, offset, length);
      claim.buffer().putLong(start, ++sequence, ByteOrder.LITTLE_ENDIAN);
      claim.commit();
    }

    return isClaimed ? sequence : 0;
  }

  @Override
  public int poll(final ReplyHandler handler) {
    replies = handler;
    int work = aeron.conductorAgentInvoker().invoke() + connect();
    final long nowNs = System.nanoTime();
    for (int i = Math.min(sessions.size(), RoundRobinConnection.MAX_POLLED); i > 0; i--) {
      nextToPoll = nextToPoll + 1 < sessions.size() ? nextToPoll + 1 : 0;
      work += sessions.get(nextToPoll).poll(nowNs);
    }
    return work;
  }

  @Override
  public void close() {
    CloseHelper.quietCloseAll(connecting);
    for (final Session session : sessions) {
      CloseHelper.quietClose(session.cluster);
    }
    CloseHelper.closeAll(aeron, driver);
  }

  private int connect() {
    if (sessions.size() + connecting.size() < count && connecting.size() < MAX_CONNECTING) {
      connecting.add(
          AeronCluster.asyncConnect(
              new AeronCluster.Context()
                  .aeron(aeron)
                  .ownsAeronClient(false)
                  .messageTimeoutNs(TIMEOUT_NS)
                  .ingressChannel("aeron:udp?" + SHORT_TERMS)
                  .ingressEndpoints(leader)
                  .egressChannel("aeron:udp?endpoint=127.0.0.1:" + egressPort + "|" + SHORT_TERMS)
                  .egressStreamId(nextEgressId++)
                  .egressListener(this::onMessage)));
    }
    int work = 0;
    for (int i = connecting.size() - 1; i >= 0; i--) {
      final AeronCluster cluster = connecting.get(i).poll();
      if (cluster != null) {
        connecting.remove(i);

        sessions.add(new Session(cluster));
        work++;
      }
    }
    return work;
  }

  private static int freePort() {
    try (DatagramSocket socket = new DatagramSocket()) {
      return socket.getLocalPort();
    } catch (final SocketException e) {
      throw new UncheckedIOException(e);
    }
  }

  private void onMessage(
      final long clusterSessionId,
      final long timestamp,
      final DirectBuffer buffer,
      final int offset,
      final int length,
      final Header header) {
    replies.onReply(buffer.getLong(offset, ByteOrder.LITTLE_ENDIAN), buffer, offset, length);
  }

  private static final class Session {
    private final AeronCluster cluster;
    private long keptAliveNs = System.nanoTime();

    Session(final AeronCluster cluster) {
      this.cluster = cluster;
    }

    int poll(final long nowNs) {
      if (nowNs - keptAliveNs > KEEP_ALIVE_NS) {
        keptAliveNs = nowNs;
        cluster.sendKeepAlive();
      }
      return cluster.pollEgress();
    }
  }
}
