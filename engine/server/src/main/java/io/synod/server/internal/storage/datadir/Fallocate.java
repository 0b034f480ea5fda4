package io.synod.server.internal.storage.datadir;

import io.synod.server.internal.runtime.Libc;
import io.synod.server.internal.runtime.NativeLibraries;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * Allocates, zeroes and frees disk blocks without writing to them, using Linux's {@code fallocate}.
 * A store to a mapped page for which the disk has no block raises SIGBUS. A file is therefore fully
 * allocated before it is mapped, which turns a full disk into an ordinary error.
 */
public final class Fallocate {

  private static final int KEEP_SIZE = 1;
  private static final int PUNCH_HOLE = 2;
  private static final int ZERO_RANGE = 16;
  private static final int SEEK_DATA = 3;
  private static final int SEEK_HOLE = 4;
  private static final int FADV_DONTNEED = 4;

  private static final int AT_FDCWD = -100;
  private static final int STATX_BLOCKS = 0x400;
  private static final int STATX_LENGTH = 256;
  private static final int STATX_BLOCKS_OFFSET = 48;
  private static final int STATX_BLOCK_LENGTH = 512;
  private static final int MAX_AT_ONCE = 4 * 1024 * 1024;
  private static final int PIECE = 128 * 1024;

  private Fallocate() {}

  /**
   * Allocates the missing blocks in the first {@code length} bytes of an existing file. Unwritten
   * ranges read as zeros.
   *
   * @throws IOException if the blocks cannot be allocated, for example on a full disk.
   */
  public static void allocate(final Path file, final long length) throws IOException {
    final Libc libc = NativeLibraries.load();
    final boolean isSlow = length > MAX_AT_ONCE && Directories.isInMemory(file);
    final int descriptor = open(file, Libc.O_RDWR);
    // This variant writes to each block if the file system cannot allocate it otherwise.
    final int error =
        isSlow ? allocateInPieces(descriptor, length) : libc.posix_fallocate(descriptor, 0, length);
    libc.close(descriptor);
    if (error != 0) {
      final String cause =
          FreeSpaceProbe.SYSTEM.freeBytes(file) < length
              ? "the disk is full"
              : "the file cannot be allocated although the disk has space; check the disk, its quota and ulimit -f";
      throw new IOException(
          cause + ": file=" + file + " neededBytes=" + length + " reason=" + libc.strerror(error));
    }
  }

  /**
   * Zeroes the first {@code length} bytes of a file by marking its extents as unwritten. No block
   * is freed or allocated. The change is durable only after an fsync.
   *
   * @return false if the file system does not support this.
   * @throws IOException if the file cannot be opened.
   */
  static boolean zero(final Path file, final long length) throws IOException {
    // The call would allocate the hole at the end of a segment, which is a quarter of its length.
    return call(file, ZERO_RANGE, 0, Math.min(length, endOfData(file)));
  }

  /**
   * Frees the blocks after the last data of a file that is no longer written. Its content and
   * length do not change.
   */
  public static void releaseUnwritten(final Path file) throws IOException {
    final long end = endOfData(file);
    final long length = Files.size(file);
    if (end < length) {
      call(file, PUNCH_HOLE | KEEP_SIZE, end, length - end);
    }
  }

  /**
   * Returns the offset at which a sparse file's trailing hole starts, or {@link Long#MAX_VALUE} if
   * the file system reports no data extent.
   */
  public static long endOfData(final Path file) throws IOException {
    final Libc libc = NativeLibraries.load();
    final int descriptor = open(file, Libc.O_RDONLY);
    try {
      long end = Long.MAX_VALUE;
      long data = libc.lseek(descriptor, 0, SEEK_DATA);
      while (data >= 0) {
        end = libc.lseek(descriptor, data, SEEK_HOLE);
        data = end < 0 ? -1 : libc.lseek(descriptor, end, SEEK_DATA);
      }
      return end < 0 ? Long.MAX_VALUE : end;
    } finally {
      libc.close(descriptor);
    }
  }

  /** Drops the clean pages of a file from the page cache, so that reads show what the disk has. */
  public static void evict(final Path file) throws IOException {
    final Libc libc = NativeLibraries.load();
    final int descriptor = open(file, Libc.O_RDONLY);
    libc.posix_fadvise(descriptor, 0, 0, FADV_DONTNEED);
    libc.close(descriptor);
  }

  /** Returns the length of a file's blocks, or the file's own length if the host does not tell. */
  static long allocatedBytes(final Path file) {
    final ByteBuffer statx = ByteBuffer.allocate(STATX_LENGTH).order(ByteOrder.nativeOrder());
    try {
      if (NativeLibraries.load().statx(AT_FDCWD, file.toString(), 0, STATX_BLOCKS, statx.array())
              == 0
          && (statx.getInt(0) & STATX_BLOCKS) != 0) {
        return statx.getLong(STATX_BLOCKS_OFFSET) * STATX_BLOCK_LENGTH;
      }
    } catch (final UnsatisfiedLinkError ex) {
      // An old C library lacks the function.
    }
    return file.toFile().length();
  }

  /**
   * On tmpfs the kernel allocates and clears every page at once. A single call would keep a node's
   * thread from a shared core for whole time slices.
   */
  @SuppressWarnings("ThreadPriorityCheck")
  private static int allocateInPieces(final int descriptor, final long length) {
    final Libc libc = NativeLibraries.load();
    int error = 0;
    for (long offset = 0; offset < length && error == 0; offset += PIECE) {
      error = libc.posix_fallocate(descriptor, offset, Math.min(PIECE, length - offset));
      Thread.yield();
    }
    return error;
  }

  private static boolean call(final Path file, final int mode, final long offset, final long length)
      throws IOException {
    final Libc libc = NativeLibraries.load();
    final int descriptor = open(file, Libc.O_RDWR);
    try {
      return libc.fallocate(descriptor, mode, offset, length) == 0;
    } finally {
      libc.close(descriptor);
    }
  }

  static int open(final Path file, final int how) throws IOException {
    final int descriptor = NativeLibraries.load().open(file.toString(), how);
    if (descriptor < 0) {
      throw new IOException(
          "the file cannot be opened: file=" + file + " reason=" + NativeLibraries.lastError());
    }
    return descriptor;
  }
}
