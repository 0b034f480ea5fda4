package io.synod.server.internal.storage.journal;

import io.synod.server.internal.storage.datadir.DataDirectory;
import io.synod.server.internal.storage.datadir.Directories;
import io.synod.server.internal.storage.datadir.Disk;
import io.synod.server.internal.storage.datadir.JournalException;
import io.synod.server.internal.storage.datadir.TruncationMark;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/**
 * The pending deletion of segments that log compaction has released. It first syncs a {@link
 * TruncationMark} with the new start of the journal, and then moves the files to the {@link
 * HistoryDirectory}, or else recycles or deletes them. If the node crashes in between, its next
 * start finishes the work. Any single thread may run it while the journal is open.
 */
public final class Truncation implements LogSpace.Deletion {
  private final Disk disk;
  private final Path directory;
  private final TruncationMark mark;
  private final List<Path> files;
  private final SegmentPool pool;
  private final QueueView view;
  private final HistoryDirectory history;

  Truncation(
      final Disk disk,
      final Path directory,
      final TruncationMark mark,
      final List<Path> files,
      final SegmentPool pool,
      final QueueView view,
      final HistoryDirectory history) {
    this.disk = disk;
    this.directory = directory;
    this.mark = mark;
    this.files = files;
    this.pool = pool;
    this.view = view;
    this.history = history;
  }

  /** Whether no segment was released. */
  @Override
  public boolean isEmpty() {
    return files.isEmpty();
  }

  /**
   * Writes the mark and removes the segments.
   *
   * @throws JournalException if that fails. The journal is still intact. Run this again before any
   *     later truncation, or leave the remaining files to the next start.
   */
  @Override
  public void run() {
    if (isEmpty()) {
      return;
    }
    view.removeBefore(mark.firstSegment());
    try {
      mark.write(disk, directory);
      moveToHistory();
      for (final Path file : files) {
        if (Directories.exists(file) && !pool.offer(file)) {
          Files.deleteIfExists(file);
        }
      }
      deleteUnused(files);
      history.onTruncated(mark);
    } catch (final IOException ex) {
      throw new JournalException(
          "old segments cannot be deleted: directory=" + directory + " reason=" + ex.getMessage(),
          ex);
    }
  }

  /** A segment's own fsync may still be pending, and no recovery repairs the history. */
  private void moveToHistory() throws IOException {
    if (!history.isEnabled()) {
      return;
    }
    final List<Path> left = new ArrayList<>();
    for (final Path file : files) {
      if (Directories.exists(file)) {
        syncOrDelete(file);
        left.add(file);
      }
    }
    history.addSegments(left, mark.through());
    if (Files.isReadable(history.directory())) {
      disk.sync(history.directory());
    }
    for (final Path incarnation : left.stream().map(Path::getParent).distinct().toList()) {
      disk.sync(incarnation);
    }
  }

  /** A second fsync would hide the loss. */
  private void syncOrDelete(final Path file) throws IOException {
    try {
      disk.sync(file);
    } catch (final IOException ex) {
      if (HistoryDirectory.isDamage(ex)) {
        Files.delete(file);
      }
      throw ex;
    }
  }

  /** Deletes segments, and the incarnation directories that have no segment left. */
  static void delete(final List<Path> segments) throws IOException {
    for (final Path file : segments) {
      Files.deleteIfExists(file);
    }
    deleteUnused(segments);
  }

  private static void deleteUnused(final List<Path> segments) throws IOException {
    for (final Path incarnation : segments.stream().map(Path::getParent).distinct().toList()) {
      deleteIfUnused(incarnation);
    }
  }

  private static void deleteIfUnused(final Path incarnation) throws IOException {
    if (!Directories.exists(incarnation)) {
      return;
    }
    final List<Path> left;
    try (Stream<Path> files = Files.list(incarnation)) {
      left = files.toList();
    }
    if (left.stream().anyMatch(file -> file.toString().endsWith(DataDirectory.SEGMENT_SUFFIX))) {
      return;
    }
    for (final Path file : left) {
      Files.delete(file);
    }
    Files.delete(incarnation);
  }
}
