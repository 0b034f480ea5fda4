package io.synod.server.internal.storage.journal;

import io.synod.server.internal.storage.datadir.Disk;
import java.nio.channels.FileChannel;
import java.nio.file.Path;

/** Never syncs, for tests that open many journals and crash no host. */
final class UnsyncedDisk implements Disk {
  @Override
  public void sync(final Path file, final FileChannel channel) {}

  @Override
  public void sync(final Path path) {}
}
