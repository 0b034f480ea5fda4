package io.synod.bench.aeroncluster;

import io.aeron.AeronCounters;
import io.aeron.CncFileDescriptor;
import io.aeron.archive.Archive;
import io.aeron.archive.ArchiveThreadingMode;
import io.aeron.cluster.ClusterControl;
import io.aeron.cluster.ConsensusModule;
import io.aeron.cluster.ElectionState;
import io.aeron.cluster.service.ClusterCounters;
import io.aeron.cluster.service.ClusterMarkFile;
import io.aeron.cluster.service.ClusteredServiceContainer;
import io.aeron.driver.MediaDriver;
import io.aeron.driver.ThreadingMode;
import io.synod.bench.aeroncluster.AeronClusterSettings.Threads;
import io.synod.bench.baseline.BaselineSettings;
import io.synod.server.internal.node.runtime.OwnedDirectory;
import io.synod.server.internal.peers.transport.DriverTuning;
import java.io.File;
import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import org.agrona.CloseHelper;
import org.agrona.ErrorHandler;
import org.agrona.IoUtil;
import org.agrona.concurrent.Agent;
import org.agrona.concurrent.AgentInvoker;
import org.agrona.concurrent.AgentRunner;
import org.agrona.concurrent.SystemEpochClock;
import org.agrona.concurrent.status.CountersReader;

/**
 * One member of the Aeron Cluster that Synod is compared with. It consists of a media driver, an
 * archive, a consensus module and an echo service.
 */
public final class AeronClusterNode implements AutoCloseable {
  /** The largest IPC MTU that fits the short terms of the archive's control channel. */
  private static final int MAX_IPC_MTU = 16 * 1024;

  private static final long MARK_FILE_TIMEOUT_MS = 10_000;

  private final AeronClusterSettings settings;
  private final int id;
  private final Path directory;
  private final OwnedDirectory buffers;
  private final ErrorHandler errorHandler;
  private final MediaDriver.Context driverContext;
  private final Archive.Context archiveContext;
  private final ConsensusModule.Context consensusContext;
  private final ClusteredServiceContainer.Context serviceContext;

  /** The most recently started component comes first, which is the order of closing. */
  private final Deque<AutoCloseable> components = new ArrayDeque<>();

  /**
   * Starts a member. The other members may start later.
   *
   * @param id the member id, starting at 0.
   * @param directory the directory for the archive and the cluster's files.
   */
  public AeronClusterNode(final AeronClusterSettings settings, final int id, final Path directory) {
    this.settings = settings;
    this.id = id;
    this.directory = directory;
    errorHandler = error -> System.err.println("Aeron Cluster, member " + id + ": " + error);
    buffers = OwnedDirectory.unique(OwnedDirectory.memory(), "aeron-cluster");
    components.push(buffers);
    driverContext = driverContext();
    archiveContext = archiveContext();
    consensusContext = consensusContext();
    serviceContext = serviceContext();
    try {
      launch();
    } catch (final RuntimeException e) {
      close();
      throw e;
    }
  }

  /**
   * Deletes the mark files of a killed member. Otherwise the member would refuse to start for 10
   * seconds, because the files show it as active.
   */
  public static void deleteMarkFiles(final Path directory) throws IOException {
    for (final String component : List.of("archive", "cluster")) {
      try (DirectoryStream<Path> files =
          Files.newDirectoryStream(directory.resolve(component), "*-mark*.dat")) {
        for (final Path file : files) {
          Files.delete(file);
        }
      }
    }
  }

  /** Returns true if the member that runs in another process has completed its election. */
  public static boolean hasJoined(final Path directory) {
    final File clusterDirectory = directory.resolve("cluster").toFile();
    // The service starts last, so the consensus module's files are complete if its file exists.
    if (!new File(clusterDirectory, ClusterMarkFile.markFilenameForService(0)).exists()) {
      return false;
    }
    try (ClusterMarkFile mark =
        new ClusterMarkFile(
            clusterDirectory,
            ClusterMarkFile.FILENAME,
            SystemEpochClock.INSTANCE,
            MARK_FILE_TIMEOUT_MS,
            text -> {})) {
      final CountersReader counters =
          ClusterControl.mapCounters(
              new File(
                  mark.loadControlProperties().aeronDirectoryName, CncFileDescriptor.CNC_FILE));
      final int id =
          ClusterCounters.find(
              counters, AeronCounters.CLUSTER_ELECTION_STATE_TYPE_ID, mark.clusterId());
      final boolean isClosed =
          id >= 0 && counters.getCounterValue(id) == ElectionState.CLOSED.code();
      IoUtil.unmap(counters.valuesBuffer().byteBuffer());
      return isClosed;
    }
  }

