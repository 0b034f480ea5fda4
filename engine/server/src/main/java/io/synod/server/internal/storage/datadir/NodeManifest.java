package io.synod.server.internal.storage.datadir;

import io.synod.api.Durability;
import io.synod.server.internal.config.NodeSettings;
import io.synod.server.internal.config.Remedies;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/**
 * The {@code manifest} file of a data directory: the node's identity and the outcome of its last
 * incarnation. It is a small, checksummed text file that is replaced atomically.
 *
 * @param membership the origin of the cluster and the identity of this directory.
 * @param salt the directory's secret random number, which distinguishes records from bytes inside
 *     values.
 * @param lineage the numbers of the last start and of those before it.
 * @param bootId the host's boot id in the last incarnation that completed recovery.
 * @param mountId the {@link MountId} of the segments in that incarnation.
 * @param durability the level of the last incarnation that completed recovery. Everything that
 *     earlier incarnations appended is on disk.
 * @param mayHaveLostVotes whether acknowledged votes may be missing.
 * @param segment a segment that is known to be on disk: the last incarnation's first segment, or
 *     its last one after a clean shutdown; 0 if there is none.
 * @param isCleanShutdown whether the last incarnation closed the journal. The next three components
 *     are valid only if it did.
 * @param nextRecord the number after that of the last record.
 * @param highestInstance the highest instance of all records.
 * @param promised the highest ballot promised.
 * @param application the application's name, or empty if none was recorded.
 */
