package io.synod.bench.aeroncluster;

import static io.synod.test.Await.await;

import io.aeron.cluster.client.AeronCluster;
import io.aeron.cluster.service.ClusteredService;
import io.aeron.driver.MediaDriver;
import io.aeron.driver.ThreadingMode;
import io.synod.aeron.internal.MemberActivity;
import io.synod.bench.aeroncluster.AeronClusterSettings.Threads;
import io.synod.bench.baseline.BaselineSettings;
import io.synod.bench.load.Idle;
import io.synod.test.TestPorts;
import java.io.IOException;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.agrona.CloseHelper;
import org.agrona.DirectBuffer;

/** Three members of Aeron Cluster in this process. */
final class OnAeron extends EngineUnderTest {
  private static final AeronClusterSettings SETTINGS =
      new AeronClusterSettings(
          BaselineSettings.of(TestPorts.reserve(AeronClusterSettings.PORT_COUNT), Idle.BACK_OFF),
          Threads.INVOKER,
          0);

  private final Path directory;
  private final Supplier<ClusteredService> services;
  private final AeronClusterNode[] nodes = new AeronClusterNode[3];
  private final MediaDriver driver;
  private final AeronCluster client;

  OnAeron(final Path directory, final Supplier<ClusteredService> services) {
    this.directory = directory;
    this.services = services;
    for (int id = 0; id < 3; id++) {
      nodes[id] = new AeronClusterNode(SETTINGS, id, member(id), services.get());
    }
    driver =
        MediaDriver.launch(
            new MediaDriver.Context()
                .aeronDirectoryName(directory.resolve("client").toString())
                .threadingMode(ThreadingMode.SHARED)
                .dirDeleteOnShutdown(true));
    client =
        AeronCluster.connect(
            new AeronCluster.Context()
                .aeronDirectoryName(driver.aeronDirectoryName())
                .messageTimeoutNs(TimeUnit.MINUTES.toNanos(1))
                .newLeaderTimeoutNs(TimeUnit.MINUTES.toNanos(1))
                .ingressChannel("aeron:udp")
                .ingressEndpoints(SETTINGS.ingressEndpoints())
                .egressChannel(SETTINGS.egressChannel())
                .egressListener(inbox));
  }

  Path member(final int id) {
    return directory.resolve("member-" + id);
  }

  /** Waits until the leader has ended after an order of ClusterTool. */
  void awaitEnd() {
    await(
        () -> {
          try {
            return !MemberActivity.isRunning(member(leader()).resolve("cluster"));
          } catch (final IOException | InterruptedException e) {
            throw new AssertionError(e);
          }
        });
  }

  @Override
  boolean offer(final DirectBuffer command) {
    return client.offer(command, 0, command.capacity()) > 0;
  }

  @Override
  boolean poll() {
    client.pollEgress();
    client.sendKeepAlive();
    return true;
  }

  @Override
  int leader() {
    return client.leaderMemberId();
  }

  /** Aeron Cluster cannot choose its leader, so one failover stands for all three turns. */
  @Override
  void underOtherLeaders(final Runnable action) {
    final int former = leader();
    failOver();
    IntStream.range(0, 3).forEach(turn -> action.run());
    start(former);
  }

  @Override
  void snapshot() {
    final long[] before =
        IntStream.range(0, 3).mapToLong(id -> AeronClusterNode.snapshots(member(id))).toArray();
    await(() -> poll() && AeronClusterNode.requestSnapshot(member(leader())));
    for (int id = 0; id < 3; id++) {
      final int each = id;
      await(() -> poll() && AeronClusterNode.snapshots(member(each)) > before[each]);
    }
  }

  @Override
  void stop(final int id) {
    nodes[id].close();
  }

  @Override
  void start(final int id) {
    nodes[id] = new AeronClusterNode(SETTINGS, id, member(id), services.get());
    await(() -> poll() && AeronClusterNode.hasJoined(member(id)));
  }

  @Override
  public void close() {
    CloseHelper.quietCloseAll(client, driver, nodes[0], nodes[1], nodes[2]);
  }
}
