package io.synod.acceptance.system;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.aeron.driver.MediaDriver;
import io.aeron.driver.ThreadingMode;
import io.aeron.driver.ext.DebugReceiveChannelEndpoint;
import io.aeron.driver.ext.DebugSendChannelEndpoint;
import io.aeron.driver.ext.LossGenerator;
import io.aeron.logbuffer.FrameDescriptor;
import io.aeron.protocol.DataHeaderFlyweight;
import io.aeron.protocol.HeaderFlyweight;
import io.synod.bench.process.LoopbackCluster;
import io.synod.client.AsyncClient;
import io.synod.client.ConnectionListener;
import io.synod.paxos.Ballot;
import io.synod.test.TestPorts;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.agrona.CloseHelper;
import org.agrona.concurrent.UnsafeBuffer;
import org.agrona.concurrent.YieldingIdleStrategy;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests node processes whose datagrams are lost in one direction only. All nodes use this test's
 * media driver, which drops the datagrams.
 */
@Tag("slow")
class OneWayPartitionTest implements ConnectionListener {
  private static final Duration TIMEOUT = Duration.ofSeconds(60);
  private static final int CONTROL_STREAM_ID_OFFSET = 12;
  private static final int ELECTION_TIMEOUT_MS = 1_000;
  private static final long PARTED_MS = 2L * ELECTION_TIMEOUT_MS;

  @TempDir private Path directory;

  private final int basePort = TestPorts.cluster();
  private final UnsafeBuffer command = new UnsafeBuffer(new byte[Long.BYTES]);

  /** The directions that lose datagrams, indexed by sender and receiver. */
  private final boolean[][] isLost =
      new boolean[LoopbackCluster.NODES + 1][LoopbackCluster.NODES + 1];

  /** The ballot of the leader to which the client last connected. */
  private volatile long ballot;

  private MediaDriver driver;
  private LoopbackCluster cluster;
  private AsyncClient client;

  @BeforeEach
  void start() {
    driver =
        MediaDriver.launch(
            new MediaDriver.Context()
                .aeronDirectoryName(directory.resolve("driver").toString())
                .dirDeleteOnShutdown(true)
                .threadingMode(ThreadingMode.SHARED)
                .sharedIdleStrategy(new YieldingIdleStrategy())
                .receiveChannelEndpointSupplier(
                    (channel, dispatcher, status, context) -> {
                      final LossGenerator loss = loss(channel.remoteData().getPort(), false);
                      return new DebugReceiveChannelEndpoint(
                          channel,
                          dispatcher,
                          status,
                          context,
                          loss,
                          (to, buffer, length) -> false);
                    })
                .sendChannelEndpointSupplier(
                    (channel, status, context) -> {
                      final LossGenerator loss = loss(channel.remoteData().getPort(), true);
                      return new DebugSendChannelEndpoint(
                          channel, status, context, (to, buffer, length) -> false, loss);
                    }));
    final Map<String, String> settings =
        Map.of(
            "driver.mode", "external",
            "aeron.dir", driver.aeronDirectoryName(),
            "election.timeout.ms", Integer.toString(ELECTION_TIMEOUT_MS));
    cluster =
        LoopbackCluster.processes(directory, basePort, settings, List.of("--application=echo"));
    client = AsyncClient.launch(cluster.client().connectionListener(this));
    client.call(command, 0, Long.BYTES, TIMEOUT);
  }

  @AfterEach
  void stop() {
    CloseHelper.closeAll(client, cluster, driver);
  }

  @Test
  void shouldKeepALeaderThatOneFollowerDoesNotHearOrThatDoesNotHearOne() {
    final long first = ballot;
    final int leader = Ballot.nodeId(first);
    final int follower = leader % LoopbackCluster.NODES + 1;
    isLost[leader][follower] = true;
    writeFor(PARTED_MS);
    isLost[leader][follower] = false;
    writeFor(ELECTION_TIMEOUT_MS);
    isLost[follower][leader] = true;
    writeFor(PARTED_MS);
    isLost[follower][leader] = false;
    writeFor(ELECTION_TIMEOUT_MS);
    assertEquals(first, ballot, "the leader was deposed");
  }

  @Test
  void shouldReplaceALeaderThatAllHearAndThatHearsNobody() {
    final int leader = Ballot.nodeId(ballot);
    for (int id = 1; id <= LoopbackCluster.NODES; id++) {
      isLost[id][leader] = id != leader;
    }
    writeFor(PARTED_MS);
    assertNotEquals(leader, Ballot.nodeId(ballot));
  }

  private void writeFor(final long milliseconds) {
    final long endNs = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(milliseconds);
    while (System.nanoTime() - endNs < 0) {
      assertTrue(client.call(command, 0, Long.BYTES, TIMEOUT).capacity() > 0);
    }
  }

  /** The port names the receiver of a stream, and the thousands of the stream id its sender. */
  private LossGenerator loss(final int port, final boolean isAnswer) {
    final int node = (port - basePort) / LoopbackCluster.PORT_STRIDE + 1;
    return (address, buffer, length) -> {
      final int type = FrameDescriptor.frameType(buffer, 0);
      final boolean isControl = isAnswer || type == HeaderFlyweight.HDR_TYPE_RTTM;
      final int other =
          buffer.getInt(
                  isControl ? CONTROL_STREAM_ID_OFFSET : DataHeaderFlyweight.STREAM_ID_FIELD_OFFSET)
              / 1000;
      return isAnswer ? isLost[node][other] : isLost[other][node];
    };
  }

  @Override
  public void onConnected(final int leaderId, final long leadersBallot) {
    ballot = leadersBallot;
  }

  @Override
  public void onDisconnected(final String reason) {}
}
