package io.synod.server.internal.storage.datadir;

import io.synod.paxos.Configuration;
import io.synod.paxos.ConfigurationCodec;
import io.synod.server.internal.config.Remedies;
import io.synod.server.internal.runtime.UninterruptibleFiles;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * The {@code seal} file, which holds the newest configuration that has taken effect on this node.
 * Clients wait while a seal is written, so it is a preallocated {@link SlottedFile}.
 */
public final class SealFile {
  public static final String FILE_NAME = "seal";

  /** The distance between slots in bytes, which has room for the longest configuration. */
  public static final int SLOT_LENGTH = Configuration.MAX_LENGTH + 1024;

  private final SlottedFile file;
  private Configuration newest;
  private long sequence;
  private int durableNumber;

  private SealFile(final Path directory) {
    file = new SlottedFile(directory.resolve(FILE_NAME), SLOT_LENGTH);
  }

  /**
   * Reads the newest intact seal. The file is ignored until the manifest vouches for it, because a
   * crash may have interrupted its creation.
   *
   * @throws JournalException if the file is missing, corrupt or older than the manifest.
   */
  public static SealFile read(final Path directory, final NodeManifest manifest)
      throws IOException {
    final SealFile seal = new SealFile(directory);
    if (manifest.membership().sealed() > 0) {
      seal.readNewest();
      seal.durableNumber = manifest.membership().sealed();
      seal.require(seal.durableNumber, manifest.nodeId());
    }
    return seal;
  }

  /** Returns the number of the configuration in the file, or 0 if there is no file yet. */
  public int number() {
    return newest == null ? 0 : newest.number();
  }

  /** Returns the newest seal, or null if the first configuration is still in effect. */
  public Configuration sealed() {
    return number() > 1 ? newest : null;
  }

  /**
   * Checks the file against other evidence.
   *
   * @throws JournalException if it lacks a configuration that is known to have been sealed.
   */
  public void require(final int number, final int nodeId) {
    if (number() < number) {
      throw new JournalException(
          "the seal is missing, corrupt or outdated, so the node's configuration is unknown and it"
              + " must not vote again; "
              + Remedies.replace(nodeId)
              + ": file="
              + file.path()
              + " found="
              + number()
              + " expected="
              + number);
    }
  }

  /** Returns the highest number that is certainly on stable storage, or 0. */
  public int durableNumber() {
    return durableNumber;
  }

  /**
   * Writes the newest seal again to its own slots, and syncs it. The previous process may have been
   * killed before its fsync. If that fsync failed instead, Linux has marked the pages as clean, and
   * another fsync alone would not write them.
   */
  public void rewrite(final Disk disk) throws IOException {
    write(disk, newest, sequence);
  }

  /** Creates the file with the first configuration, and syncs it and its directory entry. */
  public void create(final Disk disk, final Configuration origin) throws IOException {
    file.create(disk);
    write(disk, origin);
  }

  /** Overwrites the older seal, and syncs the file before returning. */
  public void write(final Disk disk, final Configuration configuration) throws IOException {
    write(disk, configuration, sequence + 1);
  }

  private void write(final Disk disk, final Configuration configuration, final long target)
      throws IOException {
    try (FileChannel channel = UninterruptibleFiles.open(file.path(), StandardOpenOption.WRITE)) {
      file.write(disk, channel, target, ConfigurationCodec.encode(configuration));
    }
    newest = configuration;
    sequence = target;
    durableNumber = configuration.number();
  }

  private void readNewest() throws IOException {
    final SlottedFile.Revision found = file.read();
    if (found == null) {
      return;
    }
    final UnsafeBuffer contents = new UnsafeBuffer(found.contents());
    try {
      newest = ConfigurationCodec.decode(contents, 0, contents.capacity());
      sequence = found.sequence();
    } catch (final IllegalArgumentException ex) {
      throw new JournalException(
          "the seal is intact but not understood; run the version of Synod that wrote it: file="
              + file.path()
              + " reason="
              + ex.getMessage(),
          ex);
    }
  }
}
