package io.synod.server.internal.peers.transport;

import io.synod.server.internal.runtime.Libc;
import io.synod.server.internal.runtime.NativeLibraries;
import java.nio.channels.SelectableChannel;
import jnr.ffi.Platform;

/** The system calls of Linux on sockets that the JDK does not offer. */
final class SystemCalls {
  /** Null on other systems. */
  static final Libc LIBC = load();

  static final int NO_DESCRIPTOR = -1;

  private SystemCalls() {}

  /** Returns the descriptor of a socket, or {@link #NO_DESCRIPTOR} if the calls cannot be used. */
  static int descriptorOf(final SelectableChannel channel) {
    try {
      return LIBC == null
          ? NO_DESCRIPTOR
          : (Integer) Class.forName("sun.nio.ch.SelChImpl").getMethod("getFDVal").invoke(channel);
    } catch (final ReflectiveOperationException e) {
      return NO_DESCRIPTOR;
    }
  }

  private static Libc load() {
    try {
      final Platform platform = Platform.getNativePlatform();
      return platform.getOS() == Platform.OS.LINUX && platform.is64Bit()
          ? NativeLibraries.load()
          : null;
    } catch (final LinkageError | IllegalStateException e) {
      return null;
    }
  }
}
