package io.synod.server.internal.storage.journal;

import java.nio.file.Path;

/**
 * One file of the journal, with its in-memory index.
 *
 * @param number the segment number, which increases across incarnations.
 * @param incarnation the incarnation that wrote the segment.
 * @param salt the salt of its data directory; see {@link SegmentMemory#tag}.
 */
public record Segment(long number, long incarnation, long salt, Path file, BlockIndex index) {
  /** Returns a copy with an empty index, so that lookups no longer find this segment's records. */
  Segment emptied() {
    return new Segment(number, incarnation, salt, file, new BlockIndex(0));
  }
}
