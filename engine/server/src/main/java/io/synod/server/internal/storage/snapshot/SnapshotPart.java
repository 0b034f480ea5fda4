package io.synod.server.internal.storage.snapshot;

/**
 * The prefix of a snapshot file in which every checksum is valid. A transfer resumes after it.
 *
 * @param instance the snapshot's instance, or 0 if not even the header is intact.
 * @param length the length in bytes of the header and the complete chunks.
 */
public record SnapshotPart(long instance, long length) {
  /** The empty prefix. */
  public static final SnapshotPart NONE = new SnapshotPart(0, 0);
}
