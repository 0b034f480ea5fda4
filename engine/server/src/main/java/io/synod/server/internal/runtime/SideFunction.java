package io.synod.server.internal.runtime;

import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;

/**
 * Opens something that a node does not need in order to vote. If that fails, the node starts
 * without it, and a thread repeats the attempt until it succeeds.
 */
public final class SideFunction implements AutoCloseable {
  private static final long RETRY_NS = TimeUnit.SECONDS.toNanos(1);

  private final String name;
  private final Runnable opener;
  private final Consumer<String> warnings;
  private final ThreadWorker worker = new ThreadWorker("synod-repair");
  private final boolean hasThread;
  private volatile String problem = "";
  private volatile boolean isClosed;

  /**
   * Makes the first attempt on the calling thread.
   *
   * @param name the function, as a phrase that follows "runs without".
   * @param opener leaves nothing open if it throws. Its message names the cause and the remedy.
   */
  public SideFunction(final String name, final Runnable opener, final Consumer<String> warnings) {
    this.name = name;
    this.opener = opener;
    this.warnings = warnings;
    hasThread = !tryOpen();
    if (hasThread) {
      worker.start(this::retry);
    }
  }

  /** Returns why the function is not open, or an empty string. Any thread may call this. */
  public String problem() {
    return problem;
  }

  /** Ends the attempts. Afterwards the caller closes whatever the opener has opened. */
  @Override
  public void close() {
    isClosed = true;
    if (hasThread) {
      worker.wake();
      worker.join();
    }
  }

  private void retry() {
    do {
      LockSupport.parkNanos(RETRY_NS);
    } while (!isClosed && !tryOpen());
  }

  private boolean tryOpen() {
    try {
      opener.run();
      problem = "";
      return true;
    } catch (final RuntimeException | LinkageError | InternalError e) {
      final String cause =
          e instanceof LinkageError
              ? e + "; use the library versions that Synod depends on"
              : e.getMessage();
      final String text = "runs without " + name + ", and keeps trying: " + cause;
      if (!text.equals(problem)) {
        problem = text;
        warnings.accept(text);
      }
      return false;
    }
  }
}
