package io.synod.server.internal.storage.datadir;

import io.synod.server.internal.config.Remedies;
import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.agrona.CloseHelper;

/**
 * Gives one journal exclusive use of a data directory, and detects a directory that was copied.
 *
 * <p>POSIX releases a process's file lock as soon as the process closes any descriptor of that
 * file. Locked directories are therefore also tracked within the process, and the lock file is read
 * only through the channel that holds the lock.
 */
public final class DirectoryLock implements AutoCloseable {
  static final String FILE_NAME = "lock";
  private static final Set<Path> HELD = ConcurrentHashMap.newKeySet();

  private final Path directory;
  private final Path file;
  private final FileChannel channel;

  private DirectoryLock(final Path directory, final Path file, final FileChannel channel) {
    this.directory = directory;
    this.file = file;
    this.channel = channel;
  }

  /**
   * Locks an existing directory until {@link #close()}.
   *
   * @throws JournalException if another journal holds the lock.
   */
  public static DirectoryLock take(final Path directory) throws IOException {
    final Path real = directory.toRealPath();
    if (!HELD.add(real)) {
      throw inUse(directory);
    }
    final Path file = directory.resolve(FILE_NAME);
    FileChannel channel = null;
    boolean taken = false;
    try {
      channel =
          FileChannel.open(
              file, StandardOpenOption.CREATE, StandardOpenOption.READ, StandardOpenOption.WRITE);
      taken = channel.tryLock() != null;
    } finally {
      if (!taken) {
        CloseHelper.quietClose(channel);
        HELD.remove(real);
      }
    }
    if (!taken) {
      throw inUse(directory);
    }
    return new DirectoryLock(real, file, channel);
  }

  /**
   * Checks that the lock file contains its own {@link FileFingerprint}, and writes the fingerprint
   * if the file is empty. A node that starts from a copy has forgotten every promise that it made
   * after the copy was taken.
   *
   * @throws JournalException if the directory is a copy.
   */
  public void checkPlace(final Disk disk) throws IOException {
    final String own = disk.origin(file);
    final ByteBuffer bytes = ByteBuffer.allocate(64);
    channel.read(bytes, 0);
    final String noted =
        new String(bytes.array(), 0, bytes.position(), StandardCharsets.ISO_8859_1).trim();
    if (own.isEmpty() || FileFingerprint.matches(noted, own)) {
      return;
    }
    if (!noted.isEmpty()) {
      throw new JournalException(
          "the data directory "
              + file.getParent()
              + " is a copy of another one. If this node has run anywhere since the copy was"
              + " made, the copy lacks its later promises and must not be used: "
              + Remedies.replace("ID")
              + ". If the"
              + " directory was only moved while the node was down, confirm that by deleting "
              + file);
    }
    channel.write(ByteBuffer.wrap((own + "\n").getBytes(StandardCharsets.ISO_8859_1)), 0);
  }

  /**
   * Keeps nodes out of a directory until the result is closed, without writing to it.
   *
   * @throws JournalException if a journal holds the lock.
   */
  public static Closeable takeForReading(final Path directory) throws IOException {
    final Path file = directory.resolve(FILE_NAME);
    if (HELD.contains(directory.toRealPath())) {
      throw inUse(directory);
    }
    if (!Directories.exists(file)) {
      return () -> {};
    }
    final FileChannel channel = FileChannel.open(file, StandardOpenOption.READ);
    if (channel.tryLock(0, Long.MAX_VALUE, true) == null) {
      channel.close();
      throw inUse(directory);
    }
    return channel;
  }

  @Override
  public void close() {
    CloseHelper.close(channel);
    HELD.remove(directory);
  }

  private static JournalException inUse(final Path directory) {
    return new JournalException(
        "the data directory " + directory + " is in use by another node or process");
  }
}
