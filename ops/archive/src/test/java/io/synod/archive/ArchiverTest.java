package io.synod.archive;

import static io.synod.archive.Histories.names;
import static io.synod.archive.Histories.verify;
import static io.synod.archive.Histories.write;
import static io.synod.test.Await.polling;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.synod.server.internal.node.export.ExportClient;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Runs archivers against real nodes. */
@Tag("slow")
class ArchiverTest {
  private static final String GAPS = "synod_archive_gaps";

  private static final String INSTANCE = "synod_archive_instance";

  @TempDir private Path temp;

  private ObjectStore store() {
    return new DirectoryStore(temp.resolve("archive"));
  }

  @Test
  void shouldArchiveTheLastCommandAlthoughNoOtherFollows() throws IOException {
    try (ArchivedCluster cluster = new ArchivedCluster(temp, 1)) {
      cluster.archiver(this::store);
      for (int round = 0; round < 3; round++) {
        cluster.commit(1);
        cluster.assertComplete(this::store);
      }
      final Archive archive = Archive.open(store());
      cluster.await(() -> names(archive, ChunkEntry.FOLDER).size() == 1);
      cluster.await(() -> !archive.snapshots().isEmpty());
      assertTrue(archive.lastTimeNs() > 0);
    }
  }

  @Test
  void shouldLeaveNoHoleWithTwoArchiversThatRestartWhileNodesFail() throws IOException {
    try (ArchivedCluster cluster = new ArchivedCluster(temp, 3)) {
      cluster.snapshotInterval = Duration.ofSeconds(1);
      final List<ArchivedCluster.Running> two =
          new ArrayList<>(List.of(cluster.archiver(this::store), cluster.archiver(this::store)));
      cluster.commit(1);
      cluster.awaitArchived(this::store);
      for (final int node : cluster.nodes.nodeIds()) {
        cluster.commit(50);
        cluster.nodes.stop(node);
        cluster.commit(50);
        two.remove(0).stop();
        cluster.commit(50);
        two.add(cluster.archiver(this::store));
        cluster.nodes.restart(node);
        cluster.awaitArchived(this::store);
      }

      cluster.assertComplete(this::store);
      cluster.await(() -> Archive.open(store()).snapshots().size() >= 2);
    }
  }

  @Test
  void shouldRetryAFullStoreWhileTheClusterCommitsAndReportsTheLag() throws IOException {
    final AtomicBoolean isFull = new AtomicBoolean();
    final AtomicInteger refusals = new AtomicInteger();
    final ObjectStore store =
        new DirectoryStore(temp.resolve("archive")) {
          @Override
          public void put(final String name, final long length, final Content content) {
            super.put(
                name,
                length,
                () -> {
                  if (isFull.get()) {
                    refusals.incrementAndGet();
                    throw new IOException("No space left on device");
                  }
                  return content.open();
                });
          }
        };
    try (ArchivedCluster cluster = new ArchivedCluster(temp, 1)) {
      cluster.archiver(() -> store);
      cluster.commit(5);
      cluster.awaitArchived(this::store);
      isFull.set(true);
      cluster.commit(100);
      cluster.await(() -> refusals.get() > 4);
      cluster.nodes.takeSnapshot(1);
      cluster.await(() -> cluster.nodes.node(1).metric("synod_archive_lag_instances", 0) >= 100);

      isFull.set(false);
      cluster.assertComplete(this::store);
    }
  }

