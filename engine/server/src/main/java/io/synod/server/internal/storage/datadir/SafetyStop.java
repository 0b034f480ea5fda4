package io.synod.server.internal.storage.datadir;

import io.synod.paxos.SafetyViolationException;
import io.synod.server.common.SafetyStopException;
import io.synod.server.internal.config.Remedies;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Instant;
import java.util.Arrays;
import org.agrona.CloseHelper;

/**
 * Persists a stop for safety, so that a supervisor cannot undo it by restarting the process.
 *
 * <p>The stop must be persisted even without free space or descriptors. The node therefore
 * allocates and opens a blank reserve file when it starts. To stop, it writes the report into that
 * file and renames it. Either step alone makes later starts fail until an operator deletes the
 * file.
 */
public final class SafetyStop implements AutoCloseable {
  public static final String FILE_NAME = "safety-stop";
  public static final String RESERVE_FILE_NAME = "safety-stop.reserve";

  private static final int LENGTH = 4096;
  private static final int MAX_CAUSE_LENGTH = 800;
  private static final int MAX_CAUSE_DEPTH = 16;

  /** Why a node must not run again, and what the operator can do. */
  public enum Reason {
    VIOLATION(
        "If the data directory was wiped or restored from a copy, the node has forgotten its votes"
            + " and must never vote again under this id: "
            + Remedies.replace("ID")
            + ". Otherwise keep the directory and report a bug."),
    DIVERGENCE(
        "Follow report.txt in the evidence directory, which begins with a replay that shows which side is right."),
    FAILED_FSYNC(
        "The page cache may hold data that the disk has lost. Check the kernel log, repair the disk"
            + " or free space on it, and reboot the host.");

    private final String remedy;

    Reason(final String remedy) {
      this.remedy = remedy;
    }
  }

  private final Path directory;
  private RandomAccessFile reserve;
  private boolean isRecorded;
  private IOException writeFailure;

  public SafetyStop(final Path directory) {
    this.directory = directory;
  }

  /**
   * Checks that no earlier run has stopped for safety.
   *
   * @throws SafetyStopException with that run's report if one has.
   */
  public void check() {
    check(directory);
  }

  /** Like {@link #check()}, for tools that work on the data directory of a stopped node. */
  public static void check(final Path directory) {
    final Path file = directory.resolve(FILE_NAME);
    if (DataDirectory.has(directory, FILE_NAME)) {
      throw refusal(file);
    }
    final Path reserveFile = directory.resolve(RESERVE_FILE_NAME);
    if (DataDirectory.has(directory, RESERVE_FILE_NAME) && !read(reserveFile).isEmpty()) {
      throw refusal(reserveFile);
    }
  }

  /** Allocates the reserve file. The caller must hold the lock of the data directory. */
  public void reserve() {
    // The previous holder of the lock may have stopped since the first check.
    check();
    final Path file = directory.resolve(RESERVE_FILE_NAME);
    try {
      reserve = new RandomAccessFile(file.toFile(), "rw");
      if (reserve.length() < LENGTH) {
        write("");
        Disk.SYSTEM.sync(directory);
      }
    } catch (final IOException e) {
      throw new UncheckedIOException(
          "cannot create "
              + file
              + ": "
              + e.getMessage()
              + "; the node must not vote unless it can record a safety stop: make the directory"
              + " writable, with 4 KiB of free space",
          e);
    }
  }

  /**
   * Persists a failure if it is a safety stop.
   *
   * @param failure the failure that stops the node. It gets a suppressed {@link
   *     SafetyStopException} if the stop cannot be persisted at all.
   * @param hasFsyncFailed whether an fsync of the journal has failed.
   */
  public void onFailure(final Throwable failure, final boolean hasFsyncFailed) {
    final Reason reason = reasonOf(failure, hasFsyncFailed);
    if (reason != null) {
      record(reason, String.valueOf(failure.getMessage()));
    }
    if (writeFailure != null) {
      failure.addSuppressed(
          new SafetyStopException(
              "the safety stop could not be persisted in "
                  + directory
                  + "; do not restart this node",
              writeFailure));
    }
  }

  /** Persists a stop. Only the first call has an effect. */
  public void record(final Reason reason, final String cause) {
    if (reserve == null || isRecorded) {
      return;
    }
    isRecorded = true;
    final String shortCause = cause.substring(0, Math.min(cause.length(), MAX_CAUSE_LENGTH));
    final IOException notWritten =
        attempt(
            () ->
                write(
                    reason
                        + " at "
                        + Instant.now()
                        + ": "
                        + shortCause
                        + ".\nRemedy: "
                        + reason.remedy));
    final IOException notRenamed = attempt(this::rename);
    writeFailure = notWritten == null ? null : notRenamed;
  }

  @Override
  public void close() {
    CloseHelper.quietClose(reserve);
  }

  /** Returns true if a failure is persisted, so that the node would refuse to restart. */
  public static boolean isSafetyStop(final Throwable failure) {
    return reasonOf(failure, false) != null;
  }

  private static Reason reasonOf(final Throwable failure, final boolean hasFsyncFailed) {
    Throwable cause = failure;
    for (int depth = 0; cause != null && depth < MAX_CAUSE_DEPTH; depth++) {
      if (cause instanceof SafetyViolationException) {
        return Reason.VIOLATION;
      }
      cause = cause.getCause();
    }
    return hasFsyncFailed ? Reason.FAILED_FSYNC : null;
  }

  /** Unlike a channel, a RandomAccessFile also works on an interrupted thread. */
  private void write(final String report) throws IOException {
    final byte[] text = report.getBytes(StandardCharsets.UTF_8);
    final byte[] block = Arrays.copyOf(text, LENGTH);
    Arrays.fill(block, Math.min(text.length, LENGTH - 1), LENGTH, (byte) ' ');
    block[LENGTH - 1] = '\n';
    reserve.seek(0);
    reserve.write(block);
    reserve.getFD().sync();
  }

  private void rename() throws IOException {
    Files.move(
        directory.resolve(RESERVE_FILE_NAME),
        directory.resolve(FILE_NAME),
        StandardCopyOption.ATOMIC_MOVE);
    Disk.SYSTEM.sync(directory);
  }

  private static IOException attempt(final Step step) {
    try {
      step.run();
      return null;
    } catch (final IOException e) {
      return e;
    }
  }

  private static SafetyStopException refusal(final Path file) {
    final String report = read(file).replace('\n', ' ');
    return new SafetyStopException(
        "the node refuses to start because it has stopped for safety: "
            + (report.isEmpty()
                ? "the disk did not accept the report; see the node's log."
                : report)
            + " Only if the remedy allows a restart, delete "
            + file
            + " to start the node again",
        null);
  }

  /** Trims zeros too, which a crash can leave in a new reserve file. */
  private static String read(final Path file) {
    try {
      return new String(Files.readAllBytes(file), StandardCharsets.UTF_8).trim();
    } catch (final IOException e) {
      throw new UncheckedIOException("cannot read " + file + ": " + e, e);
    }
  }

  private interface Step {
    void run() throws IOException;
  }
}