public record NodeManifest(
    long clusterId,
    int nodeId,
    ManifestMembership membership,
    long salt,
    Lineage lineage,
    String bootId,
    String mountId,
    Durability durability,
    boolean mayHaveLostVotes,
    long segment,
    boolean isCleanShutdown,
    long nextRecord,
    long highestInstance,
    long promised,
    String application) {

  public static final String FILE_NAME = NodeSettings.MANIFEST_FILE_NAME;
  public static final String NEW_FILE_NAME = FILE_NAME + ".new";

  private static final int FORMAT = 3;
  private static final String FORMAT_KEY = "synodFormat";
  private static final String CHECKSUM_KEY = "crc32c";
  private static final int MAX_LENGTH = 64 * 1024;

  /** Creates a manifest that records neither a mount nor earlier incarnations. */
  public NodeManifest(
      final long clusterId,
      final int nodeId,
      final ManifestMembership membership,
      final long salt,
      final long incarnation,
      final String bootId,
      final Durability durability,
      final boolean mayHaveLostVotes,
      final long segment,
      final boolean isCleanShutdown,
      final long nextRecord,
      final long highestInstance,
      final long promised,
      final String application) {
    this(
        clusterId,
        nodeId,
        membership,
        salt,
        new Lineage(incarnation, List.of()),
        bootId,
        MountId.NOT_RECORDED,
        durability,
        mayHaveLostVotes,
        segment,
        isCleanShutdown,
        nextRecord,
        highestInstance,
        promised,
        application);
  }

  /** Returns the number of the last start. It increases with every start. */
  public long incarnation() {
    return lineage.current();
  }

  /**
   * Whether the pages that the last incarnation did not sync may be gone, because the host has
   * rebooted or the volume was mounted again.
   */
  public boolean mayHaveLostPages(final String hostBootId, final String hostMountId) {
    return Host.mayHaveRebooted(bootId, hostBootId)
        || MountId.mayHaveRemounted(mountId, hostMountId);
  }

  /**
   * Returns the manifest of the next incarnation. It keeps the outcome of the previous one until
   * recovery has read and synced all segments; see {@link #opened}. A directory without an
   * application name adopts one.
   */
  public NodeManifest started(
      final long random, final boolean mayNowHaveLostVotes, final String name) {
    return with(
        membership,
        lineage.next(random),
        mayNowHaveLostVotes,
        application.isEmpty() ? name : application);
  }

  /** Returns a copy with the lost-votes flag set or cleared. */
  public NodeManifest withMayHaveLostVotes(final boolean value) {
    return with(membership, lineage, value, application);
  }

  public NodeManifest with(final ManifestMembership value) {
    return with(value, lineage, mayHaveLostVotes, application);
  }

  private NodeManifest with(
      final ManifestMembership members,
      final Lineage starts,
      final boolean isLost,
      final String name) {
    return new NodeManifest(
        clusterId,
        nodeId,
        members,
        salt,
        starts,
        bootId,
        mountId,
        durability,
        isLost,
        segment,
        isCleanShutdown,
        nextRecord,
        highestInstance,
        promised,
        name);
  }

  /** Returns the manifest after the recovered segments and a new first segment have been synced. */
  public NodeManifest opened(
      final String hostBootId,
      final String hostMountId,
      final Durability level,
      final long firstSegment) {
    return new NodeManifest(
        clusterId,
        nodeId,
        membership,
        salt,
        lineage,
        hostBootId,
        hostMountId,
        level,
        mayHaveLostVotes,
        firstSegment,
        false,
        0,
        0,
        0,
        application);
  }

  /** Returns the manifest of a clean shutdown. */
  public NodeManifest closed(
      final long lastSegment, final long next, final long highest, final long promise) {
    return new NodeManifest(
        clusterId,
        nodeId,
        membership,
        salt,
        lineage,
        bootId,
        mountId,
        durability,
        mayHaveLostVotes,
        lastSegment,
        true,
        next,
        highest,
        promise,
        application);
  }

  /**
   * Reads the manifest of a data directory.
   *
   * @throws JournalException if the file is unreadable, corrupt or in another format version.
   */
  public static NodeManifest read(final Path directory) {
    final Path file = directory.resolve(FILE_NAME);
    try {
      if (Files.size(file) > MAX_LENGTH) {
        throw corrupt(file, "it is too long");
      }
      return parse(file, Files.readString(file, StandardCharsets.ISO_8859_1));
    } catch (final IOException ex) {
      throw new JournalException(
          "the manifest of a data directory cannot be read: file="
              + file
              + " reason="
              + Directories.reason(ex),
          ex);
    }
  }

  /**
   * Replaces the manifest of a directory atomically, and syncs it before returning.
   *
   * @throws JournalException if that fails. The file then holds either the old or the new manifest.
   */
  public void write(final Disk disk, final Path directory) {

    final Path file = directory.resolve(FILE_NAME);
    try {
      Directories.replace(disk, file, format());
    } catch (final IOException ex) {
      throw new JournalException(
          "the manifest cannot be written: file=" + file + " reason=" + Directories.reason(ex), ex);
    }
  }

  private String format() {
    final String text =
        FORMAT_KEY
            + "="
            + FORMAT
            + "\nclusterId="
            + clusterId
            + "\nnodeId="
            + nodeId
            + membership.format()
            + "\nsalt="
            + HexFormat.of().toHexDigits(salt)
            + lineage.format()
            + "\nbootId="
            + bootId
            + "\nmountId="
            + mountId
            + "\ndurability="
            + durability
            + "\nmayHaveLostVotes="
            + mayHaveLostVotes
            + "\nsegment="
            + segment
            + "\nisCleanShutdown="
            + isCleanShutdown
            + "\nnextRecord="
            + nextRecord
            + "\nhighestInstance="
            + highestInstance
            + "\npromised="
            + promised
            + (application.isEmpty() ? "" : "\napplication=" + application)
            + "\n";
    return text + CHECKSUM_KEY + "=" + Checksum.of(text) + "\n";
  }

  private static NodeManifest parse(final Path file, final String text) {
    final int checked = text.lastIndexOf(CHECKSUM_KEY + "=");
    if (checked < 0
        || !text.substring(checked)
            .equals(CHECKSUM_KEY + "=" + Checksum.of(text.substring(0, checked)) + "\n")) {
      throw corrupt(file, "its checksum is wrong");
    }
    final Map<String, String> values = new HashMap<>();
    text.substring(0, checked)
        .lines()
        .filter(line -> line.contains("="))
        .forEach(
            line ->
                values.put(
                    line.substring(0, line.indexOf('=')), line.substring(line.indexOf('=') + 1)));
    try {
      final int format = Integer.parseInt(values.get(FORMAT_KEY));
      if (format != FORMAT) {
        throw new JournalException(
            (format > FORMAT ? "a newer" : "an older")
                + " version of Synod wrote this data directory; run that version: file="
                + file
                + " format="
                + format
                + " supported="
                + FORMAT);
      }
      return new NodeManifest(
          Long.parseLong(values.get("clusterId")),
          Integer.parseInt(values.get("nodeId")),
          ManifestMembership.parse(values),
          HexFormat.fromHexDigitsToLong(values.get("salt")),
          Lineage.parse(values),
          Objects.requireNonNull(values.get("bootId")),
          values.getOrDefault("mountId", MountId.NOT_RECORDED),
          Durability.valueOf(values.get("durability")),
          Boolean.parseBoolean(values.get("mayHaveLostVotes")),
          Long.parseLong(values.get("segment")),
          Boolean.parseBoolean(values.get("isCleanShutdown")),
          Long.parseLong(values.get("nextRecord")),
          Long.parseLong(values.get("highestInstance")),
          Long.parseLong(values.get("promised")),
          values.getOrDefault("application", ""));
    } catch (final IllegalArgumentException | NullPointerException ex) {
      throw new JournalException("the manifest of a data directory is corrupt: file=" + file, ex);
    }
  }

  private static JournalException corrupt(final Path file, final String why) {
    return new JournalException(
        "the manifest of a data directory is corrupt, so the node's identity is unknown and"
            + " it cannot start; "
            + Remedies.replace("ID")
            + ": file="
            + file
            + " reason="
            + why);
  }
}
