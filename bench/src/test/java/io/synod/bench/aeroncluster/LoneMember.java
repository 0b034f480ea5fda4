package io.synod.bench.aeroncluster;

import static io.synod.test.Await.await;

import io.aeron.archive.Archive;
import io.aeron.archive.ArchiveThreadingMode;
import io.aeron.cluster.ClusterTool;
import io.aeron.cluster.ClusteredMediaDriver;
import io.aeron.cluster.ConsensusModule;
import io.aeron.cluster.service.ClusteredService;
import io.aeron.cluster.service.ClusteredServiceContainer;
import io.aeron.driver.MediaDriver;
import io.aeron.driver.ThreadingMode;
import io.synod.test.TestPorts;
import java.io.File;
import java.nio.file.Path;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.agrona.CloseHelper;

/**
 * An Aeron Cluster of one member, which has an application version and keeps its mark files apart.
 */
final class LoneMember implements AutoCloseable {
  private final File cluster;
  private final ClusteredMediaDriver driver;
  private final ClusteredServiceContainer container;

  LoneMember(final Path directory, final int appVersion, final ClusteredService service) {
    cluster = directory.resolve("cluster").toFile();
    final File marks = directory.resolve("marks").toFile();
    final String aeron = directory.resolve("aeron").toString();
    final int port = TestPorts.reserve(5);
    final String endpoints =
        IntStream.range(port, port + 5)
            .mapToObj(each -> "127.0.0.1:" + each)
            .collect(Collectors.joining(","));
    driver =
        ClusteredMediaDriver.launch(
            new MediaDriver.Context()
                .aeronDirectoryName(aeron)
                .threadingMode(ThreadingMode.SHARED)
                .dirDeleteOnShutdown(true),
            new Archive.Context()
                .archiveDir(directory.resolve("archive").toFile())
                .controlChannel("aeron:udp?endpoint=127.0.0.1:" + (port + 4))
                .replicationChannel("aeron:udp?endpoint=127.0.0.1:0")
                .threadingMode(ArchiveThreadingMode.SHARED),
            new ConsensusModule.Context()
                .clusterDir(cluster)
                .markFileDir(marks)
                .appVersion(appVersion)
                .clusterMembers("0," + endpoints)
                .ingressChannel("aeron:udp")
                .logChannel("aeron:udp?term-length=1m")
                .replicationChannel("aeron:udp?endpoint=127.0.0.1:0"));
    container =
        ClusteredServiceContainer.launch(
            new ClusteredServiceContainer.Context()
                .aeronDirectoryName(aeron)
                .clusterDir(cluster)
                .markFileDir(marks)
                .appVersion(appVersion)
                .clusteredService(service));
  }

  void snapshot() {
    await(() -> driver.consensusModule().context().controlToggleCounter().get() == 1);
    ClusterTool.snapshot(cluster, System.out);
    await(() -> driver.consensusModule().context().snapshotCounter().get() > 0);
  }

  @Override
  public void close() {
    CloseHelper.closeAll(driver.consensusModule(), container, driver);
  }
}
