package io.synod.server.internal.node.runtime;

import java.nio.file.OpenOption;
import java.nio.channels.FileChannel;
import java.io.IOException;
import java.nio.file.Path;
import java.lang.reflect.Method;

/**
 * Opens file channels that an interrupt does not close. A node may run on an application's thread,
 * and an interrupt during the sync of a promise would otherwise look like a failed disk.
 *
 * <p>The JDK has a switch for this, which it uses for {@code Files.newInputStream}, but only in a
 * package that needs a JVM flag. A node checks for that flag. A tool without it gets plain channels.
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

  private static Method findSwitch() {
    try {
      final Class<?> type = Class.forName("sun.nio.ch.FileChannelImpl");
      return type.getModule().isExported(type.getPackageName(), UninterruptibleFiles.class.getModule())
          ? type.getMethod("setUninterruptible")
          : null;
    } catch (final ReflectiveOperationException e) {
      return null;
    }
  }
}