  private void launch() {
    final MediaDriver driver = MediaDriver.launch(driverContext);
    components.push(driver);
    final Archive archive =
        Archive.launch(archiveContext.mediaDriverAgentInvoker(driver.sharedAgentInvoker()));
    components.push(archive);
    if (settings.threads() == Threads.INVOKER) {
      final AgentRunner runner =
          new AgentRunner(
              settings.transport().idle().strategy(),
              errorHandler,
              null,
              new JoinedAgent(driver.sharedAgentInvoker(), archive.invoker()));
      AgentRunner.startOnThread(runner);
      components.push(runner);
    }
    components.push(ConsensusModule.launch(consensusContext));
    components.push(ClusteredServiceContainer.launch(serviceContext));
  }

  /** Runs the media driver and the archive on one thread. */
  private record JoinedAgent(AgentInvoker driver, AgentInvoker archive) implements Agent {
    @Override
    public int doWork() {
      return driver.invoke() + archive.invoke();
    }

    @Override
    public String roleName() {
      return "driver-and-archive";
    }
  }

  /** Returns the effective settings of all components, on multiple lines. */
  @Override
  public String toString() {
    return driverContext + "\n" + archiveContext + "\n" + consensusContext + "\n" + serviceContext;
  }

  @Override
  public void close() {
    CloseHelper.quietCloseAll(components);
  }

  private MediaDriver.Context driverContext() {
    final BaselineSettings transport = settings.transport();
    return DriverTuning.withoutLookUpThread(new MediaDriver.Context())
        .aeronDirectoryName(buffers.path().toString())
        .threadingMode(
            settings.threads() == Threads.INVOKER ? ThreadingMode.INVOKER : ThreadingMode.SHARED)
        .sharedIdleStrategy(transport.idle().strategy())
        .dirDeleteOnStart(true)
        .dirDeleteOnShutdown(true)
        .mtuLength(transport.mtuLength())
        .ipcMtuLength(Math.min(transport.mtuLength(), MAX_IPC_MTU))
        .publicationTermBufferLength(BaselineSettings.SHORT_TERM_LENGTH)
        .ipcTermBufferLength(BaselineSettings.SHORT_TERM_LENGTH)
        .termBufferSparseFile(false)
        .initialWindowLength(BaselineSettings.SOCKET_BUFFER_LENGTH)
        .socketSndbufLength(BaselineSettings.SOCKET_BUFFER_LENGTH)
        .socketRcvbufLength(BaselineSettings.SOCKET_BUFFER_LENGTH)
        .spiesSimulateConnection(true)
        .errorHandler(errorHandler);
  }

  private Archive.Context archiveContext() {
    return new Archive.Context()
        .aeronDirectoryName(buffers.path().toString())
        .archiveDir(directory.resolve("archive").toFile())
        .threadingMode(
            settings.threads() == Threads.INVOKER
                ? ArchiveThreadingMode.INVOKER
                : ArchiveThreadingMode.SHARED)
        .idleStrategySupplier(settings.transport().idle()::strategy)
        .controlChannel(settings.archiveChannel(id))
        .replicationChannel(settings.replicationChannel(id))
        .recordingEventsEnabled(false)
        .fileSyncLevel(settings.fileSyncLevel())
        .catalogFileSyncLevel(settings.fileSyncLevel())
        .errorHandler(errorHandler);
  }

  private ConsensusModule.Context consensusContext() {
    return new ConsensusModule.Context()
        .aeronDirectoryName(buffers.path().toString())
        .clusterMemberId(id)
        .appointedLeaderId(settings.appointedLeaderId())
        .clusterMembers(settings.members())
        .clusterDir(directory.resolve("cluster").toFile())
        .ingressChannel("aeron:udp")
        .logChannel("aeron:udp?term-length=" + BaselineSettings.LOG_TERM_LENGTH)
        .replicationChannel(settings.replicationChannel(id))
        .idleStrategySupplier(settings.transport().idle()::strategy)
        .fileSyncLevel(settings.fileSyncLevel())
        .errorHandler(errorHandler);
  }

  private ClusteredServiceContainer.Context serviceContext() {
    return new ClusteredServiceContainer.Context()
        .aeronDirectoryName(buffers.path().toString())
        .clusterDir(directory.resolve("cluster").toFile())
        .clusteredService(new EchoService())
        .idleStrategySupplier(settings.transport().idle()::strategy)
        .errorHandler(errorHandler);
  }
}
