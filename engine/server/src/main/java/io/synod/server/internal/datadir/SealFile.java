package io.synod.server.internal.datadir;

import io.synod.paxos.internal.Configuration;
import io.synod.paxos.internal.ConfigurationCodec;
import io.synod.server.internal.config.Remedies;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import org.agrona.BitUtil;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * The {@code seal} file, which holds the newest configuration that has taken effect on this node.
 * Clients wait while a seal is written, so the file is preallocated and overwritten in place. That
 * takes one fdatasync, whereas a rename takes two fsyncs that both commit file system metadata.
 *
 * <p>The file has four slots. Writes alternate between the even and the odd slots, so the previous
 * seal is intact whenever the host crashes. Each seal is stored twice, so that one bad sector
 * cannot make the node fall back to the previous one. A slot holds a CRC32C, a length and the
 * encoded configuration.
 */
public final class SealFile {
  public static final String FILE_NAME = "seal";

  /** The distance between slots in bytes. The longest configuration takes about 18 KiB. */
  public static final int SLOT_LENGTH = 20 * 1024;

  private static final int BLOCK_LENGTH = 4096;
  private static final int GENERATIONS = 2;
  private static final int SLOTS = 2 * GENERATIONS;
  private static final int HEADER_LENGTH = 2 * Integer.BYTES;

  private final Path file;
  private Configuration newest;
  private int generation;
  private int durableNumber;

  private SealFile(final Path directory) {
    file = directory.resolve(FILE_NAME);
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
      seal.readSlots();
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
              + file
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
    write(disk, newest, generation);
  }

  /** Creates the file with the first configuration, and syncs it and its directory entry. */
  public void create(final Disk disk, final Configuration origin) throws IOException {
    try (FileChannel channel =
        FileChannel.open(file, StandardOpenOption.CREATE, StandardOpenOption.WRITE)) {
      disk.write(file, channel, ByteBuffer.allocate(SLOTS * SLOT_LENGTH), 0);
    }
    disk.sync(file.getParent());
    write(disk, origin);
  }

  /** Overwrites the older seal, and syncs the file before returning. */
  public void write(final Disk disk, final Configuration configuration) throws IOException {
    write(disk, configuration, (generation + 1) % GENERATIONS);
  }

  private void write(final Disk disk, final Configuration configuration, final int target)
      throws IOException {
    final byte[] encoded = ConfigurationCodec.encode(configuration);
    // Whole blocks are written, so the kernel need not first read a block that may be unreadable.
    final ByteBuffer bytes =
        ByteBuffer.allocate(BitUtil.align(HEADER_LENGTH + encoded.length, BLOCK_LENGTH));
    bytes.putInt(0).putInt(encoded.length).put(encoded).putInt(0, checksum(bytes, encoded.length));

    try (FileChannel channel = FileChannel.open(file, StandardOpenOption.WRITE)) {
      for (long slot = target; slot < SLOTS; slot += GENERATIONS) {
        disk.write(file, channel, bytes.clear(), slot * SLOT_LENGTH);
      }
      disk.sync(file, channel);
    }
    newest = configuration;
    generation = target;
    durableNumber = configuration.number();
  }

  private void readSlots() throws IOException {
    if (!Files.exists(file)) {
      return;
    }
    try (FileChannel channel = FileChannel.open(file, StandardOpenOption.READ)) {
      for (int slot = 0; slot < SLOTS; slot++) {
        final Configuration found = readSlot(channel, slot);
        if (found != null && found.number() > number()) {
          newest = found;
          generation = slot % GENERATIONS;
        }
      }
    }
  }

  /** Returns null if the slot is blank, torn or unreadable. */
  private Configuration readSlot(final FileChannel channel, final int slot) {
    final ByteBuffer bytes = ByteBuffer.allocate(SLOT_LENGTH);
    try {
      channel.read(bytes, (long) slot * SLOT_LENGTH);
    } catch (final IOException ex) {
      return null;
    }
    final int length = bytes.getInt(Integer.BYTES);
    if (length < 1
        || length > SLOT_LENGTH - HEADER_LENGTH
        || bytes.getInt(0) != checksum(bytes, length)) {
      return null;
    }
    try {
      return ConfigurationCodec.decode(new UnsafeBuffer(bytes), HEADER_LENGTH, length);
    } catch (final IllegalArgumentException ex) {
      throw new JournalException(
          "the seal is intact but not understood; run the version of Synod that wrote it: file="
              + file
              + " reason="
              + ex.getMessage(),
          ex);
    }
  }

  private static int checksum(final ByteBuffer slot, final int length) {
    return new Checksum().compute(slot.duplicate(), Integer.BYTES, Integer.BYTES + length);
  }
}
