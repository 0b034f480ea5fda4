package io.synod.server.internal.config;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.synod.api.SnapshotPolicy;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class DataVolumeTest {
  private static final long MIB = 1 << 20;

  @TempDir private Path directory;

  @ParameterizedTest
  @CsvSource({
    "default, 0, 256, 256, 1024",
    "default, 8192, 256, 256, 1024",
    "default, 8191, 128, 128, 512",
    "default, 973, 16, 16, 64",
    "default, 24, 4, 4, 4",
    "small, 8192, 16, 32, 32",
    "small, 128, 4, 4, 16"
  })
  void shouldLowerTheDefaultsForASmallVolume(
      final String profile,
      final long size,
      final long segment,
      final long reserve,
      final long interval) {
    final NodeConfig fitted = volume(size).fit(settings().set("profile", profile).build());

    assertEquals(segment * MIB, fitted.segmentLength());
    assertEquals(reserve * MIB, fitted.diskReserveBytes());
    assertEquals(interval * MIB, fitted.snapshotIntervalBytes());
    assertEquals("", volume(size).sizeProblem(fitted));
  }

  @Test
  void shouldKeepAStatedValue() {
    final NodeConfig fitted = volume(973).fit(settings().set("segment.length", "256MiB").build());

    assertEquals(256 * MIB, fitted.segmentLength());
    assertEquals("", volume(973).sizeProblem(fitted));
  }

  @Test
  void shouldRefuseAVolumeThatCanNeverSufficeUnlessTheNodeHasData() throws IOException {
    final DataVolume volume = volume(512);
    final NodeConfig fitted = volume.fit(settings().set("segment.length", "256MiB").build());
    final String problem =
        assertThrows(IllegalArgumentException.class, () -> volume.checkNewNode(fitted))
            .getMessage();
    assertTrue(problem.contains("has 512 MiB, but these settings need at least 852 MiB"), problem);

    Files.createFile(directory.resolve(NodeSettings.MANIFEST_FILE_NAME));

    assertDoesNotThrow(() -> volume.checkNewNode(fitted));
    assertEquals(problem, volume.sizeProblem(fitted));
  }

  @Test
  void shouldCheckTheJournalsLimitAgainstTheFinalDefaults() {
    final NodeConfig config = settings().set("journal.max.bytes", "600MiB").build();

    assertDoesNotThrow(() -> volume(973).fit(config).withDefaultsOf(SnapshotPolicy.AUTOMATIC));
    final NodeConfig large = volume(8192).fit(config);
    assertDoesNotThrow(() -> large.withDefaultsOf(SnapshotPolicy.ON_REQUEST));
    final String problem =
        assertThrows(
                IllegalArgumentException.class,
                () -> large.withDefaultsOf(SnapshotPolicy.AUTOMATIC))
            .getMessage();
    assertTrue(problem.startsWith("journal.max.bytes=629145600 must be at least"), problem);
  }

  /** The service may never publish that much. */
  @Test
  void shouldOnlyReportAFeedThatDoesNotFit() {
    final NodeConfig fitted = volume(973).fit(settings().set("feed.max.bytes", "1GiB").build());

    assertDoesNotThrow(() -> volume(973).checkNewNode(fitted));
    assertTrue(volume(973).sizeProblem(fitted).endsWith("lower feed.max.bytes"));
  }

  @Test
  void shouldNameTheFileSystemsOnWhichANodeResumes() {
    assertTrue(new DataVolume(0, "btrfs").typeProblem().contains("ext4 or XFS"));
    assertEquals("", new DataVolume(0, "xfs").typeProblem());
  }

  private static DataVolume volume(final long mib) {
    return new DataVolume(mib * MIB, "ext4");
  }

  private NodeConfig.Builder settings() {
    return NodeConfig.builder()
        .set("cluster.id", "1")
        .set("node.id", "1")
        .set("members", "1=127.0.0.1:22000")
        .set("data.dir", directory.toString());
  }
}
