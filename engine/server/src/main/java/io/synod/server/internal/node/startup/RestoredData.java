package io.synod.server.internal.node.startup;

import io.synod.codec.frame.ClientFrame;
import io.synod.paxos.AgreedSettings;
import io.synod.paxos.Ballot;
import io.synod.paxos.Configuration;
import io.synod.paxos.ConfigurationCodec;
import io.synod.paxos.VoteStore;
import io.synod.server.internal.config.DataVolume;
import io.synod.server.internal.config.NodeConfig;
import io.synod.server.internal.config.NodeIdentity;
import io.synod.server.internal.config.NodeSettings;
import io.synod.server.internal.runtime.HostLimits;
import io.synod.server.internal.statemachine.BatchBuilder;
import io.synod.server.internal.storage.datadir.Directories;
import io.synod.server.internal.storage.journal.Journal;
import io.synod.server.internal.storage.journal.JournalSettings;
import io.synod.server.internal.storage.snapshot.SnapshotDirectory;
import io.synod.server.internal.storage.snapshot.SnapshotManager;
import io.synod.server.internal.storage.snapshot.SnapshotMetadata;
import io.synod.server.internal.storage.snapshot.SnapshotReader;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.UUID;
import java.util.function.LongConsumer;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.agrona.CloseHelper;
import org.agrona.DirectBuffer;
import org.agrona.collections.MutableLong;

/**
 * Creates the data directory of one node of a new cluster from the state of another cluster. A
 * single node must never be restored from a copy, because the copy lacks its later promises and
 * votes. A whole cluster can be restored safely if it gets a new cluster id and all its nodes start
 * with the same state. The state's instance, its full hash and the revocations are therefore part
 * of the cluster's fingerprint, and nodes that were restored differently do not begin a history
 * together.
 *
 * <p>The result is the directory of a node that has cast no votes. It starts without {@code
 * bootstrap}, so a node that the operator forgot to restore cannot start with an empty state.
 */
public final class RestoredData {
  /** The ballot of the inherited values, which is below that of every leader. */
  private static final long LOWEST_BALLOT = Ballot.of(1, 0);

  private RestoredData() {}

  /**
   * Creates the directory atomically. It is assembled under a hidden name until it is approved.
   *
   * @param config the node's settings. Its data directory must be absent or empty.
   * @param revoked the ids of the certificates that the new cluster refuses.
   * @param progress receives the number of bytes verified and copied, up to twice the snapshot's
   *     length.
   * @param approval receives the settings with the new cluster's identity, and may block.
   * @return false without approval.
   * @throws IllegalArgumentException if a setting is unsuitable. Nothing has been written then.
   * @throws io.synod.server.internal.storage.snapshot.SnapshotException if the snapshot is corrupt.
   * @throws UncheckedIOException if the directory cannot be written.
   */
  public static boolean create(
      final NodeConfig config,
      final RestoreSource source,
      final List<Long> revoked,
      final LongConsumer progress,
      final Predicate<NodeConfig> approval) {
    final SnapshotMetadata origin = source.end();
    check(config, origin.clusterId());
    final NodeConfig named =
        DataVolume.of(config.dataDirectory())
            .fit(config)
            .withDefaultApplicationName(origin.application())
            .withDefaultApplicationVersion(origin.applicationVersion());
    checkVersions(named, origin);
    if (config.tls() != null && revoked.contains(config.tls().own().certificateId())) {
      throw new IllegalArgumentException(
          "tls.certificate.file has been revoked, so the other nodes would refuse this one: run"
              + " synod cert renew for this node, and copy its new tls.crt and tls.key here");
    }
    return write(
        restoredFrom(named, origin, source.fullHash(), revoked), source, progress, approval);
  }

