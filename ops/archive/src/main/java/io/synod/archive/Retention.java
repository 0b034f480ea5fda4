package io.synod.archive;

import io.synod.archive.Catalog.Mark;
import java.util.List;
import java.util.function.LongConsumer;

/** The operator's decisions about what an archive no longer needs. */
public final class Retention {
  private Retention() {}

  /** Returns the snapshot from which a restore to a cluster time starts, or null. */
  public static SnapshotEntry baseFor(final Archive archive, final long clusterTimeNs) {
    return archive.snapshots().stream()
        .filter(entry -> entry.clusterTimeNs() <= clusterTimeNs)
        .reduce((older, newer) -> newer)
        .orElse(null);
  }

  /**
   * Verifies a snapshot, and deletes everything before it. The archive's new start is marked first,
   * so an interrupted prune leaves no gap.
   *
   * @param progress receives the last instance that was deleted.
   * @return the number of chunks and snapshots that were deleted.
   */
  public static long prune(
      final Archive archive, final SnapshotEntry base, final LongConsumer progress) {
    final ObjectStore store = archive.store();
    final Catalog catalog = new Catalog(archive);
    archive.verify(base, done -> {});
    new Mark(Catalog.Type.START, 1, base.instance()).put(store);
    long deleted = 0;
    for (final ChunkEntry entry : archive.chunks(0)) {
      if (entry.first() > base.instance()) {
        break;
      }
      if (entry.last() <= base.instance()) {
        store.delete(entry.name());
        deleted++;
        progress.accept(entry.last());
      }
    }
    for (final SnapshotEntry entry : catalog.snapshots()) {
      if (entry.instance() < base.instance()) {
        store.delete(Catalog.SNAPSHOT + entry.id());
        store.delete(entry.name());
        deleted++;
      }
    }
    for (final Catalog.Type type : Catalog.Type.values()) {
      catalog.marks(type).stream()
          .filter(mark -> mark.last() < base.instance())
          .forEach(mark -> store.delete(mark.name()));
    }
    return deleted;
  }

  /**
   * Accepts the loss of the gap that contains an instance, and returns it, or null if none does.
   */
  public static Gap acknowledgeGap(final Archive archive, final long instance) {
    for (final Gap gap : archive.gaps(archive.startInstance(), archive.lastInstance())) {
      if (gap.first() <= instance && instance <= gap.last()) {
        new Mark(Catalog.Type.ACKNOWLEDGED, gap.first(), gap.last()).put(archive.store());
        return gap;
      }
    }
    return null;
  }

  /** Accepts the loss of an instance's snapshot, and returns false if none is missing. */
  public static boolean acknowledgeSnapshot(final Archive archive, final long instance) {
    final ObjectStore store = archive.store();
    final List<SnapshotEntry> missing =
        archive.snapshots().stream()
            .filter(entry -> entry.instance() == instance)
            .filter(
                entry ->
                    !store
                        .page(
                            SnapshotEntry.FOLDER,
                            entry.name().substring(0, entry.name().length() - 1))
                        .contains(entry.name()))
            .toList();
    missing.forEach(entry -> store.delete(Catalog.SNAPSHOT + entry.id()));
    return !missing.isEmpty();
  }
}
