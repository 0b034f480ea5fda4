package io.synod.archive;

import io.synod.archive.ArchiveException.Kind;
import io.synod.paxos.Configuration;
import io.synod.paxos.ConfigurationCodec;
import io.synod.server.internal.statemachine.BatchReader;
import io.synod.server.internal.storage.snapshot.SnapshotException;
import io.synod.server.internal.storage.snapshot.SnapshotReader;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.agrona.DirectBuffer;

/**
 * Finds the last configuration change in an archive. It continues after a gap or a damaged object,
 * because those are a usual reason to restore an earlier moment.
 */
public final class ChangeSearch extends LogScan {
  private final List<String> losses = new ArrayList<>();
  private Configuration last;

  private ChangeSearch(final Archive archive, final long after, final long through) {
    super(archive, after, through);
  }

  /**
   * Searches a range of instances, from its newest usable snapshot on.
   *
   * @param file is overwritten with that snapshot.
   * @param losses receives the description of each unreadable part that may hide a later change.
   * @return the last change, which may precede the range, or null if none was found.
   * @throws ArchiveException if the store fails.
   */
  public static Configuration last(
      final Archive archive,
      final long after,
      final long through,
      final Path file,
      final Consumer<String> losses) {
    final ChangeSearch search = new ChangeSearch(archive, after, through);
    final List<SnapshotEntry> snapshots = archive.snapshots();
    for (int i = snapshots.size() - 1; i >= 0; i--) {
      if (snapshots.get(i).instance() > search.position) {
        search.tryToStartAt(snapshots.get(i), file);
      }
    }
    if (search.position < through) {
      search.run();
    }
    search.losses.forEach(losses);
    return search.last;
  }

  private void tryToStartAt(final SnapshotEntry snapshot, final Path file) {
    try {
      archive.download(snapshot, file, done -> {});
      last = SnapshotReader.head(file).change();
      position = snapshot.instance();
    } catch (final ArchiveException e) {
      requireLoss(e);
    } catch (final SnapshotException e) {
      // An older snapshot and the log have the same changes.
    }
  }

  @Override
  void onChunk(final ChunkEntry entry) {
    final Chunk chunk = load(entry);
    for (long at = position + 1; at <= Math.min(chunk.last(), through); at++) {
      chunk.visit(at, this::onValue);
    }
  }

  private boolean onValue(
      final long instance, final DirectBuffer buffer, final int offset, final int length) {
    if (length > 0 && ConfigurationCodec.isChange(buffer, offset, length)) {
      last = BatchReader.readChange(instance, buffer, offset, length);
      // A change has the whole configuration, so it replaces those that were lost.
      losses.clear();
    }
    return true;
  }

  @Override
  void onGap(final Gap gap) {
    losses.add(archive.explain(gap));
  }

  @Override
  void onFailure(final ArchiveException failure) {
    requireLoss(failure);
    losses.add(failure.getMessage());
  }

  /** The other failures say nothing about the object, which may well be intact. */
  private static void requireLoss(final ArchiveException failure) {
    if (failure.kind() == Kind.UNAVAILABLE || failure.kind() == Kind.FATAL) {
      throw failure;
    }
  }
}
