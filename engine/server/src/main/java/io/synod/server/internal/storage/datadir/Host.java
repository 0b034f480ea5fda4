package io.synod.server.internal.storage.datadir;

import io.synod.server.internal.runtime.ThreadWorker;
import io.synod.server.internal.runtime.Worker;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.function.Function;
import java.util.function.LongSupplier;

/**
 * The operating system services that a journal uses. The simulator replaces all of them.
 *
 * @param disk syncs files and directories.
 * @param workers creates the journal's background threads.
 * @param freeSpace reports the free disk space.
 * @param bootId changes when the host boots; {@link #UNKNOWN_BOOT_ID} if it cannot be read.
 * @param mountIds returns the {@link MountId} of a data directory.
 * @param salts supplies random numbers, such as the secret salt of a new data directory.
 */
public record Host(
    Disk disk,
    Worker.Factory workers,
    FreeSpaceProbe freeSpace,
    String bootId,
    Function<Path, String> mountIds,
    LongSupplier salts) {
  /** Stands for a boot id that cannot be read. It matches no boot, not even itself. */
  public static final String UNKNOWN_BOOT_ID = "unknown";

  /** The file in which Linux shows the boot id. */
  public static final Path BOOT_ID_FILE = Path.of("/proc/sys/kernel/random/boot_id");

  /** Creates a host with the real mounts, whose salts come from {@link SecureRandom}. */
  public Host(
      final Disk disk,
      final Worker.Factory workers,
      final FreeSpaceProbe freeSpace,
      final String bootId) {
    this(
        disk, workers, freeSpace, bootId, Host::systemMountId, () -> new SecureRandom().nextLong());
  }

  /** Returns the real host, with the given disk. */
  public static Host system(final Disk disk) {
    return new Host(disk, ThreadWorker::new, FreeSpaceProbe.SYSTEM, systemBootId());
  }

  /** Returns the id that changes when the host boots, or {@link #UNKNOWN_BOOT_ID}. */
  public static String systemBootId() {
    return readBootId(BOOT_ID_FILE);
  }

  /** Returns the {@link MountId} of a data directory's segments, which may be behind a link. */
  public static String systemMountId(final Path directory) {
    final Path segments = directory.resolve(DataDirectory.SEGMENTS);
    return MountId.of(Files.exists(segments) ? segments : directory);
  }

  /**
   * Whether the host may have rebooted between two readings of its boot id. This is true if the ids
   * differ or are unknown.
   */
  public static boolean mayHaveRebooted(final String earlier, final String current) {
    return !earlier.equals(current) || current.equals(UNKNOWN_BOOT_ID);
  }

  /** Containers hide the file, or mask it with an empty one. */
  public static String readBootId(final Path file) {
    try {
      final String id = Files.readString(file).strip();
      return id.matches("[0-9a-fA-F-]{32,36}") ? id : UNKNOWN_BOOT_ID;
    } catch (final IOException ex) {
      return UNKNOWN_BOOT_ID;
    }
  }
}
