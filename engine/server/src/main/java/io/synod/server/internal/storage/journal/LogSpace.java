package io.synod.server.internal.storage.journal;

import java.util.Optional;

/** The disk space of a log, which compaction frees. Only the node's thread may use it. */
public interface LogSpace {
  /** The deletion of records that {@link #truncate} has released. */
  interface Deletion {
    /** Whether nothing was released. */
    boolean isEmpty();

    /** Deletes the records. May run on any thread, and again after a failure. */
    void run();
  }

  /** Why the store will soon refuse votes, or an empty string if it has enough space. */
  String outOfSpaceReason();

  /** An upper bound of the store's size in bytes. */
  long maxBytes();

  /** Returns the place to which released records go, unless the store has none. */
  default Optional<HistoryDirectory> history() {
    return Optional.empty();
  }

  /** Returns the highest instance that has been released for good, or 0. */
  default long truncatedThrough() {
    return 0;
  }

  /** Returns the last chosen instance whose value the store never held or has lost, or 0. */
  default long gapThrough() {
    return 0;
  }

  /**
   * Records how far the log is chosen, if there is space. A start that finds a snapshot beyond the
   * recorded prefix must distrust the votes in between, which breaks the history.
   */
  default void recordChosen() {}

  /** Whether the store has the space to record that a snapshot has replaced a part of the log. */
  default boolean canRecordInstallation() {
    return true;
  }

  /** The number of bytes by which the store may still grow, if need be at the history's cost. */
  default long spareBytes() {
    return outOfSpaceReason().isEmpty() ? Long.MAX_VALUE : 0;
  }

  /** Whether the store has used more than half of the space that is available to it. */
  default boolean isShortOfSpace() {
    return !outOfSpaceReason().isEmpty() || maxBytes() > spareBytes();
  }

  /**
   * Releases the records up to an instance.
   *
   * @param through a chosen instance that a durable, verified snapshot covers.
   * @return the deletion of the released files, which may run on another thread.
   */
  Deletion truncate(long through);
}
