package io.synod.archive;

import io.synod.archive.ArchiveException.Kind;

/**
 * Walks the chunks of a range of instances in order. A merge may replace chunks during the walk, so
 * a gap or a missing object counts only if further listings show it too.
 */
abstract class LogScan {
  private static final int LISTINGS = 3;

  final Archive archive;

  /** The last instance that the walk has passed. */
  long position;

  /** The last instance of the range. A subclass may lower it. */
  long through;

  private ChunkEntry furthestEntry;
  private Chunk furthest;
  private long retriedAt = -1;
  private int listings;

  LogScan(final Archive archive, final long after, final long through) {
    this.archive = archive;
    this.position = after;
    this.through = through;
  }

  /** Receives every chunk, also one that lies before the position because chunks overlap. */
  abstract void onChunk(ChunkEntry entry);

  abstract void onGap(Gap gap);

  /** Receives the failure of {@link #onChunk}. The walk goes on if this returns. */
  void onFailure(final ArchiveException failure) {
    throw failure;
  }

  final void run() {
    boolean isDone = false;
    while (!isDone) {
      isDone = walk();
    }
  }

  /** Returns false if the chunks must be listed again. */
  private boolean walk() {
    final long after = position;
    for (final ChunkEntry entry : archive.chunks(after)) {
      if (entry.first() > through) {
        break;
      }
      if (!skipTo(entry.first() - 1)) {
        return false;
      }
      try {
        onChunk(entry);
      } catch (final ArchiveException e) {
        if (e.kind() == Kind.MISSING && mayListAgain()) {
          return false;
        }
        onFailure(e);
      }
      position = Math.max(position, entry.last());
    }
    return skipTo(through);
  }

  private boolean skipTo(final long instance) {
    if (position < instance) {
      if (mayListAgain()) {
        return false;
      }
      onGap(new Gap(position + 1, instance));
      position = instance;
    }
    return true;
  }

  private boolean mayListAgain() {
    listings = retriedAt == position ? listings + 1 : 1;
    retriedAt = position;
    return listings < LISTINGS;
  }

  /** Reads a chunk, and compares it with the earlier one that reaches furthest. */
  final Chunk load(final ChunkEntry entry) {
    final Chunk chunk = Chunk.read(archive.store(), entry);
    final ChunkEntry otherEntry = furthestEntry;
    final Chunk other = furthest;
    if (other == null || chunk.last() > other.last()) {
      furthestEntry = entry;
      furthest = chunk;
    }
    if (other != null && chunk.first() <= other.last() + 1) {
      // After a new listing, a merged chunk may begin before the one that was read last.
      if (!(other.first() <= chunk.first() ? other.agreesWith(chunk) : chunk.agreesWith(other))) {
        throw archive.disagreement(otherEntry, entry);
      }
    }
    return chunk;
  }
}