  @Test
  void shouldCommitWhileTheStoreHangsAndTheArchiverHasStoppedReading() throws IOException {
    final AtomicBoolean isHanging = new AtomicBoolean();
    final ObjectStore store =
        new DirectoryStore(temp.resolve("archive")) {
          @Override
          public void put(final String name, final long length, final Content content) {
            while (isHanging.get() && !Thread.currentThread().isInterrupted()) {
              LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(50));
            }
            super.put(name, length, content);
          }
        };
    try (ArchivedCluster cluster = new ArchivedCluster(temp, 1)) {
      cluster.archiver(() -> store);
      cluster.commit(5);
      cluster.awaitArchived(this::store);

      isHanging.set(true);
      // This is more than the archiver's queue and the sockets hold.
      final int length = 60_000;
      cluster.commit(11 * Chunk.FULL_LENGTH / length, length);
      cluster.nodes.takeSnapshot(1);
      isHanging.set(false);

      cluster.assertComplete(this::store);
    }
  }

  @Test
  void shouldBeginWithASnapshotAndReportAGapUntilItIsAcknowledged() throws IOException {
    try (ArchivedCluster cluster = new ArchivedCluster(temp, 1)) {
      cluster.commit(20);
      final long compacted = cluster.nodes.takeSnapshot(1);
      final ArchivedCluster.Running first = cluster.archiver(this::store);
      cluster.commit(5);
      cluster.awaitArchived(this::store);
      first.stop();
      final Archive archive = Archive.open(store());
      assertTrue(archive.startInstance() >= compacted);
      assertEquals("0", verify(archive));
      final long end = archive.lastInstance();

      cluster.commit(20);
      // Another archiver's report lets the node compact what this archive lacks.
      try (ExportClient other = cluster.subscriber()) {
        final long applied = cluster.applied();
        other.report(applied, 0);
        cluster.await(() -> cluster.nodes.node(1).metric(INSTANCE, 0) == applied);
      }
      cluster.nodes.takeSnapshot(1);
      cluster.archiver(this::store);
      cluster.commit(5);
      final long last = cluster.awaitArchived(this::store);

      cluster.await(() -> cluster.nodes.node(1).metric(GAPS, 0) == 1);
      assertTrue(
          verify(archive).endsWith("the nodes had compacted them before they were archived\n1"));
      final Gap gap = Retention.acknowledgeGap(archive, end + 1);
      assertTrue(archive.snapshots().stream().anyMatch(each -> each.instance() == gap.last()));
      archive.read(gap.last(), last, (instance, buffer, offset, length) -> true);
      cluster.await(() -> cluster.nodes.node(1).metric(GAPS, -1) == 0);
    }
  }

  @Test
  void shouldStopIfItsArchiveDisappears() throws IOException {
    try (ArchivedCluster cluster = new ArchivedCluster(temp, 1)) {
      final CompletableFuture<Void> end = cluster.archiver(this::store).end();
      cluster.commit(1);
      cluster.awaitArchived(this::store);

      Files.move(temp.resolve("archive"), temp.resolve("unmounted"));
      cluster.commit(1);

      final String message =
          assertThrows(ExecutionException.class, () -> end.get(30, TimeUnit.SECONDS)).getMessage();
      assertTrue(message.contains("synod-archive has disappeared"), message);
    }
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 1})
  void shouldRefuseTheArchiveOfAnotherClusterEvenIfItHasTheSameId(final int difference) {
    try (ArchivedCluster cluster = new ArchivedCluster(temp, 1)) {
      cluster.commit(20);
      final Archive other =
          Archive.create(store(), cluster.nodes.clusterId() + difference, "", Histories.ORIGIN);
      write(other, 1, 10, 10, 0);
      final List<String> before = names(other, "");

      final CompletableFuture<Void> end = cluster.archiver(this::store).end();

      final String message =
          assertThrows(ExecutionException.class, () -> end.get(90, TimeUnit.SECONDS)).getMessage();
      assertTrue(message.contains("another cluster"), message);
      assertEquals(before, names(other, ""));
    }
  }

  @Test
  void shouldReportALagAndHoldTheLogUntilItsFirstSnapshotIsStored() throws IOException {
    final AtomicBoolean isFull = new AtomicBoolean(true);
    final AtomicInteger refusals = new AtomicInteger();
    final ObjectStore store =
        new DirectoryStore(temp.resolve("archive")) {
          @Override
          public void put(final String name, final long length, final Content content) {
            if (isFull.get() && name.startsWith(SnapshotEntry.FOLDER)) {
              refusals.incrementAndGet();
              throw new ArchiveException(ArchiveException.Kind.UNAVAILABLE, "full", null);
            }
            super.put(name, length, content);
          }
        };
    try (ArchivedCluster cluster = new ArchivedCluster(temp, 1)) {
      cluster.commit(20);
      final long compacted = cluster.nodes.takeSnapshot(1);
      cluster.archiver(() -> store);
      cluster.await(() -> refusals.get() > 0 && cluster.nodes.node(1).metric(INSTANCE, 0) > 0);
      assertTrue(cluster.nodes.node(1).metric(INSTANCE, 0) < compacted);

      cluster.commit(20);
      cluster.nodes.takeSnapshot(1);
      isFull.set(false);
      cluster.awaitArchived(this::store);
      assertEquals("0", verify(Archive.open(store())));
    }
  }

  @ParameterizedTest
  @EnumSource(names = {"UNAVAILABLE", "FATAL"})
  void shouldShowALagIfItHasNeverReachedItsStore(final ArchiveException.Kind kind) {
    final ObjectStore store =
        new DirectoryStore(temp.resolve("archive")) {
          @Override
          public List<String> page(final String folder, final String after) {
            throw new ArchiveException(kind, "no store", null);
          }
        };
    try (ArchivedCluster cluster = new ArchivedCluster(temp, 1)) {
      cluster.commit(20);
      final CompletableFuture<Void> end = cluster.archiver(() -> store).end();

      // The cluster's own wait would fail if the archiver ended before the metric showed the lag.
      polling(50).until(() -> cluster.nodes.node(1).metric("synod_archive_lag_instances", 0) >= 20);
      polling(50).until(() -> end.isDone() == (kind == ArchiveException.Kind.FATAL));
    }
  }

  @Test
  void shouldDeleteTheSnapshotsOfKilledArchiversOnly() throws IOException {
    final String own = "synod-archiver-" + ProcessHandle.current().pid();
    final Path dead = Files.createFile(temp.resolve("synod-archiver-99999999-1"));
    final Path live = Files.createFile(temp.resolve(own + "-1"));
    final Path reused = Files.createFile(temp.resolve(own + "-2"));
    Files.setLastModifiedTime(reused, FileTime.fromMillis(0));
    try (ArchivedCluster cluster = new ArchivedCluster(temp, 1)) {
      cluster.archiver(this::store);
      cluster.awaitArchived(this::store);
    }
    assertEquals(List.of(live), Stream.of(dead, live, reused).filter(Files::exists).toList());
  }
}
