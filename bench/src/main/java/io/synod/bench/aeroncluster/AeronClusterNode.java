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
import io.aeron.cluster.service.ClusteredService;
import io.aeron.cluster.service.ClusteredServiceContainer;
import io.aeron.driver.Configuration;
import io.aeron.driver.MediaDriver;
import io.aeron.driver.ThreadingMode;
import io.synod.bench.aeroncluster.AeronClusterSettings.Threads;
import io.synod.bench.baseline.BaselineSettings;
import io.synod.bench.orders.OrderMap;
import io.synod.server.internal.peers.transport.DriverTuning;
import io.synod.server.internal.runtime.OwnedDirectory;
import java.io.File;
import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.function.ToLongFunction;
import org.agrona.CloseHelper;
import org.agrona.ErrorHandler;
import org.agrona.IoUtil;
import org.agrona.concurrent.Agent;
import org.agrona.concurrent.AgentInvoker;
import org.agrona.concurrent.AgentRunner;
import org.agrona.concurrent.SystemEpochClock;
import org.agrona.concurrent.status.AtomicCounter;
import org.agrona.concurrent.status.CountersReader;

/**
 * One member of the Aeron Cluster that Synod is compared with. It consists of a media driver, an
 * archive, a consensus module and a service.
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
  private final String description;

  /** The most recently started component comes first, which is the order of closing. */
  private final Deque<AutoCloseable> components = new ArrayDeque<>();

  /**
   * Starts a member. The other members may start later. The service is an echo, unless {@link
   * OrderMap#CAPACITY_PROPERTY} is set.
   *
   * @param id the member id, starting at 0.
   * @param directory the directory for the archive and the cluster's files.
   */
  public AeronClusterNode(final AeronClusterSettings settings, final int id, final Path directory) {
    this(
        settings,
        id,
        directory,
        System.getProperty(OrderMap.CAPACITY_PROPERTY) == null
            ? new EchoService()
            : new OrderMapService());
  }

  AeronClusterNode(
      final AeronClusterSettings settings,
      final int id,
      final Path directory,
      final ClusteredService service) {
    this.settings = settings;
    this.id = id;
    this.directory = directory;
    errorHandler = error -> System.err.println("Aeron Cluster, member " + id + ": " + error);
    buffers = OwnedDirectory.unique(OwnedDirectory.memory(), "aeron-cluster");
    components.push(buffers);
    driverContext = driverContext();
    archiveContext = archiveContext();
    consensusContext = consensusContext();
    serviceContext = serviceContext().clusteredService(service);
    // After the launch, the contexts also print collections that other threads are changing.
    description =
        driverContext + "\n" + archiveContext + "\n" + consensusContext + "\n" + serviceContext;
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
    return new File(clusterDirectory, ClusterMarkFile.markFilenameForService(0)).exists()
        && withCounter(directory, AeronCounters.CLUSTER_ELECTION_STATE_TYPE_ID, AtomicCounter::get)
            == ElectionState.CLOSED.code();
  }

  /** Returns the leadership term that a member is in. */
  public static long leadershipTermId(final Path directory) {
    return withCounter(
        directory, AeronCounters.CLUSTER_LEADERSHIP_TERM_ID_TYPE_ID, AtomicCounter::get);
  }

  /** Returns the number of snapshots that a member has completed since its start. */
  public static long snapshots(final Path directory) {
    return withCounter(
        directory, AeronCounters.CLUSTER_SNAPSHOT_COUNTER_TYPE_ID, AtomicCounter::get);
  }

  /** Asks the leader for a snapshot on all members, and returns false if it is not ready. */
  public static boolean requestSnapshot(final Path directory) {
    return withCounter(
            directory,
            AeronCounters.CLUSTER_CONTROL_TOGGLE_TYPE_ID,
            toggle -> ClusterControl.ToggleState.SNAPSHOT.toggle(toggle) ? 1 : 0)
        == 1;
  }

  /**
   * Applies a function to a counter of another process, or returns -1 if it has no such counter.
   */
  private static long withCounter(
      final Path directory, final int typeId, final ToLongFunction<AtomicCounter> function) {
    try (ClusterMarkFile mark =
        new ClusterMarkFile(
            directory.resolve("cluster").toFile(),
            ClusterMarkFile.FILENAME,
            SystemEpochClock.INSTANCE,
            MARK_FILE_TIMEOUT_MS,
            text -> {})) {
      final CountersReader counters =
          ClusterControl.mapCounters(
              new File(
                  mark.loadControlProperties().aeronDirectoryName, CncFileDescriptor.CNC_FILE));
      final int id = ClusterCounters.find(counters, typeId, mark.clusterId());
      final long result =
          id < 0 ? -1 : function.applyAsLong(new AtomicCounter(counters.valuesBuffer(), id));
      IoUtil.unmap(counters.valuesBuffer().byteBuffer());
      return result;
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
    return description;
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
        .termBufferSparseFile(Boolean.getBoolean(Configuration.TERM_BUFFER_SPARSE_FILE_PROP_NAME))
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
        .idleStrategySupplier(settings.transport().idle()::strategy)
        .errorHandler(errorHandler);
  }
}
