package io.synod.server.internal.storage.datadir;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.synod.test.ChildJvm;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class MountIdTest {
  private static final int NOT_SET_UP = 77;

  /** Prints the id after a mount, in a container with mounts of its own, and after a remount. */
  private static final String REMOUNT =
      """
      type=$1; shift; mkdir volume bound; truncate -s 320M image
      "mkfs.$type" -q image >/dev/null 2>&1 && mount -o loop image volume || exit 77
      "$@" volume
      unshare -m -n sh -ec 'mount -t sysfs sys /sys; mount --bind volume bound; "$@" bound' - "$@"
      umount volume; mount -o loop image volume
      "$@" volume
      """;

  @TempDir private Path directory;

  public static void main(final String[] arguments) {
    System.out.println("id=" + MountId.of(Path.of(arguments[0])));
  }

  @Tag("slow")
  @ParameterizedTest
  @ValueSource(strings = {"ext4", "xfs", "btrfs"})
  void shouldChangeWithARemountButNotWithANewContainer(final String type) throws Exception {
    assumeTrue(new ProcessBuilder("unshare", "-m", "true").start().waitFor() == 0, "needs root");
    final ProcessBuilder shell =
        new ProcessBuilder("unshare", "-m", "sh", "-ec", REMOUNT, "-", type);
    shell.command().addAll(ChildJvm.command(List.of(), MountIdTest.class));
    final Path log = directory.resolve("log");
    shell.directory(directory.toFile()).redirectErrorStream(true).redirectOutput(log.toFile());
    final int exit = shell.start().waitFor();
    assumeTrue(exit != NOT_SET_UP, "needs a loop device and mkfs." + type);

    assertEquals(0, exit, Files.readString(log));
    final List<String> ids =
        Files.readAllLines(log).stream().filter(line -> line.startsWith("id=")).toList();
    assertEquals(ids.get(0), ids.get(1));
    assertNotEquals(ids.get(0), ids.get(2));
  }

  @Test
  void shouldNotUseTheInodeNumbersOfAnOldKernel() throws IOException {
    assumeTrue(!Directories.isInMemory(directory));
    final String withoutSysfs = MountId.of(directory, directory, "6.1.0");

    assertTrue(withoutSysfs.matches("mount-\\d+|unknown"), withoutSysfs);
    assertEquals(withoutSysfs, MountId.of(directory, Path.of("/sys"), "3.10.0-1160.el7.x86_64"));
    assertEquals(withoutSysfs, MountId.of(directory, Path.of("/sys"), "4.9.0"));
  }

  @Test
  void shouldAssumeARemountIfTheIdIsUnknown() {
    assertFalse(MountId.mayHaveRemounted("ext4-1", "ext4-1"));
    assertTrue(MountId.mayHaveRemounted("ext4-1", "ext4-2"));
    assertTrue(MountId.mayHaveRemounted(MountId.UNKNOWN, MountId.UNKNOWN));
    assertFalse(MountId.mayHaveRemounted(MountId.NOT_RECORDED, "ext4-1"));
  }
}
