package io.synod.archive;

import io.synod.archive.ArchiveException.Kind;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/**
 * Replaces runs of small chunks with one chunk, so that the number of objects follows the length of
 * the log and not its age.
 *
 * <p>A chunk is deleted only after one with a wider range, or with the same range and a lower name,
 * has been read back. That order has no cycle, so concurrent mergers cannot delete every copy.
 */
final class ChunkMerger {
  private static final int SMALL_LENGTH = Chunk.FULL_LENGTH / 2;
  private static final int MAX_RUN = 1000;

  private final Archive archive;
  private final Consumer<String> warnings;

  /** Chunks that end at or before this instance need no more merging. */
  private long settled;

  ChunkMerger(final Archive archive, final long after, final Consumer<String> warnings) {
    this.archive = archive;
    this.settled = after;
    this.warnings = warnings;
  }

  /** Merges the chunks that begin at or before an instance. */
  void mergeThrough(final long instance) {
    final List<ChunkEntry> run = new ArrayList<>();
    long next = instance;
    long last = 0;
    long length = 0;
    for (final ChunkEntry entry : archive.chunks(settled)) {
      if (entry.first() > instance) {
        break;
      }
      if (entry.length() >= SMALL_LENGTH) {
        continue;
      }
      if (length >= SMALL_LENGTH
          || run.size() == MAX_RUN
          || entry.first() > last + 1
          || entry.first() / ChunkEntry.FOLDER_INSTANCES != last / ChunkEntry.FOLDER_INSTANCES) {
        // The result may be small, for example if the chunks overlap.
        if (merge(run)) {
          next = Math.min(next, run.get(0).first() - 1);
        }
        run.clear();
        length = 0;
        last = 0;
      }
      run.add(entry);
      length += entry.length();
      last = Math.max(last, entry.last());
    }
    final boolean isOpen = merge(run) || (!run.isEmpty() && last >= instance);
    settled = isOpen ? Math.min(next, run.get(0).first() - 1) : next;
  }

  /** Returns whether the run's instances deserve another look. */
  private boolean merge(final List<ChunkEntry> run) {
    try {
      if (run.size() > 1) {
        replace(run);
      }
      return run.size() > 1;
    } catch (final ArchiveException e) {
      if (e.kind() == Kind.DAMAGED) {
        warnings.accept(e.getMessage());
        return false;
      }
      if (e.kind() == Kind.MISSING) {
        // Another merger or a prune was faster.
        return true;
      }
      throw e;
    }
  }

  private void replace(final List<ChunkEntry> run) {
    ChunkEntry furthest = run.get(0);
    final Chunk merged = Chunk.read(archive.store(), furthest);
    for (final ChunkEntry entry : run.subList(1, run.size())) {
      final Chunk chunk = Chunk.read(archive.store(), entry);
      if (!merged.agreesWith(chunk)) {
        throw archive.disagreement(furthest, entry);
      }
      merged.append(chunk);
      if (entry.last() > furthest.last()) {
        furthest = entry;
      }
    }
    final Chunk.Encoded encoded = merged.encode(archive.clusterId());
    final ChunkEntry result = encoded.entry();
    archive.store().put(result.name(), encoded.bytes());
    Chunk.read(archive.store(), result);
    for (final ChunkEntry entry : run) {
      if (entry.first() > result.first()
          || entry.last() < result.last()
          || entry.name().compareTo(result.name()) > 0) {
        archive.store().discard(entry.name());
      }
    }
  }
}
