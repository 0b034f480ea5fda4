package io.synod.cli;

import java.util.concurrent.Callable;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;

/**
 * Turns SIGINT and SIGTERM into an interrupt of the working thread, and delays the JVM's exit until
 * that thread has cleaned up. A command therefore has one clean-up path, however it ends. The JVM
 * halts if the clean-up takes more than 30 seconds.
 */
public final class Termination {
  private static final long GRACE_S = 30;

  private static volatile boolean isTerminating;
  private static volatile int overridingExitCode;

  private Termination() {}

  /**
   * Runs work on the calling thread, and interrupts it on a signal. If the work then throws, this
   * prints that the command was stopped.
   */
  public static <T> T guard(final Callable<T> work) throws Exception {
    final Thread worker = Thread.currentThread();
    return holdBack(work, worker::interrupt);
  }

  /**
   * Runs work that polls {@link #isInProgress} and finishes early after a signal. The work is not
   * interrupted.
   */
  public static <T> T finish(final Callable<T> work) throws Exception {
    return holdBack(work, () -> {});
  }

  /**
   * Runs work on the calling thread. On a signal, another thread runs {@code stop}, which must make
   * the work end, for example by stopping a child process.
   */
  public static <T> T holdBack(final Callable<T> work, final Runnable stop) throws Exception {
    final CountDownLatch cleaned = new CountDownLatch(1);
    final Thread hook =
        new Thread(
            () -> {
              isTerminating = true;
              stop.run();
              awaitOrHalt(cleaned);
            },
            "synod-termination");
    Runtime.getRuntime().addShutdownHook(hook);
    try {
      return work.call();
    } catch (final Exception e) {
      if (isTerminating) {
        // The failure is a consequence of the signal, and the process exits before the caller could
        // report it.
        System.err.println("synod: stopped");
      }
      throw e;
    } finally {
      cleaned.countDown();
    }
  }

  /** Returns whether a signal is terminating this process. */
  public static boolean isInProgress() {
    return isTerminating;
  }

  /** Replaces the exit code of the termination in progress with one that is not 0. */
  public static void overrideExitCode(final int code) {
    overridingExitCode = code;
  }

  private static void awaitOrHalt(final CountDownLatch cleaned) {
    try {
      if (!cleaned.await(GRACE_S, TimeUnit.SECONDS)) {
        Runtime.getRuntime().halt(1);
      } else if (overridingExitCode != 0) {
        Runtime.getRuntime().halt(overridingExitCode);
      }
    } catch (final InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }
}
