package io.synod.archive;

import org.agrona.DirectBuffer;

/**
 * Appends chosen values to an archive on the calling thread, after whatever it already has. Tests
 * use it to make archives without a cluster.
 */
public final class ArchiveWriter implements AutoCloseable {
  private final Archive archive;
  private Chunk chunk;

  public ArchiveWriter(final Archive archive) {
    this.archive = archive;
    final Chunk last = archive.readLastChunk(0);
    chunk = last == null ? new Chunk(0) : last.next();
  }

  /** Appends a value. If it does not follow the previous one, the digest starts again. */
  public void append(
      final long instance, final DirectBuffer buffer, final int offset, final int length) {
    if (instance != chunk.last() + 1) {
      flush();
      chunk = new Chunk(instance - 1);
    }
    chunk.append(buffer, offset, length);
    if (chunk.isFull()) {
      flush();
    }
  }

  /** Ends the current chunk and stores it. */
  public void flush() {
    if (chunk.length() > 0) {
      final Chunk.Encoded encoded = chunk.encode(archive.clusterId());
      archive.store().put(encoded.entry().name(), encoded.bytes());
      archive.markEnd(chunk.last());
      chunk = chunk.next();
    }
  }

  @Override
  public void close() {
    flush();
  }
}
