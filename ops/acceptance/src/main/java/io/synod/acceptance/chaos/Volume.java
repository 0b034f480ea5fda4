package io.synod.acceptance.chaos;

import com.sun.jna.Function;
import com.sun.jna.Native;
import com.sun.jna.NativeLong;
import io.synod.bench.process.Shell;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/** A node's own small file system: ext4 on a loop device if possible, otherwise a tmpfs. */
final class Volume {
  private static final String SIZE = "256M";
  private static final long EXT4_IOC_SHUTDOWN = 0x8004587DL;
  private static final int EXT4_GOING_FLAGS_NOLOGFLUSH = 2;

  private final Path mountPoint;
  private final Path image;

  Volume(final Path mountPoint, final boolean isLoopDevice)
      throws IOException, InterruptedException {
    this.mountPoint = Files.createDirectory(mountPoint);
    image = mountPoint.resolveSibling("disk.img");
    if (isLoopDevice) {
      Shell.run(
          "truncate -s $3 \"$1\"; mkfs.ext4 -q -b 4096 -m 0 \"$1\"; mount -o loop \"$1\" \"$2\"",
          image,
          mountPoint,
          SIZE);
    } else {
      Shell.run("mount -t tmpfs -o size=$2 disk \"$1\"", mountPoint, SIZE);
    }
  }

  Path path() {
    return mountPoint;
  }

  /** Takes all free blocks. Call it again to take the blocks that the node has freed since. */
  void fill() throws InterruptedException {
    Shell.run("cat /dev/zero >>\"$1/filler\" 2>/dev/null || :", mountPoint);
  }

  void free() throws IOException {
    Files.delete(mountPoint.resolve("filler"));
  }

  /** Discards everything that has not reached the loop device, as a power loss does. */
  void cutPower() throws IOException {
    final int descriptor = call("open", mountPoint.toString(), 0);
    try {
      call(
          "ioctl",
          descriptor,
          new NativeLong(EXT4_IOC_SHUTDOWN, true),
          new int[] {EXT4_GOING_FLAGS_NOLOGFLUSH});
    } finally {
      call("close", descriptor);
    }
  }

  /** Mounts the file system again after a power loss, which replays its own journal. */
  void remount() throws InterruptedException {
    Shell.run("umount \"$2\"; mount -o loop \"$1\" \"$2\"", image, mountPoint);
  }

  private int call(final String function, final Object... arguments) throws IOException {
    final int result = Function.getFunction("c", function).invokeInt(arguments);
    if (result < 0) {
      throw new IOException(function + " failed on " + mountPoint + ": " + Native.getLastError());
    }
    return result;
  }
}
