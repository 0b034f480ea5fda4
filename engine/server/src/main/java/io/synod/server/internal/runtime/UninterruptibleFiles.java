package io.synod.server.internal.runtime;

import java.io.IOException;
import java.lang.reflect.Method;
import java.nio.channels.FileChannel;
import java.nio.file.OpenOption;
import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.Supplier;
import org.agrona.LangUtil;

/**
 * Opens file channels that an interrupt does not close. A node may run on an application's thread,
 * and an interrupt during the sync of a promise would otherwise look like a failed disk.
 *
 * <p>The JDK has a switch for this, which it uses for {@code Files.newInputStream}, but only in a
 * package that needs a JVM flag. A node checks for that flag. A tool without it gets plain
 * channels.
 */
public final class UninterruptibleFiles {
  private static final Method SWITCH = findSwitch();

  private UninterruptibleFiles() {}

  /** Opens a file as {@link FileChannel#open(Path, OpenOption...)} does. */
  public static FileChannel open(final Path file, final OpenOption... options) throws IOException {
    return protect(FileChannel.open(file, options));
  }

  /** Protects a channel that has just been opened, and returns it. */
  public static FileChannel protect(final FileChannel channel) {
    if (SWITCH != null && SWITCH.getDeclaringClass().isInstance(channel)) {
      try {
        SWITCH.invoke(channel);
      } catch (final ReflectiveOperationException e) {
        throw new LinkageError("this JDK does not let Synod call " + SWITCH, e);
      }
    }
    return channel;
  }

  /**
   * Runs a rare call into a library that opens its own channels. If the calling thread is an
   * application's, it waits while a thread that ignores interrupts makes the call.
   */
  public static <T> T call(final Supplier<T> library) {
    if (!ThreadSupervisor.isOnCallerThread()) {
      return library.get();
    }
    try {
      return CompletableFuture.supplyAsync(library, new ThreadWorker("synod-map")::start).join();
    } catch (final CompletionException e) {
      LangUtil.rethrowUnchecked(e.getCause());
      throw e;
    }
  }

  private static Method findSwitch() {
    try {
      final Class<?> type = Class.forName("sun.nio.ch.FileChannelImpl");
      return type.getModule()
              .isExported(type.getPackageName(), UninterruptibleFiles.class.getModule())
          ? type.getMethod("setUninterruptible")
          : null;
    } catch (final ReflectiveOperationException e) {
      return null;
    }
  }
}
