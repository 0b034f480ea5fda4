package io.synod.cli.internal;

import io.synod.server.internal.host.CompilerActivity;
import io.synod.server.internal.journal.NativeLibraries;
import java.nio.file.Path;
import java.util.List;
import jnr.ffi.LibraryLoader;

/**
 * The JVM's JIT compiler threads. They never yield, so a node that shares a core with them waits
 * for a time slice of milliseconds whenever it yields. This hurts most when a node runs new code,
 * for example after it becomes the leader.
 */
public final class CompilerThreads {
  /**
   * Five nice levels give a third of a normal thread's weight. With less, a new JVM stays slow for
   * several more seconds.
   */
  private static final int NICE_INCREMENT = 5;

  private static final int PRIO_PROCESS = 0;

  private CompilerThreads() {}

  /** Lowers their priority for the rest of the process. Has an effect only on Linux. */
  public static void lowerPriority() {
    final List<Path> threads = CompilerActivity.threads(ProcessHandle.current().pid());
    if (threads.isEmpty()) {
      return;
    }
    try {
      NativeLibraries.load();
      final Calls calls = LibraryLoader.create(Calls.class).failImmediately().load("c");
      final int nice = calls.getpriority(PRIO_PROCESS, 0) + NICE_INCREMENT;
      for (final Path thread : threads) {
        calls.setpriority(PRIO_PROCESS, Integer.parseInt(thread.getFileName().toString()), nice);
      }
    } catch (final IllegalStateException | UnsatisfiedLinkError ignored) {
      // This is only an optimisation. Without it, latency is less steady.
    }
  }

  /** The functions of the C library, bound by JNR. */
  public interface Calls {
    /** Returns the nice value of a thread, or of the calling thread if the id is 0. */
    int getpriority(int which, int id);

    /** Sets the nice value of a thread. */
    int setpriority(int which, int id, int nice);
  }
}
