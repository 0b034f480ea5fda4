package io.synod.acceptance.chaos;

import com.sun.jna.Function;
import com.sun.jna.Memory;
import com.sun.jna.Native;
import com.sun.jna.Platform;
import io.synod.cli.UserException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.ref.Reference;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

/**
 * Delays the syncs of a node's process by the time that the round writes to a file. A seccomp
 * filter blocks each fsync, fdatasync and msync in the kernel until another thread releases it (see
 * seccomp_unotify(2)). This needs no privileges and no hook in the engine.
 */
record SyncDelay(Path file) {
  private static final long POLL_NS = TimeUnit.MILLISECONDS.toNanos(10);

  private static final long SYS_SECCOMP = Platform.isARM() ? 277 : 317;
  private static final long SYS_FSYNC = Platform.isARM() ? 82 : 74;
  private static final long SYS_FDATASYNC = Platform.isARM() ? 83 : 75;
  private static final long SYS_MSYNC = Platform.isARM() ? 227 : 26;
  private static final long PR_SET_NO_NEW_PRIVS = 38;
  private static final long SECCOMP_SET_MODE_FILTER = 1;
  private static final long SECCOMP_FILTER_FLAG_NEW_LISTENER = 8;

  /** It has no effect here, but makes kernels before 5.7 fail, some of which cannot continue. */
  private static final long SECCOMP_FILTER_FLAG_TSYNC_ESRCH = 16;

  private static final long SECCOMP_IOCTL_NOTIF_RECV = 0xC0502100L;
  private static final long SECCOMP_IOCTL_NOTIF_SEND = 0xC0182101L;
  private static final long SECCOMP_USER_NOTIF_FLAG_CONTINUE = 1;
  private static final int NOTIFICATION_WORDS = 10;

  /** Each BPF instruction consists of an operand, two jump offsets and an opcode. */
  private static final long[] FILTER = {
    0x20, // Load the number of the system call.
    SYS_FSYNC << 32 | 0x00_03_0015, // If it is equal, jump to the last instruction.
    SYS_FDATASYNC << 32 | 0x00_02_0015,
    SYS_MSYNC << 32 | 0x00_01_0015,
    0x7FFF0000L << 32 | 0x06, // Return SECCOMP_RET_ALLOW.
    0x7FC00000L << 32 | 0x06 // Return SECCOMP_RET_USER_NOTIF.
  };

  /** Sets the delay, also for the syncs that are already waiting. */
  void set(final long delayMs) throws IOException {
    Files.deleteIfExists(marker());
    final Path next = Files.writeString(Path.of(file + ".next"), Long.toString(delayMs));
    Files.move(next, file, StandardCopyOption.ATOMIC_MOVE);
  }

  /** Whether a sync has had to wait since the delay was set. */
  boolean hasDelayed() {
    return Files.exists(marker());
  }

  /** Applies the delay to the calling thread and to all threads that it starts from now on. */
  void install() {
    final long listener = installFilter();
    final Executor threads = Executors.newCachedThreadPool(SyncDelay::daemon);
    threads.execute(
        () -> {
          while (true) {
            final long[] notification = new long[NOTIFICATION_WORDS];
            // The call fails if a signal interrupts it or the sync, which then starts again.
            if (call("ioctl", listener, SECCOMP_IOCTL_NOTIF_RECV, notification) == 0) {
              threads.execute(() -> release(listener, notification[0]));
            }
          }
        });
  }

  /** Throws a {@code CompletionException} with the cause if this machine cannot delay syncs. */
  static void probe() {
    // A filter cannot be removed, so it is tried on a thread of its own.
    CompletableFuture.runAsync(() -> call("close", installFilter()), task -> daemon(task).start())
        .join();
  }

  private static long installFilter() {
    if (!Platform.is64Bit() || !(Platform.isIntel() || Platform.isARM())) {
      throw new UserException("the system calls of " + Platform.ARCH + " are not known");
    }
    final Memory filter = new Memory((long) FILTER.length * Long.BYTES);
    filter.write(0, FILTER, 0, FILTER.length);
    final long[] program = {FILTER.length, Memory.nativeValue(filter)};
    final long flags = SECCOMP_FILTER_FLAG_NEW_LISTENER | SECCOMP_FILTER_FLAG_TSYNC_ESRCH;
    call("prctl", PR_SET_NO_NEW_PRIVS, 1L, 0L, 0L, 0L);
    final int listener;
    try {
      listener = call("syscall", SYS_SECCOMP, SECCOMP_SET_MODE_FILTER, flags, program);
    } finally {
      Reference.reachabilityFence(filter);
    }
    if (listener < 0) {
      throw new UserException("seccomp failed with errno " + Native.getLastError());
    }
    return listener;
  }

  private void release(final long listener, final long id) {
    final long startNs = System.nanoTime();
    try {
      while (TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - startNs) < delayMs()) {
        Files.write(marker(), new byte[0]);
        LockSupport.parkNanos(POLL_NS);
      }
    } catch (final IOException e) {
      throw new UncheckedIOException(e);
    }
    final long[] response = {id, 0, SECCOMP_USER_NOTIF_FLAG_CONTINUE << 32};
    call("ioctl", listener, SECCOMP_IOCTL_NOTIF_SEND, response);
  }

  private long delayMs() throws IOException {
    return Files.exists(file) ? Long.parseLong(Files.readString(file)) : 0;
  }

  private Path marker() {
    return Path.of(file + ".delayed");
  }

  private static Thread daemon(final Runnable task) {
    final Thread thread = new Thread(task, "chaos-sync-delay");
    thread.setDaemon(true);
    return thread;
  }

  private static int call(final String function, final Object... arguments) {
    return Function.getFunction("c", function).invokeInt(arguments);
  }
}
