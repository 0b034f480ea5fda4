package io.synod.server.internal.storage.datadir;

import io.synod.paxos.AgreedSettings;
import io.synod.paxos.Configuration;
import io.synod.paxos.Member;
import io.synod.server.internal.runtime.HostLimits;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/**
 * The membership that a data directory records. Reading it takes no lock and writes nothing, so a
 * node can learn its identity before it opens its journal, and tools can inspect a running node.
 *
 * @param sealed the newest configuration that has taken effect on the node, or null if that is
 *     still the first.
 * @param isRemoved whether the node has seen its removal settle.
 */
public record StoredMembership(
    long clusterId,
    int nodeId,
    long diskId,
    Enrollment enrollment,
    Configuration sealed,
    boolean isRemoved) {
  /**
   * Returns true if a node has created its data in this directory.
   *
   * @throws JournalException if the file system cannot tell.
   */
  public static boolean exists(final Path directory) {
    return DataDirectory.has(directory, NodeManifest.FILE_NAME);
  }

  /**
   * Checks that a node could create its data in this directory, and writes nothing. A missing
   * manifest does not prove that a node has no data: it may be lost.
   *
   * @param nodeId the id that an error message names.
   * @throws JournalException if the directory has files, or cannot be read, written or created.
   */
  public static void requireEmpty(final Path directory, final int nodeId) {
    final Path existing = HostLimits.nearestExisting(directory);
    if (!Files.isDirectory(existing)
        || !Files.isWritable(existing)
        || !Files.isExecutable(existing)) {
      throw new JournalException(
          "the data directory "
              + directory
              + " cannot be used, because "
              + existing
              + " is not a directory that this user can write: correct data.dir, or the owner"
              + " and mode of the volume");
    }
    try {
      DataDirectory.checkEmpty(directory, nodeId);
    } catch (final IOException ex) {
      throw new JournalException(
          "the data directory " + directory + " cannot be read: " + Directories.reason(ex), ex);
    }
  }

  /**
   * Reads the manifest and the seal.
   *
   * @throws JournalException if either is missing, unreadable or corrupt.
   */
  public static StoredMembership read(final Path directory) {
    final NodeManifest manifest = NodeManifest.read(directory);
    final ManifestMembership membership = manifest.membership();
    try {
      return new StoredMembership(
          manifest.clusterId(),
          manifest.nodeId(),
          membership.diskId(),
          membership.enrollment(),
          SealFile.read(directory, manifest).sealed(),
          membership.isRemoved());
    } catch (final IOException ex) {
      throw new JournalException(
          "the seal cannot be read: directory=" + directory + " reason=" + Directories.reason(ex),
          ex);
    }
  }

  /**
   * Keeps a tool from misreading a directory that a later release has written. The caller reports
   * other faults.
   *
   * @throws JournalException if the format version is above this build's.
   */
  public static void requireKnownFormat(final Path directory) {
    final int version;
    try {
      version = read(directory).effective().agreed().formatVersion();
    } catch (final JournalException ex) {
      return;
    }
    if (version > AgreedSettings.HIGHEST_FORMAT_VERSION) {
      throw new JournalException(
          "the data directory "
              + directory
              + " has format version "
              + version
              + ", but this build supports versions up to "
              + AgreedSettings.HIGHEST_FORMAT_VERSION
              + ": upgrade Synod");
    }
  }

  /** Returns the cluster's first configuration. */
  public Configuration origin() {
    return enrollment.origin();
  }

  /** Returns the configuration that is in effect on the node. */
  public Configuration effective() {
    return sealed == null ? origin() : sealed;
  }

  /** Returns the newest configuration that the directory knows, which may not be in effect yet. */
  public Configuration latest() {
    return effective().number() > enrollment.joined().number() ? effective() : enrollment.joined();
  }

  /** Returns the node's entry in the newest stored configuration that lists it. */
  public Member self() {
    final List<Member> peers = latest().peers();
    final int index = Configuration.indexOf(peers, nodeId);
    return index >= 0 ? peers.get(index) : enrollment.joined().member(nodeId);
  }
}
