package io.synod.server.internal.journal;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.synod.server.internal.datadir.Directories;
import io.synod.server.internal.datadir.DirectoryLock;
import io.synod.server.internal.datadir.JournalException;
import io.synod.server.internal.datadir.NodeManifest;
import io.synod.server.internal.datadir.PromotedDirectory;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class PromotedDirectoryTest {
  @TempDir private Path directory;

  /** The test performs the first steps itself, as an activation that crashed would have. */
  @ParameterizedTest
  @ValueSource(ints = {0, 1, 2, 3, 4, 5})
  void shouldKeepBothClustersDataIfItIsRepeatedAfterACrash(final int steps) throws IOException {
    final Path pending = create();
    final Path former = PromotedDirectory.former(directory, 1);
    final List<Path[]> moves = new ArrayList<>();
    moves.add(new Path[] {directory.resolve("a"), former.resolve("a")});
    moves.add(new Path[] {directory.resolve("b"), former.resolve("b")});
    moves.add(null);
    moves.add(new Path[] {pending.resolve("a"), directory.resolve("a")});
    moves.add(new Path[] {pending.resolve("b"), directory.resolve("b")});
    for (final Path[] move : moves.subList(0, steps)) {
      Files.createDirectories(former);
      if (move == null) {
        Files.copy(directory.resolve("manifest"), former.resolve("manifest"));
      } else {
        Files.move(move[0], move[1]);
      }
    }

    assertTrue(PromotedDirectory.isPending(directory));
    PromotedDirectory.activate(directory, name -> false);

    assertFalse(PromotedDirectory.isPending(directory));
    assertHolds(directory, 2);
    assertHolds(former, 1);
  }

  @Test
  @SuppressWarnings("try") // The lock is only held.
  void shouldMoveNothingWhileTheNodeIsRunning() throws IOException {
    create();
    try (DirectoryLock lock = DirectoryLock.take(directory)) {
      assertThrows(
          JournalException.class, () -> PromotedDirectory.activate(directory, name -> false));
    }
    assertHolds(directory, 1);
  }

  private Path create() throws IOException {
    create(directory, 1);
    create(PromotedDirectory.pending(directory), 2);
    return PromotedDirectory.pending(directory);
  }

  /** Creates a real manifest, and two files that stand for all others. */
  private static void create(final Path place, final long clusterId) throws IOException {
    new Journal(JournalSettings.standalone(place, clusterId, 1, true)).close();
    for (final String name : Directories.contents(place)) {
      if (!name.equals("manifest")) {
        Directories.delete(place.resolve(name));
      }
    }
    Files.writeString(place.resolve("a"), "" + clusterId);
    Files.writeString(place.resolve("b"), "" + clusterId);
  }

  private static void assertHolds(final Path place, final long clusterId) throws IOException {
    assertEquals(clusterId, NodeManifest.read(place).clusterId());
    assertEquals("" + clusterId, Files.readString(place.resolve("a")));
    assertEquals("" + clusterId, Files.readString(place.resolve("b")));
  }
}
