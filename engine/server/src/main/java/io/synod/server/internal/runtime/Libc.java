package io.synod.server.internal.runtime;

import jnr.ffi.annotations.IgnoreError;
import jnr.ffi.annotations.Out;

/**
 * The functions of Linux's C library that the JDK does not offer. {@link NativeLibraries#load}
 * binds them by name. A function that the library lacks throws {@link UnsatisfiedLinkError} when it
 * is called.
 *
 * <p>Addresses are passed as numbers, so that a call allocates nothing. JNR passes a sixth argument
 * wrongly on x86-64, which rules out {@code recvfrom}.
 */
public interface Libc {
  int O_RDONLY = 0;
  int O_RDWR = 2;

  int getpid();

  int open(String path, int flags);

  int close(int descriptor);

  long lseek(int descriptor, long offset, int whence);

  int statx(int directory, String path, int flags, int mask, @Out byte[] statx);

  int fallocate(int descriptor, int mode, long offset, long length);

  int posix_fallocate(int descriptor, long offset, long length);

  int sync_file_range(int descriptor, long offset, long length, int flags);

  int posix_fadvise(int descriptor, long offset, long length, int advice);

  int madvise(long address, long length, int advice);

  @IgnoreError
  long recvmsg(int socket, long message, int flags);

  @IgnoreError
  long sendmsg(int socket, long message, int flags);

  int getsockopt(int socket, int level, int name, @Out int[] value, int[] length);

  int setsockopt(int socket, int level, int name, int[] value, int length);

  String strerror(int error);
}
