package io.synod.server.internal.storage.journal;

/** Receives progress reports while the journal is scanned at start-up. */
@FunctionalInterface
public interface RecoveryProgress {
  /** Ignores the reports. */
  RecoveryProgress NONE = (readBytes, totalBytes) -> {};

  /**
   * Reports the number of bytes scanned so far.
   *
   * @param totalBytes an upper bound that counts each segment at its full length.
   */
  void onProgress(long readBytes, long totalBytes);
}
