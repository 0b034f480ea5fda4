package io.synod.server.internal.transport;

import java.nio.channels.SelectableChannel;
import jnr.ffi.LibraryLoader;
import jnr.ffi.Platform;
import jnr.ffi.annotations.IgnoreError;

/** The system calls of Linux on sockets that the JDK does not offer. */
final class SystemCalls {
  /** Null on other systems. */
  static final Libc LIBC = load();

  static final int NO_DESCRIPTOR = -1;

  /**
   * Addresses are passed as numbers, so that a call allocates nothing. JNR passes a sixth argument
   * wrongly on x86-64, which rules out {@code recvfrom}.
   */
  public interface Libc {

    @IgnoreError
    long recvmsg(int socket, long message, int flags);
  }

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
          ? LibraryLoader.create(Libc.class).failImmediately().load("c")
          : null;
    } catch (final LinkageError e) {
      return null;
    }
  }
}
