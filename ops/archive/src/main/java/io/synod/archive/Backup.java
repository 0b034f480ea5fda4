package io.synod.archive;

import io.synod.paxos.Configuration;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Path;
import java.util.List;
import java.util.function.LongConsumer;

/** Writes a backup, which is an archive with one snapshot, a part of the log, or both. */
public final class Backup implements AutoCloseable {
  private final ObjectStore store;
  private Archive archive;
  private LogWriter log;
  private long snapshotBytes;
  private List<Long> revoked = List.of();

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
   * Stores the first state and reads it back.
   *
   * @param snapshot null if the backup begins with the first instance of the log.
   * @param progress receives the finished share of the work, as a part of the snapshot's length.
   * @return the writer of the values that follow.
   */
  public LogWriter begin(
      final long clusterId,
      final String application,
      final Configuration origin,
      final Path snapshot,
      final LongConsumer progress) {
    archive = new Archive(store, clusterId, application, origin, List.of());
    long instance = 0;
    if (snapshot != null) {
      // The snapshot is read three times: to hash it, to store it and to verify it.
      final SnapshotEntry entry = archive.addSnapshot(snapshot, done -> progress.accept(done / 3));
      archive.verify(entry, done -> progress.accept((2 * entry.bytes() + done) / 3));
      instance = entry.instance();
      snapshotBytes = entry.bytes();
    }
    log = new LogWriter(archive, instance);
    return log;
  }

  /** Adds certificates that every cluster which is restored from this backup must refuse. */
  public void keepRevoked(final List<Long> certificates) {
    revoked = certificates;
  }

  /**
   * Completes the backup, and returns its length in bytes.
   *
   * @param stream receives the backup if the location is {@link Archive#STREAM}.
   */
  public long finish(final OutputStream stream) throws IOException {
    final long bytes = snapshotBytes + log.finish();
    // An interrupted backup has no descriptor, so it never looks complete.
    Archive.create(store, archive.clusterId(), archive.application(), archive.origin(), revoked);
    if (store instanceof StreamStore packed) {
      packed.pack(stream);
    }
    return bytes;
  }

  @Override
  public void close() {
    store.close();
  }
}
