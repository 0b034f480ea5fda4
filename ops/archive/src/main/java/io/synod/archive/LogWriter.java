package io.synod.archive;

import org.agrona.DirectBuffer;

/** Stores consecutive values in an archive that nobody else writes, and reads each chunk back. */
public final class LogWriter implements ValueVisitor {
  private final Archive archive;
  private Chunk chunk;
  private long bytes;

  /** Creates a writer for the values after an instance, which is 0 or that of a stored snapshot. */
  public LogWriter(final Archive archive, final long afterInstance) {
    this.archive = archive;
    chunk = new Chunk(afterInstance);
  }

  @Override
  public boolean onValue(
      final long instance, final DirectBuffer buffer, final int offset, final int length) {
    if (instance != chunk.last() + 1) {
      throw new IllegalArgumentException(
          "instance " + instance + " does not follow " + chunk.last());
    }
    chunk.append(buffer, offset, length);
    if (chunk.isFull()) {
      store();
    }
    return true;
  }

  /** Returns the last instance that the writer has received, or the one after which it starts. */
  public long lastInstance() {
    return chunk.last();
  }

  /** Stores the remaining values, and returns the stored length of all values in bytes. */
  public long finish() {
    if (chunk.length() > 0) {
      store();
    }
    if (bytes > 0) {
      archive.markEnd(chunk.last());
    }
    return bytes;
  }

  private void store() {
    final Chunk.Encoded encoded = chunk.encode(archive.clusterId());
    archive.store().put(encoded.entry().name(), encoded.bytes());
    chunk = Chunk.read(archive.store(), encoded.entry()).next();
    bytes += encoded.bytes().length;
  }
}
