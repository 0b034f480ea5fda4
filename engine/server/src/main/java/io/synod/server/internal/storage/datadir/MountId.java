package io.synod.server.internal.storage.datadir;

import io.synod.server.internal.runtime.NativeLibraries;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.StringJoiner;
import java.util.stream.Stream;

/**
 * Identifies the period for which a file system has stayed mounted, within one boot. Its page cache
 * lasts exactly that long: a volume that fails and is mounted again has lost its dirty pages.
 *
 * <p>The ids in {@code /proc/self/mountinfo} cannot serve, because Linux reuses them, and because
 * every start of a container or of a sandboxed service gets new ones. But the common file systems
 * create a directory in {@code /sys/fs} at their first mount, and delete it after their last
 * unmount. Its inode number is not reused, and is the same in all namespaces.
 */
public final class MountId {
  /** Stands for an id that cannot be read. It matches no mount, not even itself. */
  public static final String UNKNOWN = "unknown";

  /** Release 0.1.0 recorded no id. Only the boot id can tell what happened after such a run. */
  public static final String NOT_RECORDED = "";

  /** The file systems whose directory has the name of their block device. */
  private static final List<String> NAMED_BY_DEVICE = List.of("ext4", "xfs", "f2fs");

  /** Before 4.14, Linux reused the inode numbers of sysfs. */
  private static final String OLD_KERNEL = "([23]\\.\\d+|4\\.(\\d|1[0-3]))(\\D.*)?";

  private static final int AT_FDCWD = -100;
  private static final int STATX_MNT_ID_UNIQUE = 0x4000;
  private static final int STATX_MNT_ID_OFFSET = 144;
  private static final int STATX_LENGTH = 256;

  private MountId() {}

  /** Returns the id of the file system that holds an existing directory, or {@link #UNKNOWN}. */
  public static String of(final Path directory) {
    return of(directory, Path.of("/sys"), System.getProperty("os.version"));
  }

  static String of(final Path directory, final Path sysfs, final String kernel) {
    try {
      final String type = Files.getFileStore(directory).type();
      if (type.equals("tmpfs")) {
        // An unmount would take the files too.
        return type;
      }
      final StringJoiner id = new StringJoiner("-", type + "-", "").setEmptyValue("");
      if (!kernel.matches(OLD_KERNEL)) {
        for (final Path entry : sysfsEntries(directory, sysfs, type)) {
          id.add(Files.getAttribute(entry, "unix:ino").toString());
        }
      }
      return id.length() > 0 ? id.toString() : ofMountPoint(directory);
    } catch (final IOException ex) {
      return ofMountPoint(directory);
    }
  }

  /** Whether a file system may have been unmounted between two readings of its id in one boot. */
  public static boolean mayHaveRemounted(final String earlier, final String current) {
    return !earlier.equals(NOT_RECORDED) && (!earlier.equals(current) || current.equals(UNKNOWN));
  }

  private static List<Path> sysfsEntries(final Path directory, final Path sysfs, final String type)
      throws IOException {
    final Path drivers = sysfs.resolve("fs");
    if (type.equals("btrfs")) {
      // Its files name no block device, so the id covers all file systems of this type.
      try (Stream<Path> all = Files.list(drivers.resolve(type))) {
        return all.filter(each -> Files.exists(each.resolve("devices"))).sorted().toList();
      }
    }
    final long device = (Long) Files.getAttribute(directory, "unix:dev");
    final long major = (device >>> 8) & 0xFFF;
    final long minor = (device & 0xFF) | ((device >>> 12) & 0xFFF00);
    final Path name = sysfs.resolve("dev/block/" + major + ":" + minor).toRealPath().getFileName();
    return NAMED_BY_DEVICE.stream()
        .map(each -> drivers.resolve(each).resolve(name))
        .filter(Files::exists)
        .toList();
  }

  /**
   * Returns the id that Linux 6.8 and later give to each mount and never reuse. It differs in every
   * new mount namespace too, which errs on the safe side.
   */
  private static String ofMountPoint(final Path directory) {
    final ByteBuffer statx = ByteBuffer.allocate(STATX_LENGTH).order(ByteOrder.nativeOrder());
    final String path = directory.toAbsolutePath().toString();
    try {
      if (NativeLibraries.load().statx(AT_FDCWD, path, 0, STATX_MNT_ID_UNIQUE, statx.array()) == 0
          && (statx.getInt(0) & STATX_MNT_ID_UNIQUE) != 0) {
        return "mount-" + statx.getLong(STATX_MNT_ID_OFFSET);
      }
    } catch (final UnsatisfiedLinkError ex) {
      // An old C library lacks the function.
    }
    return UNKNOWN;
  }
}