  /**
   * Checks the settings as far as that is possible without the snapshot, which may take long to
   * get.
   *
   * @throws IllegalArgumentException if a setting is unsuitable.
   */
  public static void check(final NodeConfig config, final long formerClusterId) {
    final Path directory = config.dataDirectory().toAbsolutePath();
    if (!isEmpty(directory)) {
      throw new IllegalArgumentException(
          "data.dir="
              + directory
              + " is not empty, and a restore deletes nothing: stop its node and move the contents elsewhere, or set another data.dir");
    }
    if (config.isJoining() || !config.hasIdentity()) {
      throw new IllegalArgumentException(
          "a new cluster needs the settings cluster.id, node.id and members, and no join: set them, for example cluster.id="
              + (formerClusterId + 1));
    }
    if (config.clusterId() == formerClusterId) {
      throw new IllegalArgumentException(
          "cluster.id="
              + formerClusterId
              + " is the id of the cluster that is restored, whose restarted clients would mistake the new cluster for their own: set another id for all nodes and clients, such as cluster.id="
              + (formerClusterId + 1));
    }
    final DataVolume volume = DataVolume.of(directory);
    volume.checkNewNode(volume.fit(config));
    // Certificates are checked against each other and not against cluster.id, so they stay valid.
    final String address = config.ownEndpoint().toString();
    if (config.tls() != null && !config.tls().own().name().equalsIgnoreCase(address)) {
      throw new IllegalArgumentException(
          "tls.certificate.file is the certificate of "
              + config.tls().own()
              + ", but this node's address is "
              + address
              + ": run synod cert issue member "
              + address);
    }
  }

  private static boolean write(
      final NodeConfig config,
      final RestoreSource source,
      final LongConsumer progress,
      final Predicate<NodeConfig> approval) {
    final Path snapshot = source.snapshot();
    final SnapshotMetadata head =
        snapshot == null ? null : SnapshotReader.verify(snapshot, progress);
    final Path directory = config.dataDirectory().toAbsolutePath();
    final Path part = Directories.staging(directory);
    final Path existing = HostLimits.nearestExisting(directory);
    try {
      CloseHelper.close(() -> Directories.delete(part));
      createJournal(
          PackageSettings.journal(config, part, true, true),
          head == null ? 0 : head.instance(),
          source);
      if (snapshot != null) {
        copySnapshot(config, snapshot, head, part.resolve(SnapshotManager.DIRECTORY), progress);
      }
      if (!approval.test(config)) {
        return false;
      }
      handOver(part, existing);
      Directories.publish(part, directory, Journal.MANIFEST_FILE_NAME);
      return true;
    } catch (final IOException e) {
      throw new UncheckedIOException(e);
    } finally {
      CloseHelper.close(() -> Directories.delete(part));
    }
  }

  private static void copySnapshot(
      final NodeConfig config,
      final Path snapshot,
      final SnapshotMetadata head,
      final Path directory,
      final LongConsumer progress) {
    final MutableLong copied = new MutableLong(snapshot.toFile().length());
    try (SnapshotReader reader = SnapshotReader.open(snapshot, head.clusterId())) {
      new SnapshotDirectory(directory, config.clusterId(), config.keptSnapshots())
          .save(
              head.inNewCluster(config.clusterId(), config.applicationName()),
              output ->
                  reader.copyTo(
                      (buffer, offset, length) -> {
                        output.write(buffer, offset, length);
                        progress.accept(copied.addAndGet(length));
                      }),
              output -> {
                reader.beginSessions();
                reader.copyTo(output);
              });
    }
  }

  private static NodeConfig restoredFrom(
      final NodeConfig config,
      final SnapshotMetadata backup,
      final long fullHash,
      final List<Long> revoked) {
    final AgreedSettings agreed =
        config
            .configuration()
            .agreed()
            .withRevoked(revoked)
            .withFormatVersion(backup.formatVersion());
    final ByteBuffer fields =
        ByteBuffer.allocate((4 + agreed.revoked().size()) * Long.BYTES)
            .putLong(backup.clusterId())
            .putLong(backup.instance())
            .putLong(backup.clusterTimeNs())
            .putLong(fullHash);
    agreed.revoked().forEach(fields::putLong);
    // The version bits of a UUID keep the id from being 0, which means that there is no backup.
    final long backupId = UUID.nameUUIDFromBytes(fields.array()).getMostSignificantBits();
    final Configuration first =
        config.configuration().withAgreedSettings(agreed).restoredFrom(backupId);
    return config.withIdentity(
        new NodeIdentity(config.clusterId(), first.member(config.nodeId()), first, first));
  }

