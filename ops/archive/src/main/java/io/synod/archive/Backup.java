package io.synod.archive;

import io.synod.server.internal.clients.export.ExportClient;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Path;

/** Writes a backup, which is an archive with one snapshot and no log. */
public final class Backup implements AutoCloseable {
  private final ObjectStore store;

  /**
   * Checks that a destination is empty, but does not create it yet.
   *
   * @param location a directory, {@code s3://BUCKET/PREFIX} or {@link Archive#STREAM}.
   * @param scratch the directory in which a stream is assembled.
   */
  public Backup(final String location, final StoreOptions options, final Path scratch)
      throws IOException {
    store =
        location.equals(Archive.STREAM)
            ? StreamStore.empty("the backup", scratch)
            : ObjectStore.at(location, options);
    try {
      if (!store.page("", "").isEmpty()) {
        throw new ArchiveException(location + " is not empty: use a new or empty destination");
      }
    } catch (final ArchiveException e) {
      store.close();
      throw e;
    }
  }

  /**
   * Stores a snapshot and reads it back.
   *
   * @param stream receives the backup if the location is {@link Archive#STREAM}.
   */
  public SnapshotEntry write(
      final ExportClient.Cluster cluster, final Path snapshot, final OutputStream stream)
      throws IOException {
    final Archive archive =
        new Archive(store, cluster.clusterId(), cluster.application(), cluster.origin());
    final SnapshotEntry entry = archive.addSnapshot(snapshot);
    archive.verify(entry, done -> {});
    // An interrupted backup has no descriptor, so it never looks complete.
    Archive.create(store, cluster.clusterId(), cluster.application(), cluster.origin());
    if (store instanceof StreamStore packed) {
      packed.pack(stream);
    }
    return entry;
  }

  @Override
  public void close() {
    store.close();
  }
}
