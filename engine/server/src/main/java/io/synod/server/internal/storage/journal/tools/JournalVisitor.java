package io.synod.server.internal.storage.journal.tools;

/** Receives the contents of a data directory from {@link JournalReader}, in the order written. */
public interface JournalVisitor {
  /**
   * Receives a record whose header is intact.
   *
   * @param record a flyweight that is valid only during the call.
   * @return false to stop reading.
   */
  boolean onRecord(JournalRecord record);

  /** Receives a problem. Reading continues after it. */
  void onCorruption(JournalCorruption corruption);

  /** Reports progress. {@code totalBytes} is an upper bound of {@code readBytes}. */
  default void onProgress(final long readBytes, final long totalBytes) {}
}
