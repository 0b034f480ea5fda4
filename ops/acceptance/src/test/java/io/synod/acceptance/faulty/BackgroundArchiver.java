package io.synod.acceptance.faulty;

import static io.synod.test.Await.polling;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.synod.archive.Archive;
import io.synod.archive.Archiver;
import io.synod.archive.StoreOptions;
import io.synod.client.ClientContext;
import io.synod.net.protocol.Endpoint;
import io.synod.net.tls.TlsContext;
import io.synod.server.internal.node.export.ExportClient;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.function.Predicate;
import org.agrona.CloseHelper;

/** An archiver on a thread of the test. It stores one snapshot, soon after its start. */
public final class BackgroundArchiver implements AutoCloseable {
  private final Path destination;
  private final ExportClient probe;
  private final Thread thread;

  public BackgroundArchiver(
      final Path destination, final ClientContext cluster, final TlsContext tls) {
    this.destination = destination;
    probe =
        new ExportClient(
            cluster.endpoints().stream().map(Endpoint::parse).toList(),
            cluster.clusterId(),
            tls,
            line -> {});
    final Archiver.Settings settings =
        new Archiver.Settings(Duration.ofHours(1), Duration.ofHours(1), destination.getParent());
    thread =
        new Thread(
            new Archiver(destination.toString(), StoreOptions.DEFAULT, probe.another(), settings)
                ::run,
            "archiver");
    thread.start();
  }

  public void awaitSnapshot() throws InterruptedException {
    await(archive -> !archive.snapshots().isEmpty());
  }

  /** Waits until the archive has all that the cluster has applied. */
  public void awaitLog() throws IOException, InterruptedException {
    final long applied = probe.cluster().appliedThrough();
    await(archive -> archive.lastInstance() >= applied);
  }

  @Override
  public void close() {
    thread.interrupt();
    CloseHelper.closeAll(probe, thread::join);
  }

  private void await(final Predicate<Archive> condition) throws InterruptedException {
    polling(50)
        .until(
            () -> {
              final boolean isDone = Archive.isArchive(destination) && holds(condition);
              if (!isDone) {
                assertTrue(thread.isAlive(), "the archiver has ended");
              }
              return isDone;
            });
  }

  private boolean holds(final Predicate<Archive> condition) {
    try (Archive archive = Archive.open(destination.toString(), StoreOptions.DEFAULT)) {
      return condition.test(archive);
    }
  }
}
