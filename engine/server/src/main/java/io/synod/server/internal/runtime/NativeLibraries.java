package io.synod.server.internal.runtime;

import jnr.ffi.LastError;
import jnr.ffi.LibraryLoader;

/**
 * Loads JNR, through which a node makes system calls, and explains why that fails on some hosts.
 * JNR gets only one attempt per process, so this must run before any other use of it.
 *
 * <p>Both known causes can be avoided only by changing settings of the whole JVM. The {@code synod}
 * command does that; a library must leave it to the application.
 */
public final class NativeLibraries {
  /** The system property that names the directory into which JNR unpacks its native stub. */
  public static final String DIRECTORY_PROPERTY = "jffi.extract.dir";

  private static Libc libc;

  private NativeLibraries() {}

  /**
   * Loads the libraries unless they are loaded, and returns the binding of the C library.
   *
   * @throws IllegalStateException if they cannot be loaded. The message names the remedy.
   */
  public static synchronized Libc load() {
    if (libc != null) {
      return libc;
    }
    try {
      final Libc loaded = LibraryLoader.create(Libc.class).failImmediately().load("c");
      // JNR reports some failures only at the first call.
      loaded.getpid();
      libc = loaded;
      return loaded;
    } catch (final LinkageError ex) {
      throw new IllegalStateException(
          "the native library for system calls cannot be loaded; the data is not affected. "
              + remedy()
              + "; reason="
              + String.valueOf(ex.getMessage()).lines().findFirst().orElse(""),
          ex);
    }
  }

  /** Describes the error of this thread's last call. */
  public static String lastError() {
    return load().strerror(LastError.getLastError(jnr.ffi.Runtime.getSystemRuntime()));
  }

  private static String remedy() {
    return "It needs a directory that is writable and not mounted noexec: tried "
        + System.getProperty(DIRECTORY_PROPERTY, System.getProperty("java.io.tmpdir"))
        + "; name another with -D"
        + DIRECTORY_PROPERTY
        + "=DIR -Djna.tmpdir=DIR";
  }
}
