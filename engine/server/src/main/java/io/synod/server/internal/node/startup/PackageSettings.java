package io.synod.server.internal.node.startup;

import io.synod.net.protocol.Endpoint;
import io.synod.net.tls.PrivateFile;
import io.synod.paxos.Member;
import io.synod.paxos.ReplicaSettings;
import io.synod.server.internal.clients.frontend.ConnectionLimits;
import io.synod.server.internal.clients.frontend.FrontendSettings;
import io.synod.server.internal.config.HostNames;
import io.synod.server.internal.config.NodeConfig;
import io.synod.server.internal.config.NodeSettings;
import io.synod.server.internal.config.OverruledSettings;
import io.synod.server.internal.config.Profile;
import io.synod.server.internal.peers.transport.TransportSettings;
import io.synod.server.internal.peers.wire.WireConfig;
import io.synod.server.internal.replica.group.GroupConfig;
import io.synod.server.internal.replica.health.HealthSettings;
import io.synod.server.internal.storage.datadir.Enrollment;
import io.synod.server.internal.storage.datadir.Host;
import io.synod.server.internal.storage.datadir.StorageTimeouts;
import io.synod.server.internal.storage.datadir.StoredMembership;
import io.synod.server.internal.storage.journal.DiskQuota;
import io.synod.server.internal.storage.journal.JournalSettings;
import io.synod.server.internal.storage.snapshot.SnapshotSettings;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;

/** Derives from a node's configuration the record of settings that each package receives. */
public final class PackageSettings {
  private static final int SESSION_WINDOW = 1 << 16;

  /** A backlog forms batches of this many datagrams, which leave and arrive in one system call. */
  private static final int BATCH_DATAGRAMS = 16;

  private PackageSettings() {}

  public static JournalSettings journal(final NodeConfig config) {
    final Path directory = config.dataDirectory();
    // A node that neither votes nor leads has nothing to forget, so it may start empty at any time.
    // If it has been promoted meanwhile, the new disk id keeps it from voting.
    final Member self = config.self().member();
    final boolean isNewLearner = !self.takesPart() && !StoredMembership.exists(directory);
    return journal(config, directory, config.bootstrap() || isNewLearner, config.bootstrap());
  }

  static JournalSettings journal(
      final NodeConfig config,
      final Path directory,
      final boolean isNew,
      final boolean isBootstrapped) {
    return new JournalSettings(
        directory,
        config.clusterId(),
        config.nodeId(),
        new Enrollment(config.configuration(), config.latestConfiguration(), isBootstrapped),
        config.durability(),
        isNew,
        config.segmentLength(),
        config.maxValueLength(),
        JournalSettings.RECENT_INSTANCES,
        new DiskQuota(
            config.diskReserveBytes(),
            config.journalLimitBytes(),
            config.profile() == Profile.SMALL ? 1 : DiskQuota.DEFAULT.recycledSegments(),
            config.historyMaxBytes()),
        config.applicationName());
  }

  /** This may block to resolve the bind address. */
  public static TransportSettings transport(final NodeConfig config) {
    final Endpoint bindAddress = config.bindAddress();
    return new TransportSettings(
        config.clusterId(),
        config.nodeId(),
        config.latestConfiguration(),
        config.fingerprint(),
        config.capabilities().durability(),
        bindAddress,
        HostNames.SYSTEM,
        config.networkTap(),
        config.driverMode(),
        config.get(NodeSettings.DRIVER_TUNING),
        config.aeronDirectory().isEmpty() ? null : Path.of(config.aeronDirectory()),
        config.idleStrategy(),
        config.mtu(),
        config.termLength(),
        config.maxValueLength(),
        config.get(NodeSettings.CRASH_HINTS),
        config.encryptsDatagrams(),
        config.profile() == Profile.SMALL
            ? TransportSettings.Limits.SMALL
            : TransportSettings.Limits.DEFAULT);
  }