  private static void checkVersions(final NodeConfig config, final SnapshotMetadata origin) {
    if (!origin.isUsableBy(config.applicationName())) {
      throw new IllegalArgumentException(
          String.format(
              Locale.ROOT,
              "the backup belongs to application %s, but application.name=%s: set"
                  + " application.name=%1$s, or restore another backup",
              origin.application(),
              config.applicationName()));
    }
    final long format = config.get(NodeSettings.FORMAT_VERSION);
    if (format != 0 && format != origin.formatVersion()) {
      throw new IllegalArgumentException(
          "the backup has format version "
              + origin.formatVersion()
              + ", at which the new cluster must start: remove format.version, and activate later"
              + " versions after the restore");
    }
    final int version = config.configuration().agreed().applicationVersion();
    if (version != origin.applicationVersion()) {
      throw new IllegalArgumentException(
          "the backup has application version "
              + origin.applicationVersion()
              + ", but application.version="
              + version
              + ": set application.version=0, and activate later versions after the restore");
    }
  }

  /**
   * If root has restored the node, gives the new files and directories the owner of the directory
   * that existed, because a service does not run as root.
   */
  private static void handOver(final Path part, final Path existing) throws IOException {
    if (!part.getFileSystem().supportedFileAttributeViews().contains("unix")
        || !Files.getAttribute(part, "unix:uid").equals(0)) {
      return;
    }
    final List<Path> created = new ArrayList<>();
    try (Stream<Path> files = Files.walk(part)) {
      files.forEach(created::add);
    }
    // Children come first, so that the new owner cannot replace one with a link meanwhile.
    Collections.reverse(created);
    for (Path parent = part.getParent(); !parent.equals(existing); parent = parent.getParent()) {
      created.add(parent);
    }
    for (final Path file : created) {
      for (final String id : List.of("unix:gid", "unix:uid")) {
        Files.setAttribute(file, id, Files.getAttribute(existing, id), LinkOption.NOFOLLOW_LINKS);
      }
    }
  }

  private static boolean isEmpty(final Path directory) {
    try {
      return !Directories.exists(directory)
          || (Directories.isDirectory(directory) && Directories.contents(directory).isEmpty());
    } catch (final IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /**
   * Creates a cleanly closed journal that has the values after a snapshot, but no votes or
   * promises.
   */
  private static void createJournal(
      final JournalSettings settings, final long snapshot, final RestoreSource source) {
    try (Journal journal = new Journal(settings)) {
      journal.recover(
          new VoteStore.Recovery() {
            @Override
            public void onRecord(final long instance, final long ballot, final byte state) {
              throw new IllegalStateException("a new journal holds a vote: instance=" + instance);
            }

            @Override
            public void onChosenThrough(final long instance) {
              // Always 0, because nothing has been chosen.
            }
          });
      if (snapshot > 0 && source.end().instance() > snapshot) {
        journal.installed(snapshot);
      }
      source
          .log()
          .accept(
              (instance, value, offset, length) ->
                  appendChosen(journal, settings, instance, value, offset, length));
    }
  }

  /**
   * The new cluster has its own members, so a configuration change is replaced. The length stays,
   * because a recorded hash counts only at the same length of the log.
   */
  private static void appendChosen(
      final Journal journal,
      final JournalSettings settings,
      final long instance,
      final DirectBuffer value,
      final int offset,
      final int length) {
    if (ConfigurationCodec.isChange(value, offset, length)) {
      appendChosen(journal, settings, instance, BatchBuilder.filler(length), 0, length);
      return;
    }
    if (length > settings.maxValueLength()) {
      throw new IllegalArgumentException(
          "instance "
              + instance
              + " of the log is too long for the new cluster: set max.command.length="
              + Math.min(length, ClientFrame.MAX_PAYLOAD_LENGTH)
              + " or more on every node");
    }
    while (journal.learned(instance, LOWEST_BALLOT, value, offset, length) == VoteStore.REFUSED) {
      if (!journal.outOfSpaceReason().isEmpty()) {
        throw new UncheckedIOException(new IOException(journal.outOfSpaceReason()));
      }
      Thread.onSpinWait();
    }
    journal.chosenThrough(instance);
  }
}