  /** Returns the settings of a group whose port has room for a number of clients' connections. */
  public static GroupConfig group(
      final NodeConfig config, final WireConfig wire, final int clientRoom) {
    return group(
        config,
        config.replicaSettings(),
        snapshots(config),
        wire,
        BATCH_DATAGRAMS * config.batchLength(),
        SESSION_WINDOW,
        clientRoom);
  }

  /** Returns the settings of a group with values that no setting offers, such as tiny batches. */
  public static GroupConfig group(
      final NodeConfig config,
      final ReplicaSettings replica,
      final SnapshotSettings snapshots,
      final WireConfig wire,
      final int batchLength,
      final int sessionWindow,
      final int clientRoom) {
    return new GroupConfig(
        frontend(config, sessionWindow, clientRoom),
        replica,
        snapshots,
        wire,
        batchLength,
        config.latestConfiguration(),
        config.capabilities(),
        config::located,
        config.preferredLeaders(),
        TimeUnit.MILLISECONDS.toNanos(config.get(NodeSettings.MAX_CLOCK_SKEW_MS)),
        TimeUnit.MILLISECONDS.toNanos(config.get(NodeSettings.STATE_HASH_INTERVAL_MS)),
        TimeUnit.MILLISECONDS.toNanos(config.get(NodeSettings.CALLBACK_TIMEOUT_MS)),
        config.get(NodeSettings.APPLICATION_ROLE_DEPENDENT));
  }

  public static FrontendSettings frontend(final NodeConfig config) {
    return frontend(config, SESSION_WINDOW, Integer.MAX_VALUE);
  }

  private static FrontendSettings frontend(
      final NodeConfig config, final int sessionWindow, final int clientRoom) {
    return new FrontendSettings(
        config.self().member(),
        config.latestConfiguration().members(),
        config::endpointOf,
        config.durability(),
        config.authoriser(),
        config.throttle(),
        config.maxCommandLength(),
        config.replyBufferLength(),
        config.replyCacheBytes(),
        Math.min(clientRoom, ConnectionLimits.maxConnections(config.sessionLimit())),
        config.sessionLimit(),
        config.get(NodeSettings.SESSION_LIMIT_PER_PRINCIPAL).intValue(),
        sessionWindow,
        config.get(NodeSettings.REQUEST_RATE_LIMIT),
        config.get(NodeSettings.REQUEST_RATE_LIMIT_PER_PRINCIPAL),
        config.get(NodeSettings.SESSION_TIMEOUT_MS),
        config.electionTimeoutMs());
  }

  public static HealthSettings health(final NodeConfig config) {
    return new HealthSettings(
        config.nodeId(),
        config.self().endpoint().toString(),
        config.dataDirectory().toString(),
        () -> PrivateFile.isOpenToOthers(config.dataDirectory()),
        !Host.systemBootId().equals(Host.UNKNOWN_BOOT_ID),
        config.replyCacheBytes(),
        config.sessionLimit(),
        OverruledSettings.sinceStart(config),
        NodeEntry.describeRemoval(config));
  }

  private static SnapshotSettings snapshots(final NodeConfig config) {
    return new SnapshotSettings(
        config.clusterId(),
        config.configuration(),
        config.nodeId(),
        config.snapshotIntervalBytes(),
        TimeUnit.MILLISECONDS.toNanos(config.get(NodeSettings.SNAPSHOT_INTERVAL_MS)),
        SnapshotSettings.PART_LENGTH,
        // The receiver's buffers may be shorter than this node's, but not than the first settings.
        Math.min(SnapshotSettings.CHUNK_LENGTH, config.configuration().agreed().maxValueLength()),
        StorageTimeouts.SNAPSHOT_RETRY_NS,
        config.diskReserveBytes(),
        // The journal can only keep whole segments.
        config.historyMaxBytes() / config.segmentLength() * config.segmentLength(),
        config.applicationName(),
        config.get(NodeSettings.APPLICATION_STATELESS));
  }
}
